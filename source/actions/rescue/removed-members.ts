/** Finds the members that have left this host's cluster before a restore. They may run, but cannot form a quorum. */

import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { supervisorOf } from '../../etcd/distributions/registry.js';
import { readDatabase } from '../../host/member-data/membership.js';
import type { LocalMember } from './local-member.js';
import type { CandidateMember, ProbedMember } from './probe-members.js';
import { probeSituation, type RescuePorts, type Situation } from './situation.js';

/** A member serves for one more second after its removal. */
const retry = { attempts: 4, pauseMs: 500 };

/** Probes like `probeSituation`. systemd and the kubelet start a removed member again and again. */
export async function probeAfterRemovals(
  member: LocalMember,
  known: readonly CandidateMember[],
  ports: RescuePorts,
): Promise<Situation> {
  let situation = await probeSituation(member, known, ports);
  if (situation.isInUse || !(await hasRemovedAllOthers(member))) {
    return situation;
  }
  const isLed = ({ hasLeader }: ProbedMember): boolean => hasLeader;
  for (let attempt = 1; attempt < retry.attempts && situation.others.some(isLed); attempt += 1) {
    await pause(retry.pauseMs, undefined, { signal: ports.signal });
    situation = await probeSituation(member, known, ports);
  }
  const ownCluster = member.stored?.clusterId;
  const others = situation.others.map(
    (each): ProbedMember =>
      isLed(each) || (each.clusterId ?? ownCluster) !== ownCluster ? each : { ...each, removal: 'done' },
  );
  return { ...situation, others };
}

/** A member that has lost its data and started alone lists no other member either, but has removed none. */
async function hasRemovedAllOthers({ stored, directories }: LocalMember): Promise<boolean> {
  return (
    stored?.members.length === 1 &&
    readDatabase(join(directories.data, 'member', 'snap', 'db')).then(
      ({ hasRemovedMembers }) => hasRemovedMembers,
      () => false,
    )
  );
}

/** Returns the situation after this host's working member has removed all others. */
export function assumeRemovals(situation: Situation): Situation {
  const { own, others } = situation;
  if (!own.hasLeader) {
    return situation;
  }
  const isListed = ({ member, clusterId = own.clusterId }: ProbedMember): boolean =>
    member.isHint !== true && clusterId === own.clusterId;
  return {
    ...situation,
    own: { ...own, hasLeader: false },
    others: others.map((each) => (isListed(each) ? { ...each, hasLeader: false, removal: 'planned' } : each)),
  };
}

/** Returns the situation after the repair has stopped the other local members. A quorum of them stays an obstacle. */
export function assumeStops(situation: Situation): Situation {
  const isStopped = (each: ProbedMember): boolean =>
    each.port === 'open' && !each.hasLeader && supervisorOf(each.local).isRepairable === true;
  const others = situation.others.map(
    (each): ProbedMember => (isStopped(each) ? { ...each, port: 'closed', isAboutToStop: true } : each),
  );
  return { ...situation, others };
}
