/** Divides a group of `du` into its directories. Values of one directory are alike, and those of two often are not. */

import { type ByteString, prefixEnd } from '../../base/bytes/byte-string.js';
import { DirectoryListing, type ListingPorts } from '../tree/listing.js';
import { listGaps, type Span } from '../tree/partition.js';
import { noSeparator } from '../tree/separator.js';
import type { CountedSpan, UsageGroup, UsageSurvey } from './usage-groups.js';

/** A directory, or the keys between two directories, which nobody has counted. */
export type Part = CountedSpan | (Span & { readonly keys?: undefined });

/** Below the group's own directory, only those with this share of all surveyed keys are listed, at most 500 a level. */
const listedShareMin = 0.002;
const depthMax = 6;
/** After this many keys were listed, a directory is listed only if its first key is in another one. */
const leavesInAll = 10_000;
/** Smaller directories are not worth a listing. */
const listedKeysMin = 4;
/** A larger kind is divided by its names alone, because a listing would visit all its keys again. */
const listedKindKeysMax = 100_000;
/** A listing ends at one of these. The rest of its directory is one part. */
const leavesMax = 1_000;
const directoriesMax = 1_000;

export class GroupDivider {
  readonly #survey: UsageSurvey;
  readonly #isPast: boolean;
  readonly #ports: ListingPorts;
  readonly #signal: AbortSignal | undefined;
  #leaves = 0;

  constructor(survey: UsageSurvey, isPast: boolean, ports: ListingPorts, signal: AbortSignal | undefined) {
    this.#survey = survey;
    this.#isPast = isPast;
    this.#ports = ports;
    this.#signal = signal;
  }

  /** The parts cover the same keys as the group's spans. */
  async divide({ spans, keys }: UsageGroup): Promise<readonly Part[]> {
    const { by, separator } = this.#survey;
    // The spans of a namespace are its directories already.
    if (by === 'namespace' || separator === noSeparator || (by === 'kind' && keys > listedKindKeysMax)) {
      return spans;
    }
    return this.#divideAll(spans, 0);
  }

  async #divideAll(parts: readonly Part[], depth: number): Promise<readonly Part[]> {
    const divided: Part[] = [];
    for (const part of parts) {
      const children = this.#isWorthListing(part, depth) ? await this.#list(part.from) : [];
      divided.push(...(children.length === 0 ? [part] : await this.#divideAll(children, depth + 1)));
    }
    return divided;
  }

  #isWorthListing(part: Part, depth: number): boolean {
    const { by, keys, separator } = this.#survey;
    const keysMin = Math.max(listedKeysMin, depth === 0 ? 0 : keys * listedShareMin);
    if (part.keys === undefined || part.keys < keysMin || depth >= (by === 'kind' ? 1 : depthMax)) {
      return false;
    }
    return this.#leaves < leavesInAll || part.firstKey?.includes(separator, part.from.length) === true;
  }

  /** Returns no parts for a directory in which no other was found. */
  async #list(prefix: ByteString): Promise<readonly Part[]> {
    const { separator, revision } = this.#survey;
    const start = { prefix, separator, revision, isPast: this.#isPast, withFirstKeys: true };
    const listing = new DirectoryListing(start, this.#ports);
    const directories = new Map<ByteString, CountedSpan>();
    const leaves: ByteString[] = [];
    while (!listing.done && leaves.length < leavesMax && directories.size < directoriesMax) {
      for (const found of await listing.readDiscoveries(this.#signal)) {
        if (found.kind === 'leaf') {
          leaves.push(found.found.key);
        } else {
          const { path, count = 1 } = found;
          const firstKey = found.kind === 'directory' ? found.firstKey : directories.get(path)?.firstKey;
          directories.set(path, { from: path, to: prefixEnd(path), keys: count, firstKey });
        }
      }
    }
    this.#leaves += leaves.length;
    const spans = [...directories.values()];
    const hasKeys = ({ from, to }: Span, index: number): boolean =>
      (!listing.done && index === spans.length) || leaves.some((key) => from <= key && key < to);
    return spans.length === 0 ? [] : [...spans, ...listGaps(prefix, spans).filter(hasKeys)];
  }
}
