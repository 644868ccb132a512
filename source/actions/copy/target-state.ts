/** Counts the keys that a copy would replace or delete on its target, and looks for the proof that it may. */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { hasSameValue, KeysDiff } from '../../keyspace/history/keys-diff.js';
import { markName, parseMark } from './copy-mark.js';
import {
  type CopySide,
  hasCopiedLease,
  isInSync,
  type LeaseRule,
  NamesAt,
  readRevision,
} from './copy-side.js';
import { findKeptKeys } from './kept-keys.js';
import { SourceAtMark } from './source-at-mark.js';
import { hasLeftMark, isMarkOfTwin } from './source-identity.js';

/** The keys that the target has below its prefix, compared with the source as it is now. */
export interface TargetState {
  /** Includes the copy's own keys that need only another lease. */
  readonly equal: number;
  /** Keys with another value or another lease. */
  readonly otherValue: number;
  readonly onlyOnTarget: number;
  /** Keys that differ, without a proof that the source changed or deleted them after an earlier copy. */
  readonly lost: number;
  /** One of the lost keys. */
  readonly example: ByteString | undefined;
  /** Undefined unless a copy into this prefix is unfinished. */
  readonly earlier: EarlierCopy | undefined;
}

export interface EarlierCopy {
  /** True if it has the cluster id and the prefix of this source, and is not known to be of a twin. */
  readonly isOfSource: boolean;
  /** True if it has the cluster id and the prefix of this source, whose history does not continue from it. */
  readonly isSourceBroken: boolean;
  /** The revision of its source that the target has. */
  readonly revision: number;
  /** True if it had copied all keys. */
  readonly wasComplete: boolean;
  /** The keys that stay even with `--replace`, because the source may have lost them. */
  readonly kept: number;
  /** A key that somebody else has written since. */
  readonly foreign: ByteString | undefined;
}

/** @throws EtcdError */
export async function readTargetState(
  source: CopySide & { readonly clusterId: bigint },
  rule: LeaseRule & { readonly target: CopySide },
  signal: AbortSignal,
): Promise<TargetState> {
  const { target } = rule;
  const [kv] = (await target.client.kv.range({ key: toBytes(target.prefix + markName) }, { signal })).kvs;
  const mark = kv && parseMark(kv.value);
  const hasSameId = mark?.clusterId === source.clusterId && mark.prefix === source.prefix;
  // A source below the mark's revision may be the re-initialized source. The plan refuses that even with --replace.
  const isOfSource =
    hasSameId &&
    ((await readRevision(source)) < mark.revision || !(await isMarkOfTwin(mark, source, signal)));
  const history = isOfSource ? new SourceAtMark(source, mark, signal) : undefined;
  const revision = await readRevision(target);
  const isEqual: typeof hasSameValue = (onSource, onTarget) =>
    isInSync(onSource, onTarget, rule) ||
    (hasSameValue(onSource, onTarget) &&
      (hasCopiedLease(onSource, onTarget, rule) || (isOfSource && onTarget.modRevision > mark.begun)));
  const counts = await compareSides({ source, target }, isEqual, revision, history, signal);
  const kept =
    kv && mark && counts.lost > 0
      ? await findKeptKeys({
          source,
          target,
          sourceClusterId: source.clusterId,
          revision: await readRevision(source),
          mark,
          markRevision: kv.modRevision,
          signal,
        })
      : undefined;
  const earlier = kv && {
    isOfSource,
    isSourceBroken: hasSameId && (await hasLeftMark(mark, source)),
    revision: mark?.revision ?? 0,
    wasComplete: mark?.begun === 0,
    kept: kept?.size ?? 0,
    foreign: await findWrittenAfter(kv.modRevision, target, revision, signal),
  };
  return { ...counts, earlier };
}

async function compareSides(
  { source, target }: Record<'source' | 'target', CopySide>,
  isEqual: typeof hasSameValue,
  targetRevision: number,
  history: SourceAtMark | undefined,
  signal: AbortSignal,
): Promise<Omit<TargetState, 'earlier'>> {
  const onTarget = new NamesAt(target, targetRevision, '');
  const diff = new KeysDiff(new NamesAt(source, await readRevision(source), ''), onTarget, isEqual);
  let [otherValue, onlyOnTarget, lost] = [0, 0, 0];
  let example: ByteString | undefined;
  // The source's keys after the target's last one are not read: they replace nothing.
  while ((await onTarget.peek(signal)) !== undefined) {
    const change = await diff.next(undefined, signal);
    if (change?.after === undefined) {
      continue;
    }
    otherValue += change.before === undefined ? 0 : 1;
    onlyOnTarget += change.before === undefined ? 1 : 0;
    if ((await history?.hasSuperseded(change.after, change.before)) !== true) {
      lost += 1;
      example ??= target.prefix + change.key;
    }
  }
  return { equal: diff.unchanged, otherValue, onlyOnTarget, lost, example };
}

/** Looks for a key that was written after the last transaction of a copy. Reads no values. */
async function findWrittenAfter(
  markRevision: number,
  target: CopySide,
  revision: number,
  signal: AbortSignal,
): Promise<ByteString | undefined> {
  const names = new NamesAt(target, revision, '', false);
  for (let next = await names.peek(signal); next !== undefined; next = await names.peek(signal)) {
    if (next.modRevision > markRevision) {
      return target.prefix + next.key;
    }
    names.advance();
  }
  return undefined;
}
