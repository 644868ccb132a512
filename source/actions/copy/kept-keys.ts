/**
 * Decides whether the source has deleted a copied key, or may have lost it. A source that goes back loses all writes
 * after some revision. So a missing key was deleted if the source's history is intact up to the key's creation.
 */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import { ignoreDenied } from '../../etcd/client/read-failure.js';
import { KeysAt, KeysDiff, type KeyVersion } from '../../keyspace/history/keys-diff.js';
import { type CopyMark, markName } from './copy-mark.js';
import { type CopySide, isCopied, NamesAt, readRevision } from './copy-side.js';
import { Creations } from './creations.js';
import { SourceAtMark } from './source-at-mark.js';
import { readProcessId } from './source-position.js';

interface Comparison {
  readonly source: CopySide;
  readonly target: CopySide;
  readonly sourceClusterId: bigint;
  /** The source's revision that the target is about to get. */
  readonly revision: number;
  readonly mark: CopyMark;
  /** The target's revision at which the mark was written. */
  readonly markRevision: number;
  readonly signal: AbortSignal;
}

/** The names of the keys that must stay on the target, each with its mod revision there. */
export type KeptKeys = Map<ByteString, number>;

/** Says why keys stay on the target, and how to delete them. */
export function describeKeptKeys(count: number, targetPrefix: ByteString): string {
  return `The target keeps ${formatCount(count, 'key')} that the source may have lost rather than deleted. To delete such keys, end the copy, delete ${keyText(toBytes(targetPrefix + markName))} on the target, and copy again with --replace.`;
}

/** Finds the copied keys that the source lacks, without evidence that it has deleted them. @throws EtcdError */
export async function findKeptKeys(comparison: Comparison): Promise<KeptKeys> {
  const { source, sourceClusterId, mark } = comparison;
  if (mark.prefix !== source.prefix) {
    return new Map();
  }
  const { kept, missing, intactUpTo, hasConflict, isCompacted } = await collectEvidence(comparison);
  // A restore can change the cluster id. Without a common key, the mark belongs to another source.
  if (mark.clusterId !== sourceClusterId && intactUpTo === 0) {
    return new Map();
  }
  const unproven = missing.filter(({ createdBy }) => createdBy > intactUpTo);
  if (unproven.length > 0 && !hasConflict) {
    const from = unproven.reduce((first, { createdBy }) => Math.min(first, createdBy), mark.revision);
    if (
      (mark.processId !== undefined && mark.processId === (await readProcessId(source))) ||
      (isCompacted && (await doRevisionsAddUp(comparison, from, missing.length).catch(ignoreDenied)))
    ) {
      return kept;
    }
  }
  return new Map([...kept, ...unproven.map(({ key, modRevision }) => [key, modRevision] as const)]);
}

/** A compaction keeps the revisions of live keys. Each write that still has its revision proves the history up to it. */
async function collectEvidence(comparison: Comparison) {
  const { source, target, revision, mark, markRevision, signal } = comparison;
  const { creations = new Creations(mark.revision), keptUpTo = 0 } = mark;
  const withValues = mark.creations === undefined;
  const kept: KeptKeys = new Map();
  const missing: { key: ByteString; modRevision: number; createdBy: number }[] = [];
  const proofs = new Set<number>();
  let firstConflict = Infinity;
  // A complete mark lists exactly the keys that existed at its revision, and were created after the floor.
  const noteConflict = (created: number): void => {
    if (mark.next === undefined && created > creations.floor && created <= mark.revision) {
      firstConflict = Math.min(firstConflict, created);
    }
  };
  const atMark = new SourceAtMark(source, mark, signal);
  const diff = new KeysDiff(
    new NamesAt(source, revision, '', withValues),
    new NamesAt(target, await readRevision(target), '', withValues),
    () => false,
  );
  const noteLiveKey = (onSource: KeyVersion, onTarget: KeyVersion | undefined): void => {
    if (onTarget !== undefined && isMarkedPut(comparison, onSource, onTarget)) {
      proofs.add(onSource.modRevision);
    }
    if (onSource.createRevision === creations.find(onSource.key)) {
      proofs.add(onSource.createRevision);
    } else {
      noteConflict(onSource.createRevision);
    }
  };
  // Keys that the copy has not written are left to `--replace`.
  const noteMissingKey = ({ key, modRevision }: KeyVersion): void => {
    if (modRevision <= keptUpTo) {
      kept.set(key, modRevision);
    } else if (modRevision > mark.begun && modRevision <= markRevision) {
      const createdBy = creations.find(key) ?? creations.floor;
      missing.push({ key, modRevision, createdBy });
      if (!atMark.isGone) {
        noteConflict(createdBy);
      }
    }
  };
  for (let next = await diff.next(undefined, signal); next; next = await diff.next(undefined, signal)) {
    if (next.before !== undefined) {
      noteLiveKey(next.before, next.after);
    } else if (next.after !== undefined && !(await atMark.has(next.key))) {
      noteMissingKey(next.after);
    }
  }
  // A write after a conflict has the same revision only by chance.
  const intactUpTo = Math.max(0, ...[...proofs].filter((proof) => proof < firstConflict));
  return { kept, missing, intactUpTo, hasConflict: firstConflict < Infinity, isCompacted: atMark.isGone };
}

/** True if the mark records this put of the source. A mark of an earlier release records its last put only by its revision. */
function isMarkedPut(
  { mark, markRevision }: Comparison,
  onSource: KeyVersion,
  onTarget: KeyVersion,
): boolean {
  const { key, modRevision, version } = onSource;
  if (mark.creations === undefined && modRevision === mark.revision) {
    return isCopied(onSource, onTarget) && (version === 1 || onTarget.modRevision === markRevision);
  }
  return [mark.newest, ...(mark.sample ?? [])].some(
    (put) => put?.modRevision === modRevision && put.version === version && put.key === mark.prefix + key,
  );
}

/**
 * A source that went back and caught up has used the revisions from `from` to the mark for other writes. Returns true
 * if none of its keys can have such a write, and the later revisions leave room for just the deletions.
 */
async function doRevisionsAddUp(
  { source, revision, mark, signal }: Comparison,
  from: number,
  deletions: number,
): Promise<boolean> {
  const keys = new KeysAt({ prefix: '', from: '', revision, withValues: false }, source.reads);
  const laterPuts = new Set<number>();
  let overwrittenPuts = 0;
  for (let next = await keys.peek(signal); next !== undefined; next = await keys.peek(signal)) {
    const puts = [next.createRevision, next.modRevision].filter((put) => put >= from);
    const overwritten = puts.length === 0 ? 0 : Math.max(0, next.version - 2);
    if (Math.min(...puts, overwritten > 0 ? next.createRevision : Infinity) <= mark.revision) {
      return false;
    }
    for (const put of puts) {
      laterPuts.add(put);
    }
    overwrittenPuts += overwritten;
    keys.advance();
  }
  const unexplained = revision - mark.revision - laterPuts.size - overwrittenPuts;
  return unexplained >= 1 && unexplained <= deletions;
}
