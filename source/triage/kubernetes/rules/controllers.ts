import { duration } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { reportOk, type Verdict } from '../../finding.js';
import { findClusterTime, findOldLeases } from '../cluster-time.js';
import type { KubernetesEvidence, LeaseEvidence } from '../evidence.js';
import { formatNames } from '../finding.js';
import { describeLastLogLine, showProgram } from '../host-commands.js';

interface Controller {
  /** As the subject of a title. */
  readonly what: string;
  readonly severity: 'critical' | 'warning';
  readonly why: string;
}

/** Programs of which one at a time works, by the name of the lease that it holds. */
const controllers: Readonly<Record<string, Controller>> = {
  'kube-controller-manager': {
    what: 'controller manager',
    severity: 'critical',
    why: 'lost pods are not replaced, endpoints not updated, certificates not signed, and namespaces not deleted',
  },
  'kube-scheduler': {
    what: 'scheduler',
    severity: 'critical',
    why: 'new pods are not scheduled and stay Pending',
  },
  'cloud-controller-manager': {
    what: 'cloud controller manager',
    severity: 'warning',
    why: 'new nodes keep the uninitialized taint, and load balancers are not updated',
  },
};

/** Judges the leases of the scheduler and the controllers. Without leader election there is none to judge. */
export function judgeControllers(evidence: KubernetesEvidence): readonly Verdict[] {
  const leases = evidence.systemLeases.items.filter(({ name }) => Object.hasOwn(controllers, name));
  const verdicts = findOldLeases(leases, evidence).flatMap((lease) => reportSilent(lease, evidence));
  if (verdicts.length > 0 || leases.length === 0) {
    return verdicts;
  }
  const names = leases.flatMap(({ name }) => controllers[name]?.what ?? []);
  const { halt } = findClusterTime(evidence);
  const verb = names.length === 1 ? 'works' : 'work';
  return [reportOk(`${formatNames(names)} ${halt === undefined ? verb : 'worked until then'}`)];
}

export const isControllerSilent = (program: string, evidence: KubernetesEvidence): boolean =>
  findOldLeases(
    evidence.systemLeases.items.filter(({ name }) => name === program),
    evidence,
  ).length > 0;

function reportSilent(lease: LeaseEvidence, evidence: KubernetesEvidence): readonly Verdict[] {
  const controller = controllers[lease.name];
  if (controller === undefined) {
    return [];
  }
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const { severity, what, why } = controller;
  // `HOST_UUID`
  const holder = safeText(lease.holder.replace(/_[^_]*$/u, ''));
  const silence = duration(judgedAtMs - lease.renewedAtMs);
  return [
    {
      severity,
      subject: lease.name,
      title:
        halt === undefined
          ? `no ${what} has worked for ${silence}`
          : `the ${what} had stopped ${silence} before ${halt === 'stopped' ? 'the API server did' : 'the others lost the API server'}`,
      why,
      evidence: [
        holder === '' ? 'its lease has no holder' : `the last one ran on ${holder}`,
        ...describeLastLogLine(evidence.host, lease.name),
      ].join('; '),
      next: `on ${holder === '' ? 'each master' : holder}, see why it does not run`,
      commands: showProgram(evidence.host, lease.name),
    },
  ];
}
