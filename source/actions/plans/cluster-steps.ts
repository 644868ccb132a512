/** The steps of plans for alarms, the test write, the comparison of data, and members. */

import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmType,
  type HashKVResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { formatList } from '../../base/text/format-list.js';
import { formatNumber, hexId, hexLease } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { findPod } from '../../etcd/distributions/pod-names.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findRespondingLeader } from '../../triage/evidence/cluster/responding-members.js';
import type { MembershipStep } from './membership-checks.js';
import type { NewMember, PlanMember, PlanStep } from './plan.js';

type Step<Kind extends PlanStep['kind']> = Extract<PlanStep, { readonly kind: Kind }>;

/** The result of a step. `message` is one sentence. */
interface Outcome {
  readonly outcome: 'done' | 'failed';
  readonly message: string;
}

/**
 * Clears alarms of one kind and no other: the alarm of one member, or all alarms that are raised now.
 * @throws EtcdError
 */
export async function disarm(
  { alarm, member }: Step<'disarm'>,
  client: Pick<EtcdClient, 'maintenance'>,
): Promise<Outcome> {
  if (member !== undefined) {
    return disarmMember(alarm, member, client);
  }
  const { alarms } = await client.maintenance.alarm({ action: AlarmAction.GET });
  const raised = alarms.filter((each) => each.alarm === AlarmType[alarm]);
  for (const { memberID: id } of raised) {
    await disarmMember(alarm, { id, name: hexId(id) }, client);
  }
  return { outcome: 'done', message: `${alarm} ${raised.length === 0 ? 'was' : 'is'} disarmed` };
}

async function disarmMember(
  alarm: Step<'disarm'>['alarm'],
  member: Pick<PlanMember, 'id' | 'name'>,
  { maintenance }: Pick<EtcdClient, 'maintenance'>,
): Promise<Outcome> {
  const request = { action: AlarmAction.DEACTIVATE, memberID: member.id, alarm: AlarmType[alarm] };
  const { alarms } = await maintenance.alarm(request);
  const done = alarms.length > 0 ? 'is disarmed' : 'was disarmed already';
  return { outcome: 'done', message: `${alarm} of ${member.name} ${done}` };
}

/** The test key is removed by etcd after this time if etcdscope ends before it removes the key itself. */
const testSeconds = 60;

/** Writes a key that belongs to a lease, and revokes the lease, which removes the key. @throws EtcdError */
export async function writeTestKey({ kv, lease }: Pick<EtcdClient, 'kv' | 'lease'>): Promise<Outcome> {
  const { id } = await lease.grant({ ttl: testSeconds });
  try {
    await kv.put({ key: new TextEncoder().encode(`etcdscope-test-${hexLease(id)}`), lease: id });
  } finally {
    await lease.revoke(id);
  }
  return { outcome: 'done', message: 'a test key was written and removed: the cluster accepts writes' };
}

/** A member reads all its data for the hash, which takes minutes for a large database. */
const hashTimeoutMs = 10 * 60_000;

/** Fails unless all members hold the same data. @throws EtcdError */
export async function compareData(
  { members, revision }: Step<'compare-data'>,
  { maintenance }: Pick<EtcdClient, 'maintenance'>,
): Promise<Outcome> {
  const hashed = await Promise.all(
    members.map(async ({ name, endpoint }) => ({
      name,
      hash: hashText(await maintenance.hashKv(revision, { endpoint, timeoutMs: hashTimeoutMs })),
    })),
  );
  const namesByHash = new Map<string, readonly string[]>();
  for (const { name, hash } of hashed) {
    namesByHash.set(hash, [...(namesByHash.get(hash) ?? []), name]);
  }
  const at = `at revision ${formatNumber(revision)}`;
  if (namesByHash.size === 1) {
    return { outcome: 'done', message: `all members hold the same data ${at}` };
  }
  const groups = [...namesByHash].map(([hash, names]) => `${formatList(names)} ${hash}`).join(', ');
  return {
    outcome: 'failed',
    message: `members hold different data ${at}, so nothing was disarmed: ${groups}`,
  };
}

/** Combines the hash with the last compaction, because hashes are only comparable after the same compaction. */
const hashText = ({ hash, compactRevision }: HashKVResponse): string =>
  `${hash.toString(16)}/${compactRevision}`;

/**
 * Transient refusals that follow another change. etcd refuses a change until all members have
 * been connected for five seconds, and a promotion until the leader has heard from the learner.
 */
const transientRefusal = /unhealthy cluster|in sync with leader/u;
const triesMax = 15;
const tryAgainMs = 1_000;

interface MembershipPorts {
  readonly client: Pick<EtcdClient, 'cluster'>;
  collect(): Promise<ClusterEvidence>;
  pause(ms: number): Promise<void>;
}

/** @throws EtcdError */
export async function changeMembership(step: MembershipStep, ports: MembershipPorts): Promise<Outcome> {
  for (let left = triesMax; ; left -= 1) {
    try {
      return await changeOnce(step, ports);
    } catch (error) {
      if (!(error instanceof EtcdError && transientRefusal.test(error.message))) {
        throw error;
      }
      if (left === 0) {
        return { outcome: 'failed', message: explainRefusal(step, error) };
      }
      await ports.pause(tryAgainMs);
    }
  }
}

function explainRefusal({ kind }: MembershipStep, { message }: EtcdError): string {
  const advice =
    'a voting member is not connected to the others: bring it back, replace it or remove it first';
  return kind === 'add-member' ? `${dropPeriod(safeText(message))}: ${advice}` : safeText(message);
}

async function changeOnce(step: MembershipStep, ports: MembershipPorts): Promise<Outcome> {
  const { cluster } = ports.client;
  switch (step.kind) {
    case 'remove-member':
      await cluster.memberRemove(step.member.id, step.through && { endpoint: step.through.endpoint });
      return { outcome: 'done', message: `${step.member.name} is removed` };
    case 'promote-member':
      return promote(step.member, ports);
    case 'add-member': {
      const { name, peerUrls } = step.member;
      const { member } = await cluster.memberAdd({ peerURLs: [...peerUrls], isLearner: true });
      const id = hexId(member?.id ?? 0n);
      const advice = step.isStartedByPlan
        ? ''
        : `: start ${findPod(peerUrls) ? 'its pod' : 'it on its host'}`;
      return {
        outcome: 'done',
        message: safeText(`${name} is added as learner ${id}${advice}`),
      };
    }
    case 'update-member':
      await cluster.memberUpdate({ id: step.member.id, peerURLs: [...step.peerUrls] });
      return {
        outcome: 'done',
        message: `${step.member.name} has the peer URL ${safeText(step.peerUrls.join())}: if it does not listen there, restart it with this URL`,
      };
  }
}

/** The tool that set up the host may have promoted the member meanwhile. */
async function promote(planned: PlanMember | NewMember, ports: MembershipPorts): Promise<Outcome> {
  const { cluster } = ports.client;
  const { members } = await cluster.memberList();
  const member = members.find(({ id, peerURLs }) =>
    'id' in planned ? id === planned.id : planned.peerUrls.some((url) => peerURLs.includes(url)),
  );
  const name = safeText(planned.name);
  if (member === undefined) {
    return { outcome: 'failed', message: `${name} is not in the member list any more` };
  }
  if (member.isLearner) {
    // A follower of etcd 3.5.21 forwards the request without its login, and the leader then refuses it.
    const endpoint = findRespondingLeader(await ports.collect())?.member.endpoint;
    await cluster.memberPromote(member.id, endpoint === undefined ? {} : { endpoint });
  }
  return { outcome: 'done', message: `${name} is a voting member` };
}
