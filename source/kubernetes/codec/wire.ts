/** Splits a protobuf message into its fields, without knowing what they mean. */

/** 0 is a varint, 1 eight bytes, 2 a length and that many bytes, 5 four bytes. */
export type WireType = 0 | 1 | 2 | 5;

/** One occurrence of a field, and the range of its content. */
export interface WireField extends Range {
  readonly number: number;
  readonly wireType: WireType;
}

/** A part of a value: one message, or one of the pieces that a message came in. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

export const fieldNumberMax = 2 ** 29 - 1;

/** 64 bits take at most this many bytes. */
const varintMax = 10;
/** A tag or a length needs no more than 32 bits. */
const smallMax = 0xffff_ffff;

/**
 * A cursor over the fields of a message. It holds the current field itself: lists have millions of fields,
 * and an object for each would cost as much as reading it.
 */
export interface FieldCursor extends WireField {
  /** The problem of the bytes after the last field. Undefined if there is none. */
  readonly problem: string | undefined;
  /** Goes to the next field. Returns false at the end, and when there is a problem. */
  next(): boolean;
}

/** A position for each field number that matters. */
export type FieldPositions = readonly (number | undefined)[];

/** Reads the fields of a message in the order of its bytes, up to the first bytes that are not a field. */
export class FieldScanner implements FieldCursor {
  number = 0;
  wireType: WireType = 0;
  start = 0;
  end = 0;
  problem: string | undefined = undefined;
  readonly #bytes: Uint8Array;
  readonly #last: number;
  readonly #wanted: FieldPositions | undefined;
  readonly #numberMax: number;
  #at: number;

  /**
   * @param wanted has a position for each field at which the scanner stops; undefined for all fields
   * @param numberMax the scanner ends at the first field with a higher number
   */
  constructor(
    bytes: Uint8Array,
    start: number,
    end: number,
    wanted?: FieldPositions,
    numberMax = fieldNumberMax,
  ) {
    this.#bytes = bytes;
    this.#wanted = wanted;
    this.#numberMax = numberMax;
    this.#at = start;
    this.#last = end;
  }

  next(): boolean {
    const wanted = this.#wanted;
    do {
      if (this.#at >= this.#last || !this.#read(this.#at)) {
        return false;
      }
    } while (wanted !== undefined && wanted[this.number] === undefined);
    return true;
  }

  #read(tagAt: number): boolean {
    const tag = this.#small();
    if (tag < 0) {
      return false;
    }
    const number = tag >>> 3;
    if (number > this.#numberMax) {
      this.#at = this.#last;
      return false;
    }
    if (number === 0) {
      return this.#fail(`there is no field at byte ${tagAt}`);
    }
    const wireType = tag & 7;
    if (wireType !== 0 && wireType !== 1 && wireType !== 2 && wireType !== 5) {
      return this.#fail(`wire type ${wireType} at byte ${tagAt} is one that Kubernetes never writes`);
    }
    const length = wireType === 2 ? this.#small() : 0;
    const start = this.#at;
    if (length < 0 || (wireType === 0 && !this.#skipVarint())) {
      return false;
    }
    const end = wireType === 0 ? this.#at : start + (wireType === 2 ? length : wireType === 1 ? 8 : 4);
    if (end > this.#last) {
      return this.#fail(
        `field ${number} at byte ${tagAt} is ${end - this.#last} bytes too long for its message`,
      );
    }
    this.#at = end;
    this.number = number;
    this.wireType = wireType;
    this.start = start;
    this.end = end;
    return true;
  }

  #fail(problem: string): false {
    this.problem = problem;
    return false;
  }

  /** Moves past a varint; false when it has no end. */
  #skipVarint(): boolean {
    const start = this.#at;
    const stop = Math.min(this.#last, start + varintMax);
    for (let at = start; at < stop; at += 1) {
      if ((this.#bytes[at] ?? 0) < 0x80) {
        this.#at = at + 1;
        return true;
      }
    }
    this.problem =
      stop === this.#last
        ? `a number is cut off at byte ${stop}`
        : `a number at byte ${start} is longer than 64 bits`;
    return false;
  }

  /** Reads a tag or a length; -1 when there is a problem. */
  #small(): number {
    const start = this.#at;
    const first = this.#bytes[start] ?? 0x80;
    if (first < 0x80 && start < this.#last) {
      this.#at = start + 1;
      return first;
    }
    if (!this.#skipVarint()) {
      return -1;
    }
    const value = varint(this.#bytes, start, this.#at);
    if (typeof value === 'number' && value <= smallMax) {
      return value;
    }
    this.#fail(`the number at byte ${start} is too large for a field or a length`);
    return -1;
  }
}

/**
 * Calls `addField` for each field of a message, in order, up to the first bytes that are not a field.
 * @returns the problem and its byte; undefined for a valid message.
 */
export function scanFields(
  bytes: Uint8Array,
  range: Range,
  addField: (field: WireField) => void,
  wanted?: FieldPositions,
): string | undefined {
  const scanner = new FieldScanner(bytes, range.start, range.end, wanted);
  while (scanner.next()) {
    addField(copyField(scanner));
  }
  return scanner.problem;
}

/** Undefined unless the bytes are a valid message. */
export function listFields(bytes: Uint8Array, range: Range): readonly WireField[] | undefined {
  const fields: WireField[] = [];
  return scanFields(bytes, range, (field) => fields.push(field)) === undefined ? fields : undefined;
}

export const copyField = ({ number, wireType, start, end }: WireField): WireField => ({
  number,
  wireType,
  start,
  end,
});

/** The fields of a message in the order of their numbers, whatever their order is and in how many pieces they come. */
export class SortedFields implements FieldCursor {
  number = 0;
  wireType: WireType = 0;
  start = 0;
  end = 0;
  readonly problem: string | undefined;
  readonly #fields: WireField[] = [];
  #next = 0;

  /** @param wanted has a position for each field that is kept; undefined for all fields */
  constructor(bytes: Uint8Array, pieces: readonly Range[], wanted?: FieldPositions) {
    const problems = pieces.map((piece) =>
      scanFields(bytes, piece, (field) => this.#fields.push(field), wanted),
    );
    this.problem = problems.find((problem) => problem !== undefined);
    this.#fields.sort((one, other) => one.number - other.number);
  }

  next(): boolean {
    const field = this.#fields[this.#next];
    if (field === undefined) {
      return false;
    }
    this.#next += 1;
    this.number = field.number;
    this.wireType = field.wireType;
    this.start = field.start;
    this.end = field.end;
    return true;
  }
}

/** The number of bytes whose bits a double holds exactly, with seven bits in each. */
const exactBytes = 7;

/** The bits of a varint as an unsigned number. */
export function varint(bytes: Uint8Array, start: number, end: number): number | bigint {
  if (end - start > exactBytes) {
    return bigVarint(bytes, start, end);
  }
  let value = 0;
  for (let at = end - 1; at >= start; at -= 1) {
    value = value * 128 + ((bytes[at] ?? 0) & 0x7f);
  }
  return value;
}

function bigVarint(bytes: Uint8Array, start: number, end: number): bigint {
  let value = 0n;
  for (let at = end - 1; at >= start; at -= 1) {
    value = (value << 7n) | BigInt((bytes[at] ?? 0) & 0x7f);
  }
  return BigInt.asUintN(64, value);
}

/** Returns a number if a double holds the value exactly, else a bigint. */
function narrowInteger(value: bigint): number | bigint {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

export function int64(bytes: Uint8Array, { start, end }: Range): number | bigint {
  const value = varint(bytes, start, end);
  return typeof value === 'number' ? value : narrowInteger(BigInt.asIntN(64, value));
}

/** Takes the low 32 bits of a longer value, as Go does. */
export function int32(bytes: Uint8Array, { start, end }: Range): number {
  const value = varint(bytes, start, end);
  return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value));
}

/** Reads a number of four or eight bytes, lowest byte first. */
export function decodeFixed(bytes: Uint8Array, { start, end }: Range): number | bigint {
  let value = 0n;
  for (let at = end - 1; at >= start; at -= 1) {
    value = (value << 8n) | BigInt(bytes[at] ?? 0);
  }
  return narrowInteger(value);
}

export function double(bytes: Uint8Array, { start }: Range): number {
  return new DataView(bytes.buffer, bytes.byteOffset + start, 8).getFloat64(0, true);
}
