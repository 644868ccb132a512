import { findFirst } from '../../../node-core/shared/binary-search.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Span } from '../tree/partition.js';

export type UsageBy = 'prefix' | 'kind' | 'namespace';

export interface CountedSpan extends Span {
  readonly keys: number;
  /** The first of these keys, if it was read. */
  readonly firstKey?: ByteString | undefined;
}

/** Keys that are reported together. */
export interface UsageGroup {
  /** The name of a directory, a kind or a namespace, as it is in the keys. */
  readonly name: ByteString;
  /** The directory of these keys; undefined when they are in several. */
  readonly path: ByteString | undefined;
  /** The ranges of these keys. The ranges of all groups of a survey do not overlap. */
  readonly spans: readonly CountedSpan[];
  /** Number of all keys in the group, including keys outside the spans. */
  readonly keys: number;
  /** Set if the directory's subdirectories are groups of their own: the ranges between them. `spans` is then a sample. */
  readonly gaps?: readonly Span[];
}

/** Exact counts of the keys below a prefix, or of one kind or namespace there. Values are not read. */
export interface UsageSurvey {
  readonly by: UsageBy;
  readonly separator: ByteString;
  readonly prefix: ByteString;
  /** Other prefixes that also belong to the survey: OpenShift keeps its kinds next to the Kubernetes kinds. */
  readonly otherPrefixes: readonly ByteString[];
  /** True when the survey is about only one kind or one namespace. */
  readonly isPart: boolean;
  readonly groups: readonly UsageGroup[];
  /** Keys that belong to no group: keys in no directory, or objects without a namespace. */
  readonly rest: UsageGroup;
  readonly keys: number;
  readonly revision: number;
  /** True when a compaction came in between, so that the counts are from more than one revision. */
  readonly isShifted: boolean;
}

/** Keeps an evenly spread sample of any number of keys, in bounded memory. */
export class Thinned {
  readonly #most: number;
  #kept: ByteString[] = [];
  #each = 1;
  #count = 0;

  constructor(most: number) {
    this.#most = most;
  }

  get count(): number {
    return this.#count;
  }

  get keys(): readonly ByteString[] {
    return this.#kept;
  }

  add(key: ByteString): void {
    if (this.#count % this.#each === 0) {
      this.#kept.push(key);
    }
    this.#count += 1;
    if (this.#kept.length < 2 * this.#most) {
      return;
    }
    this.#kept = this.#kept.filter((_, index) => index % 2 === 0);
    this.#each *= 2;
  }
}

export class GroupFinder {
  readonly #spans: readonly { readonly span: Span; readonly group: UsageGroup }[];
  readonly #rest: UsageGroup;

  constructor({ groups, rest }: UsageSurvey) {
    this.#spans = groups
      .flatMap((group) => (group.gaps ?? group.spans).map((span) => ({ span, group })))
      .toSorted((one, other) => (one.span.from < other.span.from ? -1 : 1));
    this.#rest = rest;
  }

  find(key: ByteString): UsageGroup {
    const spans = this.#spans;
    const before = spans[findFirst(spans.length, (at) => (spans[at]?.span.from ?? '') <= key) - 1];
    return before !== undefined && key < before.span.to ? before.group : this.#rest;
  }
}
