/** Finds a process that fails because it still uses files that have been replaced, such as renewed certificates. */

import { readFileTimes } from '../../../host/file-times.js';
import { findProcessStart, startSlackMs } from '../../../host/process-start.js';
import type { Part, UnloadedFile } from '../../evidence/changes/evidence.js';
import type { Comparison } from './context.js';

/**
 * Undefined unless the new files are known to be valid, because a restart with invalid files would make the outage
 * worse.
 */
export async function findUnloadedFile(
  { host, own, kubernetes, nowMs }: Comparison,
  part: Part,
): Promise<UnloadedFile | undefined> {
  const kubeconfig = kubernetes?.kubeconfigs?.find(({ user }) => user === part);
  const isSound =
    kubernetes?.keyFaults?.length === 0 &&
    (part === 'kube-apiserver'
      ? kubernetes.hostApiServer?.readiness.kind === 'not-ready'
      : kubeconfig?.outcome === 'works');
  const startedAtMs = isSound ? await findProcessStart(host, part, nowMs) : undefined;
  const paths = [
    kubeconfig?.path ?? [],
    own.programs.get(part)?.neededFiles.map(({ path }) => path) ?? [],
  ].flat();
  for (const path of startedAtMs === undefined ? [] : paths) {
    const changedAtMs = (await readFileTimes(host, path))?.editedAtMs ?? 0;
    if (startedAtMs !== undefined && changedAtMs > startedAtMs + startSlackMs) {
      return { kind: 'unloaded', part, path, changedAtMs, startedAtMs, lines: [] };
    }
  }
  return undefined;
}
