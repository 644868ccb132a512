import { type ByteString, prefixEnd, sharedLength } from '../../base/bytes/byte-string.js';
import { childOf } from './child.js';

/** The keys of [from, to). */
export interface Span {
  readonly from: ByteString;
  readonly to: ByteString;
}

export interface Stretch extends Span {
  /** The path, when the span is exactly one directory. That may not exist. */
  readonly known?: ByteString;
  /** True for a gap between such directories. It is probably empty, and totals may show that. */
  readonly isGap?: boolean;
}

/** The range after a child, which is to be divided into spans. */
export interface Remainder {
  /** The directory that is listed. */
  readonly prefix: ByteString;
  readonly separator: ByteString;
  /** The child before the range. The following names are probably similar. */
  readonly path: ByteString;
  readonly from: ByteString;
  readonly to: ByteString;
}

const isDigit = (byte: number): boolean => byte >= 0x30 && byte < 0x3a;
const isUpper = (byte: number): boolean => byte >= 0x41 && byte < 0x5b;
const isLower = (byte: number): boolean => byte >= 0x61 && byte < 0x7b;

const isPunctuation = (byte: number): boolean => !isDigit(byte) && !isLower(byte) && !isUpper(byte);

/** The bounds of the kinds of bytes in names: `-`, `.`, digits, capitals, small letters. */
const kindBounds = [0x2d, 0x2e, 0x2f, 0x30, 0x3a, 0x41, 0x5b, 0x61, 0x7b];

/**
 * Bytes after `byte` at which a new span begins: each digit and small letter, and each capital after a
 * capital.
 */
function bytesFollowing(byte: number): readonly string[] {
  const bytes: number[] = [];
  for (let next = byte + 2; next <= 0x7b; next += 1) {
    const isOwn = isDigit(next) || isLower(next) || (isUpper(next) && isUpper(byte));
    if (isOwn || kindBounds.includes(next)) {
      bytes.push(next);
    }
  }
  return bytes.map((each) => String.fromCharCode(each));
}

const firstBytes = bytesFollowing(-1);
const followingBytes: (readonly string[] | undefined)[] = [];

/** @param byte NaN after the end of a path */
function bytesAfter(byte: number): readonly string[] {
  if (Number.isNaN(byte)) {
    return firstBytes;
  }
  followingBytes[byte] ??= bytesFollowing(byte);
  return followingBytes[byte];
}

/**
 * Divides a directory of unknown names: one span for each digit and letter, and one for each kind of other
 * bytes.
 */
export function startSpans(
  prefix: ByteString,
  { from, to }: Span = { from: prefix, to: prefixEnd(prefix) },
): readonly Span[] {
  const bounds = firstBytes.map((byte) => prefix + byte).filter((bound) => bound > from && bound < to);
  return spansBetween([from, ...bounds], to);
}

/** The ranges before, between and after spans of a directory, which are in order. */
export function listGaps(prefix: ByteString, spans: readonly Span[]): readonly Span[] {
  return [prefix, ...spans.map(({ to }) => to)].map((from, index) => ({
    from,
    to: spans[index]?.from ?? prefixEnd(prefix),
  }));
}

/** Makes consecutive spans that begin at the sorted `bounds`. Empty spans are left out. */
export function spansBetween(bounds: readonly ByteString[], to: ByteString): readonly Span[] {
  return bounds
    .map((from, index) => ({ from, to: bounds[index + 1] ?? to }))
    .filter((each) => each.from < each.to && each.from < to);
}

/**
 * Divides the range after a child into at most `most` stretches, in order and without gaps. A sibling's name
 * is the same up to some byte, and differs there. After `svc-041/` in [svc, svd) the stretches are
 *
 *     [svc-0410, svc-042)  [svc-042, svc-05)  [svc-05, svc-1)  [svc-1, svc.)  [svc., svd)
 *
 * If more are allowed, these are divided again, where names differ most often. No child crosses a bound.
 */
export function partition(remainder: Remainder, most: number): readonly Stretch[] {
  const { from, to, prefix, separator } = remainder;
  if (most < 2) {
    return [{ from, to }];
  }
  const bounds = new Bounds(from, to, most - 1);
  addLevels(remainder, bounds);
  // A bound with a whole name in it would cut that directory in two.
  const whole = bounds.listSorted().filter((bound) => !childOf(prefix, bound, separator).directory);
  return spansBetween([from, ...whole], to);
}

/** The directories that probably follow a directory whose name ends in a number. */
export interface Numbered {
  /** The directories with the next numbers of the same length, and the gaps between them. */
  readonly stretches: readonly Stretch[];
  /** The beginning of all other names. */
  readonly end: ByteString;
}

/**
 * Finds the directories with the next numbers. undefined when there are more than `most`, or the name has no
 * number.
 */
export function findNumberedSpans(remainder: Remainder, most: number): Numbered | undefined {
  const { prefix, separator, path, from, to } = remainder;
  if (separator === '' || !path.endsWith(separator)) {
    return undefined;
  }
  const nameEnd = path.length - separator.length;
  const top = Math.max(prefix.length, sharedLength(path, to));
  const digits = countTailDigits(path.slice(top, nameEnd));
  const stem = path.slice(0, nameEnd - digits);
  if (digits === 0 || isHash(path.slice(prefix.length, nameEnd))) {
    return undefined;
  }
  const end = 10 ** digits;
  const first = Number(path.slice(nameEnd - digits, nameEnd)) + 1;
  if (end - first > most || end === first) {
    return undefined;
  }
  const stretches: Stretch[] = [];
  let gap = from;
  for (let next = first; next < end && gap < to; next += 1) {
    const known = stem + String(next).padStart(digits, '0') + separator;
    stretches.push({ from: gap, to: known, isGap: true }, { from: known, to: prefixEnd(known), known });
    gap = prefixEnd(known);
  }
  const last = prefixEnd(stem + '9'.repeat(digits));
  const clipped = [...stretches, { from: gap, to: last, isGap: true }]
    .map((each) => (each.to > to ? { ...each, to } : each))
    .filter((each) => each.from < each.to);
  // Only longer numbers can follow.
  if (!clipped.some(({ known }) => known !== undefined)) {
    return undefined;
  }
  return { stretches: clipped, end: clipped.at(-1)?.to ?? from };
}

/** A long hexadecimal number with at least one letter. */
const hexNumber = /^(?=.*[0-9])(?=.*[a-f])[0-9a-f]{8,}/u;

/** Returns true for a name that looks random, such as a hash, so that its neighbours are not similar. */
export function isHash(name: ByteString): boolean {
  return (name.match(/[0-9]+[a-z]/gu)?.length ?? 0) > 1 || hexNumber.test(name);
}

/** Collects a limited number of bounds inside a stretch. */
class Bounds {
  readonly #from: ByteString;
  readonly #to: ByteString;
  readonly #bounds = new Set<ByteString>();
  #room: number;

  constructor(from: ByteString, to: ByteString, room: number) {
    this.#from = from;
    this.#to = to;
    this.#room = room;
  }

  get room(): number {
    return this.#room;
  }

  /** Adds all of these bounds, or none when they are too many. @returns true when they were added */
  add(bounds: readonly ByteString[]): boolean {
    const fresh = bounds.filter(
      (bound) => bound > this.#from && bound < this.#to && !this.#bounds.has(bound),
    );
    if (fresh.length > this.#room) {
      return false;
    }
    for (const bound of fresh) {
      this.#bounds.add(bound);
    }
    this.#room -= fresh.length;
    return true;
  }

  /** Adds as many of these bounds as are allowed, evenly spread. */
  addSome(bounds: readonly ByteString[]): void {
    const step = Math.max(1, Math.ceil(bounds.length / Math.max(1, this.#room)));
    this.add(bounds.filter((_, index) => index % step === 0));
  }

  listSorted(): readonly ByteString[] {
    return [...this.#bounds].sort();
  }
}

/** Adds bounds at each level of the name. A level is an index into keys. */
function addLevels(remainder: Remainder, bounds: Bounds): void {
  const { prefix, separator, path, to } = remainder;
  const nameEnd = path.endsWith(separator) ? path.length - separator.length : path.length;
  const top = Math.max(prefix.length, sharedLength(path, to));
  const digits = findDigits(path.slice(0, nameEnd), prefix.length);
  const end = Math.min(nameEnd, Math.max(top, digits.from) + digits.levelsOf(bounds.room));
  const levels = Array.from({ length: Math.max(0, end - top) }, (_, index) => top + index);
  for (const level of orderFromBothEnds(levels)) {
    bounds.add([prefixEnd(path.slice(0, level + 1))]);
  }
  for (const level of orderByFreedom(path, levels)) {
    if (bounds.room === 0) {
      return;
    }
    const stem = path.slice(0, level);
    bounds.addSome(bytesAtLevelAfter(path, level, digits).map((byte) => stem + byte));
  }
  addBelow(path.slice(0, nameEnd), top, digits, bounds);
}

/** The digits that a name counts with. In its place, each digit is as likely as the others. */
interface Digits {
  readonly all: string;
  /** The first level with such digits. */
  readonly from: number;
  /** Number of levels that make this many stretches. */
  levelsOf(stretches: number): number;
}

const numberDigits = '0123456789';
const hexDigits = `${numberDigits}abcdef`;
const anyDigits = `${hexDigits}ghijklmnopqrstuvwxyz`;

/** Finds the digits that a name counts with, which differ between a number and a hash. */
function findDigits(path: ByteString, nameStart: number): Digits {
  const name = path.slice(nameStart);
  if (!isHash(name)) {
    return { all: numberDigits, from: nameStart, levelsOf: () => path.length };
  }
  const from = /[0-9a-z]*[0-9]/u.exec(name)?.index ?? 0;
  const all = /[g-z]/u.test(name.slice(from)) ? anyDigits : hexDigits;
  const levelsOf = (stretches: number) => Math.ceil(Math.log(Math.max(2, stretches)) / Math.log(all.length));
  return { all, from: nameStart + from, levelsOf };
}

const isDigitAt = ({ all, from }: Digits, path: ByteString, level: number): boolean =>
  level >= from && all.includes(path.charAt(level));

const digitsAfter = ({ all }: Digits, digit: string): readonly string[] => [
  ...all.slice(all.indexOf(digit) + 1),
];

function bytesAtLevelAfter(path: ByteString, level: number, digits: Digits): readonly string[] {
  const byte = path.charCodeAt(level);
  if (!isDigitAt(digits, path, level)) {
    return bytesAfter(byte);
  }
  const kinds = kindBounds.filter((bound) => bound > byte).map((bound) => String.fromCharCode(bound));
  return [...new Set([...digitsAfter(digits, path.charAt(level)), ...kinds])].sort();
}

/**
 * Divides the stretches of one digit by the next digit, while more bounds are allowed. Siblings that differ
 * in a digit probably also differ in the digits after it.
 */
function addBelow(name: ByteString, top: number, digits: Digits, bounds: Bounds): void {
  if (top >= name.length) {
    addLonger(name, digits, bounds);
  }
  let stretches: readonly ByteString[] = [];
  for (let level = top; level < name.length; level += 1) {
    const own = name.charAt(level);
    const isOwn = isDigitAt(digits, name, level);
    const further = isOwn ? [...digits.all] : isPunctuation(own.charCodeAt(0)) ? [own] : [];
    if (stretches.length * further.length > bounds.room && isOwn) {
      return;
    }
    const below = stretches.flatMap((stem) => further.map((byte) => stem + byte));
    if (isOwn && !bounds.add(below)) {
      return;
    }
    const beside = isOwn ? digitsAfter(digits, own) : [];
    stretches = [...below, ...beside.map((byte) => name.slice(0, level) + byte)];
  }
}

/** Adds bounds for longer numbers, when only names that begin with this name can follow. */
function addLonger(name: ByteString, { all }: Digits, bounds: Bounds): void {
  let stretches = isDigit(name.charCodeAt(name.length - 1)) ? [name] : [];
  for (let more = 0; more < digitsMax && stretches.length > 0; more += 1) {
    stretches = stretches.flatMap((stem) => [...all].map((byte) => stem + byte));
    if (!bounds.add(stretches)) {
      return;
    }
  }
}

/** The maximum number of digits of a counter. Longer numbers are probably random. */
const digitsMax = 6;

function countTailDigits(name: ByteString): number {
  let digits = 0;
  while (digits < name.length && isDigit(name.charCodeAt(name.length - 1 - digits))) {
    digits += 1;
  }
  return Math.min(digits, digitsMax);
}

/**
 * Orders levels from both ends: first, last, second, last but one, … If not all fit, the levels in the middle
 * are left out.
 */
function orderFromBothEnds(levels: readonly number[]): readonly number[] {
  return levels.map((_, index) => {
    const half = index >> 1;
    return levels[index % 2 === 0 ? half : levels.length - 1 - half] ?? 0;
  });
}

/**
 * Orders levels by how often names differ there: at their beginning, in digits and after punctuation, then
 * the rest.
 */
function orderByFreedom(path: ByteString, levels: readonly number[]): readonly number[] {
  const isFree = (level: number): boolean =>
    isPunctuation(path.charCodeAt(level - 1)) || isDigit(path.charCodeAt(level));
  const [first, ...others] = levels;
  if (first === undefined) {
    return [];
  }
  return [first, ...others.filter(isFree), ...others.filter((level) => !isFree(level))];
}
