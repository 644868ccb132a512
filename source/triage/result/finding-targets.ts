/** Finds the object, the table and the log that a finding is about, so that the inspector can open them. */

import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { supervisorOf } from '../../etcd/distributions/registry.js';
import type { HostLog } from '../../host/logs/log-source.js';
import { resources } from '../../kubernetes/codec/resources.js';
import type { ObjectsView, TypedCommand } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { memberLabel } from '../evidence/cluster/responding-members.js';
import { findHostEtcd, findMemberOnHost, findViewOf } from '../evidence/host/own-member.js';
import { nameOwn } from '../evidence/host/shared-host.js';
import { thisHost } from '../evidence/kubernetes/names.js';
import { hasCauseTrait } from '../evidence/start/cause.js';
import { type Finding, isAbout, type ObjectName, wholeCluster } from './finding.js';
import { focusOnFinding } from './finding-view.js';
import type { KubernetesCheck } from './kubernetes-check.js';
import { isKubernetesLink } from './links.js';

const findResource = (kind: string) =>
  resources.find(({ name, shortNames }) => name === kind || name === `${kind}s` || shortNames.includes(kind));

/** Returns the table that a command opens, with the full name of its kind. */
export function findObjectsView(command: TypedCommand): ObjectsView | undefined {
  const view = command.program === 'etcdscope' ? command.opens : undefined;
  return typeof view === 'object' ? { ...view, kind: findResource(view.kind)?.name ?? view.kind } : undefined;
}

/** Undefined for a list, and for a custom resource, whose directory only its definition has. */
export function findObjectKey(
  object: Partial<ObjectName> | undefined,
  check: KubernetesCheck,
): ByteString | undefined {
  const resource = findResource(object?.kind ?? '');
  if (
    object?.name === undefined ||
    resource === undefined ||
    check.kind !== 'judged' ||
    check.root === undefined
  ) {
    return undefined;
  }
  const path = resource.isNamespaced ? `${object.namespace}/${object.name}` : object.name;
  return check.root + resource.directory + fromBytes(Buffer.from(path));
}

/** Returns the key of the finding's object. For a static pod, that is its mirror pod. */
export function findFindingKey(
  { object, commands = [], program }: Finding,
  check: KubernetesCheck,
): ByteString | undefined {
  const host = check.kind === 'judged' ? check.evidence.host : undefined;
  const node = host?.staticPods.some((pod) => pod.program === program) ? host.node?.name : undefined;
  const mirror =
    node === undefined ? undefined : { kind: 'pods', namespace: 'kube-system', name: `${program}-${node}` };
  return [object, ...commands.map(findObjectsView), mirror]
    .map((each) => findObjectKey(each, check))
    .find((key) => key !== undefined);
}

/** Returns the first command whose objects are not the finding's own object. */
export function findTableCommand(finding: Finding, check: KubernetesCheck): TypedCommand | undefined {
  const key = findFindingKey(finding, check);
  const commands = check.kind === 'judged' && check.root !== undefined ? finding.commands : undefined;
  return commands?.find((command) => {
    const request = findObjectsView(command);
    return request !== undefined && (key === undefined || findObjectKey(request, check) !== key);
  });
}

/** Returns the log on this host of the program that fails. Undefined if the program runs elsewhere. */
export function findHostLog(
  finding: Finding,
  evidence: ClusterEvidence,
  check: KubernetesCheck,
): HostLog | undefined {
  const { commands = [], cause, change, link, subject, program = change?.program } = finding;
  const advised = commands.map(({ log }) => log).find((log) => log !== undefined);
  if (advised !== undefined) {
    return typeof advised === 'object' ? advised : undefined;
  }
  const view = focusOnFinding(evidence, finding);
  const etcd = findHostEtcd(view);
  const { log, kubelet } = supervisorOf(etcd);
  // The kubelet also logs why it cannot use the runtime.
  if (
    finding.rule === 'host-services' ||
    program === 'kubelet' ||
    program === 'runtime' ||
    hasCauseTrait(cause, 'about-kubelet') ||
    hasCauseTrait(cause, 'about-runtime')
  ) {
    const { unit = 'kubelet', childLog: path } = kubelet ?? {};
    return {
      name: 'kubelet',
      source: path === undefined ? { kind: 'journal', unit } : { kind: 'file', path },
    };
  }
  const name = program ?? (link === 'api-server' && subject === thisHost ? 'kube-apiserver' : 'etcd');
  if (name !== 'etcd') {
    return findComponentLog(name, check);
  }
  const isOwn = program === name || isOfOwnMember(finding, view);
  return isOwn && etcd !== undefined && log.kind !== 'unknown'
    ? { name: nameOwn(view, name), source: log }
    : undefined;
}

/** Returns the log of a program whose run has ended. Undefined if it ran on another host. */
export function findRunLog(
  { program, host }: { readonly program: string; readonly host: string },
  evidence: ClusterEvidence,
  check: KubernetesCheck,
): HostLog | undefined {
  if (program !== 'etcd') {
    return check.kind === 'judged' && check.evidence.host?.node?.name === host
      ? findComponentLog(program, check)
      : undefined;
  }
  const member = evidence.members.find((each) => memberLabel(each) === host);
  const view = member && findViewOf(evidence, member);
  const { log } = supervisorOf(view && findHostEtcd(view));
  return view && log.kind !== 'unknown' ? { name: nameOwn(view, program), source: log } : undefined;
}

function findComponentLog(program: string, check: KubernetesCheck): HostLog | undefined {
  const host = check.kind === 'judged' ? check.evidence.host : undefined;
  const unit = host?.units?.find((each) => each.program === program)?.unit;
  if (unit !== undefined) {
    return { name: unit, source: { kind: 'journal', unit } };
  }
  return host?.staticPods.some((pod) => pod.program === program)
    ? { name: program, source: { kind: 'component', program } }
    : undefined;
}

function isOfOwnMember(finding: Finding, evidence: ClusterEvidence): boolean {
  const { link, subject, cause } = finding;
  const member = findMemberOnHost(evidence);
  return (
    !isKubernetesLink(link) &&
    finding.object === undefined &&
    (cause !== undefined ||
      (member !== undefined && isAbout(finding, memberLabel(member))) ||
      (link !== undefined && [wholeCluster, thisHost, findHostEtcd(evidence)?.name].includes(subject)))
  );
}
