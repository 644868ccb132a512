/** Reads what the plan of a rescue needs, and gives the plan its step. */

import { join, resolve } from 'node:path';
import type { SalvageOptions } from '../../../node-core/offline/open/salvage.js';
import { errorMessage } from '../../../node-core/ports/error-message.js';
import { shellWord } from '../../../node-core/ports/shell-word.js';
import { explainError } from '../../base/errors/explain-error.js';
import { formatProgress, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { openUnpacked } from '../../etcd/snapshots/unpack.js';
import { findLackOfSpace } from '../../local/trial-restore.js';
import { type DataStep, type PlanResult, refusePlan } from '../plans/plan.js';
import { failCheck } from '../plans/plan-checks.js';
import { buildRescuedData } from './build-rescued.js';
import { fingerprintData, measureDatabase } from './data-in-use.js';
import { RescueError } from './errors.js';
import { findBackups } from './find-backups.js';
import { checkDisk } from './host-checks.js';
import { planInterruptedSwap } from './interrupted-plan.js';
import type { LocalMember, MemberOptions } from './local-member.js';
import { isRunning } from './probe-members.js';
import { recallCluster, rememberCluster } from './remember-cluster.js';
import { createDataStep, nameKeptDirectory } from './replace-data.js';
import { findObstacle } from './rescue-checks.js';
import { describeKept, mayLackWrites, planRescue, type RescueFacts } from './rescue-plan.js';
import {
  addSnapshotMembers,
  listKnownMembers,
  locateStoppedMember,
  probeSituation,
  type RescuePorts,
  type Situation,
} from './situation.js';
import { type DataFacts, describeData, readDataFacts, wholeLogOf } from './source-data.js';
import { isSwapInterrupted } from './swap.js';

export interface RescueRequest extends MemberOptions {
  /** Undefined for the member's own data. */
  readonly snapshot?: string | undefined;
  readonly skipsHashCheck?: boolean;
  /** A snapshot or a directory of them, as bases for the log of damaged data. */
  readonly backups?: string | undefined;
  readonly includesGuesses?: boolean;
  /** Undefined: raised for Kubernetes if writes may be missing. */
  readonly bumpRevision?: number | undefined;
  /** The `etcd` to verify the data with. Undefined: the bundled server. */
  readonly etcd?: string | undefined;
  readonly isDryRun?: boolean;
  /** The arguments that make this request again, for the lines that are printed. */
  readonly again: readonly string[];
}

/** Reads all of the data, and changes nothing. Rejects only with the reason of the signal. */
export async function prepareRescue(request: RescueRequest, ports: RescuePorts): Promise<PlanResult> {
  try {
    return await collectAndPlan(request, ports);
  } catch (error) {
    ports.signal.throwIfAborted();
    return refusePlan(safeText(explainError(error)));
  }
}

async function collectAndPlan(request: RescueRequest, ports: RescuePorts): Promise<PlanResult> {
  const member = await locateStoppedMember(ports, request);
  const { directories } = member;
  const snapshot =
    request.snapshot === undefined ? undefined : await readSnapshot(request.snapshot, request, ports);
  const known = addSnapshotMembers(
    await listKnownMembers(member, ports),
    snapshot?.facts.members ?? [],
    member,
  );
  const situation = await probeSituation(member, known, ports);
  if (await isSwapInterrupted(directories)) {
    const running = situation.others.find(isRunning);
    return planInterruptedSwap(
      'rescue',
      member,
      running && `${running.label} runs meanwhile; stop it, or use etcdscope rejoin`,
    );
  }
  const fingerprint = fingerprintData(directories);
  const isSnapshot = snapshot !== undefined;
  const isPossible = findObstacle(situation, { isSnapshot, revision: undefined }) === undefined;
  if (isPossible && !isSnapshot && member.stored === undefined && member.damage === undefined) {
    throw new RescueError(
      `${directories.data} has no data: check that its disk is mounted, run etcdscope recover on a host that has data, or ${backupAdvice}`,
    );
  }
  const backups = await findBackups(member, request.backups, ports);
  const salvage = { backups: backups.paths, includesGuesses: request.includesGuesses === true };
  const ownData =
    isPossible && !situation.isInUse ? await readOwnData(member, salvage, isSnapshot, ports) : undefined;
  const source = snapshot?.facts ?? ownData;
  const databaseBytes = snapshot?.bytes ?? measureDatabase(directories);
  const seenRevision = Math.max(
    ownData?.revision ?? 0,
    (await recallCluster(member.peerUrls, ports))?.revision ?? 0,
  );
  const lack = await findLackOfSpace(databaseBytes);
  const facts: RescueFacts = {
    situation,
    obstacle: findObstacle(situation, { isSnapshot, revision: source?.revision }),
    snapshot: snapshot?.path,
    source,
    ownData,
    bumpRevision: request.bumpRevision ?? chooseBump(situation, source, seenRevision, isSnapshot),
    keptName: nameKeptDirectory('rescue', ports.nowMs()),
    diskChecks: [
      // The member's own data is saved as a snapshot first.
      ...(await checkDisk(member, databaseBytes * (isSnapshot ? 1 : 2))),
      ...(lack === undefined ? [] : [failCheck(safeText(lack))]),
    ],
    isDryRun: request.isDryRun === true,
    again: request.again,
    commandFlags: ports.commandFlags,
    nowMs: ports.nowMs(),
  };
  return {
    kind: 'plan',
    plan: planRescue(facts, createRescueStep(facts, request, salvage, known, fingerprint, ports)),
  };
}

/** Checks the file before the plan, so that nothing is stopped or confirmed for a damaged one. */
async function readSnapshot(given: string, { skipsHashCheck = false }: RescueRequest, task: Task) {
  const path = resolve(given);
  const file = await openUnpacked(path, task.signal, (share) =>
    task.onProgress(`unpacking, ${formatProgress(share)}`),
  );
  try {
    if (!skipsHashCheck) {
      await file.checkHash(task.signal, (bytes) =>
        task.onProgress(`checking, ${formatProgress(bytes / file.fileBytes)}`),
      );
    }
    return { path, bytes: file.database.size, facts: await readDataFacts(path, {}, task) };
  } finally {
    await file.close();
  }
}

const backupAdvice = 'name a backup: etcdscope rescue SNAPSHOT';

/** @param isOptional true if a snapshot is the source. Data that cannot be read is then undefined */
async function readOwnData(
  { directories }: LocalMember,
  salvage: SalvageOptions,
  isOptional: boolean,
  task: Task,
): Promise<DataFacts | undefined> {
  try {
    return await readDataFacts(directories.data, wholeLogOf(directories, salvage), task);
  } catch (error) {
    task.signal.throwIfAborted();
    if (isOptional) {
      return undefined;
    }
    // The reader's own advice is for inspecting the data.
    const [damage] = errorMessage(error).split('; ');
    const database = shellWord(join(directories.data, 'member', 'snap', 'db'));
    const alone = `If only the WAL is damaged, continue with the database: etcdscope rescue ${database} --skip-hash-check. `;
    throw new RescueError(
      `${damage}. ${measureDatabase(directories) === 0 ? '' : alone}Use the data of another member, or ${backupAdvice}`,
    );
  }
}

/** Above every revision that a client can have seen, as etcd's manual recommends for Kubernetes. */
const usualBump = 1_000_000_000;

function chooseBump(
  situation: Situation,
  source: DataFacts | undefined,
  seenRevision: number,
  isSnapshot: boolean,
): number {
  const isOfKubernetes =
    source?.isOfKubernetes === true || situation.member.etcd?.installation.kind === 'kubeadm';
  if (!isOfKubernetes || !mayLackWrites(situation, isSnapshot, source)) {
    return 0;
  }
  // An earlier restore may have raised the revision since the snapshot was saved.
  return usualBump + Math.max(0, seenRevision - (source?.revision ?? seenRevision));
}

function createRescueStep(
  { situation: { member, own }, snapshot, source, bumpRevision, keptName }: RescueFacts,
  { skipsHashCheck = false, etcd }: RescueRequest,
  salvage: SalvageOptions,
  known: readonly KnownMember[],
  fingerprint: string,
  ports: RescuePorts,
): DataStep {
  let result: { readonly clusterId: bigint; readonly revision: number } | undefined;
  return createDataStep({
    member,
    keptName,
    fingerprint,
    details: {
      data_dir: safeText(member.directories.data),
      source: safeText(snapshot ?? member.directories.data),
      revision: source?.revision ?? 0,
      bump_revision: bumpRevision,
      kept: describeKept(member, keptName),
    },
    build: async (staged, task) => {
      const rescued = { member, snapshot, salvage, skipsHashCheck, bumpRevision, etcd };
      const built = await buildRescuedData(rescued, staged, task);
      task.onProgress('probing the other members again');
      const now = await probeSituation(member, known, { ...ports, ...task });
      const obstacle = findObstacle(now, { isSnapshot: snapshot !== undefined, revision: source?.revision });
      if (obstacle !== undefined) {
        throw new RescueError(obstacle.text);
      }
      result = built;
      const alarm =
        built.alarms === 0 ? '' : '; an alarm is still raised, see etcdscope triage once etcd runs';
      return `${safeText(member.name)} has ${describeData(built)} as cluster ${hexId(built.clusterId)}, verified by ${built.server}${alarm}`;
    },
    afterSwap: async () => result && rememberCluster(result, [{ ...own.member, isLearner: false }], ports),
  });
}
