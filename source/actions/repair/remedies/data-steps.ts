/** Checks and steps for all remedies that replace the data of this host's member. */

import { hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { type HostEtcd, hasLastingData } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { controlPlane } from '../../../etcd/distributions/steps/pods.js';
import { formatUnits, startUnits, stopUnits } from '../../../etcd/distributions/steps/units.js';
import { findManifestDirectory } from '../../../host/manifests/directory.js';
import { readIds } from '../../../host/member-data/stored-ids.js';
import { findValue } from '../../../host/probe-result.js';
import { readUnitActivity } from '../../../host/units.js';
import { onExamined, onOtherHost, type TypedCommand } from '../../../messages/typed-command.js';
import type { CauseId } from '../../../triage/causes/catalogue.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { findDownMember } from '../../../triage/evidence/host/down-member.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findServingOnHost,
} from '../../../triage/evidence/host/own-member.js';
import { nameOwn } from '../../../triage/evidence/host/shared-host.js';
import type { StartCause } from '../../../triage/evidence/start/cause.js';
import type { Finding } from '../../../triage/result/finding.js';
import { findMountFault } from '../../../triage/single-rules.js';
import { listOtherViews, nameOwnMember, selectOwnMember } from '../local-members.js';
import { type Condition, type Refusal, type RemedyContext, type RemedyStep, refuse } from '../remedy.js';

/** Undefined unless this host has a member whose data directory is known and may be written, and that `repair` can stop and start. */
export function findReplaceableEtcd(evidence: ClusterEvidence): HostEtcd | undefined {
  const etcd = findHostEtcd(evidence);
  return etcd !== undefined && supervisorOf(etcd).isRepairable && hasLastingData(etcd) ? etcd : undefined;
}

/**
 * These causes follow from missing data or a missing quorum, or end with the next start. They do not prevent a
 * replacement of the data.
 */
const transientCauses: readonly CauseId[] = [
  'no-quorum',
  'member-list',
  'initial-cluster',
  'duplicate-name',
  'peers-unreachable',
  'start-limit',
  'start-pending',
  'stopped-repeatedly',
  'probe-failed',
];

export const isLastingCause = ({ id }: Pick<StartCause, 'id'>): boolean => !transientCauses.includes(id);

/** False for a finding that a replacement of the data does not fix, such as a disk that is almost full. */
export const mayConcernData = (finding: Finding | undefined): boolean =>
  finding === undefined ||
  ['member', 'membership', 'consensus'].includes(finding.link ?? '') ||
  transientCauses.some((id) => id === finding.cause);

/** Refuses while etcd would not start on new data either, or while the data is on a disk that is not mounted. */
export function refuseOtherFault(evidence: ClusterEvidence, etcd: HostEtcd): Refusal | undefined {
  const { services, setup } = findLocal(evidence)?.checks ?? {};
  const [fault] = [findDownMember(evidence) ?? findLocal(evidence)?.start, findValue(services), setup]
    .flatMap((examined) => examined?.causes ?? [])
    // The log keeps a corrected fault until the next start, which needs the new data.
    .filter(({ isUnconfirmed }) => !isUnconfirmed)
    .filter((cause) => ['host', 'configuration'].includes(cause.concerns) && isLastingCause(cause));
  const forced =
    etcd.forceNewClusterIn &&
    safeText(`force-new-cluster is set in ${etcd.forceNewClusterIn.join(', ') || 'its configuration'}`);
  const title = (findMountFault(evidence) ?? fault)?.title ?? forced;
  return title === undefined
    ? refuseForcedNeighbour(evidence)
    : refuse(
        `the data is not replaced while ${nameOwn(evidence, 'this host')} has another fault: ${title}`,
        'Here: correct that fault first, then run the same repair again',
      );
}

/** Refuses while another local member serves with `force-new-cluster`. */
export function refuseForcedNeighbour(evidence: ClusterEvidence): Refusal | undefined {
  const neighbour = listOtherViews(evidence).find(
    (view) => findServingOnHost(view) && findLocal(view)?.etcd?.forceNewClusterIn,
  );
  return (
    neighbour &&
    refuse(
      `force-new-cluster is set for ${nameOwnMember(neighbour)}, so each start of it removes all other members`,
      'Here: remove that setting first, as the finding force-new-cluster-set says. Then run the repair again',
    )
  );
}

/** Stops etcd, and runs `rescue` or `rejoin`. The step is done once the data has other ids. */
export async function swapData(
  { host, etcd: evidence, choices }: RemedyContext,
  etcd: HostEtcd,
  text: string,
  words: readonly string[],
  effects?: RemedyStep['effects'],
): Promise<readonly RemedyStep[]> {
  // A member without data may get the listed ids if it starts from its flags, so these ids do not prove a replacement
  // either.
  const listed = { clusterId: evidence.clusterId ?? 0n, memberId: findMemberOnHost(evidence)?.id ?? 0n };
  const { clusterId, memberId } = (await readIds(host, etcd)) ?? listed;
  const doneIf = { kind: 'data-replaced', clusterId: hexId(clusterId), memberId: hexId(memberId) } as const;
  const command = onExamined(
    ...words,
    ...(choices.allowsOtherCluster ? ['--allow-other-cluster'] : []),
    ...selectOwnMember(evidence),
  );
  return [...supervisorOf(etcd).stop(), { text, command, doneIf, ...(effects && { effects }) }];
}

/** The steps around a stop of etcd, and the change of its files. */
export interface Restart {
  readonly before: readonly RemedyStep[];
  /** Starts etcd. */
  readonly after: readonly RemedyStep[];
  /** The clients that are restarted. Undefined if there are none. */
  readonly clients?: string;
}

/** The control plane and the kubelet restart with etcd, because their caches may have writes that are gone. */
export async function restartWithControlPlane(
  { host }: RemedyContext,
  etcd: HostEtcd,
  until: Condition,
): Promise<Restart> {
  const { start, startWithPods } = supervisorOf(etcd);
  const units = etcd.controlPlaneUnits;
  if (units !== undefined) {
    const hasKubelet = (await readUnitActivity(host, 'kubelet'))?.isActive === true;
    const kubelet = {
      text: 'Restart the kubelet',
      command: controlUnits('try-restart', ['kubelet']),
    };
    return {
      before: stopUnits(units),
      after: [...start(until), ...startUnits(units), ...(hasKubelet ? [kubelet] : [])],
      clients: formatUnits([...units, ...(hasKubelet ? ['kubelet'] : [])]),
    };
  }
  return (await host.exists(`${await findManifestDirectory(host)}/kube-apiserver.yaml`))
    ? { before: [], after: startWithPods(controlPlane, until), clients: 'the control plane and the kubelet' }
    : { before: [], after: start(until) };
}

/** The command for another host finds its cluster there, so it gets only the session's login. */
export const buildJoinCommand = (peerUrl: string): TypedCommand => onOtherHost('repair', '--join', peerUrl);
