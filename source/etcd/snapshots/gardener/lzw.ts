import { ExpectedError } from '../../../../node-core/shared/expected-error.js';

const clearCode = 256;
const endCode = 257;
const firstWidth = 9;
const codesMax = 1 << 12;
const noCode = -1;
const pieceBytes = 256 << 10;

/** The data is no LZW. `message` is a clause. */
export class LzwError extends ExpectedError {
  override readonly name = 'LzwError';
}

/**
 * Decodes the LZW of Go's `compress/lzw` with 8-bit literals and the low bit first. It is GIF's variant, not
 * the variant of Unix `compress`, and has no checksum.
 * It streams, so that a decompression bomb stays bounded.
 * @throws LzwError
 */
export async function* decodeLzw(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const decoder = new Decoder();
  for await (const piece of packed) {
    for (let offset = 0; offset < piece.length;) {
      offset = decoder.decode(piece, offset);
      if (decoder.isFull) {
        yield decoder.takeOutput();
      }
    }
  }
  if (!decoder.hasEnded) {
    throw new LzwError('unexpected end of file');
  }
  yield decoder.takeOutput();
}

class Decoder {
  hasEnded = false;
  /** The text of a code is the text of its prefix, followed by its last byte. */
  readonly #prefixes = new Uint16Array(codesMax);
  readonly #lastBytes = Uint8Array.from({ length: codesMax }, (_, code) => code);
  readonly #lengths = new Uint16Array(codesMax).fill(1);
  readonly #output = Buffer.allocUnsafeSlow(pieceBytes + codesMax);
  #outputBytes = 0;
  #nextCode = endCode + 1;
  #previous = noCode;
  #width = firstWidth;
  #bits = 0;
  #bitCount = 0;

  get isFull(): boolean {
    return this.#outputBytes >= pieceBytes;
  }

  takeOutput(): Uint8Array {
    const output = Buffer.from(this.#output.subarray(0, this.#outputBytes));
    this.#outputBytes = 0;
    return output;
  }

  /** Decodes until the input ends or the output is full. @returns the offset of the first unread byte */
  decode(input: Uint8Array, start: number): number {
    let offset = start;
    while (offset < input.length && !this.isFull) {
      if (this.hasEnded) {
        throw new LzwError('data follows its end');
      }
      this.#bits |= (input[offset] ?? 0) << this.#bitCount;
      this.#bitCount += 8;
      offset += 1;
      if (this.#bitCount >= this.#width) {
        const code = this.#bits & ((1 << this.#width) - 1);
        this.#bits >>>= this.#width;
        this.#bitCount -= this.#width;
        this.#apply(code);
      }
    }
    return offset;
  }

  #apply(code: number): void {
    if (code === clearCode) {
      this.#nextCode = endCode + 1;
      this.#previous = noCode;
      this.#width = firstWidth;
    } else if (code === endCode) {
      this.hasEnded = true;
    } else {
      this.#expand(code);
    }
  }

  #expand(code: number): void {
    const previous = this.#previous;
    const added = this.#nextCode;
    const addsCode = previous !== noCode && added < codesMax;
    if (code > added || (code === added && !addsCode)) {
      throw new LzwError('invalid code');
    }
    const start = this.#outputBytes;
    // A code may be used in the step that defines it. Its text is then the previous text, followed by that
    // text's first byte.
    this.#write(code === added ? previous : code);
    const firstByte = this.#output[start] ?? 0;
    if (code === added) {
      this.#write(firstByte);
    }
    if (addsCode) {
      this.#prefixes[added] = previous;
      this.#lastBytes[added] = firstByte;
      this.#lengths[added] = (this.#lengths[previous] ?? 0) + 1;
      this.#nextCode += 1;
      if (this.#nextCode === 1 << this.#width && this.#nextCode < codesMax) {
        this.#width += 1;
      }
    }
    this.#previous = code;
  }

  #write(code: number): void {
    const start = this.#outputBytes;
    this.#outputBytes += this.#lengths[code] ?? 0;
    for (let at = this.#outputBytes - 1, link = code; at >= start; at -= 1) {
      this.#output[at] = this.#lastBytes[link] ?? 0;
      link = this.#prefixes[link] ?? 0;
    }
  }
}
