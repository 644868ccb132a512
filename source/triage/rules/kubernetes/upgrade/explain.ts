/** Makes an upgrade that is under way the headline, and the restarts its consequences. */

import { memberLabel } from '../../../evidence/cluster/responding-members.js';
import { listFacts } from '../../../evidence/facts.js';
import { findMemberOnHost } from '../../../evidence/host/own-member.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { findOwnNodeName } from '../../../evidence/kubernetes/host-state.js';
import { thisHost } from '../../../evidence/kubernetes/names.js';
import {
  type Activity,
  findPodFailure,
  findUpgrade,
  type PodFailure,
} from '../../../evidence/kubernetes/upgrade/state.js';
import { hasCauseTrait } from '../../../evidence/start/cause.js';
import { isUpgradeUnderWay } from '../../../result/consequences.js';
import { type Judgement, replaceFindings } from '../../../result/diagnosis.js';
import type { Finding, FindingCode } from '../../../result/finding.js';
import { rankLink } from '../../../result/links.js';
import { isProblem, sortWorstFirst } from '../../../result/severity.js';
import { hasTrait } from '../../../result/traits.js';
import { toFinding } from '../../rule.js';
import { explainInterruption, reportUnderWay, upgradeRule } from './judge.js';

interface Judgements {
  readonly ofEtcd: Judgement;
  readonly ofKubernetes: Judgement | undefined;
}

/**
 * Rewrites findings about a port that is in use. During an upgrade, the old pod holds the port until it has ended, so
 * no other process is to blame.
 */
const restarting: { readonly [Code in FindingCode]?: Partial<Finding> } = {
  'port-in-use': { code: 'start-pending', cause: 'start-pending', title: 'etcd is being restarted' },
  'api-server-cannot-listen': { code: 'api-server-unhealthy', title: 'the API server is being restarted' },
};

/** The symptoms keep their severity, because the outage is real. They lose their steps, which would disturb the upgrade. */
export function explainUpgrade(judgements: Judgements, evidence: KubernetesEvidence | undefined): Judgements {
  if (evidence === undefined) {
    return judgements;
  }
  const { ofEtcd, ofKubernetes } = judgements;
  const upgrade = findUpgrade(evidence);
  const { activity, activities } = upgrade;
  if (activity === undefined) {
    return upgrade.isHalfDone ? nameInterruption(judgements, evidence) : judgements;
  }
  const all = [...ofEtcd.findings, ...(ofKubernetes?.findings ?? [])];
  const symptoms = all.filter((each) => activities.some((cause) => isSymptom(each, cause, evidence)));
  const [worst] = sortWorstFirst(symptoms.toSorted((a, b) => rankLink(a.link) - rankLink(b.link)));
  if (worst === undefined) {
    return judgements;
  }
  const silence = (finding: Finding): Finding => ({
    ...finding,
    ...restarting[finding.code],
    followsUpgrade: true,
    traits: [...(finding.traits ?? []), 'blames-no-file'],
    next: 'wait, because an upgrade is under way',
    commands: [],
  });
  const verdict = reportUnderWay(activity, upgrade, evidence, silence(worst));
  const headline = toFinding(upgradeRule, verdict, worst.link);
  const silenced = new Map(symptoms.map((each) => [each, silence(each)]));
  const explain = (judgement: Judgement): Judgement =>
    replaceFindings(judgement, (each) => silenced.get(each) ?? each);
  const addHeadline = ({ findings, chain }: Judgement): Judgement => ({
    findings: sortWorstFirst([headline, ...findings.filter((each) => !isUpgradeUnderWay(each))]),
    chain,
  });
  return ofKubernetes === undefined
    ? { ofEtcd: addHeadline(explain(ofEtcd)), ofKubernetes }
    : { ofEtcd: explain(ofEtcd), ofKubernetes: addHeadline(explain(ofKubernetes)) };
}

/**
 * Mentions an interrupted upgrade in the findings about the failing pod, because the separate warning may not fit on
 * the screen.
 */
function nameInterruption(judgements: Judgements, evidence: KubernetesEvidence): Judgements {
  const failure =
    evidence.hostUpgrade?.kubeadm?.state === 'interrupted' ? findPodFailure(evidence) : undefined;
  if (failure === undefined) {
    return judgements;
  }
  const { ofEtcd, ofKubernetes } = judgements;
  const note = explainInterruption(failure, evidence);
  const name = (finding: Finding): Finding =>
    isOfFailure(finding, failure) ? { ...finding, evidence: listFacts(finding.evidence, note) } : finding;
  return {
    ofEtcd: replaceFindings(ofEtcd, name),
    ofKubernetes: ofKubernetes && replaceFindings(ofKubernetes, name),
  };
}

function isOfFailure({ code, program }: Finding, failure: PodFailure): boolean {
  if (failure.program === 'kube-apiserver') {
    return code === 'api-server-bad-flag' || code === 'api-server-unhealthy';
  }
  return failure.program === 'etcd'
    ? hasCauseTrait(code, 'follows-new-version')
    : program === failure.program;
}

const listNames = ({ members, objectNames, subject }: Finding): readonly string[] =>
  members ?? objectNames ?? [subject];

const staticPodName = /^(?:etcd|kube-(?:apiserver|controller-manager|scheduler))-/u;

const isOfStaticPods = (finding: Finding): boolean =>
  finding.rule === 'system-pods' && listNames(finding).every((name) => staticPodName.test(name));

/** An API server forbids every request until it has loaded the rules of RBAC. The endpoint may lead to any master. */
const isOfEndpoint = (finding: Finding): boolean =>
  finding.code === 'api-server-address-unreachable' || hasTrait(finding, 'about-authorization');

/** True if the upgrade causes the finding. Any other finding is a fault of its own. */
function isSymptom(finding: Finding, activity: Activity, evidence: KubernetesEvidence): boolean {
  const { code, severity, rule } = finding;
  // kubeadm undoes a manifest whose pod fails.
  const isUndone =
    activity.kind === 'kubeadm-run' &&
    (hasTrait(finding, 'follows-new-version') || code === 'api-server-bad-flag');
  if (isProblem(severity) && isOfEndpoint(finding)) {
    return true;
  }
  if (
    !isProblem(severity) ||
    !(hasTrait(finding, 'follows-restart') || isOfStaticPods(finding) || isUndone)
  ) {
    return false;
  }
  const { etcd, nodes } = evidence;
  const member = etcd && findMemberOnHost(etcd);
  const own = [thisHost, findOwnNodeName(evidence), member && memberLabel(member)];
  const masters = [
    ...(etcd?.members.map(memberLabel) ?? []),
    ...nodes.items.filter(({ isMaster }) => isMaster).map(({ name }) => name),
  ];
  const names = listNames(finding);
  const isOwn = (name: string): boolean => own.includes(name);
  if (
    nodes.items.some(({ name, isMaster }) => !isMaster && names.includes(name)) &&
    code !== 'all-nodes-not-reporting'
  ) {
    return false;
  }
  if (activity.kind !== 'cluster') {
    return (
      names.some(isOwn) || code === 'upgrade-unfinished' || !names.some((name) => masters.includes(name))
    );
  }
  // The upgrade of another master takes neither the quorum nor a program of this host.
  const isOfQuorum = rule === 'quorum' || rule === 'etcd' || code === 'no-leader';
  return !names.every(isOwn) && !isOfQuorum;
}
