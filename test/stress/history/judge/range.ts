import type { Gaps, LogHistory } from '../../../../node-core/offline/history/log-history.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type KeyRange, type Truth, textOf } from '../truth.js';
import { compareKeyValues, counters, quote } from './key-values.js';

export interface PastRange extends KeyRange {
  readonly revision: number;
  readonly limit: number;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
}

/** Compares the response to a range inside the history's reach with the truth. Returns the failures. */
export async function judgeRange(
  {
    history,
    truth,
    catchUp,
  }: { readonly history: LogHistory; readonly truth: Truth; catchUp(): Promise<unknown> },
  request: PastRange,
  isExact: boolean,
): Promise<readonly string[]> {
  const { key, rangeEnd, ...options } = request;
  const name = `range ${quote(key)} to ${quote(rangeEnd)} ${JSON.stringify(options)}`;
  const result = await history.range(request);
  if (result === undefined) {
    // Without a base, a history that has read newer live keys may prove less than before.
    const isInside = isExact || (await history.reach(request.revision)).oldestRevision <= request.revision;
    return isInside ? [`${name}: no response inside the reach`] : [];
  }
  const { response, gaps } = result;
  if (gaps.unnamedDeletions > 0) {
    await catchUp();
  }
  const real = truth.keysAt(request.revision, request);
  const failures = [...judgeKeys(response.kvs, real, request, isExact), ...judgeGaps(gaps, real, isExact)];
  const hidden =
    gaps.undecidedCount +
    (gaps.unnamedDeletions > 0 ? findDeletedNext(truth, real, request.revision).size : 0);
  if (response.count > real.length || response.count < real.length - hidden) {
    failures.push(`the count is ${response.count} in place of ${real.length}`);
  }
  if (request.limit > 0 && response.kvs.length > request.limit) {
    failures.push('it has more keys than its limit');
  }
  const last = response.more ? response.kvs.at(-1) : undefined;
  const due = request.countOnly
    ? []
    : real.filter((kv) => last === undefined || Buffer.compare(kv.key, last.key) < 0);
  const told = new Set(
    [
      ...response.kvs.map((kv) => kv.key),
      ...gaps.undecided,
      ...(request.keysOnly ? [] : gaps.withoutValue),
    ].map(textOf),
  );
  const excused = gaps.unnamedDeletions > 0 ? findDeletedNext(truth, due, request.revision) : new Set();
  const missing = due.filter((kv) => !told.has(textOf(kv.key)) && !excused.has(kv));
  const unlisted =
    gaps.undecidedCount - gaps.undecided.length + gaps.withoutValueCount - gaps.withoutValue.length;
  if (missing.length > unlisted) {
    failures.push(`missing without a gap: ${missing.slice(0, 3).map((kv) => quote(kv.key))}`);
  }
  return failures.map((text) => `${name}: ${text}`);
}

function judgeKeys(
  kvs: readonly KeyValue[],
  real: readonly KeyValue[],
  { keysOnly }: PastRange,
  isExact: boolean,
): readonly string[] {
  const byKey = new Map(real.map((kv) => [textOf(kv.key), kv]));
  // A key whose last put is not in the log is listed by its name alone.
  const unknown = keysOnly ? (['modRevision', 'lease'] as const) : [];
  const demands = { hasValue: !keysOnly, optional: isExact ? [] : [...counters, ...unknown] };
  return kvs.flatMap((kv, at) => {
    const trueKv = byKey.get(textOf(kv.key));
    const before = kvs[at - 1];
    return [
      ...(trueKv === undefined
        ? ['did not exist']
        : compareKeyValues(kv, trueKv, demands).map((text) => `has ${text}`)),
      ...(before !== undefined && Buffer.compare(before.key, kv.key) >= 0 ? ['is out of order'] : []),
    ].map((text) => `${quote(kv.key)} ${text}`);
  });
}

function judgeGaps(gaps: Gaps, real: readonly KeyValue[], isExact: boolean): readonly string[] {
  const names = new Set(real.map(({ key }) => textOf(key)));
  const hasGaps = gaps.withoutValueCount + gaps.undecidedCount + gaps.unnamedDeletions > 0;
  return [
    ...gaps.withoutValue
      .filter((key) => !names.has(textOf(key)))
      .map((key) => `${quote(key)} is said to have existed`),
    ...(isExact && hasGaps ? ['it has gaps, although it follows a base'] : []),
  ];
}

/** Returns those keys whose next change after a revision is a deletion. The log may never name them. */
function findDeletedNext(truth: Truth, kvs: readonly KeyValue[], revision: number): ReadonlySet<KeyValue> {
  const deleted = truth.changes.flatMap(({ isDeletion, kv, previous }) =>
    isDeletion && kv.modRevision > revision && previous !== undefined ? [previous] : [],
  );
  const asked = new Set(kvs);
  return new Set(deleted.filter((kv) => asked.has(kv)));
}
