/** Builds the commands that undo a repair, from the state that the repair has reached. */

import { join } from 'node:path';
import { safeText } from '../../base/text/safe-text.js';
import { findOperation } from '../../etcd/distributions/steps/operations.js';
import { toCommand } from '../../etcd/distributions/steps/remedy-step.js';
import { listStoppedUnits } from '../../etcd/distributions/steps/units.js';
import { hostCommand, type TypedCommand } from '../../messages/typed-command.js';
import type { KeptData } from '../plans/plan.js';
import { idFileName } from '../rescue/swap.js';
import type { Journal } from './journal.js';
import { listChanged, locateCopy } from './kept-files.js';
import type { RemedyStep } from './remedy.js';
import { actsOnOtherMember, changesMembers, replacesData } from './resume.js';

export interface Progress {
  /** The number of steps that have begun. */
  readonly begunSteps: number;
  readonly isDataReplaced: boolean;
  /** The files of the steps' `changes` that exist. */
  readonly files: ReadonlySet<string>;
}

export interface Undo {
  readonly text: string;
  /** Empty if the repair cannot be undone. */
  readonly commands: readonly TypedCommand[];
}

/** Returns the state that the repair will have after its last step. */
export function predictProgress({ remedy: { steps }, kept }: Journal): Progress {
  const files = new Set(kept);
  for (const { command, changes = [] } of steps) {
    for (const path of changes) {
      files.add(path);
    }
    const moved = findOperation(command, 'move')?.from;
    if (moved !== undefined) {
      files.delete(moved);
    }
  }
  return { begunSteps: steps.length, isDataReplaced: steps.some(replacesData), files };
}

const oldClusterWarning =
  'Do not undo this while a new cluster runs, because the old members could form a second cluster. ';

/** Returns undefined if the steps have changed no file and no data. */
export function findUndo(journal: Journal, progress: Progress): Undo | undefined {
  const { remedy, keptData } = journal;
  const begun = remedy.steps.slice(0, progress.begunSteps);
  const caveat = begun.some(changesMembers) ? ' (the member list stays changed)' : '';
  if (!progress.isDataReplaced && journal.earlierSteps !== undefined) {
    return undefined;
  }
  if (!progress.isDataReplaced) {
    const restores = restoreFiles(journal, begun, progress.files);
    const isEdited = listChanged(begun).some(
      (path) => journal.kept.includes(path) && progress.files.has(path),
    );
    // A program that was restarted has loaded the new files.
    const hasStopped = begun.some(stopsEtcd) || listStoppedUnits(begun).length > 0;
    const needsStart = hasStopped || (isEdited && begun.some(isRestart));
    const commands = [...restores, ...(needsStart ? listRestarts(remedy.steps) : [])];
    const text = hasStopped
      ? 'To put the changed files back, and start etcd on its own data'
      : 'To put the changed files back';
    const warning = journal.choices.joinUrl === undefined ? '' : oldClusterWarning;
    return commands.length === 0 ? undefined : { text: warning + text + caveat, commands };
  }
  const place = `The old data is kept in ${nameKeptData(journal)}`;
  if (keptData?.canReturn !== true) {
    return {
      text: `${place}. There is no way back, because the member cannot start on its old data`,
      commands: [],
    };
  }
  const files = new Set(progress.files);
  const stops = remedy.steps.filter(stopsEtcd).filter(({ changes: [manifest, parked] = [] }) => {
    const isInPlace = manifest !== undefined && parked !== undefined && files.delete(manifest);
    return manifest === undefined || (isInPlace && files.add(parked));
  });
  return {
    text: `${place}. To go back to the old data and files, and lose all writes to the new cluster${caveat}`,
    commands: [
      ...stops.map(toCommand),
      ...swapBack(keptData),
      ...restoreFiles(journal, begun, files),
      ...listRestarts(remedy.steps),
    ],
  };
}

/** Names the directory to which a replacement moves the old data. */
export const nameKeptData = ({ keptData }: Journal): string =>
  keptData === undefined
    ? 'a directory before-* in the data directory'
    : safeText(join(keptData.data, keptData.name));

const stopsEtcd = ({ etcd }: RemedyStep): boolean => etcd === 'stops';

/** True for a step that starts, ends or reloads a program, and does not stop etcd. */
export const isRestart = (step: RemedyStep): boolean =>
  step.effects?.some(({ kind }) => kind === 'ends-pod') === true ||
  (step.etcd === 'starts' && step.changes === undefined) ||
  (!stopsEtcd(step) &&
    !actsOnOtherMember(step) &&
    (findOperation(step.command, 'end-process') ?? findOperation(step.command, 'control-units')) !==
      undefined);

const listRestarts = (steps: readonly RemedyStep[]): readonly TypedCommand[] =>
  steps.filter(isRestart).map(toCommand);

/** Moves the new files away first, so that no pod has two manifests. Nothing is lost if the copies were never made. */
function restoreFiles(
  { directory, kept, ranBefore }: Journal,
  steps: readonly RemedyStep[],
  existing: ReadonlySet<string>,
): readonly TypedCommand[] {
  const changed = listChanged(steps).toReversed();
  // An earlier repair has parked the manifest, so the copies alone would leave etcd stopped.
  const [manifest, parked] = steps.find(stopsEtcd)?.changes ?? [];
  const wasParked =
    manifest !== undefined && parked !== undefined && !kept.includes(manifest) && kept.includes(parked);
  return [
    ...changed
      .filter((path) => !kept.includes(path) && existing.has(path))
      .map((path) => hostCommand('mv', '-bt', directory, path)),
    ...changed
      .filter((path) => kept.includes(path))
      .map((path) => hostCommand('cp', '-aT', locateCopy(directory, path), path)),
    ...(wasParked && ranBefore?.hasEtcd ? [hostCommand('mv', '-n', parked, manifest)] : []),
  ];
}

/**
 * Puts the old data back, and keeps the new data. This is a single command, so that a second run of the undo moves
 * nothing. It waits for the database lock, which etcd holds until it has exited.
 */
function swapBack({ data, wal, name, hasIdFile }: KeptData): readonly TypedCommand[] {
  const script = [
    'cd "$1"',
    'test -d "$2/member"',
    'flock member/snap/db true',
    'mv -T --backup=numbered member "$2.undone"',
    'mv -T "$2/member" member',
    ...(hasIdFile ? [`mv ${idFileName} "$2.undone"`, `mv "$2/${idFileName}" .`] : []),
    ...(wal === undefined
      ? []
      : ['cd "$3"', 'mkdir -p "$2.undone"', 'mv -bt "$2.undone" *.wal', 'mv "$2"/*.wal .']),
  ];
  return [
    hostCommand('sh', '-c', script.join(' && '), 'sh', data, name, ...(wal === undefined ? [] : [wal])),
  ];
}
