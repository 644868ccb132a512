/** Starts the services of this host and its member, after the corrections that triage is certain of. */

import { formatList } from '../../../base/text/format-list.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { enableUnit } from '../../../etcd/distributions/supervisors/unit.js';
import { isUnitDisabled } from '../../../host/units.js';
import { onExamined, onOtherHost } from '../../../messages/typed-command.js';
import { adviseOnCause, listBalancerSteps } from '../../../triage/advise.js';
import type { CauseId } from '../../../triage/causes/catalogue.js';
import type { ClusterEvidence, MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { isUnstarted } from '../../../triage/evidence/cluster/member-state.js';
import { hasQuorum } from '../../../triage/evidence/cluster/quorum.js';
import { findVoters, namesOf, quorumSize } from '../../../triage/evidence/cluster/responding-members.js';
import {
  type DownMember,
  findDownMember,
  hasCompetingCluster,
  nameOf,
} from '../../../triage/evidence/host/down-member.js';
import {
  findHostEtcd,
  findLocalOf,
  findMemberOnHost,
  findViewByKey,
} from '../../../triage/evidence/host/own-member.js';
import { findWayBack, isStartSafe, type WayBack } from '../../../triage/evidence/host/way-back.js';
import { listBrokenVoterPaths } from '../../../triage/evidence/peers/broken-paths.js';
import { listPeerLists } from '../../../triage/evidence/peers/responses.js';
import { isFrozenOrBlocked, type StartCause } from '../../../triage/evidence/start/cause.js';
import type { Finding } from '../../../triage/result/finding.js';
import { explainOtherHistory } from '../../plans/effects/host/other-history.js';
import { hasChoice } from '../choices.js';
import type { Condition, FindRemedy, Remedy, RemedyContext, RemedyStep } from '../remedy.js';
import { type Refusal, refuse } from '../remedy.js';
import { listServiceCauses } from '../wait-obstacle.js';
import { createDirectoryOf, restoreManifests } from './manifests.js';
import { startStoppedUnits } from './units.js';

/** `repair` runs the steps of these causes, in this order. */
const correctableCauses: readonly CauseId[] = [
  'wrong-owner',
  'cgroup-frozen',
  'process-frozen',
  'runtime-down',
  'kubelet-down',
];

const isOfService = ({ id }: StartCause): boolean => id === 'runtime-down' || id === 'kubelet-down';

const isCorrectable = (cause: StartCause, etcd?: HostEtcd): boolean =>
  (adviseOnCause(cause, etcd).steps ?? []).length > 0;

/** True for a cause that the next start of etcd removes. */
const isTransient = ({ id, concerns }: StartCause): boolean =>
  concerns === 'self-repair' || id === 'start-limit' || id === 'start-pending';

export const findServiceRemedy: FindRemedy = async (finding, context) => {
  const { etcd: evidence } = context;
  const down = findDownMember(evidence);
  const causes = [...(down?.causes ?? []), ...listServiceCauses(context)];
  if (finding?.link === 'endpoint' && context.kubernetes !== undefined) {
    const steps = listBalancerSteps(context.kubernetes);
    return steps.length === 0 ? undefined : { title: describeSteps(steps), steps };
  }
  if (finding === undefined || !isFixedByStart(finding, causes)) {
    return undefined;
  }
  if (
    down !== undefined &&
    (canStart(evidence, down) || canStartAdded(evidence)) &&
    !hasChoice(context.choices)
  ) {
    return planStart(context, down, listCorrectionSteps(causes, down.etcd));
  }
  const start = finding.link === 'host' ? planServiceStart(causes) : undefined;
  if (start === undefined) {
    return undefined;
  }
  const { title, steps } = start;
  if (
    down === undefined ||
    down.isRunning ||
    down.etcd.parkedManifest !== undefined ||
    supervisorOf(down.etcd).manifest === undefined
  ) {
    // The kubelet would stop a program that still runs, if its manifest is gone.
    const etcd = down === undefined ? findHostEtcd(evidence) : undefined;
    const ofEtcd = etcd?.parkedManifest === undefined ? [] : supervisorOf(etcd).start().slice(0, 1);
    const restored = down === undefined ? [...(await restoreManifests(context)), ...ofEtcd] : [];
    return { title, steps: [...restored, ...steps] };
  }
  return {
    title: `${title}, but not etcd`,
    steps: [...supervisorOf(down.etcd).stop(), ...steps],
    cautions: [`${nameOf(down)} has another fault, so it stays stopped: run the repair again afterwards`],
  };
};

/** Starts the kubelet and the container runtime if they are merely stopped. Undefined if there is nothing to start. */
export function planServiceStart(causes: readonly StartCause[]): Remedy | undefined {
  const steps = listCorrectionSteps(causes.filter(isOfService));
  return steps.length === 0 ? undefined : { title: describeSteps(steps), steps };
}

const describeSteps = (steps: readonly RemedyStep[]): string =>
  formatList(
    [...new Set(steps.map(({ text }) => text))].map((text, index) =>
      index === 0 ? text : text.toLowerCase(),
    ),
  );

const isFixedByStart = ({ link, cause, rule }: Finding, causes: readonly StartCause[]): boolean =>
  link === 'consensus' || rule === 'host-services' || causes.some(({ id }) => id === cause);

const isPaused = ({ container }: HostEtcd): boolean => container?.state === 'paused';

const waysOfStart: readonly WayBack[] = ['start', 'resume', 'wait'];

/** A start must neither fail again, nor create or revive a second cluster. */
export function canStart(evidence: ClusterEvidence, down: DownMember): boolean {
  const { etcd, causes, member, isRunning } = down;
  return (
    waysOfStart.includes(findWayBack(evidence, down)) &&
    isStartSafe(down) &&
    causes.every((cause) => isCorrectable(cause, etcd) || isTransient(cause)) &&
    // A member that runs may be starting, defragmenting or waiting for a quorum.
    (!isRunning || isPaused(etcd) || causes.some(isFrozenOrBlocked)) &&
    // A new member also needs its promotion.
    !(member !== undefined && isUnstarted(member)) &&
    isOnlyCluster(evidence)
  );
}

/** With a quorum, the member joins through `rejoin`, which needs no settings and is followed by the promotion. */
export function canStartAdded(evidence: ClusterEvidence): boolean {
  const down = findDownMember(evidence);
  return (
    down !== undefined &&
    findWayBack(evidence, down) === 'first-start' &&
    down.causes.every(
      (cause) => cause.id === 'empty-directory' || isCorrectable(cause, down.etcd) || isTransient(cause),
    ) &&
    isOnlyCluster(evidence)
  );
}

const isOnlyCluster = (evidence: ClusterEvidence): boolean =>
  !hasCompetingCluster(evidence) &&
  (evidence.split?.rivals ?? []).length === 0 &&
  (hasQuorum(evidence) || listBrokenVoterPaths(evidence).length === 0);

function listCorrectionSteps(causes: readonly StartCause[], etcd?: HostEtcd): readonly RemedyStep[] {
  return correctableCauses
    .flatMap((id) => causes.find((cause) => cause.id === id && isCorrectable(cause, etcd)) ?? [])
    .flatMap((cause) =>
      (adviseOnCause(cause, etcd).steps ?? []).map((step) =>
        isOfService(cause) ? { ...step, effects: [{ kind: 'starts-kubelet' }] } : step,
      ),
    );
}

async function planStart(
  context: RemedyContext,
  down: DownMember,
  corrected: readonly RemedyStep[],
): Promise<Remedy | Refusal | undefined> {
  const { etcd: evidence, host, startedMembers = [] } = context;
  const reason = explainOtherHistory(evidence);
  if (reason !== undefined) {
    return refuse(`${nameOf(down)} is not started, because ${reason}`, 'Here: compare the data', [
      onExamined('recover'),
    ]);
  }
  const { etcd, member } = down;
  const isRunning = down.isRunning || isPaused(etcd);
  const started = startedMembers.map((key) => findMemberOnHost(findViewByKey(evidence, key) ?? evidence));
  const voters = findVoters(evidence);
  const isAdded = down.past === 'added';
  // A voter that has restarted without a quorum responds only at its peer port.
  const waiting = isAdded ? listPeerLists(evidence).flatMap(({ peerUrls }) => peerUrls) : [];
  const silent = voters.filter(
    (each) =>
      each !== member && !started.includes(each) && !each.status.known && !sharesUrl(each.peerUrls, waiting),
  );
  // etcd responds only once it has had a quorum.
  const isEnough = hasQuorum(evidence) || voters.length - silent.length >= quorumSize(voters.length);
  const served = member?.isLearner === true ? 'member-responds' : 'member-serves';
  const until: Condition = { kind: isEnough ? served : 'etcd-runs' };
  const { start, wake, etcdUnit, manifest, isRepairable } = supervisorOf(etcd);
  if (!isRepairable && !isRunning) {
    return undefined;
  }
  const restored = await restoreManifests(context);
  const steps = [
    ...(isPaused(etcd) ? wake(until) : corrected),
    ...(etcdUnit !== undefined && !isRunning && (await isUnitDisabled(host, etcdUnit))
      ? [enableUnit(etcdUnit)]
      : []),
    ...(restored.length === 0 && manifest !== undefined ? await createDirectoryOf(manifest, host) : restored),
    ...(isRunning ? [] : (etcd.parkedManifest === undefined ? wake : start)(until)),
  ].map((step) => (isAdded && step.etcd === 'starts' ? { ...step, isFirstStart: true } : step));
  return {
    title: `${isRunning ? 'Resume' : 'Start'} ${nameOf(down)} ${isAdded ? 'for the first time' : 'with its data'}`,
    steps: [
      ...steps.map((step, index) => (index === steps.length - 1 ? { ...step, until } : step)),
      ...(isEnough ? startStoppedUnits(context) : []),
    ],
    afterwards: adviseOtherHosts(silent.filter((each) => findLocalOf(evidence, each) === undefined)),
  };
}

const adviseOtherHosts = (silent: readonly MemberEvidence[]): NonNullable<Remedy['afterwards']> =>
  silent.length === 0
    ? []
    : [
        {
          text: `On the ${silent.length === 1 ? 'host' : 'hosts'} of ${namesOf(silent)}: repair the member there`,
          commands: [onOtherHost('repair')],
        },
      ];
