/** Chooses among backups that must be downloaded or decrypted, so that only a few are fetched. */

import type { CostlyBackup, FoundBackups } from './find-backups.js';

/** Two more, in case the newest backup before a moment is damaged. */
const earlierMax = 3;

function listOthers({ paths, costly }: FoundBackups): readonly string[] {
  return paths.filter((path) => !costly.some((backup) => backup.path === path));
}

/**
 * Lists the bases for a past moment, in the order in which they are tried.
 * @param atMs the wall time of the moment, if it is known
 */
export function chooseBases(
  found: FoundBackups,
  revision: number,
  atMs: number | undefined,
): readonly string[] {
  const isLater = (backup: CostlyBackup): boolean | undefined => {
    if (backup.revision !== undefined) {
      return backup.revision > revision;
    }
    return atMs === undefined ? undefined : backup.savedAtMs > atMs;
  };
  const unknown = found.costly.filter(
    (backup) => isLater(backup) === undefined && found.paths.includes(backup.path),
  );
  const earlier = found.costly.filter((backup) => isLater(backup) === false).slice(0, earlierMax);
  // The first one after the moment tells the operator what can be had instead.
  const later = found.costly.filter(isLater).slice(-1);
  const likely = found.costly.filter((backup) => unknown.includes(backup) || earlier.includes(backup));
  return [...listOthers(found), ...[...likely, ...later].map(({ path }) => path)];
}

/**
 * Lists the backups for the history of a WAL. The oldest backup inside the WAL is its best base, and the
 * backup before that has the values that were at rest when the WAL began.
 * @param reachMs a wall time from which on the WAL has all entries. Undefined to choose no costly backup
 */
export function chooseForHistory(found: FoundBackups, reachMs: number | undefined): readonly string[] {
  return [...listOthers(found), ...chooseAround(found.costly, reachMs)];
}

/** Chooses the two backups around `reachMs`. `backups` must be sorted newest first. */
export function chooseAround(
  backups: readonly CostlyBackup[],
  reachMs: number | undefined,
): readonly string[] {
  const around =
    reachMs === undefined
      ? []
      : [
          backups.findLast(({ savedAtMs }) => savedAtMs >= reachMs),
          backups.find(({ savedAtMs }) => savedAtMs < reachMs),
        ];
  return around.flatMap((backup) => backup?.path ?? []);
}
