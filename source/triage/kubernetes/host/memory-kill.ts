/** Asks containerd's records why a static pod has ended. A process that is killed for memory logs nothing. */

import { minuteMs } from '../../../base/text/quantities.js';
import type { HostFiles } from '../../../host/host-files.js';
import { HostReader } from '../../../host/host-reader.js';
import { readWriteTime } from '../../../host/logs/log-file.js';
import { readContainerdDirectories } from '../../../host/runtime-files.js';
import type { MemoryKill } from '../evidence.js';

/** The kubelet names these links `POD_NAMESPACE_CONTAINER-ID.log`. */
const linkDirectory = '/var/log/containers';
const recordDirectory = 'io.containerd.grpc.v1.cri/containers';
const containersMax = 10;

/**
 * How long an OOM kill explains a pod that is down. `waiting` covers the kubelet's back-off of up to five minutes. If
 * the next run lasts longer than `running`, the pod has another problem.
 */
const explainsMs = { waiting: 10 * minuteMs, running: 2 * minuteMs } as const;

/** containerd's record of a container. Times are in nanoseconds, and 0 until they have come. */
interface Status {
  readonly StartedAt?: unknown;
  readonly FinishedAt?: unknown;
  readonly Reason?: unknown;
  readonly Resources?: { readonly linux?: { readonly memory_limit_in_bytes?: unknown } };
}

const toNumber = (value: unknown): number => (typeof value === 'number' ? value : 0);

function parseStatus(text: string) {
  try {
    const { StartedAt, FinishedAt, Reason, Resources }: Status = JSON.parse(text);
    const [startMs, endMs] = [toNumber(StartedAt) / 1e6, toNumber(FinishedAt) / 1e6];
    const limitBytes = toNumber(Resources?.linux?.memory_limit_in_bytes) || undefined;
    return [{ startMs, endMs, isKilled: Reason === 'OOMKilled', limitBytes }];
  } catch {
    return [];
  }
}

/** Undefined unless the last run that has ended was killed for memory, recently, and with the present manifest. */
export async function findMemoryKill(
  files: HostFiles,
  { program, path }: { readonly program: string; readonly path: string },
  nowMs: number,
): Promise<MemoryKill | undefined> {
  const reader = new HostReader(files);
  const ids = (await reader.list(linkDirectory)).flatMap((name) => {
    const [, container, id] = /^[^_]+_kube-system_(.+)-([\da-f]{64})\.log$/u.exec(name) ?? [];
    return container === program && name.startsWith(`${program}-`) ? [id] : [];
  });
  if (ids.length === 0) {
    return undefined;
  }
  const { root } = await readContainerdDirectories(files);
  const texts = await Promise.all(
    ids.slice(0, containersMax).map((id) => reader.readOrEmpty(`${root}/${recordDirectory}/${id}/status`)),
  );
  const runs = texts.flatMap(parseStatus);
  const [last] = runs.toSorted((a, b) => b.endMs - a.endMs);
  if (!last?.isKilled || last.endMs === 0 || last.startMs < (await readWriteTime(files, path))) {
    return undefined;
  }
  const next = runs.find(({ startMs }) => startMs > last.endMs);
  const isRecent = next ? nowMs - next.startMs < explainsMs.running : nowMs - last.endMs < explainsMs.waiting;
  return isRecent ? { atMs: last.endMs, limitBytes: last.limitBytes } : undefined;
}
