import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { ConnectionError } from '../../etcd/connect/connection-error.js';
import { collectEvidence } from '../../triage/collect/evidence.js';
import { addHostReport } from '../../triage/collect/host-report.js';
import { addStartEvidence } from '../../triage/collect/start-evidence.js';
import { judgeCluster, triageExitCode } from '../../triage/etcd/judge.js';
import { judgeEtcd } from '../../triage/kubernetes/rules/etcd.js';
import type { Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { describeFindings } from '../shared/output/findings.js';
import type { Printer } from '../shared/output/printer.js';
import { uncheckedExitCode } from '../shared/triage-exit-codes.js';

const outages: ReadonlySet<string> = new Set(['unreachable', 'timeout', 'no-leader', 'tls']);

/**
 * Prints the finding about etcd when `error` kept `kube triage` from reading any object. Returns the exit code, or
 * undefined when nothing shows that etcd is at fault: a wrong endpoint fails in the same way.
 */
export async function reportEtcdOutage(
  error: unknown,
  invocation: Invocation,
  printer: Printer,
): Promise<number | undefined> {
  const { io } = invocation;
  const mayBeOutage =
    error instanceof ConnectionError || (error instanceof EtcdError && outages.has(error.kind));
  if (!mayBeOutage || io.signal.aborted) {
    return undefined;
  }
  return withClient({ ...invocation, isDiagnosis: true }, async (client, { readHost, commandFlags }) => {
    const probe = await addHostReport(
      await collectEvidence(client, undefined, io.now, io.signal),
      undefined,
      readHost,
    );
    const etcd = await addStartEvidence(probe, undefined, readHost, { isThorough: false, signal: io.signal });
    const exitCode = triageExitCode(etcd, judgeCluster(etcd));
    const findings = judgeEtcd({ etcd }).map((verdict) => ({ rule: 'etcd', ...verdict }));
    const isOfHost = (await readHost?.())?.certificateFiles !== undefined;
    if (findings.length === 0 || (exitCode === uncheckedExitCode && !isOfHost)) {
      return undefined;
    }
    const heading = 'Kubernetes: no object could be read\n';
    await printer.print(
      describeFindings(
        findings,
        { verdict: 'critical', durationMs: etcd.durationMs, commandFlags, heading },
        invocation,
      ),
    );
    return exitCode;
  }).catch((failure: unknown) => (failure instanceof ExpectedError ? undefined : Promise.reject(failure)));
}
