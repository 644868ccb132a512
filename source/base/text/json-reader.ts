import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from './safe-text.js';

/** Integers are `bigint`, so that they keep 64 bits. */
export type JsonScalar = string | bigint | number | boolean | null;

const depthMax = 100;
const blanks = /[ \t\r\n]*/uy;
const literal = /true|false|null|-?(?:0|[1-9]\d{0,99})(?:\.\d+)?(?:[eE][+-]?\d+)?/uy;

/** Names a field in a message. Other text in its place may be a value, and so a secret. */
export const nameField = (name: string): string =>
  /^[\p{L}_ -]{0,20}\d{0,2}$/u.test(name) ? `field "${safeText(name)}"` : 'field';

/** Reads JSON that a person may have edited. Unlike `JSON.parse`, it refuses duplicate fields, and names the line. */
export class JsonReader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** The offset of the next token. */
  get offset(): number {
    blanks.lastIndex = this.#at;
    blanks.test(this.#text);
    return blanks.lastIndex;
  }

  /** The first character of the next token; empty at the end. */
  peek(): string {
    return this.#text.charAt(this.offset);
  }

  /** @throws ExpectedError */
  refuse(problem: string, offset = this.offset): never {
    const lines = this.#text.slice(0, offset).split('\n');
    throw new ExpectedError(`line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${problem}`);
  }

  /** `readField` must read the field's value. */
  readObject(readField: (name: string, offset: number) => void): void {
    const names = new Set<string>();
    this.#readList('{', '}', () => {
      const { offset } = this;
      const name = this.#readString();
      if (names.size === names.add(name).size) {
        this.refuse(`duplicate ${nameField(name)}; remove one of them`, offset);
      }
      this.#expect(':');
      readField(name, offset);
    });
  }

  readArray(readItem: () => void): void {
    this.#readList('[', ']', readItem);
  }

  /** Skips an object or an array, and returns null for it. */
  readValue(depth = 0): JsonScalar {
    const first = this.peek();
    if (depth > depthMax) {
      this.refuse('the JSON is nested too deeply');
    }
    if (first === '{' || first === '[') {
      this[first === '{' ? 'readObject' : 'readArray'](() => this.readValue(depth + 1));
      return null;
    }
    if (first === '"') {
      return this.#readString();
    }
    literal.lastIndex = this.offset;
    const [text] = literal.exec(this.#text) ?? this.#refuseSyntax('a value');
    this.#at = literal.lastIndex;
    return /^-?\d+$/u.test(text) ? BigInt(text) : JSON.parse(text);
  }

  #readList(open: string, close: string, readItem: () => void): void {
    this.#expect(open);
    for (let isFirst = true; this.peek() !== close; isFirst = false) {
      if (!isFirst) {
        this.#expect(',', `a comma or ${close}`);
      }
      readItem();
    }
    this.#expect(close);
  }

  #readString(): string {
    const start = this.offset;
    this.#expect('"', 'a name in double quotes');
    const special = /"|\\./gsu;
    special.lastIndex = this.#at;
    for (let found = special.exec(this.#text); found !== null; found = special.exec(this.#text)) {
      if (found[0] === '"') {
        this.#at = special.lastIndex;
        try {
          return JSON.parse(this.#text.slice(start, this.#at));
        } catch {
          this.refuse(
            'the string is not valid JSON; write a line break as \\n, a tab as \\t and a backslash as \\\\',
            start,
          );
        }
      }
    }
    this.#at = this.#text.length;
    return this.#refuseSyntax('a quote');
  }

  #expect(character: string, wanted = character): void {
    if (this.peek() !== character) {
      this.#refuseSyntax(wanted);
    }
    this.#at = this.offset + 1;
  }

  #refuseSyntax(wanted: string): never {
    return this.refuse(
      this.peek() === '' ? 'the JSON is incomplete; save the file again' : `expected ${wanted}`,
    );
  }
}
