/**
 * Decides which backups a new backup replaces. After an accident the older backups are all that is left, and
 * cron continues saving. So the signs of an accident are read from the directory at every run, and hold back
 * all backups from before it.
 */

import { dayMs, formatAge, formatCount } from '../../base/text/quantities.js';
import type { Backup } from './keep-backups.js';

/** How many of the newest backups to keep, or for how long. */
export type Keep =
  { readonly kind: 'count'; readonly count: number } | { readonly kind: 'age'; readonly ageMs: number };

/** `unlabelled`: it is encrypted, and its header has no count. `unreadable`: it is damaged or gone. */
export type KeyCount = number | 'unlabelled' | 'unreadable';

export interface Retention {
  readonly expired: readonly Backup[];
  /** Backups that would have expired if they were this cluster's. */
  readonly spared: readonly Backup[];
  /** Why backups stay although they may be too old. A sentence each. */
  readonly problems: readonly string[];
}

/** Backups that stay, whatever `Keep` says. */
interface Hold {
  readonly backups: readonly Backup[];
  readonly problem: string;
}

interface Policy {
  /** This many of the newest backups stay. */
  readonly newest: number;
  keepsByAge(backup: Backup): boolean;
}

/** By age, this many stay in any case. The new backup is one of them. */
const newestKept = 3;
/** Backups that only their age keeps push out no other backup. To bound the reads, only this many are checked for damage. */
const youngCheckedMax = 50;

/** Hosts that save into one directory may have clocks that differ by minutes. */
export const isFutureDated = (savedAtMs: number, nowMs: number): boolean => savedAtMs - nowMs > 300_000;

export const showsMassDeletion = (keysBefore: number, keysNow: number): boolean => keysBefore > 2 * keysNow;

/** Each method may read a backup, so it is called only where its result matters. */
export interface BackupReader {
  isOwn(backup: Backup): Promise<boolean>;
  countKeys(backup: Backup): Promise<KeyCount>;
  /** @param checksHash false to read only the ends of the file */
  isDamaged(backup: Backup, checksHash: boolean): Promise<boolean>;
}

/**
 * Chooses the backups to remove after `saved` was proved good. Backups of other clusters are neither chosen
 * nor counted, and a damaged backup takes the place of no other.
 * Only backups with an earlier time and no later revision are chosen, so two runs never remove
 * each other's backups.
 */
export async function planRetention(
  backups: readonly Backup[],
  saved: Backup & { readonly keys: number },
  keep: Keep,
  reader: BackupReader,
): Promise<Retention> {
  const sorted = backups.toSorted((a, b) => b.savedAtMs - a.savedAtMs);
  const candidates = sorted.filter(
    ({ revision, savedAtMs }) => revision <= saved.revision && savedAtMs < saved.savedAtMs,
  );
  const policy: Policy = {
    newest: keep.kind === 'count' ? keep.count : newestKept,
    keepsByAge: ({ savedAtMs }) => keep.kind === 'age' && saved.savedAtMs - savedAtMs <= keep.ageMs,
  };
  // A first pass reads no backup. If it finds nothing to remove, the second pass need not check any hash.
  const assumeOwnAndIntact = { isOwn: async () => true, isDamaged: async () => false };
  const byName = await findExpired(candidates, saved, policy, assumeOwnAndIntact);
  const { older, expired, damaged } = await findExpired(candidates, saved, policy, {
    isOwn: reader.isOwn,
    isDamaged: (backup, checksHash) => reader.isDamaged(backup, checksHash && byName.expired.length > 0),
  });
  const holds = [
    holdDamaged(damaged),
    findFutureBackups(sorted, saved),
    keep.kind === 'age' ? findTimeJump(older, expired, saved, keep.ageMs) : undefined,
    ...(await findLostKeys(older, expired, saved.keys, reader)),
  ].filter((hold) => hold !== undefined);
  const held = new Set(holds.flatMap((hold) => hold.backups));
  return {
    expired: expired.filter((each) => !held.has(each)),
    spared: byName.expired.filter((each) => !older.includes(each) && !damaged.includes(each)),
    problems: holds.map(({ problem }) => problem),
  };
}

/**
 * Keeps the newest intact backups of this cluster, and the backups that are young enough. Its other backups expire.
 * @param candidates the newest first
 * @returns in `older` this cluster's backups, and the young backups whose owner was not read
 */
async function findExpired(
  candidates: readonly Backup[],
  saved: Backup,
  { newest, keepsByAge }: Policy,
  { isOwn, isDamaged }: Omit<BackupReader, 'countKeys'>,
) {
  const [older, expired, damaged]: [Backup[], Backup[], Backup[]] = [[], [], []];
  // Backups of one second count as one, such as a backup and its encrypted copy, or the backups of two masters.
  const keptTimes = new Set([saved.savedAtMs]);
  for (const [index, backup] of candidates.entries()) {
    const isAmongNewest = keptTimes.size < newest || keptTimes.has(backup.savedAtMs);
    if (!isAmongNewest && keepsByAge(backup)) {
      // It stays whoever owns it, so its owner is not read.
      older.push(backup);
      if (index < youngCheckedMax && (await isDamaged(backup, false))) {
        damaged.push(backup);
      }
      continue;
    }
    if (!(await isOwn(backup))) {
      // It stays, and is not counted. It may be a truncated backup that no longer shows whose it is.
      if (await isDamaged(backup, false)) {
        damaged.push(backup);
      }
      continue;
    }
    older.push(backup);
    // Hashing every kept backup at every run would load the disk, which is often etcd's.
    const checksHash = keptTimes.size < newestKept;
    if (!isAmongNewest) {
      expired.push(backup);
    } else if (await isDamaged(backup, checksHash)) {
      damaged.push(backup);
    } else {
      keptTimes.add(backup.savedAtMs);
    }
  }
  return { older, expired, damaged };
}

function holdDamaged(backups: readonly Backup[]): Hold | undefined {
  const [first] = backups;
  return (
    first && {
      backups,
      problem: `--keep does not count ${formatCount(backups.length, 'damaged or truncated backup')}, such as ${first.path}: check the storage, and remove such files`,
    }
  );
}

/** The clock is behind, or was ahead. Only revisions show which backups were saved after the future-dated backups. */
function findFutureBackups(backups: readonly Backup[], saved: Backup): Hold | undefined {
  const future = backups.filter(({ savedAtMs }) => isFutureDated(savedAtMs, saved.savedAtMs));
  const [first] = future;
  if (first === undefined) {
    return undefined;
  }
  const lastRevision = future.reduce((most, each) => Math.max(most, each.revision), first.revision);
  return {
    backups: backups.filter(({ revision }) => revision <= lastRevision),
    problem: `${first.path} is dated ${formatAge(first.savedAtMs - saved.savedAtMs)} in the future, so no backup from before it is removed: correct the clock, or move the backups with wrong dates to another directory`,
  };
}

/**
 * A pause that is longer than the age to keep, and far longer than usual, may be a clock that jumped ahead.
 * The hold ends once the backups after the pause span that age, because the earlier backups are then too old
 * by either clock.
 * @param older the newest first
 */
function findTimeJump(
  older: readonly Backup[],
  expired: readonly Backup[],
  saved: Backup,
  ageMs: number,
): Hold | undefined {
  const pauses = older.map((backup, index) => {
    const next = older[index - 1] ?? saved;
    return { after: backup, endMs: next.savedAtMs, lengthMs: next.savedAtMs - backup.savedAtMs };
  });
  const median = pauses.toSorted((a, b) => a.lengthMs - b.lengthMs)[Math.floor((pauses.length - 1) / 2)];
  if (median === undefined || expired.length === 0) {
    return undefined;
  }
  const jump = pauses.find(({ lengthMs }) => lengthMs > Math.max(ageMs, 10 * median.lengthMs, dayMs));
  if (jump === undefined || saved.savedAtMs - jump.endMs > ageMs) {
    return undefined;
  }
  return {
    backups: older.slice(older.indexOf(jump.after)),
    problem: `no backup is dated in the ${formatAge(jump.lengthMs)} after ${jump.after.path}, so the clock may be wrong: check it. The backups from before stay until newer ones span ${formatAge(ageMs)}, or until you move them to another directory`,
  };
}

/**
 * Holds back a backup with more than twice the keys of the new backup, and all backups before it. Each backup is read
 * before it is removed. The previous backup shows a loss at once, and the oldest backup at the runs that follow.
 * @param older the newest first
 */
async function findLostKeys(
  older: readonly Backup[],
  expired: readonly Backup[],
  keys: number,
  reader: BackupReader,
): Promise<readonly (Hold | undefined)[]> {
  const uncounted = new Set<Backup>();
  let loss: Hold | undefined;
  for (const backup of new Set([...older.slice(0, 1), ...expired, ...older.slice(-1)])) {
    if (!(await reader.isOwn(backup))) {
      continue;
    }
    const count = await reader.countKeys(backup);
    if (count === 'unlabelled') {
      uncounted.add(backup);
    } else if (count !== 'unreadable' && showsMassDeletion(count, keys)) {
      loss = {
        backups: older.slice(older.indexOf(backup)),
        problem: `the new backup has ${formatCount(keys, 'key')}, and ${backup.path} has ${formatCount(count, 'key')}, so no backup from before the loss is removed: if it was intended, move those to another directory`,
      };
      break;
    }
  }
  return [loss, holdUncounted(expired.filter((each) => uncounted.has(each)))];
}

/** Any of them may be from before a loss. Each backup that this program encrypts has a label, so it adds none of them. */
function holdUncounted(backups: readonly Backup[]): Hold | undefined {
  const [first] = backups;
  return (
    first && {
      backups,
      problem: `${formatCount(backups.length, 'expired backup stays', 'expired backups stay')}, such as ${first.path}: another program has encrypted it, so its keys cannot be counted; remove those yourself, and encrypt with --encrypt-to`,
    }
  );
}
