import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { bufferOf } from '../bytes/buffer-of.js';
import { safeText } from './safe-text.js';

/** Integers are `bigint`, so that they keep 64 bits. */
export type JsonScalar = string | bigint | number | boolean | null;

const depthMax = 100;
const blanks = new Set<number | undefined>(Buffer.from(' \t\r\n'));
const literalBytes = new Set<number | undefined>(Buffer.from('truefalsn0123456789+-.E'));
const [quote, backslash] = [0x22, 0x5c];
const literal = /^(?:true|false|null|-?(?:0|[1-9]\d{0,99})(?:\.\d+)?(?:[eE][+-]?\d+)?)/u;

/** Names a field in a message. Other text in its place may be a value, and so a secret. */
export const nameField = (name: string): string =>
  /^[\p{L}_ -]{0,20}\d{0,2}$/u.test(name) ? `field "${safeText(name)}"` : 'field';

/** Reads JSON that a person may have edited. Unlike `JSON.parse`, it refuses duplicate fields, and names the line. */
export class JsonReader {
  readonly #bytes: Buffer;
  #at = 0;

  /** @param bytes valid UTF-8. A string of a large file would take as much memory again, or twice as much */
  constructor(bytes: Uint8Array) {
    this.#bytes = bufferOf(bytes);
  }

  /** The offset of the next token, in bytes. */
  get offset(): number {
    return this.#findEnd(blanks, this.#at);
  }

  seek(offset: number): void {
    this.#at = offset;
  }

  /** The first byte of the next token; empty at the end. */
  peek(): string {
    const byte = this.#bytes[this.offset];
    return byte === undefined ? '' : String.fromCharCode(byte);
  }

  /** @throws ExpectedError */
  refuse(problem: string, offset = this.offset): never {
    const lines = this.#bytes.toString('utf8', 0, offset).split(/\r\n?|\n/u);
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
    const { offset } = this;
    const token = this.#bytes.toString('latin1', offset, this.#findEnd(literalBytes, offset));
    const [text] = literal.exec(token) ?? this.#refuseSyntax('a value');
    this.#at = offset + text.length;
    return /^-?\d+$/u.test(text) ? BigInt(text) : JSON.parse(text);
  }

  #findEnd(allowed: ReadonlySet<number | undefined>, start: number): number {
    let end = start;
    while (allowed.has(this.#bytes[end])) {
      end += 1;
    }
    return end;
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
    const bytes = this.#bytes;
    for (let at = this.#at; at < bytes.length; at += bytes[at] === backslash ? 2 : 1) {
      if (bytes[at] === quote) {
        this.#at = at + 1;
        try {
          return JSON.parse(bytes.toString('utf8', start, this.#at));
        } catch {
          this.refuse(
            'the string is not valid JSON; write a line break as \\n, a tab as \\t and a backslash as \\\\',
            start,
          );
        }
      }
    }
    this.#at = bytes.length;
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
