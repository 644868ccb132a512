import { EtcdError } from '../../etcd/client/errors.js';
import { addStartEvidence } from '../../triage/collect/start-evidence.js';
import { judgeCluster, triageExitCode } from '../../triage/etcd/judge.js';
import { runRule } from '../../triage/finding.js';
import { probeEtcd } from '../../triage/kubernetes/live-ports.js';
import { etcdRule } from '../../triage/kubernetes/rules/etcd.js';
import type { Invocation } from '../shared/command.js';
import { describeFindings } from '../shared/output/findings.js';
import type { Printer } from '../shared/output/printer.js';
import { uncheckedExitCode } from '../shared/triage-exit-codes.js';
import type { OpenObjects } from './open-objects.js';

/**
 * Prints the finding about etcd when `error` kept `kube triage` from reading the objects, and returns the exit code.
 * @throws `error` when nothing shows that etcd is at fault: a wrong endpoint fails in the same way
 */
export async function reportEtcdOutage(
  error: unknown,
  { client, target: { readHost, commandFlags } }: Pick<OpenObjects, 'client' | 'target'>,
  invocation: Invocation,
  printer: Printer,
): Promise<number> {
  const { now, signal } = invocation.io;
  if (!(error instanceof EtcdError) || signal.aborted) {
    throw error;
  }
  const probe = await probeEtcd(client, readHost, now, signal);
  const etcd = await addStartEvidence(probe, undefined, readHost, { isThorough: false, signal });
  const exitCode = triageExitCode(etcd, judgeCluster(etcd));
  const findings = runRule(etcdRule, { etcd });
  if (findings.length === 0 || (exitCode === uncheckedExitCode && etcd.host?.isSource !== true)) {
    throw error;
  }
  const heading = 'Kubernetes: its objects could not be read\n';
  const view = { verdict: 'critical', durationMs: etcd.durationMs, commandFlags, heading } as const;
  await printer.print(describeFindings(findings, view, invocation));
  return exitCode;
}
