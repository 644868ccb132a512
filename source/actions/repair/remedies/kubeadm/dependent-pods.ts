/** Restarts the other static pods that have loaded a changed file, such as kube-vip with admin.conf. */

import { safeText } from '../../../../base/text/safe-text.js';
import { runsPrograms } from '../../../../etcd/distributions/steps/host-effect.js';
import { findRoot } from '../../../../host/logs/pod-log.js';
import { readManifests } from '../../../../host/manifests/directory.js';
import { isValid } from '../../../../host/manifests/manifest.js';
import type { Container } from '../../../../host/manifests/pod.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { RemedyContext, RemedyStep } from '../../remedy.js';

export interface DependentPod {
  /** Its namespace and name. */
  readonly id: string;
  /** True if it provides the address in admin.conf. */
  readonly holdsEndpoint: boolean;
  /** The directory in which the kubelet keeps the logs of all pods. */
  readonly logsRoot: string;
}

/** @param restarted the programs that other steps restart */
export async function findDependentPods(
  steps: readonly RemedyStep[],
  restarted: readonly string[],
  { host }: RemedyContext,
): Promise<readonly DependentPod[]> {
  const changed = steps.flatMap(({ changes = [] }) => changes);
  // etcd reads its certificates at each handshake.
  const skipped = ['etcd', ...restarted];
  const pods = new Map<string, DependentPod>();
  for (const { id, containers } of (await readManifests(host)).filter(isValid)) {
    const users = containers.filter(
      (each) => !skipped.includes(each.processName ?? '') && changed.some((path) => usesFile(each, path)),
    );
    if (id !== undefined && users.length > 0) {
      pods.set(id, {
        id,
        logsRoot: await findRoot(host),
        holdsEndpoint:
          id.endsWith('/kube-vip') || users.some(({ processName }) => processName === 'kube-vip'),
      });
    }
  }
  return [...pods.values()];
}

/** A container that mounts a whole directory uses only the files that its command or its variables name. */
function usesFile({ mounts, command, variables }: Container, path: string): boolean {
  return mounts.some(({ inside, outside }) => {
    const directory = outside?.replace(/\/*$/u, '/');
    if (directory === undefined || !path.startsWith(directory)) {
      return outside === path;
    }
    const named = `${inside.replace(/\/*$/u, '/')}${path.slice(directory.length)}`;
    return [...command, ...variables.values()].some((word) => word.includes(named));
  });
}

/**
 * Kills the processes of one pod. A process name such as `sh` is not unique, so the script matches the pod's uid: the
 * name of the pod's log directory ends with the uid, and each container mounts a file below the uid. SIGKILL follows,
 * because PID 1 of a container ignores SIGTERM unless it has a handler.
 */
const endScript = [
  'pids=$(for logs in "$1"_*; do',
  `grep -ls "/pods/\${logs##*_}/containers/" /proc/[0-9]*/mountinfo; done | cut -d/ -f3);`,
  'test -z "$pids" || { kill $pids; sleep 2; kill -KILL $pids; true; } 2>/dev/null',
].join(' ');

/** The kubelet starts the pod again. It appends the name of the node to the name of a static pod. */
export const endPod = ({ id, logsRoot }: DependentPod, nodeName: string): RemedyStep => ({
  text: `End the static pod ${safeText(id)}, which has loaded a changed file`,
  command: hostCommand('sh', '-c', endScript, 'sh', `${logsRoot}/${id.replace('/', '_')}-${nodeName}`),
  effects: [{ kind: 'ends-pod' }, ...runsPrograms('grep', 'cut', 'sleep')],
});
