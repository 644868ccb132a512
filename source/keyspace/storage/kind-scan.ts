import { type ByteString, prefixEnd } from '../../base/bytes/byte-string.js';
import { KeyScan, type ScannedKey, type ScanStart } from '../../etcd/ranges/key-scan.js';
import type { ListingPorts } from '../tree/listing.js';
import { listGaps, type Span } from '../tree/partition.js';

export type KnownValue = Pick<ScannedKey, 'key' | 'value'>;

/** All keys of a range, with their stored values. */
export interface ReadSpan extends Span {
  readonly values: readonly KnownValue[];
}

/** A budget is checked between pages, so known values also come in pages. */
const pageValues = 500;

/** Delivers the values of a directory: first the values that were read before, then the ranges between them. */
export class KindScan {
  readonly #known: KnownValue[];
  readonly #scans: readonly KeyScan[];
  readonly #hasKnown: boolean;
  #scanned = 0;

  /** @param known in any order. They may overlap, or lie in other directories. */
  constructor(start: ScanStart, known: readonly ReadSpan[], ports: ListingPorts) {
    const spans = selectSpans(start.prefix, known);
    this.#known = spans.flatMap(({ values }) => values);
    this.#hasKnown = spans.length > 0;
    this.#scans = this.#hasKnown
      ? listGaps(start.prefix, spans)
          .filter(({ from, to }) => from < to)
          .map((gap) => new KeyScan({ ...start, ...gap }, ports))
      : [new KeyScan(start, ports)];
  }

  get done(): boolean {
    return this.#known.length === 0 && this.#scans.every(({ done }) => done);
  }

  get scanned(): number {
    return this.#scanned;
  }

  /** True if values are of another revision than the start's, which may have other keys. */
  get isShifted(): boolean {
    return this.#hasKnown || this.#scans.some(({ shifts }) => shifts.length > 0);
  }

  /** An empty result does not mean the end: check `done`. */
  async next(signal: AbortSignal | undefined): Promise<readonly KnownValue[]> {
    const page =
      this.#known.length > 0
        ? this.#known.splice(0, pageValues)
        : ((await this.#scans.find(({ done }) => !done)?.next(signal)) ?? []);
    this.#scanned += page.length;
    return page;
  }
}

/** Returns spans of the directory that do not overlap, in order. */
function selectSpans(prefix: ByteString, known: readonly ReadSpan[]): readonly ReadSpan[] {
  const selected: ReadSpan[] = [];
  for (const span of known.toSorted((one, other) => (one.from < other.from ? -1 : 1))) {
    if (span.from >= (selected.at(-1)?.to ?? prefix) && span.to <= prefixEnd(prefix)) {
      selected.push(span);
    }
  }
  return selected;
}
