/** Counts the keys that a copy would replace or delete on its target, and looks for the proof that it may. */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import { KeysDiff, type KeyVersion } from '../../keyspace/history/keys-diff.js';
import { type CopyMark, markName, parseMark } from './copy-mark.js';
import { type CopySide, isCopied, NamesAt, readRevision } from './copy-side.js';
import { isMarkOfTwin } from './source-identity.js';

/** The keys that the target has below its prefix, compared with the source as it is now. */
export interface TargetState {
  readonly equal: number;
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
  /** The revision of its source that the target has. */
  readonly revision: number;
  /** True if it had copied all keys. */
  readonly wasComplete: boolean;
  /** A key that somebody else has written since. */
  readonly foreign: ByteString | undefined;
}

/** @throws EtcdError */
export async function readTargetState(
  source: CopySide & { readonly clusterId: bigint },
  target: CopySide,
  signal: AbortSignal,
): Promise<TargetState> {
  const [kv] = (await target.client.kv.range({ key: toBytes(target.prefix + markName) }, { signal })).kvs;
  const mark = kv && parseMark(kv.value);
  // A source below the mark's revision may be the re-initialized source. The plan refuses that even with --replace.
  const isOfSource =
    mark?.clusterId === source.clusterId &&
    mark.prefix === source.prefix &&
    ((await readRevision(source)) < mark.revision || !(await isMarkOfTwin(mark, source, signal)));
  const history = isOfSource ? new SourceAtMark(source, mark, signal) : undefined;
  const revision = await readRevision(target);
  const counts = await compareSides(source, target, revision, history, signal);
  const earlier = kv && {
    isOfSource,
    revision: mark?.revision ?? 0,
    wasComplete: mark?.begun === 0,
    foreign: await findWrittenAfter(kv.modRevision, target, revision, signal),
  };
  return { ...counts, earlier };
}

async function compareSides(
  source: CopySide,
  target: CopySide,
  targetRevision: number,
  history: SourceAtMark | undefined,
  signal: AbortSignal,
): Promise<Omit<TargetState, 'earlier'>> {
  const onTarget = new NamesAt(target, targetRevision, '');
  const diff = new KeysDiff(new NamesAt(source, await readRevision(source), ''), onTarget, isCopied);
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

/** The source's keys at the revision of the mark. */
class SourceAtMark {
  readonly #revision: number;
  readonly #signal: AbortSignal;
  /** Undefined once it is known that the source does not have that revision. */
  #names: NamesAt | undefined;

  constructor(source: CopySide, { revision }: CopyMark, signal: AbortSignal) {
    this.#revision = revision;
    this.#signal = signal;
    this.#names = new NamesAt(source, revision, '');
  }

  /**
   * True if the source had the target's value at the mark. After a compaction only a later write is a proof: a missing
   * key may have been deleted, or lost in a restore. The caller passes keys in order.
   */
  async hasSuperseded(onTarget: KeyVersion, onSource: KeyVersion | undefined): Promise<boolean> {
    const then = await this.#find(onTarget.key);
    return this.#names === undefined
      ? (onSource?.modRevision ?? 0) > this.#revision
      : then !== undefined && isCopied(then, onTarget);
  }

  async #find(name: ByteString): Promise<KeyVersion | undefined> {
    try {
      let next = await this.#names?.peek(this.#signal);
      while (next !== undefined && next.key < name) {
        this.#names?.advance();
        next = await this.#names?.peek(this.#signal);
      }
      return next?.key === name ? next : undefined;
    } catch (error) {
      if (!isRevisionGone(error)) {
        throw error;
      }
      this.#names = undefined;
      return undefined;
    }
  }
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
