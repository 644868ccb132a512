/** The step that a rescue and a rejoin share: build new data next to the old, check once more, and swap. */

import { join } from 'node:path';
import { DirectoryLockedError } from '../../../node-core/ports/lock.js';
import { realLocker } from '../../../node-core/ports/real-lock.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { readEnvironment } from '../../base/current-run.js';
import { explainError } from '../../base/errors/explain-error.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';
import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { listStopCommands } from '../../etcd/distributions/printed-steps.js';
import type { HostEffect } from '../../etcd/distributions/steps/host-effect.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { machineHostFiles, openHost } from '../../host/host-files.js';
import { parking } from '../../host/manifests/directory.js';
import { readIds } from '../../host/member-data/stored-ids.js';
import { joinTexts, message, type Text } from '../../messages/message.js';
import type { DataStep } from '../plans/plan.js';
import { fingerprintData, isDataInUse } from './data-in-use.js';
import { RescueError } from './errors.js';
import type { LocalMember } from './local-member.js';
import { applyOwnership, claimForOwner, makeOwnedDirectory, type Ownership } from './ownership.js';
import {
  type DataDirectories,
  finishSwap,
  hasIdFile,
  idFileName,
  listDirectories,
  removeWork,
  stagedDirectories,
  swapData,
} from './swap.js';

/** The old data as the last plan has read it. The step refuses any other data. */
export interface CheckedData {
  fingerprint: string;
}

export interface Replacement {
  readonly member: LocalMember;
  /** The name of the directory that gets the old data. */
  readonly keptName: string;
  readonly checked: CheckedData;
  /** Identifies the source of the new data. */
  readonly source: string;
  readonly databaseBytes?: DataStep['databaseBytes'];
  readonly details: DataStep['details'];
  readonly effects: readonly HostEffect[];
  /** Builds and verifies the new data, and checks the other members. @returns a sentence about the result */
  build(staged: DataDirectories, task: Task): Promise<Text>;
  /** Called once the new data is in its place. A failure is ignored. @returns a clause for the result */
  afterSwap(): Promise<string | undefined>;
}

/** Such as `before-rescue-20260102T030405Z`. */
export const nameKeptDirectory = (action: 'rescue' | 'rejoin', nowMs: number): string =>
  `before-${action}-${new Date(nowMs).toISOString().replaceAll(/[-:]|\.\d+/gu, '')}`;

export function createDataStep(replacement: Replacement): DataStep {
  const { member, keptName, checked, source, details, effects } = replacement;
  const { directories, ownership } = member;
  const requireUnused = (): void => {
    if (fingerprintData(directories) !== checked.fingerprint) {
      throw new RescueError(message`etcd has run on the data since the plan was made: ${adviseStop(member)}`);
    }
  };
  const hasData = member.stored !== undefined || member.damage !== undefined;
  const canReturn = hasData && effects.some(({ kind }) => kind === 'creates-cluster');
  const kept = { ...directories, name: keptName, canReturn, hasIdFile: hasIdFile(directories) };
  const step = createStep(
    directories,
    { source, details, effects: [...effects, ...listManifestEffects(member)], kept, ownership },
    async (task) => {
      requireUnused();
      await removeWork(directories);
      const staged = stagedDirectories(directories);
      const built = await replacement.build(staged, task);
      await stageIdFile(directories, staged);
      for (const directory of listDirectories(staged)) {
        await applyOwnership(directory, ownership);
      }
      for (const directory of listDirectories(directories)) {
        await claimForOwner(directory, ownership);
      }
      await requireStopped(member);
      task.signal.throwIfAborted();
      await swapData(directories, keptName, requireUnused);
      const note = await replacement.afterSwap().catch(() => undefined);
      return note === undefined ? built : message`${built}; ${safeText(note)}`;
    },
  );
  return { ...step, databaseBytes: replacement.databaseBytes };
}

async function stageIdFile(directories: DataDirectories, staged: DataDirectories): Promise<void> {
  if (hasIdFile(directories)) {
    const ids = await readIds(machineHostFiles('/'), {
      dataDirectory: staged.data,
      walDirectory: staged.wal,
    });
    await (ids &&
      writeFileAtomically(join(staged.data, idFileName), 'new', (file) =>
        file.writeFile(`${hexId(ids.memberId)}\n`),
      ));
  }
}

/** The commands after the step put a parked manifest back. Only the printed stop commands use the parking path. */
function listManifestEffects({ etcd }: LocalMember): readonly HostEffect[] {
  const file = etcd?.parkedManifest;
  return file === undefined || file.endsWith(parking.suffix)
    ? []
    : [{ kind: 'installs-manifest', program: 'etcd', file }];
}

/** Completes the renames of a run whose host went down among them. */
export const createFinishingStep = (member: LocalMember): DataStep =>
  createStep(
    member.directories,
    { source: 'interrupted swap', details: { data_dir: safeText(member.directories.data) }, effects: [] },
    async () => {
      await requireStopped(member);
      await finishSwap(member.directories);
      return 'the new data is in its place';
    },
  );

/** systemd and the kubelet start a failing etcd again and again, so it may look stopped to the operator. */
function adviseStop({ etcd }: LocalMember): Text {
  const stop = etcd === undefined ? [] : listStopCommands(etcd);
  return message`stop it${stop.length === 0 ? '' : message` (${joinTexts(stop, '; ')})`}, and run the command again`;
}

async function requireStopped(member: LocalMember): Promise<void> {
  if (await isDataInUse(member, openHost(readEnvironment()))) {
    throw new RescueError(message`etcd was started meanwhile: ${adviseStop(member)}`);
  }
}

function createStep(
  directories: DataDirectories,
  {
    source,
    details,
    effects,
    kept,
    ownership,
  }: Pick<Replacement, 'source' | 'details' | 'effects'> & Pick<DataStep, 'kept'> & { ownership?: Ownership },
  work: (task: Task) => Promise<Text>,
): DataStep {
  const workAlone = async (task: Task): Promise<Text> => {
    for (const directory of listDirectories(directories)) {
      await (ownership === undefined ? makeDirectory(directory) : makeOwnedDirectory(directory, ownership));
    }
    const lock = await realLocker.acquire(directories.data);
    try {
      return await work(task);
    } finally {
      // The next run removes what cannot be removed now.
      await removeWork(directories).catch(() => undefined);
      await lock.release();
    }
  };
  return {
    kind: 'replace-data',
    kept,
    signature: JSON.stringify([directories.data, directories.wal, source]),
    effects: [{ kind: 'changes-host' }, ...effects],
    details,
    perform: (signal, onProgress) =>
      workAlone({ signal, onProgress }).then(
        (text) => ({ outcome: 'done', message: text }),
        (error: unknown) => ({ outcome: 'failed', message: describeFailure(error, directories) }),
      ),
  };
}

function describeFailure(error: unknown, { data }: DataDirectories): string {
  const reason =
    error instanceof DirectoryLockedError
      ? 'another etcdscope process works on it: wait until it has exited'
      : dropPeriod(explainError(error));
  return safeText(`${data} is as it was: ${reason}`);
}
