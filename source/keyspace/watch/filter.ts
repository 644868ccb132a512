import type { ByteString } from '../../base/bytes/byte-string.js';
import { explainOpaqueValue } from '../../kubernetes/codec/explain-unreadable.js';
import { findNoiseRule, type NoiseRule, noiseRules } from '../../kubernetes/codec/noise-rules.js';
import { likelyRegistryKey } from '../../kubernetes/codec/registry-key.js';
import { storedType } from '../../kubernetes/codec/stored-type.js';
import type { ChangeReader, FilterTerm } from './filter-terms.js';
import type { LogEntry, LoggedChange } from './log-entry.js';
import type { LogPosition } from './log-position.js';
import { isInScope, type PodScope } from './pod-scope.js';

/** Decides which entries the log shows: the filter, the followed key, and the rules that fold noise. */

/** The filter of the log. Marks of the watch itself are always shown. */
export interface WatchFilter {
  /** The typed text, for the title and for editing. */
  readonly text: string;
  /** A change must match all terms. Without terms every change matches. */
  readonly terms: readonly FilterTerm[];
  readonly types: 'all' | 'puts' | 'deletes';
  /** The only key to show; undefined for all keys. */
  readonly followed: ByteString | undefined;
  /** Set if the list was opened from a part of the pod tail. */
  readonly scope?: PodScope | undefined;
  /** Set after "clear", which hides the changes before this position. */
  readonly cleared?: LogPosition | undefined;
  /** Ids of noise rules whose changes are only counted. */
  readonly folds: ReadonlySet<string>;
  /**
   * True if noise is shown, because the operator asked for these changes by name. Another filter ends this.
   */
  readonly showsNoise: boolean;
}

export const showAll: WatchFilter = {
  text: '',
  terms: [],
  types: 'all',
  followed: undefined,
  folds: new Set(),
  showsNoise: false,
};

/**
 * Returns the rules that fold noise by default, except rules that would hide what the watched prefix is
 * about.
 */
export function chooseFolds(prefix: ByteString): ReadonlySet<string> {
  const watched = [prefix, `${prefix}x`, `${prefix}/x`];
  const foldsWatchedKey = (rule: NoiseRule) =>
    watched.some((key) => {
      const change = { key, type: 'updated', before: undefined, after: undefined } as const;
      return findNoiseRule(change, [rule], likelyRegistryKey) !== undefined;
    });
  const rules = noiseRules.filter((rule) => rule.byDefault && !foldsWatchedKey(rule));
  return new Set(rules.map(({ id }) => id));
}

export function isFiltering({ terms, types, followed, scope }: WatchFilter): boolean {
  return terms.length > 0 || types !== 'all' || followed !== undefined || scope !== undefined;
}

/** False if noise is shown regardless of the rules. */
export function isFolding({ followed, showsNoise }: WatchFilter): boolean {
  return followed === undefined && !showsNoise;
}

/** True for a change that is only counted. `noise` is the rule that it matches. */
export function isFolded(noise: LoggedChange['noise'], filter: WatchFilter): boolean {
  return noise !== undefined && isFolding(filter) && filter.folds.has(noise);
}

/** Decides whether an entry is shown, folded as noise, or hidden by the filter. `unchecked` hides it, too. */
export function judgeEntry(
  entry: LogEntry,
  filter: WatchFilter,
  read: ChangeReader,
): 'shown' | 'folded' | 'filtered' | 'unchecked' {
  if (entry.kind !== 'change') {
    return 'shown';
  }
  if (isFolded(entry.noise, filter)) {
    return 'folded';
  }
  const { types, followed, terms, scope } = filter;
  if ((followed !== undefined && entry.key !== followed) || (scope && !isInScope(entry, scope))) {
    return 'filtered';
  }
  if (types !== 'all' && (entry.type === 'deleted') !== (types === 'deletes')) {
    return 'filtered';
  }
  const failed = terms.find(({ holds }) => !holds(entry, read));
  if (failed === undefined) {
    return 'shown';
  }
  // A negated term fails because it found something, so an unreadable value cannot be the cause.
  const needsValues = failed.readsValues && !failed.isNegated;
  return needsValues && explainUnreadChange(entry) !== undefined ? 'unchecked' : 'filtered';
}

/** Says why the values of a change cannot be read. Undefined when they can be read. */
export function explainUnreadChange({ size, head, before, after }: LoggedChange): string | undefined {
  const reason = [after, before]
    .map((value) => value && explainOpaqueValue(value))
    .find((each) => each !== undefined);
  const isCut = size !== undefined && after === undefined && storedType(head) !== undefined;
  return reason ?? (isCut ? 'too large to be kept' : undefined);
}
