import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { bufferOf } from '../bytes/buffer-of.js';
import { safeText } from './safe-text.js';

/** Integers are `bigint`, so that they keep 64 bits. */
export type JsonScalar = string | bigint | number | boolean | null;

const depthMax = 100;
const blanks = new Set(Buffer.from(' \t\r\n'));
const literalBytes = new Set(Buffer.from('truefalsn0123456789+-.E'));
const [quote, backslash] = [0x22, 0x5c];
const endOfSource = -1;
const literal = /^(?:true|false|null|-?(?:0|[1-9]\d{0,99})(?:\.\d+)?(?:[eE][+-]?\d+)?)/u;

/** Names a field in a message. Other text in its place may be a value, and so a secret. */
export const nameField = (name: string): string =>
  /^[\p{L}_ -]{0,20}\d{0,2}$/u.test(name) ? `field "${safeText(name)}"` : 'field';

/** Bytes that need not be in memory as a whole. */
export interface ByteSource {
  readonly length: number;
  /** Returns a part that has the byte at `offset`. */
  readAround(offset: number): { readonly start: number; readonly bytes: Buffer };
}

/** Reads JSON that a person may have edited. Unlike `JSON.parse`, it refuses duplicate fields, and names the line. */
export class JsonReader {
  readonly #source: ByteSource;
  /** The part of the source that was read last, and its offset. */
  #bytes: Buffer = Buffer.alloc(0);
  #start = 0;
  #at = 0;

  /** @param source valid UTF-8. A string of a large file would take as much memory again, or twice as much */
  constructor(source: Uint8Array | ByteSource) {
    this.#source =
      source instanceof Uint8Array
        ? { length: source.length, readAround: () => ({ start: 0, bytes: bufferOf(source) }) }
        : source;
  }

  /** The offset of the next token, in bytes. */
  get offset(): number {
    this.#at = this.#findEnd(blanks, this.#at);
    return this.#at;
  }

  seek(offset: number): void {
    this.#at = offset;
  }

  /** The first byte of the next token; empty at the end. */
  peek(): string {
    const byte = this.#readByte(this.offset);
    return byte === endOfSource ? '' : String.fromCharCode(byte);
  }

  /** @throws ExpectedError */
  refuse(problem: string, offset = this.offset): never {
    const lines = this.#readText(0, offset).split(/\r\n?|\n/u);
    throw new ExpectedError(`line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${problem}`);
  }

  /** Yields the name and the offset of each field of an object. The caller must read the field's value. */
  *listFields(): Generator<readonly [name: string, offset: number], void> {
    const names = new Set<string>();
    for (const offset of this.listItems('{', '}')) {
      const name = this.#readString();
      if (names.size === names.add(name).size) {
        this.refuse(`duplicate ${nameField(name)}; remove one of them`, offset);
      }
      this.#expect(':');
      yield [name, offset];
    }
  }

  /** Yields the offset of each item of an array. The caller must read the item. */
  *listItems(open = '[', close = ']'): Generator<number, void> {
    this.#expect(open);
    for (let isFirst = true; this.peek() !== close; isFirst = false) {
      if (!isFirst) {
        this.#expect(',', `a comma or ${close}`);
      }
      yield this.offset;
    }
    this.#expect(close);
  }

  /** Skips an object or an array, and returns null for it. */
  readValue(depth = 0): JsonScalar {
    const first = this.peek();
    if (depth > depthMax) {
      this.refuse('the JSON is nested too deeply');
    }
    if (first === '{' || first === '[') {
      for (const _ of first === '{' ? this.listFields() : this.listItems()) {
        this.readValue(depth + 1);
      }
      return null;
    }
    if (first === '"') {
      return this.#readString();
    }
    const { offset } = this;
    const token = this.#readText(offset, this.#findEnd(literalBytes, offset));
    const [text] = literal.exec(token) ?? this.#refuseSyntax('a value');
    this.#at = offset + text.length;
    return /^-?\d+$/u.test(text) ? BigInt(text) : JSON.parse(text);
  }

  #readByte(offset: number): number {
    if (offset >= this.#source.length) {
      return endOfSource;
    }
    if (offset < this.#start || offset >= this.#start + this.#bytes.length) {
      ({ start: this.#start, bytes: this.#bytes } = this.#source.readAround(offset));
    }
    return this.#bytes[offset - this.#start] ?? endOfSource;
  }

  #readText(start: number, end: number): string {
    if (start >= this.#start && end <= this.#start + this.#bytes.length) {
      return this.#bytes.toString('utf8', start - this.#start, end - this.#start);
    }
    const parts: Buffer[] = [];
    for (
      let at = start;
      at < end && this.#readByte(at) !== endOfSource;
      at = this.#start + this.#bytes.length
    ) {
      parts.push(this.#bytes.subarray(at - this.#start, end - this.#start));
    }
    return Buffer.concat(parts).toString();
  }

  #findEnd(allowed: ReadonlySet<number>, start: number): number {
    let end = start;
    while (allowed.has(this.#readByte(end))) {
      end += 1;
    }
    return end;
  }

  /** Returns the offset of the next quote that is not escaped, or the length of the source. */
  #findQuote(start: number): number {
    let at = start;
    while (this.#readByte(at) !== endOfSource) {
      const index = this.#bytes.indexOf(quote, at - this.#start);
      at = this.#start + (index < 0 ? this.#bytes.length : index);
      if (index >= 0) {
        let escapes = 0;
        while (this.#readByte(at - escapes - 1) === backslash) {
          escapes += 1;
        }
        if (escapes % 2 === 0) {
          return at;
        }
        at += 1;
      }
    }
    return at;
  }

  #readString(): string {
    const start = this.offset;
    this.#expect('"', 'a name in double quotes');
    this.#at = this.#findQuote(this.#at);
    if (this.#at === this.#source.length) {
      this.#refuseSyntax('a quote');
    }
    this.#at += 1;
    const text = this.#readText(start, this.#at);
    try {
      return JSON.parse(text);
    } catch {
      return this.refuse(
        'the string is not valid JSON; write a line break as \\n, a tab as \\t and a backslash as \\\\',
        start,
      );
    }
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
