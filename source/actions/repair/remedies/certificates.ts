/** Replaces expired or broken certificates and kubeconfigs of this host, and restarts the programs that load them. */

import { formatList } from '../../../base/text/format-list.js';
import { formatCount } from '../../../base/text/quantities.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { listStopCommands } from '../../../etcd/distributions/printed-steps.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { restartPods, waitWithKubelet } from '../../../etcd/distributions/steps/pods.js';
import { startUnits, stopUnits } from '../../../etcd/distributions/steps/units.js';
import { onExamined, onOtherHost } from '../../../messages/typed-command.js';
import { hasQuorum } from '../../../triage/evidence/cluster/quorum.js';
import { findDownMember, isListComplete } from '../../../triage/evidence/host/down-member.js';
import { findHostEtcd } from '../../../triage/evidence/host/own-member.js';
import { hasTrait } from '../../../triage/result/traits.js';
import { hasChoice } from '../choices.js';
import { type FindRemedy, type Refusal, type RemedyContext, type RemedyStep, refuse } from '../remedy.js';
import type { Credential } from './kubeadm/credentials.js';
import { type DependentPod, endPod, findDependentPods } from './kubeadm/dependent-pods.js';
import { replaceCredentials } from './kubeadm/replace-credentials.js';
import { planSignings } from './openssl/signing-steps.js';

/** Checks the files themselves to decide whether new certificates or kubeconfigs fix the finding. */
export const findCertificateRemedy: FindRemedy = async (finding, context) => {
  if (finding === undefined || !hasTrait(finding, 'about-credentials') || hasChoice(context.choices)) {
    return undefined;
  }
  const replacement = await replaceCredentials(context);
  if ('reason' in replacement) {
    return finding.code === 'host-kubelet-down' && !isKubeletLockedOut(context) ? undefined : replacement;
  }
  const { replaced, managed, nodeName, lastSteps, cautions, afterwards } = replacement;
  const signings = await planSignings(managed, context);
  const steps = [...signings.map(({ step }) => step), ...replacement.steps];
  if (steps.length === 0) {
    const reason = 'repair does not overwrite a kubeconfig that is no copy of admin.conf';
    return afterwards[0] && { reason, options: afterwards.slice(0, 1) };
  }
  const programs = new Set([
    ...replaced.flatMap(({ program }) => program ?? []),
    ...signings.flatMap((each) => each.programs),
  ]);
  const pods = await findDependentPods(steps, [...programs], context);
  const refusal = programs.size > 0 ? refuseUnsafeStart(context) : undefined;
  if (refusal !== undefined) {
    return refusal;
  }
  const { etcd } = context;
  const isOnlyMember = isListComplete(etcd) && etcd.members.length === 1;
  // Without a quorum, the other masters may need their certificates first.
  const canServe = (hasQuorum(etcd) || isOnlyMember) && findHostEtcd(etcd)?.parkedManifest === undefined;
  const hasExpired = signings.length > 0 || replaced.some(({ state }) => state === 'expired');
  const forOthers = {
    text: signings.some(({ addedHosts }) => addedHosts.length > 0)
      ? 'The certificates of the other members may lack their addresses too. On each of their hosts, run'
      : 'The certificates of the other masters probably expire at the same time. On each of them, run',
    commands: [onOtherHost('repair')],
  };
  const later = {
    text: 'When the cluster works again, let the kubelet rotate its certificate',
    commands: lastSteps.slice(1).map(({ command }) => command),
  };
  return {
    title: describeReplacement(replaced.length, signings.length),
    steps: [
      ...steps,
      ...pods.map((pod) => endPod(pod, nodeName)),
      ...listRestartSteps(programs, pods.length > 0, canServe, context),
      ...(canServe ? [...waitForEndpoint(replaced, pods, context), ...lastSteps] : []),
    ],
    cautions,
    afterwards: [
      ...afterwards,
      ...(hasExpired && !isOnlyMember ? [forOthers] : []),
      ...(canServe || lastSteps.length === 0 ? [] : [later]),
    ],
  };
};

function describeReplacement(kubeadmCount: number, opensslCount: number): string {
  const tools = [...(kubeadmCount > 0 ? ['kubeadm'] : []), ...(opensslCount > 0 ? ['openssl'] : [])];
  return tools.length === 0
    ? 'Update your copy of admin.conf'
    : `Replace ${formatCount(kubeadmCount + opensslCount, 'certificate')} with ${formatList(tools)}`;
}

const isKubeletLockedOut = ({ kubernetes }: RemedyContext): boolean =>
  kubernetes?.downServices?.some(({ id }) => id === 'kubelet-certificate' || id === 'kubelet-kubeconfig') ===
  true;

/** etcd reads its certificates at each handshake, so a member that runs is not restarted. */
function listRestartSteps(
  programs: ReadonlySet<string>,
  hasEndedPods: boolean,
  canServe: boolean,
  { etcd, kubernetes }: RemedyContext,
): readonly RemedyStep[] {
  const isMaster = kubernetes?.host?.isMaster === true;
  const down = findDownMember(etcd);
  // The kubelet starts no pod while the API server hangs without etcd.
  const isApiStuck = isMaster && down !== undefined;
  const all = kubernetes?.host?.units ?? [];
  const pods = [...new Set([...(isApiStuck ? ['kube-apiserver'] : []), ...programs])].filter(
    (each) => each.startsWith('kube-') && !all.some(({ program }) => program === each),
  );
  const units = all
    .filter(({ program, state, isDisabled }) => programs.has(program) && (state === 'active' || !isDisabled))
    .map(({ unit }) => unit);
  const { etcdUnit, kubelet, wake } = supervisorOf(down?.etcd);
  const isUnit = etcdUnit !== undefined;
  const needsKubelet =
    hasEndedPods || programs.has('kubelet') || (programs.size > 0 && kubelet !== undefined);
  const startsEtcd = down?.isRunning === false && down.etcd.parkedManifest === undefined;
  const steps = [
    ...(isUnit && startsEtcd && programs.size > 0 ? wake() : []),
    ...stopUnits(units),
    ...startUnits(units),
    ...(pods.length > 0 || needsKubelet ? restartPods(pods) : []).map(
      (step): RemedyStep =>
        startsEtcd ? { ...step, effects: [...(step.effects ?? []), { kind: 'starts-member' }] } : step,
    ),
  ];
  const until = { kind: isMaster ? 'api-server-ready' : 'member-serves' } as const;
  return steps.map((step) => (canServe && step === steps.at(-1) ? { ...step, until } : step));
}

/**
 * Waits for the server in admin.conf only if this host provides that address. This repair does not bring back a load
 * balancer or another master.
 */
function waitForEndpoint(
  replaced: readonly Credential[],
  pods: readonly DependentPod[],
  { kubernetes }: RemedyContext,
): readonly RemedyStep[] {
  const server = parseEndpointUrl(replaced.find(({ name }) => name === 'admin')?.config?.server ?? '');
  const own = kubernetes?.host?.node?.apiEndpoint;
  const isOwn = server !== undefined && server.host === own?.address && server.port === own.port;
  const hasApiServer = kubernetes?.host?.staticPods.some(
    ({ program, state }) => program === 'kube-apiserver' && state.kind === 'there',
  );
  const step = waitWithKubelet('Wait until admin.conf works', { kind: 'admin-accepted' });
  return hasApiServer && (isOwn || pods.some(({ holdsEndpoint }) => holdsEndpoint)) ? [step] : [];
}

/**
 * The kubelet and systemd start etcd as soon as its certificates are valid. Refuses if etcd would then start without
 * its data, or with force-new-cluster.
 */
function refuseUnsafeStart({ etcd }: RemedyContext): Refusal | undefined {
  const down = findDownMember(etcd);
  if (down === undefined || down.isRunning || down.etcd.parkedManifest !== undefined) {
    return undefined;
  }
  return down.data === 'intact' && down.etcd.forceNewClusterIn === undefined
    ? undefined
    : refuse(
        'with corrected files, etcd would start without the data of this cluster, or with force-new-cluster',
        'Stop etcd first, and repair again',
        [...listStopCommands(down.etcd), onExamined('repair')],
      );
}
