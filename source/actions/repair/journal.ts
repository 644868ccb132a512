/** Records how far a repair has come, so that it can continue after a kill or a reboot. */

import { open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readFlags, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { isOwnFile } from '../../base/files/own-file.js';
import { stateDirectory } from '../../base/files/state-directory.js';
import { userHome } from '../../base/files/user-home.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';
import { noteFailedRead, tryRead } from '../../host/failed-reads.js';
import { onOtherHost, type TypedCommand } from '../../messages/typed-command.js';
import type { Finding } from '../../triage/result/finding.js';
import type { KeptData } from '../plans/plan.js';
import type { Choices, Remedy, RemedyContext } from './remedy.js';

/** Programs of this host that a repair stops. */
export interface Programs {
  readonly hasEtcd: boolean;
  /** The units of the control plane. */
  readonly units: readonly string[];
}

export interface RunningPrograms extends Programs {
  /** The programs whose state could not be read. */
  readonly unknown?: Programs;
}

/** What is left of an unfinished repair that a new plan has replaced. */
export interface EarlierRepair extends Pick<Remedy, 'title' | 'afterwards' | 'removedMembers'> {
  /** A sentence that says where it keeps the old data or files. Undefined if it has changed neither. */
  readonly keeps: string | undefined;
  readonly undoCommands: readonly TypedCommand[];
}

export interface Journal {
  readonly remedy: Remedy;
  /** Undefined if a flag such as `--from` started the repair on a cluster without a problem. */
  readonly finding: Finding | undefined;
  readonly choices: Choices;
  /** The directory of this repair. It holds the copies of the changed files, and whatever the steps save. */
  readonly directory: string;
  /** The paths in the steps' `changes` that existed before the first step. `directory` has a copy of each. */
  readonly kept: readonly string[];
  /** Wall time of the plan in milliseconds, which is part of the name of the kept data. Journals of 0.2.0 lack it. */
  readonly plannedAtMs?: number;
  /** The location of the old data, if a step replaces the data. */
  readonly keptData?: KeptData | undefined;
  /** The programs that ran before the first step. Journals before 0.5.0 lack it. */
  readonly ranBefore?: RunningPrograms | undefined;
  /** The unfinished repairs that this repair has replaced, the latest first. */
  readonly earlier?: readonly EarlierRepair[];
  /** The index of the first step that is not known to be done. */
  readonly step: number;
  readonly hasFailed: boolean;
  /** Wall time of the last change, in milliseconds. */
  readonly updatedAtMs: number;
  /** The result of `readDataVersion` when the journal was written. Journals before 0.6.0 lack it. */
  readonly dataVersion?: string | undefined;
}

type Environment = RemedyContext['environment'];

const format = 1;

const findRepairs = (environment: Environment): string =>
  join(stateDirectory(environment, userHome()), 'repairs');

export const findJournal = (environment: Environment): string =>
  join(findRepairs(environment), 'journal.json');

/** Such as `…/repairs/20260102T030405Z`. */
export const nameRepairDirectory = (environment: Environment, nowMs: number): string =>
  join(findRepairs(environment), new Date(nowMs).toISOString().replaceAll(/[-:]|\.\d+/gu, ''));

/** The journals of 0.2.0 have no traits. The verification of a repair needs only the trait `about-kubelet`. */
function addMissingTraits(journal: Journal): Journal {
  const { finding } = journal;
  return finding?.code === 'host-kubelet-down' || finding?.code === 'host-kubelet-failing'
    ? { ...journal, finding: { traits: ['about-kubelet'], ...finding } }
    : journal;
}

/** Before 0.4.0, a command had no target, and a command for another host was stored like any other program. */
function addMissingTarget(_name: string, value: Partial<TypedCommand> | null): unknown {
  if (value?.program === 'host' && value.words?.[0] === 'etcdscope') {
    return onOtherHost(...value.words.slice(1));
  }
  return value?.program === 'etcdscope' ? { target: 'examined', ...value } : value;
}

/** Root runs the commands in a journal, so a file that another user can write counts as no journal. Never rejects. */
export async function readJournal(environment: Environment): Promise<Journal | undefined> {
  const path = findJournal(environment);
  const file = await tryRead(path, () => open(path, readFlags));
  try {
    const stats = await file?.stat();
    if (file === undefined || stats === undefined || !isOwnFile(stats) || stats.size > smallFileBytesMax) {
      return undefined;
    }
    const stored = JSON.parse(await noteFailedRead(path, file.readFile('utf8')), addMissingTarget) as {
      format: unknown;
      journal: Journal;
    };
    return stored.format === format && Array.isArray(stored.journal.remedy.steps)
      ? addMissingTraits(stored.journal)
      : undefined;
  } catch {
    return undefined;
  } finally {
    await file?.close();
  }
}

/** Resolves when the journal is durable. @throws WriteError */
export async function writeJournal(environment: Environment, journal: Journal): Promise<void> {
  const path = findJournal(environment);
  try {
    await makeDirectory(dirname(path));
    await writeFileAtomically(path, 'replace', (file) => file.writeFile(JSON.stringify({ format, journal })));
  } catch (error) {
    // Imported on demand, because every start of the program loads this file, and most starts write nothing.
    const { explainWriteFailure } = await import('../../etcd/files/user-file.js');
    throw explainWriteFailure(
      error,
      path,
      'free some disk space, or set XDG_STATE_HOME to a writable directory',
    );
  }
}

export const removeJournal = (environment: Environment): Promise<void> =>
  rm(findJournal(environment), { force: true });
