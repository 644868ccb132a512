import { formatAge } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { listFacts } from '../../evidence/facts.js';
import { findClusterTime, findOldLeases } from '../../evidence/kubernetes/cluster-time.js';
import { isEtcdOut } from '../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence, LeaseEvidence } from '../../evidence/kubernetes/evidence.js';
import {
  componentStates,
  describeRepeatedError,
  describeRestarts,
  findComponent,
  findHostname,
  findRecentStart,
  findUnit,
  isHostApiServerDown,
  isUnitDown,
  needsOnlyStart,
} from '../../evidence/kubernetes/host-state.js';
import { formatNames, thisHost } from '../../evidence/kubernetes/names.js';
import {
  electingPrograms,
  isControllerSilent,
  isRetired,
  listUsedLeases,
} from '../../evidence/kubernetes/silent-controllers.js';
import { buildLastingTitle, buildTitle } from '../../evidence/title.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { adviseFirewall } from '../steps/firewall-advice.js';
import { describeLastLogLine, showProgram } from '../steps/host-commands.js';
import { explainMemoryKill, killedForMemory } from './host/memory-kill.js';
import { addRestart, adviseOnEnd, describeUnit } from './host/units.js';

const codes = {
  'controller-manager-down': {
    severities: ['warning', 'critical'],
    when: 'No controller manager renews its lease, or the instance on this host fails. It is a warning while an instance still works.',
    threshold: 'The lease has not been renewed for 60 s.',
    traits: ['follows-restart'],
  },
  'scheduler-down': {
    severities: ['warning', 'critical'],
    when: 'No scheduler renews its lease, or the instance on this host fails. It is a warning while an instance still works.',
    threshold: 'The lease has not been renewed for 60 s.',
    traits: ['follows-restart'],
  },
  'cloud-controller-manager-down': {
    severities: ['warning'],
    when: 'No cloud controller manager renews its lease.',
    threshold:
      'The lease has not been renewed for 60 s. After a day, triage assumes that the controller was uninstalled, unless one of its pods fails or a node waits for it.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

interface Controller {
  readonly code: Code;
  /** The name in a title. */
  readonly what: string;
  readonly severity: 'critical' | 'warning';
  readonly why: string;
}

/** Has an entry for each of `electingPrograms`. */
const controllers: Readonly<Record<string, Controller>> = {
  'kube-controller-manager': {
    code: 'controller-manager-down',
    what: 'controller manager',
    severity: 'critical',
    why: 'lost pods are not replaced, endpoints are not updated, certificates are not signed, and namespaces are not deleted',
  },
  'kube-scheduler': {
    code: 'scheduler-down',
    what: 'scheduler',
    severity: 'critical',
    why: 'new pods are not scheduled and stay Pending',
  },
  'cloud-controller-manager': {
    code: 'cloud-controller-manager-down',
    what: 'cloud controller manager',
    severity: 'warning',
    why: 'new nodes keep the uninitialized taint, and load balancers are not updated',
  },
};

export const controllersRule = defineRule({
  id: 'controllers',
  link: 'controllers',
  provesLink: true,
  subject: 'control',
  section: 'workloads',
  traits: ['about-program'],
  codes,
  judge: judgeControllers,
});

/** Judges this host's scheduler and controller manager, and the leases of all. Without leader election they have no leases. */
function judgeControllers(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const leases = listUsedLeases(evidence);
  const verdicts = Object.entries(controllers).flatMap(([program, controller]) => {
    const lease = leases.find(({ name }) => name === program);
    const silent = lease && isControllerSilent(program, evidence) ? reportSilent(lease, evidence) : undefined;
    const unseen = lease === undefined ? reportUnseen(program, controller, evidence) : undefined;
    const verdict = judgeLocal(program, controller, evidence) ?? silent ?? unseen;
    return verdict === undefined
      ? []
      : { ...verdict, program, ...explainLostLease(verdict, program, evidence) };
  });
  const remarks = evidence.systemLeases.items
    .filter((lease) => isRetired(lease, evidence))
    .map((lease) => reportRetired(lease, evidence));
  if (
    verdicts.length > 0 ||
    leases.length === 0 ||
    leases.some(({ name }) => isAwaitingLease(name, evidence))
  ) {
    return [...verdicts, ...remarks];
  }
  const names = leases.flatMap(({ name }) => controllers[name]?.what ?? []);
  const { halt } = findClusterTime(evidence);
  const verb = names.length === 1 ? 'works' : 'work';
  return [
    reportOk(`${formatNames(names)} ${halt === undefined ? verb : 'worked until the outage'}`),
    ...remarks,
  ];
}

const reportRetired = (
  { name, renewedAtMs }: LeaseEvidence,
  evidence: KubernetesEvidence,
): Verdict<Code> => ({
  ...reportOk(
    `the lease ${name} has not been renewed for ${formatAge(findClusterTime(evidence).judgedAtMs - renewedAtMs)}`,
    name,
  ),
  why: 'this controller was probably uninstalled: no failing pod of it was found, and no node waits for it',
});

/** Says why a program of this host has ended, if it could not renew its lease. Each renewal is a write to etcd. */
export function explainLostLease(
  verdict: Verdict,
  program: string | undefined,
  evidence: KubernetesEvidence,
): Partial<Pick<Verdict, 'evidence' | 'traits'>> {
  const atMs = program === undefined ? undefined : findComponent(evidence, program)?.lostLeaseAtMs;
  return atMs === undefined
    ? {}
    : {
        evidence: listFacts(
          `it exited ${formatAge(evidence.probedAtMs - atMs)} ago, because it could not renew its lease`,
          verdict.evidence,
        ),
        traits: ['follows-disk-stall'],
      };
}

/** True if no instance of the program works. */
export function isControllerDown(program: string, evidence: KubernetesEvidence): boolean {
  const { state = 'healthy' } =
    (electingPrograms.includes(program) && findComponent(evidence, program)) || {};
  const isStopped = state !== 'healthy' && state !== 'blocked';
  return isControllerSilent(program, evidence) || (isStopped && !hasOtherLeader(program, evidence));
}

/** True if no instance has renewed the lease since this host's instance could. */
export function isAwaitingLease(program: string, evidence: KubernetesEvidence): boolean {
  const leases = listUsedLeases(evidence).filter(({ name }) => name === program);
  const startMs = findRecentStart(evidence, program) ?? 0;
  // The clock of another leader's host may differ, so only the usual limit applies to its lease.
  return (
    leases.some(({ renewedAtMs }) => renewedAtMs < startMs) &&
    (!hasOtherLeader(program, evidence) || findOldLeases(leases, evidence).length > 0)
  );
}

/** Returns the host of the holder, which has the form `HOST_UUID`. Empty without a holder. */
export const nameHolder = ({ holder }: LeaseEvidence): string => safeText(holder.replace(/_[^_]*$/u, ''));

const hasOtherLeader = (program: string, { systemLeases, host }: KubernetesEvidence): boolean =>
  systemLeases.items.some(
    ({ name, holder }) =>
      name === program && holder !== '' && !holder.toLowerCase().startsWith(`${findHostname(host)}_`),
  );

function judgeLocal(
  program: string,
  { code, what, why }: Controller,
  evidence: KubernetesEvidence,
): Verdict<Code> | undefined {
  const component = findComponent(evidence, program);
  // Both programs exit when they lose the API server, and their supervisor starts them again.
  const isApiDown = isHostApiServerDown(evidence) || isEtcdOut(evidence);
  if (component === undefined || component.state === 'healthy' || isApiDown) {
    return undefined;
  }
  const { state, observation, repeatedError, memoryKill } = component;
  const fatal = state === 'down' ? describeLastLogLine(evidence.host, program) : [];
  const flag = /(?<![\w-])--[a-z][a-z\d-]{0,80}/u.exec(fatal.join())?.[0];
  const isUnavailable = isControllerDown(program, evidence);
  const unit = findUnit(evidence.host, program);
  const history = [
    ...describeRestarts(component),
    ...(fatal.length > 0 ? [] : describeRepeatedError(repeatedError)),
  ];
  const advice = {
    next:
      component.keepsRestarting === true || fatal.length > 0
        ? `fix the error in the log of the ${what}`
        : `if the ${what} was just started, check again in a minute; otherwise fix the error in its log`,
    commands: showProgram(evidence.host, program),
  };
  return {
    code,
    severity: isUnavailable ? 'critical' : 'warning',
    subject: thisHost,
    ...(flag === undefined
      ? buildTitle(`the ${what} of this host ${componentStates[state]}`)
      : buildTitle(`the ${what} of this host fails`, `it rejects ${flag}`)),
    why: isUnavailable ? why : `a ${what} still holds the lease, but one more failure may stop its work`,
    evidence: [
      ...fatal,
      ...describeUnit(unit),
      observation,
      ...(unit?.end?.reason === 'planned' ? [] : history),
    ],
    ...advice,
    ...(isUnitDown(unit) &&
      (fatal.length === 0 || needsOnlyStart(unit) ? adviseOnEnd(unit) : addRestart(advice, unit))),
    ...(state === 'blocked' && adviseFirewall(evidence.firewalls, 'the kubelet’s probes of this port')),
    ...(memoryKill && {
      ...buildTitle(`the ${what} of this host ${killedForMemory}`),
      ...explainMemoryKill(memoryKill, program, evidence),
    }),
  };
}

/** Reports a program without a lease whose manifest on this host turns the health endpoint off. */
function reportUnseen(
  program: string,
  { what }: Controller,
  evidence: KubernetesEvidence,
): Verdict<Code> | undefined {
  const { host, components, systemLeases } = evidence;
  const hasManifest = host?.staticPods.some((pod) => pod.program === program && pod.state.kind === 'there');
  const wasProbed = components !== undefined && systemLeases.problem === undefined && !isEtcdOut(evidence);
  return hasManifest && wasProbed && findComponent(evidence, program) === undefined
    ? reportUnknown(`whether the ${what} runs`, 'it has neither a lease nor a health port')
    : undefined;
}

function reportSilent(lease: LeaseEvidence, evidence: KubernetesEvidence): Verdict<Code> | undefined {
  const controller = controllers[lease.name];
  if (controller === undefined) {
    return undefined;
  }
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const { code, severity, what, why } = controller;
  const holder = nameHolder(lease);
  const own = findComponent(evidence, lease.name);
  const silence = formatAge(judgedAtMs - lease.renewedAtMs);
  return {
    code,
    severity,
    subject: lease.name,
    ...(halt === undefined
      ? buildLastingTitle(`no ${what} has worked`, silence)
      : buildTitle(
          `the ${what} had stopped ${silence} before ${halt === 'stopped' ? 'the API server did' : 'the other components lost contact with the API server'}`,
        )),
    why,
    evidence: [
      holder === '' ? 'its lease has no holder' : `the last active instance ran on ${holder}`,
      ...describeLastLogLine(evidence.host, lease.name),
      ...describeUnit(findUnit(evidence.host, lease.name)),
      ...describeRestarts(own),
      ...describeRepeatedError(own?.repeatedError),
    ],
    next:
      own?.state === 'healthy'
        ? `the ${what} runs on this host, but does not renew its lease: fix the error in its log`
        : `on ${holder === '' ? 'each master' : holder}, find out why the ${what} does not run`,
    commands: showProgram(
      evidence.host,
      lease.name,
      own?.state === 'healthy' ? undefined : holder || undefined,
    ),
    ...(own?.memoryKill && explainMemoryKill(own.memoryKill, lease.name, evidence)),
  };
}
