import { ExpectedError } from '../../shared/expected-error.js';

/** A JSON value in a request is larger than allowed. */
export class JsonTooLargeError extends ExpectedError {
  override readonly name = 'JsonTooLargeError';
}

/**
 * Splits a request body into its JSON objects, and ignores what is between them. Text that does not begin as
 * an object is returned whole, and the parser reports it.
 * @throws JsonTooLargeError for an object of more than `maxBytes`
 */
export async function* parseJsonValues(
  body: AsyncIterable<Uint8Array>,
  maxBytes: number,
): AsyncGenerator<string, void, void> {
  const decoder = new TextDecoder();
  const splitter = new Splitter(maxBytes);
  for await (const chunk of body) {
    yield* splitter.push(decoder.decode(chunk, { stream: true }));
  }
  const rest = splitter.rest.trim();
  if (rest !== '') {
    yield rest;
  }
}

class Splitter {
  readonly #maxBytes: number;
  #pending = '';
  /** Number of characters of `#pending` that were already read. */
  #seen = 0;
  #depth = 0;
  #inText = false;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get rest(): string {
    return this.#pending;
  }

  *push(text: string): Generator<string, void, void> {
    this.#pending += text;
    for (let end = this.#nextEnd(); end !== undefined; end = this.#nextEnd()) {
      yield this.#pending.slice(0, end);
      this.#pending = this.#pending.slice(end);
      this.#seen = 0;
    }
    if (this.#pending.length > this.#maxBytes) {
      throw new JsonTooLargeError(`a JSON value of more than ${this.#maxBytes} bytes`);
    }
  }

  /** The offset at which the first object ends, or undefined if it is incomplete. */
  #nextEnd(): number | undefined {
    while (this.#seen < this.#pending.length) {
      const sign = this.#pending[this.#seen];
      // The escaped character may be in the next chunk.
      if (this.#inText && sign === '\\') {
        if (this.#seen + 1 === this.#pending.length) {
          return undefined;
        }
        this.#seen += 2;
        continue;
      }
      this.#seen += 1;
      if (this.#closes(sign)) {
        return this.#seen;
      }
    }
    return undefined;
  }

  #closes(sign: string | undefined): boolean {
    if (sign === '"') {
      this.#inText = !this.#inText;
    } else if (!this.#inText && (sign === '{' || sign === '[')) {
      this.#depth += 1;
    } else if (!this.#inText && (sign === '}' || sign === ']')) {
      this.#depth -= 1;
      return this.#depth === 0;
    }
    return false;
  }
}
