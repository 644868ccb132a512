/** Serves what damaged files of etcd still have, and says how far each key can be trusted. */

import { EntryType } from '../../../proto/generated/raftpb.js';
import { checkHash, type HashVerdict, wrongHash } from '../../formats/checksum/snapshot-hash.js';
import { unlessMalformed } from '../../formats/unless-malformed.js';
import type { MemberState } from '../../server/state.js';
import { errorCode } from '../../shared/disk-error.js';
import { ExpectedError } from '../../shared/expected-error.js';
import { OfflineError } from '../open/errors.js';
import { FileBackend } from '../open/file-backend.js';
import {
  closeStores,
  type OfflineState,
  type OfflineStateOptions,
  openOfflineState,
  openStores,
  unknownIdentity,
} from '../open/open-state.js';
import type { SalvageSource } from '../open/salvage.js';
import { EntryReplay } from '../replay/replay.js';
import { storePosition } from '../replay/store-position.js';
import { copyBuckets, SalvagedBackend } from './backend.js';
import { type BaseSources, type Choice, chooseBase } from './bases.js';
import type { SmallBuckets } from './database/small-buckets.js';
import { revisionOf } from './database/stored-state.js';
import { type Examination, examine } from './examination.js';
import { SourceFiles } from './files.js';
import type { MemberLog } from './log/member-log.js';
import { findPlaces, type Places } from './places.js';
import { Progress } from './progress.js';
import { buildReconstructed } from './result/reconstructed.js';
import { buildReplayed } from './result/replayed.js';

export interface SalvageStateOptions extends OfflineStateOptions, Pick<BaseSources, 'unpack'> {
  /** The path as messages name it. */
  readonly name: string;
}

/**
 * Opens sound files as `openOfflineState` does, and salvages damaged files. Nothing is written to them.
 * @throws as `openOfflineState`, if nothing can be salvaged
 */
export async function openOrSalvage(options: SalvageStateOptions): Promise<OfflineState> {
  const progress = new Progress(options.onProgress);
  const openSound = () => openOfflineState({ ...options, onProgress: progress.begin() });
  const places = await findPlaces(options.path, options.log ?? {}).catch(ignoreDenial);
  if (places === undefined) {
    return openOfflineState(options);
  }
  const hash = checkSnapshot(places, progress);
  const known =
    hash === 'ragged'
      ? [`${options.name} is cut off or has bytes appended, so it has no SHA-256 at its end.`]
      : [];
  const salvaged =
    hash === 'right' || (hash === 'none' && options.log?.salvage?.isFallback === true)
      ? undefined
      : await salvage(places, options, progress, known, options.log?.checkedEntries).catch(ignoreDenial);
  if (hash === 'wrong' && salvaged === undefined) {
    throw new OfflineError(`${options.name} ${wrongHash}: use another copy`);
  }
  try {
    return salvaged ?? { ...(await openSound()), isVerified: hash === 'right' };
  } catch (error) {
    // The strict readers refuse a few things that the examination passes over, such as a missing `.snap` file.
    const second =
      error instanceof ExpectedError
        ? await salvage(places, options, progress, [`${error.messageWithoutAdvice}.`]).catch(ignoreDenial)
        : undefined;
    if (second === undefined) {
      throw error;
    }
    return second;
  }
}

/** `openOfflineState` explains a lack of permission. */
function ignoreDenial(error: unknown): undefined {
  if (errorCode(error) !== 'EACCES') {
    throw error;
  }
  return undefined;
}

function checkSnapshot({ database, member }: Places, progress: Progress): HashVerdict {
  const files = new SourceFiles();
  try {
    return member === undefined ? checkHash(files.open(database), progress.begin()) : 'none';
  } catch (error) {
    return ignoreDenial(error) ?? 'none';
  } finally {
    files.close();
  }
}

/** @returns undefined if the files are sound, or have nothing */
async function salvage(
  places: Places,
  options: SalvageStateOptions,
  progress: Progress,
  knownDamage: readonly string[],
  checkedEntries?: number,
): Promise<OfflineState | undefined> {
  const files = new SourceFiles();
  let salvaged: OfflineState | undefined;
  try {
    const examination = examine({
      places,
      databaseName: places.member === undefined ? options.name : places.database,
      files,
      progress,
      checkedEntries,
      openStores: (buckets) => openInMemory(buckets, options),
    });
    if (examination.isPartial) {
      return isSound(examination) ? undefined : await salvage(places, options, progress, knownDamage);
    }
    const { writtenMs } = files;
    const choice = await chooseBase(examination, {
      ...options,
      places,
      files,
      backups: options.log?.salvage?.backups ?? [],
    });
    const found = [...examination.damage, ...describeAge(examination, choice)];
    const damage = found.length > 0 ? found : knownDamage;
    if (damage.length > 0 && hasData(examination, choice)) {
      files.requireUnchanged();
      salvaged = { ...(await build(examination, choice, damage, files, options)), writtenMs };
    }
    return salvaged;
  } finally {
    files.close(salvaged === undefined ? undefined : []);
  }
}

/** Returns true if nothing is damaged, and the WAL continues the database to its end. */
function isSound({ damage, bases: [newest], evidence: { log } }: Examination): boolean {
  const index = newest?.state.index ?? 0;
  return (
    damage.length === 0 &&
    log !== undefined &&
    index >= log.snapshotIndex &&
    log.entries.findReach(index) >= log.entries.lastIndex
  );
}

function openInMemory(buckets: SmallBuckets, options: OfflineStateOptions) {
  const backend = new FileBackend({ database: undefined });
  copyBuckets(buckets, backend);
  return openStores(backend, options);
}

function hasData({ census, evidence }: Examination, { base }: Choice): boolean {
  return (
    base.pages !== undefined || (census?.rows.length ?? 0) > 0 || (evidence.log?.entries.length ?? 0) > 0
  );
}

/** A database that lacks entries is only sound if etcd would find them: in its WAL, or in a snapshot of its leader. */
function describeAge(
  { bases: [newest], evidence: { log } }: Examination,
  { base, isComplete }: Choice,
): string[] {
  if (
    newest === undefined ||
    log === undefined ||
    (base.kind === 'received-snapshot' && base.state.index >= log.snapshotIndex)
  ) {
    return [];
  }
  const { index } = newest.state;
  if (index < log.snapshotIndex) {
    return [
      `${newest.path} is outdated: it has entry ${index}, and the last Raft snapshot has entry ${log.snapshotIndex}.`,
    ];
  }
  const reach = log.entries.findReach(index);
  return !isComplete && reach < log.entries.lastIndex && log.damage.length === 0
    ? [`${newest.path} has entry ${index}, and the WAL lacks entry ${reach + 1}.`]
    : [];
}

async function build(
  examination: Examination,
  choice: Choice,
  damage: readonly string[],
  files: SourceFiles,
  options: SalvageStateOptions,
): Promise<Omit<OfflineState, 'writtenMs'>> {
  const { log } = examination.evidence;
  const endDoubts = [...examination.doubts, ...describeEnd(log)];
  const backend = new SalvagedBackend(
    options.temporaryDirectory,
    undefined,
    await options.loadGrowthCheck?.(),
  );
  const { state, tally, sources, doubts, hasLostAuth } = await (choice.isComplete
    ? buildReplayed
    : buildReconstructed)({
    examination,
    choice,
    backend,
    isEndLost: endDoubts.length > 0,
    includesGuesses: options.log?.salvage?.includesGuesses === true,
    openStores: (index) => openStores(backend, options, index),
  });
  updateMembership(state, choice, examination);
  storePosition(backend);
  const identity = log?.identity ?? unknownIdentity;
  const replayed =
    log === undefined ? 0 : log.entries.length - log.entries.countUpTo(choice.base.state.index);
  return {
    state,
    identity,
    log: log && { identity, replayed, uncertain: 0 },
    salvage: {
      damage,
      sources: [...describeSources(choice, log), ...sources],
      rejected: choice.rejected,
      isComplete: choice.isComplete && endDoubts.length === 0,
      isRenumbered: !choice.isComplete,
      lastEntry: backend.consistent.index,
      doubts: [...endDoubts, ...doubts],
      ...(hasLostAuth && { hasLostAuth }),
      ...tally.finish(),
    },
    close: closeAll(state, backend, files),
  };
}

/** A closure in `build` would keep all that the examination has read in memory. */
const closeAll = (state: OfflineState['state'], backend: SalvagedBackend, files: SourceFiles) => async () => {
  await closeStores(state);
  await backend.close();
  files.close();
};

function describeEnd(log: MemberLog | undefined): string[] {
  if (log?.isEndLost === true) {
    return [
      `The ${log.entries.length === 0 ? 'WAL' : 'end of the WAL'} is lost, so later writes cannot be ruled out.`,
    ];
  }
  // A disk that has damaged other data may have confirmed this write, too.
  return log?.isTorn === true
    ? ['The last write to the WAL is torn, so later writes cannot be ruled out.']
    : [];
}

function describeSources(
  { base: { kind, path, state, pages }, isComplete }: Choice,
  log: MemberLog | undefined,
): SalvageSource[] {
  const sources: SalvageSource[] = [];
  if (pages !== undefined) {
    const detail = `revision ${revisionOf(state)}, entry ${state.index}`;
    const isDamaged = !isComplete && state.damage.length > 0;
    sources.push(
      isDamaged
        ? { kind: 'pages', path, detail: `the reachable pages, up to entry ${state.index}` }
        : { kind, path, detail },
    );
  }
  const first = isComplete ? (log?.entries.countUpTo(state.index) ?? 0) : 0;
  if (log !== undefined && first < log.entries.length) {
    sources.push({
      kind: 'log',
      path: log.directory,
      detail: `entries ${log.entries.indexAt(first)} to ${log.entries.lastIndex}`,
    });
  }
  return sources;
}

/** Applies the WAL's changes of members and cluster version to `result`, which has them only if the choice is complete. */
function updateMembership(
  result: MemberState,
  { base: { state }, isComplete }: Choice,
  { snapshots, evidence }: Examination,
): void {
  const { cluster } = result;
  const { log, outline } = evidence;
  const isWhole = state.buckets.get('members')?.isWhole === true;
  const reach = log?.entries.findReach(state.index) ?? state.index;
  const snapshot = snapshots.find(
    ({ index, contents }) => (contents?.members.length ?? 0) > 0 && (!isWhole || index > reach),
  );
  const members = snapshot?.contents?.members;
  for (const { id } of cluster.members().filter(({ id }) => members?.every((member) => member.id !== id))) {
    cluster.remove(id);
  }
  for (const member of members?.filter(({ id }) => cluster.member(id) === undefined) ?? []) {
    unlessMalformed(() => cluster.add(member));
  }
  const known = snapshot?.index ?? (isWhole ? state.index : 0);
  const replay = new EntryReplay(result);
  for (const entry of isComplete ? [] : outline.clusterEntries) {
    // The last name and version count, whatever the state has.
    if (entry.index > (entry.type === EntryType.EntryConfChange || isWhole ? known : 0)) {
      unlessMalformed(() => replay.apply(entry));
    }
  }
}
