import { createWal, openWal } from '../../../../node-core/formats/wal/open.js';
import type { Wal } from '../../../../node-core/formats/wal/types.js';
import type { Disk } from '../../../../node-core/ports/disk.js';
import { MemoryStorage } from '../../../../node-core/raft/memory-storage.js';
import { type Entry, HardState, Snapshot } from '../../../../proto/generated/raftpb.js';
import { StateMachine } from './state-machine.js';

const directory = '/member';
const walDirectory = `${directory}/wal`;
const temporaryFile = `${directory}/state.tmp`;
/** Small, so that a run fills many segments. */
const options = { segmentBytes: 8 * 1024 };

/** All that a member continues from after a start. */
export interface OpenedFiles {
  readonly wal: Wal;
  readonly storage: MemoryStorage;
  readonly machine: StateMachine;
}

/** Creates the files of a new member. Founders begin with the entries that add them, later members with none. */
export async function createFiles(
  disk: Disk,
  hardState: HardState,
  entries: readonly Entry[],
): Promise<void> {
  await disk.makeDirectory(directory);
  const wal = await createWal(disk, walDirectory, new Uint8Array([1]), options);
  await wal.save(hardState, entries, true);
  await wal.close();
}

/**
 * Opens the log and the newest state that belongs to it. A state from the leader counts only once the log has a
 * record of it: before that, the log may end earlier, or hold other entries.
 */
export async function openFiles(disk: Disk): Promise<OpenedFiles> {
  for (const { name } of await listStates(disk)) {
    const machine = StateMachine.decode(await disk.readAll(`${directory}/${name}`));
    const opened = await openLog(disk, machine);
    if (opened !== undefined) {
      return opened;
    }
  }
  const opened = await openLog(disk, new StateMachine());
  if (opened === undefined) {
    throw new Error('no state belongs to the log');
  }
  return opened;
}

async function openLog(disk: Disk, machine: StateMachine): Promise<OpenedFiles | undefined> {
  const { applied, term, confState } = machine;
  const after = { index: applied, term, confState: undefined };
  const { wal, contents } = await openWal(disk, walDirectory, after, options);
  const { start, entries, hardState } = contents;
  const storage = new MemoryStorage();
  if (start.index > 0) {
    storage.applySnapshot(Snapshot.create({ metadata: { ...start, confState: start.confState } }));
  }
  storage.append(entries);
  if (applied > storage.lastIndex() || storage.term(applied) !== term) {
    await wal.close();
    return undefined;
  }
  storage.setConfState(confState);
  storage.setHardState(HardState.create({ ...hardState, commit: Math.max(hardState.commit, applied) }));
  return { wal, storage, machine };
}

/** Writes a state next to the older ones, whole or not at all. */
export async function saveState(disk: Disk, index: number, data: Uint8Array): Promise<void> {
  const file = await disk.open(temporaryFile, 'create');
  await file.writeSynced(0, data);
  await file.close();
  await disk.rename(temporaryFile, `${directory}/state-${index}`);
  await disk.syncDirectory(directory);
}

export async function removeStatesBefore(disk: Disk, index: number): Promise<void> {
  for (const state of await listStates(disk)) {
    if (state.index < index) {
      await disk.remove(`${directory}/${state.name}`);
    }
  }
}

/** Returns the states, newest first. */
async function listStates(disk: Disk): Promise<{ readonly name: string; readonly index: number }[]> {
  const names = (await disk.list(directory)).filter((name) => /^state-\d+$/.test(name));
  return names
    .map((name) => ({ name, index: Number(name.slice('state-'.length)) }))
    .sort((a, b) => b.index - a.index);
}
