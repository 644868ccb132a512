/** The entrance for `triage`, `kube triage` and `repair` on a worker, which has no etcd to ask. */

import { closeGaps } from '../host/close-gaps.js';
import { openHost } from '../host/host-files.js';
import { observeWorker } from './collect/kubernetes/worker/observe.js';
import type { ExaminePorts } from './examine.js';
import { diagnoseWorker } from './rules/kubernetes/worker/judge.js';

export async function examineWorkerHost(
  ports: Pick<ExaminePorts, 'environment' | 'nowMs' | 'signal'>,
  ignored: readonly string[],
  report: (text: string) => void,
) {
  const evidence = await closeGaps({
    diagnose: (scale) => observeWorker({ ...ports, host: openHost(ports.environment) }, scale),
    listGaps: ({ gaps }) => gaps,
    report,
    nowMs: ports.nowMs,
  });
  return { evidence, diagnosis: diagnoseWorker(evidence, ignored) };
}
