/** Estimates bytes for `du`. */

import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, fromBytes, keyAfter, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import { bytesOfVisit, ResponseSize } from '../../etcd/client/response-size.js';
import type { ListingPorts } from '../tree/listing.js';
import { partition, type Span } from '../tree/partition.js';
import { estimateDirectories, estimateUsage, type Stratum, type UsageEstimate } from './usage-estimate.js';
import type { CountedSpan } from './usage-groups.js';
import type { UncountedSpan, UsageSpan } from './usage-strata.js';

export interface SampleStart {
  readonly revision: number | undefined;
  readonly isPast?: boolean;
  /** Number of values to read of a group, approximately. */
  readonly values: number;
  /** Bounds the parts of a group that are read: one for this many of its keys, the largest first. */
  readonly keysPerPart: number;
}

/** Cost of a range in addition to the keys that the server visits, in visits. */
const queryVisits = 20;
const valuesFirst = 16;
const valuesMost = 1_000;
/** Parts that may be read of any group. */
const partsLeast = 64;
/** A part with this share of its group's keys or bytes is read in several places. */
const heavyShare = 1 / 8;
/** The maximum number of places into which a part is divided at once. */
const placesMax = 16;
/** Values to read in one place. Their differences show the error of the estimate. */
const valuesOfPlace = 3;
/**
 * The maximum number of rounds of dividing places. A place is divided again while it has more than
 * `largePart` of its group's keys.
 */
const roundsMax = 3;
const usualCut = { parts: placesMax, largePart: 0.25 };
/**
 * Groups with more keys are divided finely at once, because visiting keys again costs more than requesting
 * more ranges.
 */
const manyKeys = 20_000;
const fineCut = { parts: 64, largePart: 0.6 };

/** A span of which the first keys were read. */
interface Place {
  readonly span: Span & Pick<UncountedSpan, 'inner'>;
  readonly stratum: Stratum;
  readonly lastKey: ByteString;
}

/**
 * Estimates the sizes of groups by reading a few values of each, in several places. A range returns its first
 * keys and its total count. So the server visits each key of a group once, or twice if its first key is not
 * known, and sends few.
 */
export class UsageSampler {
  readonly #start: SampleStart;
  readonly #ports: ListingPorts;
  readonly #signal: AbortSignal | undefined;
  readonly #size = new ResponseSize(valuesFirst, valuesMost);
  #revision: number | undefined;
  #bytes = 0;
  #requests = 0;

  constructor(start: SampleStart, ports: ListingPorts, signal?: AbortSignal) {
    this.#start = start;
    this.#ports = ports;
    this.#signal = signal;
    this.#revision = start.revision;
  }

  get cost(): { readonly requests: number; readonly bytes: number } {
    return { requests: this.#requests, bytes: this.#bytes };
  }

  /** The maximum number of parts that are read for a group with this many keys. */
  countParts(keys: number): number {
    return Math.max(partsLeast, Math.floor(keys / this.#start.keysPerPart));
  }

  /** Estimates a group of `keys` keys. Each of its parts is read, and large parts are read in several places. */
  async estimate(parts: readonly UsageSpan[], keys: number): Promise<UsageEstimate> {
    const { values } = this.#start;
    if (keys <= values) {
      return estimateDirectories(
        (await this.#read(parts, keys)).map(({ stratum }) => [stratum]),
        keys,
      );
    }
    const isHeavy = (part: UsageSpan): part is CountedSpan =>
      part.keys !== undefined && part.firstKey !== undefined && part.keys >= keys * heavyShare;
    const directories: (readonly Place[])[] = [];
    for (const span of parts.filter(isHeavy)) {
      const spans = span.keys < 2 * valuesOfPlace ? [span] : cutSpan(span, chooseCut(span.keys).partsOf(1));
      directories.push(await this.#sample(await this.#read(spans, valuesOfPlace)));
    }
    const others = parts
      .filter((part): boolean => !isHeavy(part))
      .toSorted((one, other) => (other.keys ?? keys) - (one.keys ?? keys))
      .slice(0, this.countParts(keys));
    const places = await this.#readParts(others, keys);
    const bytes = estimateBytes([...directories.flat(), ...places]);
    // Only the first of several namespaces was read, so the error follows from the differences between such places.
    const joined: Place[] = [];
    for (const place of places) {
      if (place.stratum.keys >= keys * heavyShare || estimateBytes([place]) >= bytes * heavyShare) {
        directories.push(await this.#sample([place]));
      } else if (listInner(place).length > 0) {
        joined.push(place);
      } else {
        directories.push([place]);
      }
    }
    return estimateDirectories(
      [...directories, joined].map((each) => each.map(({ stratum }) => stratum)),
      keys,
    );
  }

  /** A part with twice its share of the keys may hide a large namespace, so each of its namespaces is read. */
  async #readParts(parts: readonly UsageSpan[], keys: number): Promise<readonly Place[]> {
    const places = await this.#read(parts, valuesOfPlace);
    const isCrowded = (place: Place): boolean =>
      listInner(place).length > 0 && place.stratum.keys > Math.max(valuesOfPlace, (2 * keys) / parts.length);
    const inner = await this.#read(places.filter(isCrowded).flatMap(listInner), valuesOfPlace);
    return [...places.filter((place) => !isCrowded(place)), ...inner];
  }

  /** Reads one directory in more places. */
  async #sample(first: readonly Place[]): Promise<readonly Place[]> {
    const keys = first.reduce((sum, { stratum }) => sum + stratum.keys, 0);
    let places = first;
    for (let round = 1; round < roundsMax && countSampled(places) < this.#start.values; round += 1) {
      const finer = await this.#refine(places, keys);
      if (finer === undefined) {
        break;
      }
      places = finer;
    }
    return places;
  }

  /** Divides the large places and reads their parts. undefined when there are no large places. */
  async #refine(places: readonly Place[], keys: number): Promise<readonly Place[] | undefined> {
    const cut = chooseCut(keys);
    const isLarge = ({ stratum }: Place): boolean =>
      stratum.keys > stratum.sampled && cut.isLarge(stratum.keys);
    const large = places.filter(isLarge);
    if (large.length === 0) {
      return undefined;
    }
    const parts = cut.partsOf(large.length);
    const spans = large.flatMap(({ span, lastKey }) => cutAfterKey(lastKey, span.to, parts));
    const read = await this.#read(spans, valuesOfPlace);
    return [...places.filter((place) => !isLarge(place)), ...large.map(keepReadPart), ...read];
  }

  async #read(spans: readonly Span[], limit: number): Promise<readonly Place[]> {
    const places: Place[] = [];
    for (let done = 0; done < spans.length;) {
      const next = spans.slice(done, done + (this.#ports.batch?.most ?? 1));
      try {
        const read = await this.#size.request(next.length * limit, (values) =>
          this.#request(next.slice(0, Math.max(1, Math.floor(values / limit))), Math.min(limit, values)),
        );
        done += read.spans;
        places.push(...read.places);
      } catch (error) {
        if (!isRevisionGone(error) || this.#start.isPast === true || this.#revision === undefined) {
          throw error;
        }
        this.#revision = undefined;
      }
    }
    return places;
  }

  /** Reads the first `limit` values of each span in one request. */
  async #request(spans: readonly Span[], limit: number) {
    const { batch, budget, range } = this.#ports;
    await budget.waitForRequest(this.#signal);
    const requests = spans.map((span) => buildRequest(span, limit, this.#revision));
    const options = { signal: this.#signal };
    const responses =
      batch === undefined
        ? await Promise.all(requests.map((request) => range(request, options)))
        : await batch.readRanges(requests, options);
    this.#count(responses);
    const places = spans.flatMap((span, index) => {
      const response = responses[index];
      return response !== undefined && response.count > 0 ? [placeOf(span, response)] : [];
    });
    return { spans: spans.length, places };
  }

  #count(responses: readonly RangeResponse[]): void {
    let bytes = 0;
    let values = 0;
    for (const { kvs, count, header } of responses) {
      this.#revision ??= header?.revision;
      values += kvs.length;
      for (const { key, value } of kvs) {
        bytes += key.length + value.length;
      }
      this.#ports.budget.countKeysVisited(count + queryVisits);
    }
    this.#ports.budget.countKeysVisited(bytes / bytesOfVisit);
    this.#requests += 1;
    this.#bytes += bytes;
    this.#size.recordResponse(values, bytes);
  }
}

function buildRequest({ from, to }: Span, limit: number, revision = 0): Partial<RangeRequest> {
  return { key: rangeStart(from), rangeEnd: rangeEnd(to), limit, serializable: true, revision };
}

const listInner = ({ span }: Place): readonly Span[] => span.inner ?? [];

const countSampled = (places: readonly Place[]): number =>
  places.reduce((sum, { stratum }) => sum + stratum.sampled, 0);

function placeOf(span: Span, { kvs, count }: RangeResponse): Place {
  const sizes = kvs.map(({ key, value }) => key.length + value.length);
  const stratum = {
    keys: count,
    sampled: sizes.length,
    bytes: sizes.reduce((sum, size) => sum + size, 0),
    squares: sizes.reduce((sum, size) => sum + size * size, 0),
  };
  return { span, stratum, lastKey: fromBytes(kvs.at(-1)?.key ?? new Uint8Array()) };
}

const estimateBytes = (places: readonly Place[]): number =>
  estimateUsage(places.map(({ stratum }) => stratum)).bytes;

interface Cut {
  isLarge(keysOfSpan: number): boolean;
  /** Number of parts for each large span. */
  partsOf(largeSpans: number): number;
}

/** Chooses how to divide a group, by its number of keys. */
function chooseCut(keys: number): Cut {
  const { parts, largePart } = keys < manyKeys ? usualCut : fineCut;
  return {
    isLarge: (keysOfSpan) => keysOfSpan >= Math.max(keys * largePart, 2 * valuesOfPlace),
    partsOf: (largeSpans) => Math.max(2, Math.floor(parts / largeSpans)),
  };
}

/** Divides the range after a key. The key shows what the following names look like. */
function cutAfterKey(key: ByteString, to: ByteString, most: number): readonly Span[] {
  return partition({ prefix: '', separator: '', path: key, from: keyAfter(key), to }, most);
}

/** Divides a span by the name of its first key. */
function cutSpan(span: CountedSpan, most: number): readonly Span[] {
  const { firstKey, to } = span;
  if (firstKey === undefined) {
    return [span];
  }
  return [{ from: firstKey, to: keyAfter(firstKey) }, ...cutAfterKey(firstKey, to, most - 1)];
}

/** Reduces a place to the keys that were read, because the rest of it is divided. */
function keepReadPart({ span, stratum, lastKey }: Place): Place {
  return {
    span: { from: span.from, to: keyAfter(lastKey) },
    stratum: { ...stratum, keys: stratum.sampled },
    lastKey,
  };
}
