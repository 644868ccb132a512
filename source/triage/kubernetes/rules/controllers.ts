import { duration } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { defineRule, reportOk, type Verdict } from '../../finding.js';
import { findClusterTime, findOldLeases } from '../cluster-time.js';
import type { KubernetesEvidence, LeaseEvidence } from '../evidence.js';
import { formatNames } from '../finding.js';
import { describeLastLogLine, showProgram } from '../host-commands.js';

const codes = ['controller-manager-down', 'scheduler-down', 'cloud-controller-manager-down'] as const;
type Code = (typeof codes)[number];

export const controllersRule = defineRule('controllers', 'control', codes, judgeControllers);

interface Controller {
  readonly code: Code;
  /** The name in a title. */
  readonly what: string;
  readonly severity: 'critical' | 'warning';
  readonly why: string;
}

/** The programs that elect a leader, by the name of their lease. */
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

/** Judges the leases of the scheduler and the controllers. Without leader election they have no leases. */
function judgeControllers(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const leases = evidence.systemLeases.items.filter(({ name }) => Object.hasOwn(controllers, name));
  const verdicts = findOldLeases(leases, evidence).flatMap((lease) => reportSilent(lease, evidence) ?? []);
  if (verdicts.length > 0 || leases.length === 0) {
    return verdicts;
  }
  const names = leases.flatMap(({ name }) => controllers[name]?.what ?? []);
  const { halt } = findClusterTime(evidence);
  const verb = names.length === 1 ? 'works' : 'work';
  return [reportOk(`${formatNames(names)} ${halt === undefined ? verb : 'worked until the outage'}`)];
}

export const isControllerSilent = (program: string, evidence: KubernetesEvidence): boolean =>
  findOldLeases(
    evidence.systemLeases.items.filter(({ name }) => name === program),
    evidence,
  ).length > 0;

function reportSilent(lease: LeaseEvidence, evidence: KubernetesEvidence): Verdict<Code> | undefined {
  const controller = controllers[lease.name];
  if (controller === undefined) {
    return undefined;
  }
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const { code, severity, what, why } = controller;
  // The holder has the form `HOST_UUID`.
  const holder = safeText(lease.holder.replace(/_[^_]*$/u, ''));
  const silence = duration(judgedAtMs - lease.renewedAtMs);
  return {
    code,
    severity,
    subject: lease.name,
    title:
      halt === undefined
        ? `no ${what} has worked for ${silence}`
        : `the ${what} had stopped ${silence} before ${halt === 'stopped' ? 'the API server did' : 'the other components lost contact with the API server'}`,
    why,
    evidence: [
      holder === '' ? 'its lease has no holder' : `the last active instance ran on ${holder}`,
      ...describeLastLogLine(evidence.host, lease.name),
    ].join('; '),
    next: `on ${holder === '' ? 'each master' : holder}, find out why the ${what} does not run`,
    commands: showProgram(evidence.host, lease.name),
  };
}
