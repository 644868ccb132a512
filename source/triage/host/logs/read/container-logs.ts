/** Reads the last lines of the containers of one pod, as `kubectl logs` would if the API server worked. */

import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import type { HostFiles } from '../../../../host/host-files.js';
import type { LogLine } from '../../../../host/logs/log.js';
import { describeFailure, readLastLines } from '../../../../host/logs/log-file.js';
import { findFiles, findPodDirectory, findRoot, type LoggedPod } from '../../../../host/logs/pod-log.js';

const containersMax = 20;
const linesMax = 200;
const bytesMax = 256 * 1024;

/** One run of a container. */
export interface ContainerRun {
  readonly container: string;
  readonly isPrevious: boolean;
  readonly path: string;
  readonly lines: readonly LogLine[];
  /** True if earlier lines were left out. */
  readonly isCut: boolean;
  readonly problem?: string;
}

export type ContainerLogs =
  /** The previous run of a container comes before its latest run. */
  | { readonly kind: 'read'; readonly runs: readonly ContainerRun[] }
  | { readonly kind: 'absent'; readonly root: string }
  | { readonly kind: 'failed'; readonly problem: string };

export async function readContainerLogs(host: HostFiles, pod: LoggedPod): Promise<ContainerLogs> {
  const root = await findRoot(host);
  try {
    const directory = await findPodDirectory(host, root, pod);
    if (directory === undefined) {
      return { kind: 'absent', root };
    }
    const containers = await listContainers(host, directory);
    return { kind: 'read', runs: await Promise.all(containers.flatMap((each) => readRuns(host, each))) };
  } catch (error) {
    return errorCode(error) === 'ENOENT'
      ? { kind: 'absent', root }
      : { kind: 'failed', problem: describeFailure(root, error) };
  }
}

type Container = Awaited<ReturnType<typeof findFiles>> & { readonly name: string };

async function listContainers(host: HostFiles, directory: string): Promise<readonly Container[]> {
  const names = (await host.list(directory)).slice(0, containersMax);
  return Promise.all(
    names.map(async (name) => ({ name, ...(await findFiles(host, `${directory}/${name}`)) })),
  );
}

function readRuns(host: HostFiles, { name, files }: Container): readonly Promise<ContainerRun>[] {
  return files.slice(-2).map(async (file) => {
    const run = { container: name, isPrevious: file !== files.at(-1), path: file.source };
    try {
      const { lines, isCut } = await readLastLines(host, file.source, bytesMax);
      return { ...run, lines: lines.slice(-linesMax), isCut: isCut || lines.length > linesMax };
    } catch (error) {
      return { ...run, lines: [], isCut: false, problem: describeFailure(file.source, error) };
    }
  });
}
