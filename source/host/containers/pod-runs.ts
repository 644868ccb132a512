/** Reads containerd's records of the runs of a static pod. A process that is killed logs nothing. */

import type { HostFiles } from '../host-files.js';
import { HostReader } from '../host-reader.js';
import { readContainerdDirectories } from '../runtime-files.js';
import { parseJson, textAt } from './records.js';

/** The kubelet names these links `POD_NAMESPACE_CONTAINER-ID.log`. */
const linkDirectory = '/var/log/containers';
const recordDirectory = 'io.containerd.grpc.v1.cri/containers';
const containersMax = 10;

/** Wall times are 0 until they have come. */
export interface PodRun {
  readonly startMs: number;
  readonly endMs: number;
  readonly exitCode: number;
  /** Such as `OOMKilled`. */
  readonly reason: string;
  readonly limitBytes?: number | undefined;
}

function parseStatus(text: string): readonly PodRun[] {
  const status = parseJson(text);
  const numberAt = (...path: readonly string[]): number => Number(textAt(status, ...path)) || 0;
  const run = {
    startMs: numberAt('StartedAt') / 1e6,
    endMs: numberAt('FinishedAt') / 1e6,
    exitCode: numberAt('ExitCode'),
    reason: textAt(status, 'Reason'),
    limitBytes: numberAt('Resources', 'linux', 'memory_limit_in_bytes') || undefined,
  };
  return status === undefined ? [] : [run];
}

/** The kubelet keeps the present container of a program, and the last container that has ended. */
export async function readPodRuns(files: HostFiles, program: string): Promise<readonly PodRun[]> {
  const reader = new HostReader(files);
  const ids = (await reader.list(linkDirectory)).flatMap((name) => {
    const [, container, id] = /^[^_]+_kube-system_(.+)-([\da-f]{64})\.log$/u.exec(name) ?? [];
    return container === program && name.startsWith(`${program}-`) ? [id] : [];
  });
  if (ids.length === 0) {
    return [];
  }
  const { root } = await readContainerdDirectories(files);
  const texts = await Promise.all(
    ids.slice(0, containersMax).map((id) => reader.readOrEmpty(`${root}/${recordDirectory}/${id}/status`)),
  );
  return texts.flatMap(parseStatus);
}
