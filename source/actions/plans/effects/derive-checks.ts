/** Derives the checks of steps from their effects. */

import { byteSize } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { checkFileWrite } from '../../../etcd/files/write-guard.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import {
  findRespondingLeader,
  findRespondingMembers,
  findVoters,
} from '../../../triage/evidence/cluster/responding-members.js';
import { findHostEtcd, findViewByKey } from '../../../triage/evidence/host/own-member.js';
import type { MetricsReader } from '../../../triage/probe.js';
import { checkDisarm } from '../disarm-plan.js';
import { checkDiskSpace } from '../disk-checks.js';
import { checkLeaderMove, checkMembership, findOtherLeader } from '../membership-checks.js';
import { failedChecks, type PlanCheck, type PlanMember } from '../plan.js';
import {
  checkCompact,
  checkDefragment,
  checkQuorum,
  checkResponding,
  checkWrite,
  failCheck,
  passCheck,
} from '../plan-checks.js';
import type { StepEffect } from '../step-kinds.js';
import type { KeysEffect } from './effect.js';
import type { HostContext } from './host/context.js';
import { checkLearnerUpdate, checkReadAtRevision } from './known-bugs.js';
import { type DiskPorts, listProbedDisks, locateMemberDisks } from './member-disks.js';
import { checkEarlierUpdates, checkPeerTrust } from './peer-urls.js';
import { checkRoom, notableBytes } from './room.js';
import { checkRootRole } from './root-role.js';
import { checkLeases, checkLimits } from './server-refusal.js';
import { checkHistory, checkSnapshotFile, checkUpToDate } from './way-back.js';

export interface CheckPorts extends DiskPorts {
  readonly client: Pick<
    EtcdClient,
    'kv' | 'cluster' | 'watch' | 'lease' | 'maintenance' | 'metricsPage' | 'commandTimeoutMs'
  >;
  readonly commandFlags?: CommandFlags | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Wall time in milliseconds. */
  nowMs(): number;
}

interface CheckContext extends CheckPorts {
  readonly evidence: ClusterEvidence;
  /** `plan` before the confirmation, `step` right before a step. */
  readonly moment: 'plan' | 'step';
}

type Checks = readonly PlanCheck[];

interface EffectChecks<Effect> {
  /** True if every version of etcd requires the role root for it. */
  readonly needsRoot?: true;
  /** The state that the cluster must be in. Earlier steps may bring it about, and a run waits for it. */
  readonly state?: (effect: Effect, evidence: ClusterEvidence) => Checks;
  /** The harm that the step could do in that state. A plan checks it for all its steps, and a failure ends a run. */
  readonly harm?: (effect: Effect, context: CheckContext) => Checks | Promise<Checks>;
  /** The state that this host must be in before the first step. An effect that has only this check needs no cluster. */
  readonly host?: (effect: Effect, context: HostContext) => Promise<Checks>;
}

type EffectOf<Kind> = StepEffect & { readonly kind: Kind };

const loadManifestChecks = () => import('./host/manifests.js');
const loadContainerChecks = () => import('./host/container.js');

const effectChecks: { readonly [Kind in StepEffect['kind']]: EffectChecks<EffectOf<Kind>> } = {
  'writes-keys': { state: (_, evidence) => checkWrite(evidence, false), harm: checkKeys },
  'deletes-keys': { state: (_, evidence) => checkWrite(evidence, true), harm: checkKeys },
  'writes-file': { state: () => [], harm: checkFile },
  'copies-member': {
    needsRoot: true,
    state: (_, evidence) => checkCompact(evidence),
    harm: ({ member }, context) => checkUpToDate(context, member),
  },
  'drops-history': {
    state: ({ step }, evidence) => [...checkCompact(evidence), ...checkDiskSpace(evidence, [step])],
    harm: ({ step: { snapshot } }, { moment }) =>
      snapshot && moment === 'step' ? checkSnapshotFile(snapshot) : [],
  },
  'pauses-member': {
    needsRoot: true,
    state: ({ step }, evidence) => [
      ...checkDefragment(evidence),
      ...checkDiskSpace(evidence, [step]),
      ...checkIsFollower(evidence, step.member),
    ],
  },
  'moves-leader': {
    state: ({ step, isBeforePause }, evidence) =>
      isBeforePause
        ? checkDefragment(evidence)
        : [...checkLeaderMove(evidence, step.to), ...refuseLeader(findOtherLeader(evidence, step.from))],
  },
  'changes-members': {
    needsRoot: true,
    state: ({ step }, evidence) => checkMembership(evidence, step),
    harm: async ({ step }, { evidence, readHost }) =>
      step.kind === 'update-member'
        ? [
            ...checkLearnerUpdate(evidence, step.member),
            ...(await checkEarlierUpdates(evidence, step.member, readHost)),
            ...checkPeerTrust(evidence, step.member, step.peerUrls),
          ]
        : [],
  },
  'clears-alarm': { state: ({ alarm, isReclaimed }, evidence) => checkDisarm(evidence, alarm, isReclaimed) },
  proposes: { state: (_, evidence) => checkQuorum(evidence) },
  'involves-all-members': { state: (_, evidence) => [...checkQuorum(evidence), checkResponding(evidence)] },
  'reads-revision-and-writes': { state: () => [], harm: (_, { evidence }) => checkReadAtRevision(evidence) },
  'only-waits': { state: () => [] },
  // The inspector's first frame needs this table, but not the checks of a host.
  'changes-host': {
    host: async (_, context) => (await import('./host/other-operators.js')).checkOtherOperators(context),
  },
  'installs-manifest': { host: async (...args) => (await loadManifestChecks()).checkInstalled(...args) },
  'removes-manifest': { host: async (...args) => (await loadManifestChecks()).checkRemaining(...args) },
  'starts-kubelet': {
    host: async (_, context) => (await loadManifestChecks()).checkPendingManifests(context),
  },
  // A repair waits for its turn instead.
  'restarts-api-server': {},
  'ends-pod': {},
  'starts-on-data': { host: async (...args) => (await import('./host/start.js')).checkStartOn(...args) },
  'runs-program': { host: async (...args) => (await import('./host/programs.js')).checkProgram(...args) },
  'configures-kubeadm': {
    host: async (...args) => (await import('./host/programs.js')).checkConfiguration(...args),
  },
  'writes-certificates': {
    host: async (_, context) => (await import('./host/certificates.js')).checkCertificates(context),
  },
  'restarts-member': {
    host: async (_, context) => [
      ...(await import('./host/quorum.js')).checkRestart(context),
      ...(await (await loadManifestChecks()).checkStrayCopies(context)),
      ...(await (await import('./host/open-data.js')).checkOpenData(context)),
    ],
  },
  'starts-member': {
    host: async (_, context) => [
      ...(await (await import('./host/start.js')).checkStart(context)),
      ...(await import('./host/other-history.js')).checkHistory(context),
      ...(await (await loadContainerChecks()).checkDataUsers(context)),
    ],
  },
  'replaces-data': {
    host: async (effect, context) => [
      ...(await (await import('./host/new-data.js')).checkNewData(effect, context)),
      ...(await (await loadContainerChecks()).checkDataUsers(context)),
    ],
  },
  'controls-container': { host: async (...args) => (await loadContainerChecks()).checkControl(...args) },
  'on-other-member': { host: checkOtherMember },
  'changes-address': {
    host: async (effect, context) => (await import('./host/address.js')).checkAddressChange(effect, context),
  },
  'readmits-member': {
    host: async (_, context) => (await import('./host/removed-member.js')).checkReadmission(context),
  },
  'creates-cluster': {},
};

const findChecks = <Kind extends StepEffect['kind']>(kind: Kind): EffectChecks<EffectOf<Kind>> =>
  effectChecks[kind];

/** The first effect on a member gets the checks of all effects on it, because these checks depend on each other. */
async function checkOtherMember(effect: EffectOf<'on-other-member'>, context: HostContext): Promise<Checks> {
  const { member } = effect;
  const all = context.effects.flatMap((each) =>
    each.kind === effect.kind && each.member === member ? each : [],
  );
  if (JSON.stringify(all[0]) !== JSON.stringify(effect)) {
    return [];
  }
  const cluster = context.cluster && findViewByKey(context.cluster, member);
  if (cluster === undefined) {
    return [failCheck(safeText(`${member} is no longer a member on this host`))];
  }
  const effects = all.flatMap((each) => each.effects);
  return deriveHostChecks({ ...context, cluster, etcd: findHostEtcd(cluster), effects });
}

const refuseLeader = (name: string | undefined): Checks =>
  name === undefined ? [] : [failCheck(`${name} is the leader now: plan again`)];

/** The leader hands over its leadership before it pauses, unless it is the only voter. */
function checkIsFollower(evidence: ClusterEvidence, { id, name }: PlanMember): Checks {
  const isLeader = findRespondingLeader(evidence)?.status.memberId === id;
  return isLeader && findVoters(evidence).length > 1 ? refuseLeader(name) : [];
}

async function checkFile({ path, bytes }: EffectOf<'writes-file'>): Promise<Checks> {
  const refusal = await checkFileWrite(path, bytes);
  return [refusal === undefined ? passCheck(`space for a file of ${byteSize(bytes)}`) : failCheck(refusal)];
}

async function checkKeys(effect: KeysEffect, context: CheckContext): Promise<Checks> {
  const { wayBack } = effect;
  const isPlan = context.moment === 'plan';
  const checks = await Promise.all([
    // The limits change only with a restart, and their probe is large.
    isPlan ? checkLimits(context, effect) : [],
    checkLeases(context, effect),
    wayBack === 'none' ? [] : checkHistory(context, wayBack.revision),
    // An earlier step of the plan saves the snapshot.
    wayBack === 'none' || wayBack.snapshot === undefined || isPlan ? [] : checkSnapshotFile(wayBack.snapshot),
  ]);
  const { evidence } = context;
  const disks =
    effect.volume.storedBytes < notableBytes
      ? listProbedDisks(evidence)
      : await (await locateMemberDisks(evidence, context))();
  return [...checkRoom(evidence, disks, effect), ...checks.flat()];
}

export const needsCluster = (effects: readonly StepEffect[]): boolean =>
  effects.some(({ kind }) => findChecks(kind).state !== undefined);

/** Checks each distinct effect once. */
export async function deriveHostChecks(context: HostContext): Promise<Checks> {
  const distinct = new Map(context.effects.map((effect) => [JSON.stringify(effect), effect]));
  const checks = await Promise.all(
    [...distinct.values()].map((effect) => findChecks(effect.kind).host?.(effect, context) ?? []),
  );
  return checks.flat();
}

/** Only metrics show the quota of a member before 3.6, and whether a silent voter is connected to the others. */
export async function addNeededMetrics(
  evidence: ClusterEvidence,
  effects: readonly StepEffect[],
  metrics: MetricsReader,
): Promise<ClusterEvidence> {
  const lacksQuota = findRespondingMembers(evidence).some(({ status }) =>
    ['not-reported', 'configured'].includes(status.quota.kind),
  );
  const hasSilentVoter = findVoters(evidence).some(({ status }) => !status.known);
  const isNeeded = effects.some(
    (effect) =>
      (lacksQuota && ('volume' in effect || effect.kind === 'clears-alarm')) ||
      (hasSilentVoter && effect.kind === 'changes-members' && effect.step.kind === 'update-member'),
  );
  return isNeeded ? metrics.addMetrics(evidence) : evidence;
}

/**
 * Checks the state that the next step needs, and then the harm that it and the later steps could do.
 * @param all the effects of the next step and of the later steps
 */
export async function deriveChecks(
  context: CheckContext,
  next: readonly StepEffect[],
  all: readonly StepEffect[] = next,
): Promise<Checks> {
  const state = next.flatMap((effect) => findChecks(effect.kind).state?.(effect, context.evidence) ?? []);
  if (failedChecks(state).length > 0) {
    return state;
  }
  try {
    const needsRoot = context.moment === 'plan' && all.some(({ kind }) => findChecks(kind).needsRoot);
    const harm = await Promise.all([
      needsRoot ? checkRootRole(context) : [],
      ...all.map((effect) => findChecks(effect.kind).harm?.(effect, context) ?? []),
    ]);
    return [
      ...state,
      ...harm.flat().map((check) => (context.moment === 'step' ? { ...check, isFinal: true } : check)),
    ];
  } catch (error) {
    if (!(error instanceof EtcdError)) {
      throw error;
    }
    return [...state, failCheck(safeText(error.message))];
  }
}
