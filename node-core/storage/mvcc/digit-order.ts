const byteValues = 256;
/** Fewer places are sorted faster by insertion than by counting. */
const countedMin = 48;

/**
 * A list of places, each with a 32-bit digit by which a part of the list can be sorted. Long parts are sorted by
 * counting, which takes the same time for each place, however long the part is.
 */
export class DigitOrder {
  readonly places: Uint32Array;
  readonly digits: Uint32Array;
  readonly #movedPlaces: Uint32Array;
  readonly #movedDigits: Uint32Array;
  /** The index to which the next place moves, by the value of its byte. */
  readonly #starts = new Uint32Array(byteValues);

  constructor(places: Uint32Array) {
    this.places = places;
    this.digits = new Uint32Array(places.length);
    this.#movedPlaces = new Uint32Array(places.length);
    this.#movedDigits = new Uint32Array(places.length);
  }

  /** Sorts the part `[from, to)` by its digits. */
  sort(from: number, to: number): void {
    if (to - from < countedMin) {
      this.#sortByInsertion(from, to);
      return;
    }
    const differingBits = this.#findDifferingBits(from, to);
    for (let shift = 0; shift < 32; shift += 8) {
      if (byteOf(differingBits, shift) !== 0) {
        this.#countBytes(from, to, shift);
        this.#turnCountsIntoStarts();
        this.#moveByByte(from, to, shift);
        this.places.set(this.#movedPlaces.subarray(0, to - from), from);
        this.digits.set(this.#movedDigits.subarray(0, to - from), from);
      }
    }
  }

  // Each loop has its own method. V8 compiles a long loop while it runs, and drops that code if more follows the loop.

  #sortByInsertion(from: number, to: number): void {
    const { places, digits } = this;
    for (let i = from + 1; i < to; i += 1) {
      const place = places[i] ?? 0;
      const digit = digits[i] ?? 0;
      let at = i;
      for (; at > from && (digits[at - 1] ?? 0) > digit; at -= 1) {
        places[at] = places[at - 1] ?? 0;
        digits[at] = digits[at - 1] ?? 0;
      }
      places[at] = place;
      digits[at] = digit;
    }
  }

  #findDifferingBits(from: number, to: number): number {
    const first = this.digits[from] ?? 0;
    let bits = 0;
    for (let i = from + 1; i < to; i += 1) {
      bits |= (this.digits[i] ?? 0) ^ first;
    }
    return bits;
  }

  #countBytes(from: number, to: number, shift: number): void {
    const counts = this.#starts.fill(0);
    for (let i = from; i < to; i += 1) {
      const byte = byteOf(this.digits[i] ?? 0, shift);
      counts[byte] = (counts[byte] ?? 0) + 1;
    }
  }

  #turnCountsIntoStarts(): void {
    let lower = 0;
    for (let byte = 0; byte < byteValues; byte += 1) {
      const count = this.#starts[byte] ?? 0;
      this.#starts[byte] = lower;
      lower += count;
    }
  }

  /** Places with the same byte keep their order, which the lower bytes have determined. */
  #moveByByte(from: number, to: number, shift: number): void {
    for (let i = from; i < to; i += 1) {
      const digit = this.digits[i] ?? 0;
      const byte = byteOf(digit, shift);
      const at = this.#starts[byte] ?? 0;
      this.#starts[byte] = at + 1;
      this.#movedPlaces[at] = this.places[i] ?? 0;
      this.#movedDigits[at] = digit;
    }
  }
}

const byteOf = (digit: number, shift: number): number => (digit >>> shift) & 0xff;
