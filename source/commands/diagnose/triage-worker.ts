/** `triage` and `kube triage` on a worker. */

import { currentRun } from '../../base/current-run.js';
import { openHost } from '../../host/host-files.js';
import { findWorker, locateControlPlane } from '../../host/kubelet/worker.js';
import { examineWorkerHost } from '../../triage/examine-worker.js';
import { chainJson } from '../../triage/report/finding-json.js';
import { exitCodes, worseSeverity } from '../../triage/result/severity.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { unconnectedFlags } from '../shared/command-flags.js';
import { describeFindings } from '../shared/output/findings.js';
import type { Printer } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { withProgress } from '../shared/progress.js';
import { listAll, listMain } from './diagnosis-text.js';

export async function examineWorker(io: CommandIo, ignored: readonly string[]) {
  const { env, now, signal } = io;
  const examined = await withProgress(io, ({ onProgress }) =>
    examineWorkerHost({ environment: env, nowMs: now, signal }, ignored, onProgress),
  );
  return { ...examined, commandFlags: unconnectedFlags(env) };
}

/**
 * A worker shows nothing about etcd or the cluster as a whole, so the verdict is `unknown` at best.
 * @param scope what the verdict and the exit code describe
 */
export async function triageWorker(
  { flags, io }: Invocation,
  printer: Printer,
  ignored: readonly string[],
  scope: 'kubernetes' | 'both',
): Promise<number> {
  const { diagnosis, commandFlags } = await examineWorker(io, ignored);
  const { findings, chain, headline } = diagnosis;
  const place = locateControlPlane((await findWorker(openHost(io.env))) ?? { controlPlane: undefined });
  const verdict = worseSeverity(headline?.severity ?? 'ok', 'unknown');
  const needsRoot = process.geteuid?.() !== 0 && chain.some(({ state }) => state === 'unchecked');
  // The note says that in the text.
  const own = { ...diagnosis, findings: findings.filter(({ rule }) => rule !== 'reading') };
  const view = {
    diagnosis: own,
    advice: undefined,
    subjects: { store: undefined, hasKubernetes: true, isWorker: true },
    commandFlags,
    ignored,
    durationMs: performance.now() - currentRun().startMs,
    exitNote: [
      `This host is a worker. Its control plane ${place}, and was not checked.`,
      ...(headline === undefined ? ['Neither were its pods: triage on a master judges them.'] : []),
      ...(verdict === 'unknown' ? ['The exit code is therefore 3.'] : []),
      ...(needsRoot ? ['Run etcdscope with sudo to read the kubelet’s files.'] : []),
    ].join(' '),
  };
  await printer.print({
    ...describeFindings(findings, verdict, commandFlags, {
      chain: chainJson(chain),
      ...(scope === 'both' && { etcdVerdict: 'unknown', kubernetesVerdict: verdict }),
    }),
    // The checks of a worker are few, so each is listed unless a finding needs the room.
    text: () => linesText((headline === undefined || flags.has('all') ? listAll : listMain)(view, io.stdout)),
  });
  return exitCodes[verdict];
}
