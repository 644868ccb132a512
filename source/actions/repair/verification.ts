/** Judges whether a repair has worked, from a new triage. */

import { safeText } from '../../base/text/safe-text.js';
import { controlPlane } from '../../etcd/distributions/steps/pods.js';
import { findValue } from '../../host/probe-result.js';
import { findLoginRefusal, hasQuorum } from '../../triage/evidence/cluster/quorum.js';
import { memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { findDownMember, isRemoved } from '../../triage/evidence/host/down-member.js';
import { findLocal, findMemberOnHost } from '../../triage/evidence/host/own-member.js';
import { isEndpointOfOthers } from '../../triage/evidence/kubernetes/endpoint/state.js';
import { findOwnNodeName } from '../../triage/evidence/kubernetes/host-state.js';
import { findSilentNodes } from '../../triage/evidence/kubernetes/node-lifecycle.js';
import { hasCauseTrait } from '../../triage/evidence/start/cause.js';
import { type Finding, isAbout } from '../../triage/result/finding.js';
import { isKubernetesLink } from '../../triage/result/links.js';
import { hasTrait } from '../../triage/result/traits.js';
import { listBreaks } from './choose-remedy.js';
import type { Journal } from './journal.js';
import { listOtherViews, nameOwnMember } from './local-members.js';
import type { RemedyContext, RepairContext } from './remedy.js';
import { isEtcdLeftStopped, replacesData } from './resume.js';

/** True if the remedy continues on other hosts, and the cluster cannot work before that. */
export const awaitsOtherHosts = ({ remedy }: Journal, { etcd }: RemedyContext): boolean =>
  ((remedy.afterwards ?? []).length > 0 || listOtherViews(etcd).some(findDownMember)) &&
  !hasQuorum(etcd) &&
  etcd.members.length > 1;

/** Finds the problem of another local member that is down, and was not removed. This host is not repaired then. */
export function findOtherDownMember({ etcd, findings }: RemedyContext): Finding | undefined {
  const down = listOtherViews(etcd).filter(
    (view) => findDownMember(view) && !isRemoved(findDownMember(view)),
  );
  const breaks = down.length === 0 ? [] : listBreaks(findings);
  return breaks.find((each) => down.some((view) => isAbout(each, nameOwnMember(view)))) ?? breaks[0];
}

/**
 * True if the finding is about other nodes, or about an endpoint that another master serves. Only a repair there ends
 * it.
 */
export const isOfOtherNodes = ({ code, link }: Finding, { kubernetes }: RemedyContext): boolean =>
  kubernetes !== undefined &&
  (link === 'endpoint'
    ? isEndpointOfOthers(kubernetes)
    : code === 'node-not-reporting' &&
      !findSilentNodes(kubernetes).some(({ name }) => name === findOwnNodeName(kubernetes)));

/** Triage gives a kubelet that has just started a grace period, so only a new heartbeat proves a repair of the kubelet. */
function findSilentKubelet(
  { finding, plannedAtMs }: Journal,
  { kubernetes, findings }: RemedyContext,
): string | undefined {
  const isOfKubelet = hasTrait(finding, 'about-kubelet') || hasCauseTrait(finding?.cause, 'about-kubelet');
  // The kubelet may report to another master, which is repaired on its own host.
  const isCutOff = findings.some(({ code }) => code === 'api-server-address-unreachable');
  const name = kubernetes && findOwnNodeName(kubernetes);
  const lease = kubernetes?.nodeLeases.items.find((each) => each.name === name);
  return isOfKubelet && !isCutOff && lease !== undefined && lease.renewedAtMs < (plannedAtMs ?? 0)
    ? `the kubelet has not reported for the node ${safeText(lease.name)} since the repair`
    : undefined;
}

export const startsEtcd = ({ remedy }: Journal): boolean =>
  remedy.steps.some(({ etcd }) => etcd === 'starts');

/** False for a program that may end although the repair has worked. */
export function mustKeepRunning(program: string, journal: Journal, { etcd }: RemedyContext): boolean {
  if (program === 'etcd') {
    return !isEtcdLeftStopped({ ...journal, step: journal.remedy.steps.length });
  }
  if (!controlPlane.includes(program)) {
    return true;
  }
  // The control plane exits without a quorum, and a controller may have a fault of its own.
  return hasQuorum(etcd) && (program === 'kube-apiserver' || journal.finding?.link === 'controllers');
}

/** etcd can serve while systemd still waits for its start, and then ends it at the timeout. */
function findUnfinishedStart(journal: Journal, { etcd, findings }: RemedyContext): string | undefined {
  const unit = findValue(findLocal(etcd)?.runs)?.unit;
  if (unit === undefined || !startsEtcd(journal)) {
    return undefined;
  }
  const isInactive = unit.limits['start-timeout'] !== undefined || unit.subState === 'failed';
  return (
    findings.find((each) => hasTrait(each, 'about-unit-limit'))?.title ??
    (isInactive ? `${safeText(unit.name)}.service has not become active` : undefined)
  );
}

/** Returns the reason why the repair is not verified. Undefined if it has worked. */
export function explainUnverified(journal: Journal, context: RepairContext): string | undefined {
  const { etcd, kubernetes, findings } = context;
  const breaks = listBreaks(findings);
  const down = findDownMember(etcd);
  if (awaitsOtherHosts(journal, context)) {
    const own = breaks.find(
      ({ link, severity }) => (link === 'host' || link === 'member') && severity === 'critical',
    );
    return own?.title ?? (down?.isRunning === false ? 'etcd does not run on this host' : undefined);
  }
  const { link = 'consensus', code, subject } = journal.finding ?? {};
  const member = findMemberOnHost(etcd);
  const isOwn = (finding: Finding): boolean => member !== undefined && isAbout(finding, memberLabel(member));
  const hasMoreToDo = (journal.remedy.afterwards ?? []).length > 0;
  // Other members are repaired on their own hosts.
  const isElsewhere = (finding: Finding): boolean =>
    finding.severity === 'warning' && !isOwn(finding) && (hasMoreToDo || finding.members !== undefined);
  // Members join one at a time. Until the last has joined, the member count may be even, and old members keep
  // connecting.
  const awaitsJoins = (finding: Finding): boolean =>
    finding.severity === 'warning' &&
    finding.link === 'membership' &&
    journal.remedy.steps.some(replacesData);
  const left =
    findings.find((each) => each.code === code && each.subject === subject && !isElsewhere(each)) ??
    breaks.find((each) => each.link === link && !isElsewhere(each) && !awaitsJoins(each));
  if (left !== undefined) {
    return left.title;
  }
  if (!hasQuorum(etcd) || down !== undefined) {
    return breaks[0]?.title ?? findLoginRefusal(etcd) ?? 'etcd does not serve';
  }
  const readiness = kubernetes?.hostApiServer?.readiness.kind ?? 'ready';
  if (readiness !== 'ready' && readiness !== 'unchecked') {
    return 'the API server of this host is not ready';
  }
  const doubt = context.examined.chain.find(({ id, state }) => id === link && state === 'unchecked')?.finding;
  return (
    findUnfinishedStart(journal, context) ??
    findSilentKubelet(journal, context) ??
    (isKubernetesLink(link) ? doubt?.title : undefined)
  );
}
