/** Turns Gardener's full snapshot and its deltas into a private file, and says what it has. */

import { CorruptDatabaseError } from '../../../node-core/formats/bbolt/errors.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { boundHeap } from '../../base/heap-bounds.js';
import {
  calendarDay,
  clockTime,
  duration,
  formatCount,
  formatNumber,
  formatProgress,
} from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { createPrivateFile, type PrivateFile } from '../files/private-file.js';
import { explainTemporaryFailure } from '../files/temporary-directory.js';
import { isS3Url } from '../s3/location.js';
import { DamagedFileError, DamagedPackingError } from '../snapshots/errors.js';
import { type FoundChain, findChain } from '../snapshots/gardener/find-chain.js';
import { type Merged, mergeChain, newLeaseSeconds } from '../snapshots/gardener/merge-chain.js';
import { createBucketStore, localStore, type PartStore } from '../snapshots/gardener/stores.js';
import { type SnapshotFile, sha256 } from '../snapshots/snapshot-file.js';
import { openUnpacked } from '../snapshots/unpack.js';
import { copyBackup } from './copy-backup.js';
import { type CopyPorts, describeWait, type LocalBackup } from './local-backup.js';

/**
 * @param name Gardener's prefix, a directory below it, or a delta
 * @returns undefined if `name` has no files of Gardener
 * @throws S3Error, ArchiveError, and the reason of the signal
 */
export async function mergeBackup(name: string, ports: CopyPorts): Promise<LocalBackup | undefined> {
  const chain = await ports.withProgress(async ({ onProgress }) => {
    onProgress(describeWait(name));
    return findChain(await openPartStore(name, ports), name, onProgress);
  });
  if (chain === undefined) {
    return undefined;
  }
  const { file, merged, hasHash } = await writeMerged(chain, ports).catch((error: unknown) => {
    ports.signal.throwIfAborted();
    throw explainTemporaryFailure(error, `the merged snapshot of ${name}`);
  });
  const flaw = findFlaw(chain, merged);
  if (flaw !== undefined && ports.needsWhole) {
    await file.close();
    throw new DamagedFileError(safeText(`${name} cannot be restored: ${flaw.reason}; ${flaw.advice}`));
  }
  const notes = [
    ...describeMerged(chain, merged),
    ...(hasHash ? [] : [`${chain.full.name} has no SHA-256 at its end, so its data was not checked`]),
  ];
  const warning = flaw && `${flaw.reason}; ${flaw.effect}`;
  for (const line of [...notes, ...(warning === undefined ? [] : [`warning: ${warning}`])]) {
    ports.announce(line);
  }
  const { clock, last } = merged;
  // A name has whole seconds.
  const endMs = Math.max(last.savedAtMs, clock.at(-1)?.atMs ?? 0);
  return { name, path: file.path, close: file.close, merge: { notes, warning, clock, endMs } };
}

async function openPartStore(name: string, { environment, signal }: CopyPorts): Promise<PartStore> {
  if (!isS3Url(name)) {
    return localStore;
  }
  const { openStore } = await import('./open-store.js');
  return createBucketStore((await openStore(name, { environment, signal })).bucket);
}

async function writeMerged(
  chain: FoundChain,
  ports: CopyPorts,
): Promise<{ readonly file: PrivateFile; readonly merged: Merged; readonly hasHash: boolean }> {
  boundHeap();
  const full = await openFull(chain, ports);
  let file: PrivateFile | undefined;
  try {
    const target = await createPrivateFile(`the merged snapshot of ${chain.full.path}`);
    file = target;
    target.requireRoom(chain.deltas.reduce((sum, { bytes }) => sum + bytes, full.fileBytes));
    const merged = await ports.withProgress(({ onProgress }) =>
      mergeChain(full, chain, target, { signal: ports.signal, onProgress }),
    );
    await target.handle.utimes(merged.last.savedAtMs / 1000, merged.last.savedAtMs / 1000);
    return { file, merged, hasHash: full.hasHash };
  } catch (error) {
    await file?.close();
    throw error instanceof CorruptDatabaseError ? refuseFull(chain, error.damage) : error;
  } finally {
    await full.close();
  }
}

/** Checks the SHA-256 if there is one, because the merged snapshot then gets a new hash. */
async function openFull(chain: FoundChain, ports: CopyPorts): Promise<SnapshotFile> {
  const { full } = chain;
  const { signal } = ports;
  let copy: LocalBackup | undefined;
  let file: SnapshotFile | undefined;
  const close = async () => {
    await file?.close();
    await copy?.close();
  };
  try {
    copy = isS3Url(full.path) ? await copyBackup(full.path, ports) : undefined;
    return await ports.withProgress(async ({ onProgress }) => {
      const showShare = (step: string) => (share: number) => onProgress(`${step}, ${formatProgress(share)}`);
      file = await openUnpacked(copy?.path ?? full.path, signal, showShare('unpacking'), full.path);
      const { database, hasHash } = file;
      const onBytes = (bytes: number) => showShare('checking')(bytes / database.size);
      if (hasHash && !(await sha256(database, signal, onBytes)).equals(await file.readHash())) {
        throw new DamagedFileError('its data does not match the SHA-256 at its end');
      }
      return { ...file, close };
    });
  } catch (error) {
    await close();
    if (!(error instanceof DamagedFileError)) {
      throw error;
    }
    throw refuseFull(chain, error instanceof DamagedPackingError ? 'it cannot be unpacked' : error.message);
  }
}

function refuseFull({ full, earlier }: FoundChain, reason: string): DamagedFileError {
  const advice =
    earlier === undefined ? 'use another copy.' : `the backup before it is ${shellWord(earlier.path)}`;
  return new DamagedFileError(safeText(`${full.path} is damaged: ${reason}; ${advice}`));
}

const formatTime = (atMs: number): string => `${calendarDay(atMs)} ${clockTime(atMs)}`;

function describeMerged({ full, excluded, hasUnreadTags }: FoundChain, merged: Merged): readonly string[] {
  const { revision, last, newLeases, steps, replaced } = merged;
  const count = formatCount(steps.flat().length, 'delta');
  const others = excluded.length > 1 ? ` and ${formatNumber(excluded.length - 1)} more` : '';
  return [
    `merged ${full.name} and ${count}: up to revision ${formatNumber(revision)}, saved ${formatTime(last.savedAtMs)}`,
    ...(newLeases === 0
      ? []
      : [
          `deltas have no TTLs: ${formatCount(newLeases, 'lease')} granted after the full snapshot got ${duration(newLeaseSeconds * 1000)}`,
        ]),
    ...replaced.map((clause) => `${clause}; other files have its revisions`),
    ...(hasUnreadTags
      ? ['the tag x-etcd-snapshot-exclude was not checked: the store gives this user no tags']
      : []),
    ...excluded
      .slice(0, 1)
      .map(({ name }) => `left out for the tag x-etcd-snapshot-exclude: ${name}${others}`),
  ];
}

/** Clauses. `effect` is for a reader, and `advice` for a restore. */
function findFlaw({ deltas, rival }: FoundChain, { revision, last, broken, hasDisagreement }: Merged) {
  const instead = `to restore up to revision ${formatNumber(revision)}, name ${shellWord(last.path)}`;
  if (broken !== undefined) {
    const end = deltas.at(-1)?.lastRevision ?? revision;
    return {
      reason: broken,
      effect:
        end > revision
          ? `this history ends at revision ${formatNumber(revision)}, not at ${formatNumber(end)}`
          : `this history ends with ${last.name}`,
      advice: hasDisagreement ? `move the wrong one away, or ${instead}` : instead,
    };
  }
  return (
    rival && {
      reason: `${rival.name} was saved later with a lower revision, so the files are of two histories`,
      effect: `this is the older one, up to revision ${formatNumber(revision)}`,
      advice: `for the newer one name ${shellWord(rival.path)}; ${instead}`,
    }
  );
}
