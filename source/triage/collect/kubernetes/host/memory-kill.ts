import { minuteMs } from '../../../../base/text/quantities.js';
import { readPodRuns } from '../../../../host/containers/pod-runs.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { readWriteTime } from '../../../../host/logs/log-file.js';
import type { MemoryKill } from '../../../evidence/kubernetes/evidence.js';

/**
 * How long an OOM kill explains a pod that is down. `waiting` covers the kubelet's back-off of up to five minutes. If
 * the next run lasts longer than `running`, the pod has another problem.
 */
const explainsMs = { waiting: 10 * minuteMs, running: 2 * minuteMs } as const;

/** Undefined unless the last run that has ended was killed for memory, recently, and with the present manifest. */
export async function findMemoryKill(
  files: HostFiles,
  { program, path }: { readonly program: string; readonly path: string },
  nowMs: number,
): Promise<MemoryKill | undefined> {
  const runs = await readPodRuns(files, program);
  const [last] = runs.toSorted((a, b) => b.endMs - a.endMs);
  if (last?.reason !== 'OOMKilled' || last.endMs === 0 || last.startMs < (await readWriteTime(files, path))) {
    return undefined;
  }
  const next = runs.find(({ startMs }) => startMs > last.endMs);
  const isRecent = next ? nowMs - next.startMs < explainsMs.running : nowMs - last.endMs < explainsMs.waiting;
  return isRecent ? { atMs: last.endMs, limitBytes: last.limitBytes } : undefined;
}
