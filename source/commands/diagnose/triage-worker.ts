/** `triage` and `kube triage` on a worker. */

import { currentRun } from '../../base/current-run.js';
import { rowText } from '../../base/text/rows.js';
import { severitySign } from '../../base/text/severity-sign.js';
import type { CommandFlags } from '../../etcd/distributions/typed-command.js';
import { openHost } from '../../host/host-files.js';
import { findWorker, locateControlPlane } from '../../host/kubelet/worker.js';
import type { Diagnosis } from '../../triage/chain/diagnosis.js';
import { describeUnchecked, formatChain } from '../../triage/chain/format-chain.js';
import { diagnoseWorker } from '../../triage/kubernetes/worker/judge.js';
import { observeWorker } from '../../triage/kubernetes/worker/observe.js';
import { chainJson } from '../../triage/report/finding-json.js';
import { exitCodes, worseSeverity } from '../../triage/severity.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { unconnectedFlags } from '../shared/command-flags.js';
import { describeFindings, findingText, hang, margin } from '../shared/output/findings.js';
import type { Printer } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { listAll, listMain } from './diagnosis-text.js';

export async function examineWorker({ env, now, signal }: CommandIo, ignored: readonly string[]) {
  const ports = { openHost: () => openHost(env), environment: env, nowMs: now, signal };
  const evidence = await observeWorker(ports);
  const commandFlags = unconnectedFlags(env);
  return { evidence, diagnosis: diagnoseWorker(evidence, ignored), commandFlags };
}

/**
 * A worker shows nothing about etcd or the cluster as a whole, so the verdict is `unknown` at best.
 * @param scope what the verdict and the exit code describe
 */
export async function triageWorker(
  { flags, io }: Invocation,
  printer: Printer,
  ignored: readonly string[],
  scope: 'etcd' | 'kubernetes' | 'both',
): Promise<number> {
  const { diagnosis, commandFlags } = await examineWorker(io, ignored);
  const { findings, chain, headline } = diagnosis;
  const place = locateControlPlane((await findWorker(openHost(io.env))) ?? { controlPlane: undefined });
  const kubernetesVerdict = worseSeverity(headline?.severity ?? 'ok', 'unknown');
  const verdict = scope === 'etcd' ? 'unknown' : kubernetesVerdict;
  // The note says that in the text.
  const own = { ...diagnosis, findings: findings.filter(({ rule }) => rule !== 'reading') };
  const view = {
    diagnosis: own,
    advice: undefined,
    subjects: { store: undefined, hasKubernetes: true },
    commandFlags,
    ignored,
    durationMs: performance.now() - currentRun().startMs,
    exitNote: `This host is a worker. Its control plane ${place}, and was not checked.${verdict === 'unknown' ? ' The exit code is therefore 3.' : ''}`,
  };
  await printer.print({
    ...describeFindings(findings, verdict, commandFlags, {
      chain: chainJson(chain),
      ...(scope === 'both' && { etcdVerdict: 'unknown', kubernetesVerdict }),
    }),
    text: () =>
      linesText(
        headline === undefined
          ? listChecks(own, place, commandFlags, io.stdout.columns)
          : (flags.has('all') ? listAll : listMain)(view, io.stdout),
      ),
  });
  return exitCodes[verdict];
}

/** The checks of a worker are few, so each is listed. */
function listChecks(
  { chain, findings }: Diagnosis,
  place: string,
  flags: CommandFlags,
  columns: number | undefined,
): readonly string[] {
  const isProven = chain.every(({ state }) => state === 'proven');
  const claim = isProven
    ? `${severitySign('ok').text} this worker passes its own checks`
    : `${severitySign('unknown').text} this worker was only partly checked`;
  return [
    hang(`${claim}; its control plane ${place}`, columns),
    ...formatChain(chain).map((row) => margin + rowText(row)),
    ...findings.map((finding) => findingText(finding, flags, columns)),
    ...[describeUnchecked(chain) ?? []].flat().map((text) => hang(text, columns)),
    ...(isProven || process.geteuid?.() === 0
      ? []
      : ['Run etcdscope with sudo to read the kubelet’s files.']),
    'etcd and the control plane were not checked, so the exit code is 3.',
  ];
}
