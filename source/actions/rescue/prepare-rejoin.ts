import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { createWal } from '../../../node-core/formats/wal/open.js';
import { realDisk } from '../../../node-core/ports/real-disk.js';
import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { readLiveIdentity } from '../../etcd/client/live-identity.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import type { ClusterIdentity } from '../../etcd/identity/compare-clusters.js';
import { readRescues } from '../../etcd/identity/rescue-record.js';
import { countKeys } from '../../local/served-data.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { isUnstarted } from '../../triage/evidence/cluster/member-state.js';
import { findRespondingMembers, newestRevision } from '../../triage/evidence/cluster/responding-members.js';
import { omitSecededMembers } from '../../triage/evidence/split-brain/sides.js';
import { probeCluster } from '../../triage/probe.js';
import type { DataStep, PlanDraft, PlanResult } from '../plans/plan.js';
import { RescueError } from './errors.js';
import { checkDisk } from './host-checks.js';
import { planInterruptedSwap } from './interrupted-plan.js';
import type { LocalMember, MemberOptions } from './local-member.js';
import { factsOf, markInUse, type OwnData, OwnDataReader } from './own-data.js';
import { readOwnIdentity } from './own-identity.js';
import { isRunning, joinMembers, memberAt, type ProbedMember } from './probe-members.js';
import { findListed, planRejoin, type RejoinFacts } from './rejoin-plan.js';
import { relateToCluster } from './rejoin-relation.js';
import { rememberCluster } from './remember-cluster.js';
import { type CheckedData, createDataStep, nameKeptDirectory } from './replace-data.js';
import { namesOf } from './rescue-checks.js';
import { describeKept } from './rescue-plan.js';
import {
  describeHost,
  listKnownMembers,
  locateStoppedMember,
  probeSituation,
  type RescuePorts,
  type Situation,
} from './situation.js';
import { type DataDirectories, isSwapInterrupted } from './swap.js';

export interface RejoinRequest extends MemberOptions {
  /** The peer URL of a member of the cluster to join. A host without data may know none. */
  readonly peerUrl: string | undefined;
  readonly acceptsLoss: boolean;
  readonly allowsIntactData: boolean;
  readonly allowsOtherCluster: boolean;
  readonly isDryRun: boolean;
  /** The arguments that make this request again, for the printed commands. */
  readonly again: readonly string[];
}

/**
 * Finds the members that have a leader, apart from this host's.
 * @throws RescueError if there are none, or if they belong to several clusters
 */
export async function findClusterToJoin(
  request: RejoinRequest,
  ports: RescuePorts,
): Promise<{ readonly situation: Situation; readonly endpoints: readonly string[] }> {
  const member = await locateStoppedMember(ports, request);
  const situation = await probeUntilLed(member, request.peerUrl, ports);
  const led = chooseLed(situation, request.peerUrl);
  const unprobed = situation.others.filter((each) => isRunning(each) && each.endpoint === undefined);
  const elsewhere = situation.others.filter(({ hasLeader }) => hasLeader);
  if (led.length === 0 && elsewhere.length > 0) {
    throw new RescueError(
      `the member at ${safeText(request.peerUrl ?? '')} reports no leader: start it, or name the peer URL of a member that has a leader (${namesOf(elsewhere)})`,
    );
  }
  if (led.length === 0) {
    throw new RescueError(
      unprobed.length === 0
        ? message`no other member has a leader, so there is no cluster to join: start the rescued member first, name a member of it (${onExamined('rejoin', 'PEER_URL')}), or run ${onExamined('recover')}`
        : message`${namesOf(unprobed)}: etcd runs there, but does not serve this client: ${unprobed.some(({ needsLogin }) => needsLogin) ? 'it requires a login, so check --user and the password, or ' : ''}run ${onExamined('triage')}`,
    );
  }
  if (new Set(led.map(({ clusterId }) => clusterId)).size > 1) {
    const clusters = led.map(({ label, clusterId }) => `${label} in ${hexId(clusterId ?? 0n)}`).join(', ');
    throw new RescueError(
      message`the other members run several clusters (${clusters}): name a member of the cluster to join (${onExamined('rejoin', 'PEER_URL')})`,
    );
  }
  return { situation, endpoints: led.flatMap(({ endpoint }) => endpoint ?? []) };
}

const findNamed = ({ others }: Situation, peerUrl: string | undefined): ProbedMember | undefined =>
  others.find(({ member }) => sharesUrl(member.peerUrls, [peerUrl ?? '']));

/** In a split brain, the peer URL chooses the side. Without one, the members in this host's data come first. */
function chooseLed(situation: Situation, peerUrl: string | undefined): readonly ProbedMember[] {
  const led = situation.others.filter(({ hasLeader }) => hasLeader);
  const certain = led.filter(({ member }) => member.isHint !== true);
  const named = findNamed(situation, peerUrl);
  if (named === undefined) {
    return certain.length > 0 ? certain : led;
  }
  if (named.clusterId === undefined) {
    return certain.filter(({ clusterId }) => clusterId !== situation.member.stored?.clusterId);
  }
  return named.hasLeader ? [named] : led.filter(({ clusterId }) => clusterId === named.clusterId);
}

/** The kubelet needs a while to start a member that was just rescued. */
const startMs = 30_000;
const retryMs = 500;

/** Probes all members. If one is named, this waits for it while its host is up. */
async function probeUntilLed(
  member: LocalMember,
  peerUrl: string | undefined,
  ports: RescuePorts,
): Promise<Situation> {
  const known = joinMembers(
    peerUrl === undefined ? [] : [memberAt(peerUrl)],
    await listKnownMembers(member, ports, true),
  );
  const untilMs = performance.now() + startMs;
  for (;;) {
    const situation = await probeSituation(member, known, ports);
    const named = findNamed(situation, peerUrl);
    // A member of the old cluster has not been rescued yet.
    const isStarting =
      named?.port === 'closed' ||
      (named?.port === 'open' &&
        (named.clusterId === undefined || findRescuedRevision(named.clusterId) !== undefined));
    if (!isStarting || chooseLed(situation, peerUrl).length > 0 || performance.now() > untilMs) {
      return situation;
    }
    ports.onProgress(`waiting until ${named.label} has a leader`);
    await pause(retryMs, undefined, { signal: ports.signal });
  }
}

/**
 * @param ports has a client of the cluster to join
 * @param checked is shared by a plan and the plans that are made again for it. Each failed start of a crash loop changes
 * the files, so the step of the confirmed plan goes by the data that the last plan has checked
 */
export async function prepareRejoin(
  situation: Situation,
  request: RejoinRequest,
  ports: RescuePorts,
  checked: CheckedData,
): Promise<PlanResult<PlanDraft>> {
  const { client, nowMs, signal } = ports;
  const { member } = situation;
  if (await isSwapInterrupted(member.directories)) {
    return planInterruptedSwap('rejoin', member, undefined);
  }
  const data = await readOwnData(situation, ports);
  const { revision } = situation.own;
  const evidence = omitSecededMembers(await probeCluster({ client, nowMs, signal }));
  // A user without the right to read all keys may still change members.
  const counted = await countKeys(client, 0, signal).catch(() => undefined);
  signal.throwIfAborted();
  const damage = describeDamage(data) ?? (data.kind === 'in-use' ? member.damage : undefined);
  const sides = {
    member,
    own: data.identity,
    cluster: await readLiveIdentity(client, { against: data.identity, signal }),
    isNamed: request.peerUrl !== undefined,
    isDamaged: damage !== undefined,
  };
  const facts: RejoinFacts = {
    ...request,
    ownData: factsOf(data) ?? (revision === undefined ? undefined : { revision }),
    damage,
    relation: relateToCluster(sides, await readRescues(ports.environment)),
    situation: markInUse(situation, data),
    evidence,
    clusterData: counted ?? { revision: newestRevision(evidence) },
    keptName: nameKeptDirectory('rejoin', ports.plannedAtMs ?? nowMs()),
    diskChecks: await checkDisk(member, 0),
  };
  checked.fingerprint = data.fingerprint;
  const plan = planRejoin(facts, createRejoinStep(facts, checked, client, ports));
  return { kind: 'plan', plan: { ...plan, host: describeHost(member, ports) } };
}

/** Damaged data is salvaged, because it may still be the only real data. */
async function readOwnData(
  { member, isInUse }: Situation,
  ports: RescuePorts,
): Promise<OwnData & { readonly fingerprint: string; readonly identity: ClusterIdentity }> {
  const reader = new OwnDataReader(member, { backups: [], includesGuesses: false });
  const { fingerprint } = reader;
  // A learner that has not started yet has a WAL, but no members and no database.
  const isReadable = !isInUse && member.stored?.members.length !== 0;
  try {
    const data: OwnData = isReadable ? await reader.read(ports) : { kind: isInUse ? 'in-use' : 'none' };
    return { ...data, fingerprint, identity: await readOwnIdentity(member, reader, undefined, ports) };
  } finally {
    await reader.close();
  }
}

function describeDamage(data: OwnData): string | undefined {
  const salvage = factsOf(data)?.salvage;
  return data.kind === 'unreadable' ? data.reason : salvage && safeText(salvage.damage[0] ?? '');
}

function createRejoinStep(
  facts: RejoinFacts,
  checked: CheckedData,
  client: EtcdClient,
  ports: RescuePorts,
): DataStep {
  const { situation, keptName, evidence, clusterData } = facts;
  const { member } = situation;
  const clusterId = evidence.clusterId ?? 0n;
  const members = joinMembers(evidence.members, [situation.own.member]);
  return createDataStep({
    member,
    keptName,
    checked,
    source: `cluster ${hexId(clusterId)}`,
    databaseBytes: Math.max(0, ...findRespondingMembers(evidence).map(({ status }) => status.dbSize)),
    effects: [{ kind: 'replaces-data' }],
    details: { data_dir: safeText(member.directories.data), kept: describeKept(member, keptName) },
    build: async (staged, { signal }) => {
      const now = await probeCluster({ client, nowMs: ports.nowMs, signal });
      const listed = findListed(now, member);
      if (now.clusterId !== clusterId || listed?.id === undefined || !isUnstarted(listed)) {
        throw new RescueError('the member list has changed meanwhile: run the command again');
      }
      await writeEmptyLog(staged, listed.id, clusterId);
      return `${safeText(member.name)} is ready to start as member ${hexId(listed.id)} of cluster ${hexId(clusterId)}`;
    },
    afterSwap: () =>
      rememberCluster({ clusterId, revision: clusterData.revision }, members, ports).then(() => undefined),
  });
}

/**
 * Writes what a new member has right after it has joined: a WAL with the two ids. etcd ignores its
 * `--initial-*` flags once there is a WAL, and the leader sends all the rest.
 */
async function writeEmptyLog(
  { data, wal }: DataDirectories,
  nodeID: bigint,
  clusterID: bigint,
): Promise<void> {
  const member = join(data, 'member');
  await realDisk.makeDirectory(join(member, 'snap'));
  await (
    await createWal(realDisk, wal ?? join(member, 'wal'), Metadata.encode({ nodeID, clusterID }))
  ).close();
  await realDisk.syncDirectory(member);
}
