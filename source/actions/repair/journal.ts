/** Records how far a repair has come, so that it can continue after a kill or a reboot. */

import { open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readFlags, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { isOwnFile } from '../../base/files/own-file.js';
import { stateDirectory } from '../../base/files/state-directory.js';
import { userHome } from '../../base/files/user-home.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';
import { findChosenKey } from '../../etcd/connect/discovery/chosen-member.js';
import { type HostEtcd, keyOf } from '../../etcd/distributions/installation.js';
import { distributionOf } from '../../etcd/distributions/registry.js';
import { noteFailedRead, tryRead } from '../../host/failed-reads.js';
import type { TypedCommand } from '../../messages/typed-command.js';
import type { Finding } from '../../triage/result/finding.js';
import type { KeptData } from '../plans/plan.js';
import { addMissingTraits, convertCommand } from './earlier-journals.js';
import { listSequelSteps } from './local-members.js';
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
  /** The key of the member after which the journal's file is named. Undefined for `journal.json`. */
  readonly owner?: string | undefined;
  /** Set once the repair has reached a sequel: the number of steps that it has done for other members. */
  readonly earlierSteps?: number;
  /** Set once the repair has reached a sequel: its first member, whose steps may have built the cluster to join. */
  readonly first?: Pick<Remedy, 'member' | 'steps'>;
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

export const findJournal = (environment: Environment, { owner }: Pick<Journal, 'owner'> = {}): string =>
  join(
    findRepairs(environment),
    owner === undefined ? 'journal.json' : `journal-${encodeURIComponent(owner.replaceAll(' ', '-'))}.json`,
  );

/**
 * Lists the files that may have the journal of a cluster, so that two clusters on one host never share a journal.
 * @param members the local members of that cluster
 */
export function listJournalPaths(environment: Environment, members: readonly HostEtcd[]): readonly string[] {
  const isOfFiles = findChosenKey() === undefined && !distributionOf(members[0]?.installation).isContainer;
  // A member that is alone now may have had local peers when its repair began.
  const ofMembers = members.map((member) => findJournal(environment, { owner: keyOf(member) }));
  return isOfFiles ? [findJournal(environment), ...ofMembers] : ofMembers;
}

/** Returns the journal for the next local member. Undefined if the repair has no further member. */
export function beginSequel(journal: Journal): Journal | undefined {
  const { remedy, earlierSteps = 0 } = journal;
  const [next, ...sequels] = remedy.sequels ?? [];
  return (
    next && {
      ...journal,
      remedy: { ...remedy, member: next.member, steps: next.steps, sequels, edits: [] },
      earlierSteps: earlierSteps + remedy.steps.length,
      first: journal.first ?? { member: remedy.member, steps: remedy.steps },
      step: 0,
      kept: [],
      keptData: undefined,
      dataVersion: next.dataVersion,
      // Its old data must not start next to the new cluster, even if its join fails.
      ranBefore: { hasEtcd: false, units: [] },
    }
  );
}

/** Counts the steps for all members. @param left the number of steps that are left for the present member */
export function countSteps({ remedy, earlierSteps = 0 }: Journal, left: number) {
  const own = earlierSteps + remedy.steps.length;
  return { doneSteps: own - left, steps: own + listSequelSteps(remedy).length };
}

/** Such as `…/repairs/20260102T030405Z`. */
export const nameRepairDirectory = (environment: Environment, nowMs: number): string =>
  join(findRepairs(environment), new Date(nowMs).toISOString().replaceAll(/[-:]|\.\d+/gu, ''));

/** Reads the journal of the cluster that has these local members. Never rejects. */
export async function readJournal(
  environment: Environment,
  members: readonly HostEtcd[] = [],
): Promise<Journal | undefined> {
  const journals = await Promise.all(listJournalPaths(environment, members).map(readJournalFile));
  return journals.find((each) => each !== undefined);
}

/** Root runs the commands in a journal, so a file that another user can write counts as no journal. */
async function readJournalFile(path: string): Promise<Journal | undefined> {
  const file = await tryRead(path, () => open(path, readFlags));
  try {
    const stats = await file?.stat();
    if (file === undefined || stats === undefined || !isOwnFile(stats) || stats.size > smallFileBytesMax) {
      return undefined;
    }
    const stored = JSON.parse(await noteFailedRead(path, file.readFile('utf8')), convertCommand) as {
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
  const path = findJournal(environment, journal);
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

export const removeJournal = (environment: Environment, journal: Pick<Journal, 'owner'>): Promise<void> =>
  rm(findJournal(environment, journal), { force: true });
