import { safeText } from '../../base/text/safe-text.js';
import type { HostFiles } from '../host-files.js';
import { readKernelFile } from '../kernel-files.js';
import { listPodDirectories } from '../logs/pod-log.js';

/** The systemd driver writes `kubepods-pod1a_2b.slice`, and the cgroupfs driver `pod1a-2b`. A static pod's UID is a hash. */
const podPattern = /[/-]pod([\da-f]{8}(?:[_-]?[\da-f]{4}){3}[_-]?[\da-f]{12})(?![\da-f])/u;
const containerPattern = /[/-]([\da-f]{12})[\da-f]{52}(?:\.scope)?$/mu;
/** The innermost unit in systemd's hierarchy, in cgroup v2 or v1. */
const unitPattern = /^\d+:(?:name=systemd)?:.*\/([^/\n]+\.(?:service|scope))(?:\/.*)?$/mu;

export const findPodUid = (cgroup: string): string | undefined =>
  podPattern.exec(cgroup)?.[1]?.replaceAll('_', '-');

/**
 * Names what a process belongs to, without an API server: `pod kube-system/etcd-m1`, `container 3f2a9c1b7d4e` or
 * `backup.service`. Returns undefined if the cgroup does not show it. Never rejects.
 */
export async function findProcessOwner(pid: number, host: HostFiles): Promise<string | undefined> {
  const cgroup = await host.actualPath(`/proc/${pid}/cgroup`).then(readKernelFile, () => '');
  const uid = findPodUid(cgroup);
  if (uid !== undefined) {
    const directories = await listPodDirectories(host).catch(() => []);
    const [namespace, name] = directories.find((each) => each.endsWith(`_${uid}`))?.split('_') ?? [];
    return name === undefined ? `pod with UID ${uid}` : safeText(`pod ${namespace}/${name}`);
  }
  const container = containerPattern.exec(cgroup)?.[1];
  const unit = unitPattern.exec(cgroup)?.[1];
  return container === undefined ? unit && safeText(unit) : `container ${container}`;
}
