/**
 * Divides a group of `du` into its directories. Values in one directory are alike, but values in different
 * directories often are not.
 */

import { type ByteString, prefixEnd } from '../../base/bytes/byte-string.js';
import { registrySign } from '../../kubernetes/codec/registry-children.js';
import { usualRoots } from '../../kubernetes/codec/resources.js';
import { childOf } from '../tree/child.js';
import { DirectoryListing } from '../tree/listing.js';
import { listGaps, type Span, spansBetween } from '../tree/partition.js';
import { noSeparator } from '../tree/separator.js';
import type { CountedSpan, UsageGroup, UsageSurvey } from './usage-groups.js';
import type { SurveyPorts } from './usage-survey.js';

/** Keys that nobody has counted. */
export interface UncountedSpan extends Span {
  readonly keys?: undefined;
  /** The ranges of its namespaces, if it has several. */
  readonly inner?: readonly Span[];
}

/** A directory, the keys between two directories, or some namespaces of a kind. */
export type UsageSpan = CountedSpan | UncountedSpan;

/**
 * Below the group's own directory, only directories with this share of all surveyed keys are listed, at most
 * 500 a level.
 */
const listedShareMin = 0.002;
const depthMax = 6;
/** After this many keys were listed, a directory is listed only if its first key is in a subdirectory. */
const leavesInAll = 10_000;
/** Smaller directories are not worth a listing. */
const listedKeysMin = 4;
/**
 * The kinds of a larger registry are not listed, because etcd would visit their keys several times. They are cut where
 * namespaces begin.
 */
const listedRegistryKeysMax = 20_000;
const namespacesMax = 20_000;
/** A listing ends at one of these. The rest of its directory is one part. */
const leavesMax = 1_000;
const directoriesMax = 1_000;

export class GroupDivider {
  readonly #survey: UsageSurvey;
  readonly #isPast: boolean;
  readonly #ports: SurveyPorts;
  /** By the root of their registry. */
  readonly #namespaces = new Map<ByteString, Promise<readonly ByteString[]>>();
  #leaves = 0;

  constructor(survey: UsageSurvey, isPast: boolean, ports: SurveyPorts) {
    this.#survey = survey;
    this.#isPast = isPast;
    this.#ports = ports;
  }

  /**
   * The parts cover the same keys as the group's spans.
   * @param partsMax namespaces are joined to make no more parts than this
   */
  async divide({ spans, keys }: UsageGroup, partsMax: number): Promise<readonly UsageSpan[]> {
    const { by, separator } = this.#survey;
    // The spans of a namespace are its directories already.
    return by === 'namespace' || separator === noSeparator
      ? spans
      : this.#divideAll(spans, 0, partsMax / keys);
  }

  async #divideAll(
    parts: readonly UsageSpan[],
    depth: number,
    partsPerKey: number,
  ): Promise<readonly UsageSpan[]> {
    const divided: UsageSpan[] = [];
    for (const part of parts) {
      // Deeper kinds leave half of the parts to the directories next to them.
      const cut = await this.#cutKind(part, depth === 0 ? partsPerKey : partsPerKey / 2);
      const children = cut === undefined && this.#isWorthListing(part, depth) ? await this.#list(part) : [];
      divided.push(
        ...(children.length === 0
          ? (cut ?? [part])
          : await this.#divideAll(children, depth + 1, partsPerKey)),
      );
    }
    return divided;
  }

  /** Undefined unless the part is a kind of a large registry. */
  async #cutKind(part: UsageSpan, partsPerKey: number): Promise<readonly UsageSpan[] | undefined> {
    const { by, prefix, keys, separator } = this.#survey;
    const root = by === 'kind' ? prefix : usualRoots.find((each) => part.from.startsWith(each));
    if (
      keys <= listedRegistryKeysMax ||
      root === undefined ||
      part.keys === undefined ||
      part.firstKey === undefined
    ) {
      return undefined;
    }
    const first = childOf(part.from, part.firstKey, separator);
    if (first.directory) {
      const reading = this.#namespaces.get(root) ?? this.#listNamespaces(root);
      this.#namespaces.set(root, reading);
      const starts = (await reading).map((name) => part.from + name);
      if (starts.includes(first.path) || (by === 'kind' && starts.length > 0)) {
        return joinNamespaces(part.from, starts, Math.max(1, Math.round(part.keys * partsPerKey)));
      }
    }
    return by === 'kind' ? [part] : undefined;
  }

  /** Returns the names with the separator, in the order that they have as directories. */
  async #listNamespaces(root: ByteString): Promise<readonly ByteString[]> {
    const { separator, revision } = this.#survey;
    const prefix = registrySign(root);
    const listing = new DirectoryListing({ prefix, separator, revision, isPast: this.#isPast }, this.#ports);
    const names = new Set<ByteString>();
    while (!listing.done && names.size < namespacesMax) {
      for (const each of await listing.readDiscoveries(this.#ports.signal)) {
        names.add((each.kind === 'leaf' ? each.found.key + separator : each.path).slice(prefix.length));
      }
    }
    return [...names].sort();
  }

  #isWorthListing(part: UsageSpan, depth: number): boolean {
    const { by, keys, separator } = this.#survey;
    const keysMin = Math.max(listedKeysMin, depth === 0 ? 0 : keys * listedShareMin);
    if (part.keys === undefined || part.keys < keysMin || depth >= (by === 'kind' ? 1 : depthMax)) {
      return false;
    }
    return this.#leaves < leavesInAll || part.firstKey?.includes(separator, part.from.length) === true;
  }

  /** Returns no parts for a directory in which no other was found. */
  async #list({ from: prefix, keys }: UsageSpan): Promise<readonly UsageSpan[]> {
    const { separator, revision, isShifted } = this.#survey;
    const total = isShifted ? undefined : keys;
    const start = { prefix, separator, total, revision, isPast: this.#isPast, withFirstKeys: true };
    const listing = new DirectoryListing(start, this.#ports);
    const directories = new Map<ByteString, CountedSpan>();
    const leaves: ByteString[] = [];
    while (!listing.done && leaves.length < leavesMax && directories.size < directoriesMax) {
      for (const found of await listing.readDiscoveries(this.#ports.signal)) {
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

/** Cuts all of a kind's directory into ranges with equal numbers of namespaces. */
function joinNamespaces(
  path: ByteString,
  starts: readonly ByteString[],
  partsMax: number,
): readonly UsageSpan[] {
  const spans = spansBetween([path, ...starts.slice(1)], prefixEnd(path));
  const each = Math.ceil(spans.length / partsMax);
  const groups = Map.groupBy(spans, (_, index) => Math.floor(index / each));
  return [...groups.values()].map((inner) => ({
    from: inner[0]?.from ?? path,
    to: inner.at(-1)?.to ?? path,
    ...(inner.length > 1 && { inner }),
  }));
}
