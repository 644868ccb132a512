/** Reads what the plan of a rescue needs, and gives the plan its step. */

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { explainError } from '../../base/errors/explain-error.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import { formatProgress, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { fetchBackup, resolveBackup } from '../../etcd/backup-store/backup-fetcher.js';
import { openBackup } from '../../etcd/backup-store/open-backup.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import type { KeyCheck } from '../../etcd/distributions/key-check.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import type { ClusterIdentity } from '../../etcd/identity/compare-clusters.js';
import { recordRescue } from '../../etcd/identity/rescue-record.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { chooseBump } from '../../etcd/snapshots/revision-bump.js';
import { findAbsentMounts } from '../../host/absent-mounts.js';
import { openHost } from '../../host/host-files.js';
import { CandidatesError } from '../../keyspace/history/candidate-changes.js';
import { serveData, withServedData } from '../../local/served-data.js';
import { findLackOfSpace } from '../../local/trial-restore.js';
import { joinTexts, message, type Text } from '../../messages/message.js';
import { onExamined, onOtherHost } from '../../messages/typed-command.js';
import { explainAbsentMounts } from '../../triage/advise.js';
import {
  addPlanAgain,
  type DataStep,
  type PlanCheck,
  type PlanDraft,
  type PlanResult,
  refusePlan,
} from '../plans/plan.js';
import { failCheck } from '../plans/plan-checks.js';
import { checkRescueSource, readBackupIdentity } from './backup-origin.js';
import { buildRescuedData } from './build-rescued.js';
import { createClaim, describeRival, isClusterVisible } from './cluster-claim.js';
import { measureDatabase } from './data-in-use.js';
import { RescueError } from './errors.js';
import { type FoundBackups, findRescueBackups } from './find-backups.js';
import { checkDisk } from './host-checks.js';
import { checkHostKeys } from './host-keys.js';
import { planInterruptedSwap } from './interrupted-plan.js';
import type { LocalMember, MemberOptions } from './local-member.js';
import { factsOf, isDamaged, markInUse, type OwnData, OwnDataReader } from './own-data.js';
import { type MomentChoice, rebuildMoment } from './past-moment.js';
import type { RescueFacts } from './plan-facts.js';
import { isRunning } from './probe-members.js';
import { recallCluster, rememberCluster } from './remember-cluster.js';
import { assumeRemovals, assumeStops, probeAfterRemovals } from './removed-members.js';
import { createDataStep, nameKeptDirectory } from './replace-data.js';
import { findObstacle, listSilences, type RescueSource } from './rescue-checks.js';
import { describeKept, mayLackWrites, planRescue } from './rescue-plan.js';
import { auditSalvage, writeSalvageReport } from './salvage-record.js';
import { describeOrigin } from './save-moment.js';
import {
  addSnapshotMembers,
  describeHost,
  listKnownMembers,
  locateMember,
  locateStoppedMember,
  probeSituation,
  type RescuePorts,
} from './situation.js';
import { type AcceptedLosses, checkSourceLosses } from './source-checks.js';
import { type DataFacts, describeData, describeServed } from './source-data.js';
import { isSwapInterrupted } from './swap.js';
import { describeUploadedBackup } from './uploaded-backup.js';

export interface RescueRequest extends MemberOptions, AcceptedLosses {
  /** Undefined for the member's own data. */
  readonly snapshot?: string | undefined;
  /** Set to go back to a past moment. `snapshot` is then the first base to try for the WAL. */
  readonly moment?: MomentChoice | undefined;
  readonly skipsHashCheck?: boolean;
  readonly allowsOtherCluster?: boolean;
  readonly allowsBlocked?: boolean;
  /** A snapshot or a directory of them, as bases for the WAL of damaged data. */
  readonly backups?: string | undefined;
  readonly includesGuesses?: boolean;
  /** True to show the whole salvage in the plan, in place of its outline. */
  readonly listsKeys?: boolean;
  /** Undefined: raised if the revision may go back. */
  readonly bumpRevision?: number | undefined;
  /** An `etcd` that must serve the data, too. */
  readonly etcd?: string | undefined;
  readonly isDryRun?: boolean;
  /** True for the dry run in the plan of a repair, which removes the other members and stops etcd first. */
  readonly isPreview?: boolean;
  /** The arguments that make this request again, for the printed commands. */
  readonly again: readonly string[];
}

/** A server or a temporary file that a plan keeps for its step. */
export interface PlanResource {
  close(): Promise<void>;
}

/**
 * Reads all of the data, and changes nothing. Rejects only with the reason of the signal.
 * @param resources gets what the caller must close. A `moment` needs it; otherwise the step can read the data again
 */
export async function prepareRescue(
  request: RescueRequest,
  ports: RescuePorts,
  resources?: PlanResource[],
): Promise<PlanResult> {
  const temporary: PlanResource[] = [];
  try {
    return await collectAndPlan(request, ports, resources ?? temporary);
  } catch (error) {
    ports.signal.throwIfAborted();
    return refusePlan(error instanceof CandidatesError ? error.message : safeText(explainError(error)));
  } finally {
    await Promise.all(temporary.map((resource) => resource.close()));
  }
}

async function collectAndPlan(
  request: RescueRequest,
  ports: RescuePorts,
  resources: PlanResource[],
): Promise<PlanResult> {
  const member = await locateStoppedMember(ports, request);
  if (await isSwapInterrupted(member.directories)) {
    const planned = await planFinishing(member, ports);
    return addPlanAgain(planned, (task) => prepareRescue(request, { ...ports, ...task }));
  }
  const { moment, allowsOtherCluster = false, allowsBlocked = false } = request;
  const given =
    request.snapshot === undefined
      ? undefined
      : await readSnapshot(request.snapshot, request, ports, resources);
  const goesBack = given !== undefined || moment !== undefined;
  const backups = await findRescueBackups(member, request.backups, ports);
  const bases = [...new Set([...(given === undefined ? [] : [given.path]), ...backups.paths])];
  const reader = new OwnDataReader(member, {
    backups: bases,
    includesGuesses: request.includesGuesses === true,
  });
  resources.push(reader);
  const own = await reader.read(ports);
  const read = given?.facts ?? factsOf(own);
  const origin = await checkRescueSource(
    given?.identity,
    factsOf(own),
    { member, reader, allowsOtherCluster },
    ports,
  );
  const listed = origin?.members ?? listSalvagedMembers(member, read);
  const known = addSnapshotMembers(await listKnownMembers(member, ports), listed, member).filter(
    ({ isHint }) => !(isHint === true && allowsOtherCluster),
  );
  const situation = markInUse(await chooseProbe(request)(member, known, ports), own);
  const obstacle = findObstacle(situation, { ...describeSource(goesBack, read, own), allowsBlocked });
  const isPossible = obstacle === undefined && !situation.isInUse && origin?.check.result !== 'failed';
  const rebuilt =
    moment !== undefined && isPossible
      ? await rebuildMoment(
          moment,
          { member, own: factsOf(own), reader, backups: { ...backups, paths: bases } },
          ports,
        )
      : undefined;
  resources.push(...(rebuilt === undefined ? [] : [rebuilt]));
  if (goesBack) {
    await reader.close();
  }
  const snapshot =
    moment === undefined ? given : rebuilt && (await readSnapshot(rebuilt.path, {}, ports, resources));
  const source = goesBack ? snapshot?.facts : read;
  if (isPossible && source === undefined) {
    await requireMounts(member, ports);
    const reason = explainNoSource(member, own, backups, ports);
    throw new RescueError(joinTexts([reason, ...(await describeUploadedBackup(member, ports))], '. '));
  }
  const seenRevisions = [factsOf(own), member.stored, await recallCluster(member.peerUrls, ports)];
  const seenRevision = Math.max(...seenRevisions.map((seen) => seen?.revision ?? 0));
  const facts: RescueFacts = {
    situation,
    obstacle,
    snapshot: snapshot?.path,
    origin,
    goesBack,
    rebuilt,
    source,
    sourceChecks: await checkSourceLosses({ ...request, member, own, source, goesBack }, ports.signal),
    ownData: own,
    includesGuesses: request.includesGuesses === true,
    listsKeys: request.listsKeys === true,
    backups,
    seenRevision,
    bumpRevision:
      request.bumpRevision ??
      chooseBump({
        source: source?.revision,
        seen: seenRevision,
        mayLackWrites: mayLackWrites(situation, goesBack, source),
        isRenumbered: source?.salvage?.isRenumbered,
      }),
    keptName: nameKeptDirectory('rescue', ports.plannedAtMs ?? ports.nowMs()),
    diskChecks: await checkSpace(member, source, request),
    isDryRun: request.isDryRun === true,
    again: request.again.map((word) =>
      rebuilt !== undefined && word.startsWith('--at=') ? `--rev=${rebuilt.moment.revision}` : word,
    ),
    nowMs: ports.nowMs(),
  };
  const inputs = { known, reader, identity: snapshot?.identity, keys: snapshot?.keys };
  const step = createRescueStep(facts, request, inputs, ports);
  return addPlanAgain(completePlan(facts, step, ports), async (task) => {
    const now = await refreshFacts(facts, request, known, { ...ports, ...task });
    return now === undefined
      ? refusePlan('the name, the peer URLs or the data directory of this host’s member have changed')
      : completePlan(now, step, ports);
  });
}

function completePlan(facts: RescueFacts, step: DataStep, ports: RescuePorts) {
  const host = facts.obstacle === undefined && { host: describeHost(facts.situation.member, ports) };
  return { kind: 'plan', plan: { ...planRescue(facts, step), ...host } } as const;
}

/**
 * Reads everything again but the data: that takes long, and the step refuses data that has changed.
 * @returns undefined if the member is not the member of the plan any more
 */
async function refreshFacts(
  facts: RescueFacts,
  request: RescueRequest,
  known: readonly KnownMember[],
  ports: RescuePorts,
): Promise<RescueFacts | undefined> {
  const { goesBack, source, ownData } = facts;
  const member = await locateMember(ports, request);
  const identify = ({ name, peerUrls, directories }: LocalMember) => [name, peerUrls, directories];
  if (!isDeepStrictEqual(identify(member), identify(facts.situation.member))) {
    return undefined;
  }
  const situation = await chooseProbe(request)(member, known, ports);
  const allowsBlocked = request.allowsBlocked === true;
  return {
    ...facts,
    situation,
    obstacle: findObstacle(situation, { ...describeSource(goesBack, source, ownData), allowsBlocked }),
    diskChecks: await checkSpace(member, source, request),
  };
}

/** A plan checks this too, but there is no plan without data. @throws RescueError */
async function requireMounts({ etcd }: LocalMember, ports: RescuePorts): Promise<void> {
  const absent = await findAbsentMounts(openHost(ports.environment), etcd ?? {});
  if (absent.length > 0) {
    throw new RescueError(explainAbsentMounts(absent));
  }
}

function chooseProbe({
  snapshot,
  isPreview,
}: Pick<RescueRequest, 'snapshot' | 'isPreview'>): typeof probeSituation {
  if (isPreview !== true) {
    return snapshot === undefined ? probeSituation : probeAfterRemovals;
  }
  return snapshot === undefined
    ? (...args) => probeSituation(...args).then(assumeStops)
    : (...args) =>
        probeAfterRemovals(...args)
          .then(assumeRemovals)
          .then(assumeStops);
}

/** Damaged data may not say who the members are, while the backup below it does. */
const listSalvagedMembers = ({ stored }: LocalMember, read: DataFacts | undefined): readonly KnownMember[] =>
  stored?.members.length ? [] : (read?.members ?? []);

async function planFinishing(member: LocalMember, ports: RescuePorts): Promise<PlanResult<PlanDraft>> {
  const { others } = await probeSituation(member, await listKnownMembers(member, ports), ports);
  const running = others.find(isRunning);
  const rival = others.find(({ claimant }) => claimant !== undefined);
  return planInterruptedSwap(
    'rescue',
    member,
    rival === undefined
      ? running && message`${running.label} runs meanwhile; stop it, or use ${onExamined('rejoin')}`
      : describeRival(rival.label),
  );
}

const describeSource = (isSnapshot: boolean, source: DataFacts | undefined, own: OwnData): RescueSource => ({
  isSnapshot,
  revision: source?.revision,
  cannotStart: own.kind === 'none' || isDamaged(own),
  isPartial: source?.salvage?.isComplete === false,
});

function explainNoSource(
  { directories }: LocalMember,
  own: OwnData,
  { named, newest }: FoundBackups,
  { fetcher }: RescuePorts,
): Text {
  const identity = fetcher?.ports.identity;
  const path = named ?? newest;
  const backup =
    path === undefined
      ? message`name a backup: ${onExamined('rescue', 'SNAPSHOT')}`
      : message`go back to ${named === undefined ? 'the newest' : 'that'} backup: ${onExamined('rescue', path, ...(identity === undefined ? [] : ['--identity', identity]))}`;
  if (own.kind !== 'unreadable') {
    return message`${directories.data} has no data: check that its disk is mounted, run ${onOtherHost('recover')} on a host that has data, or ${backup}`;
  }
  return message`${dropPeriod(own.reason)}. Use the data of another member, or ${backup}`;
}

/** A trial of `etcd` gets a copy in the temporary directory. */
async function checkSpace(
  member: LocalMember,
  source: DataFacts | undefined,
  { etcd }: RescueRequest,
): Promise<readonly PlanCheck[]> {
  const bytes = source?.bytes || measureDatabase(member.directories);
  const lack = etcd === undefined ? undefined : await findLackOfSpace(bytes);
  return [...(await checkDisk(member, bytes)), ...(lack === undefined ? [] : [failCheck(safeText(lack))])];
}

/** Checks the file before the plan, so that nothing is stopped or confirmed for a damaged file. */
async function readSnapshot(
  given: string,
  { skipsHashCheck = false }: Partial<RescueRequest>,
  task: RescuePorts,
  resources: PlanResource[],
) {
  const path = resolveBackup(given);
  // The step gets the same copy, so it restores what the plan has shown.
  resources.push(await fetchBackup(path, { ...task, needsWhole: true }));
  const file = await openBackup(path, task);
  try {
    if (!skipsHashCheck) {
      await file.checkHash(task.signal, (bytes) =>
        task.onProgress(`checking, ${formatProgress(bytes / file.fileBytes)}`),
      );
    }
    const { facts, keys } = await withServedData(path, {}, task, async (client, contents) => ({
      facts: await describeServed(client, contents, task.signal),
      keys: await checkHostKeys(client, task),
    }));
    return { path, facts, keys, identity: await readBackupIdentity(file) };
  } finally {
    await file.close();
  }
}

/** The inputs of the plan that its step checks again. */
interface PlanInputs {
  readonly known: readonly KnownMember[];
  readonly reader: OwnDataReader;
  /** Undefined without a snapshot. */
  readonly identity: ClusterIdentity | undefined;
  readonly keys: KeyCheck | undefined;
}

function createRescueStep(
  {
    situation: { member, own, others },
    snapshot,
    origin,
    rebuilt,
    source,
    ownData,
    bumpRevision,
    keptName,
  }: RescueFacts,
  { skipsHashCheck = false, includesGuesses = false, allowsBlocked = false, etcd }: RescueRequest,
  { known, reader, identity, keys }: PlanInputs,
  ports: RescuePorts,
): DataStep {
  const salvage = source?.salvage;
  const { fetcher } = ports;
  const serveSource = (task: Task) =>
    snapshot === undefined
      ? reader.take({ ...task, fetcher })
      : serveData(snapshot, {}, { ...task, fetcher });
  let result: { readonly clusterId: bigint; readonly revision: number } | undefined;
  // A container's peer port is not in this host's network.
  const isHidden = ({ peerUrls }: KnownMember) =>
    others.some(({ local }) => local?.container?.hasOwnNetwork && sharesUrl(local.peerUrls, peerUrls));
  const claim = createClaim(
    member,
    known.filter((each) => !isHidden(each)),
  );
  const step = createDataStep({
    member,
    keptName,
    checked: { fingerprint: reader.fingerprint },
    source: snapshot === undefined ? 'own data' : `${snapshot} at revision ${source?.revision}`,
    databaseBytes: source?.bytes || measureDatabase(member.directories),
    effects: [{ kind: 'replaces-data', keys }, { kind: 'creates-cluster' }],
    details: {
      data_dir: safeText(member.directories.data),
      source:
        rebuilt === undefined ? safeText(snapshot ?? member.directories.data) : describeOrigin(rebuilt.saved),
      revision: source?.revision ?? 0,
      ...(rebuilt && { discarded_up_to: factsOf(ownData)?.revision ?? 0 }),
      bump_revision: bumpRevision,
      ...(origin?.isOtherCluster === true && { other_cluster: 'allowed' }),
      ...(allowsBlocked && { blocked_members: 'allowed' }),
      kept: describeKept(member, keptName),
      ...(salvage && auditSalvage(salvage, includesGuesses)),
    },
    build: async (staged, task) => {
      if (source === undefined) {
        throw new InvariantError('a rescue runs without data that was read');
      }
      await claim.hold();
      const rescued = {
        member,
        snapshot,
        identity,
        serveSource,
        planned: source,
        skipsHashCheck,
        bumpRevision,
        etcd,
      };
      const built = await buildRescuedData(rescued, staged, { ...task, fetcher });
      task.onProgress('probing the other members again');
      await claim.listen(task.signal);
      const now = await chooseProbe({ snapshot })(member, known, { ...ports, ...task });
      const obstacle = findObstacle(now, {
        ...describeSource(snapshot !== undefined, source, ownData),
        allowsBlocked,
      });
      if (obstacle !== undefined) {
        throw new RescueError(obstacle.text);
      }
      result = built;
      const alarm =
        built.alarms === 0
          ? ''
          : message`; an alarm is still raised, see ${onExamined('triage')} once etcd runs`;
      const hidden = claim.isHidden
        ? '; its peer port could not be opened, so make sure that no other host was rescued meanwhile'
        : '';
      const silence = listSilences(now)
        .map((text) => `; ${text}`)
        .join('');
      return message`${safeText(member.name)} has ${describeData(built)} as cluster ${hexId(built.clusterId)}, verified by ${built.server}${alarm}${hidden}${silence}`;
    },
    afterSwap: async () => {
      if (ports.repairEnd !== undefined) {
        void claim.send(() => isClusterVisible(member, openHost(ports.environment)), ports.repairEnd);
      }
      const { clusterId, members = [] } = member.stored ?? identity ?? {};
      const rescue = {
        revision: source?.revision ?? 0,
        previous: { clusterId, members },
        atMs: ports.nowMs(),
      };
      const [, report] = await Promise.allSettled([
        result && rememberCluster(result, [{ ...own.member, isLearner: false }], ports),
        salvage && writeSalvageReport(salvage, join(member.directories.data, keptName)),
        // A cluster that was seeded from another one continues neither that one nor this host's.
        result &&
          origin?.isOtherCluster !== true &&
          recordRescue(
            { clusterId: result.clusterId, firstRevision: result.revision, ...rescue },
            ports.environment,
          ),
      ]);
      return report.status === 'fulfilled'
        ? report.value
        : `the list of keys was not saved: ${explainError(report.reason)}`;
    },
  });
  return { ...step, perform: (...args) => step.perform(...args).finally(() => claim.release()) };
}
