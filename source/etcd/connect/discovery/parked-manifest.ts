/** Chooses the manifest of a stopped member among the copies that lie around on a host. */

import { basename, dirname } from 'node:path';
import { type HostFiles, hasAny, listNames } from '../../../host/host-files.js';
import { findLastWrite } from '../../../host/last-write.js';
import { findManifestDirectory, parking } from '../../../host/manifests/directory.js';
import { listMovedManifests, type MovedManifest } from '../../../host/manifests/moved-copies.js';
import type { Candidate } from './candidate.js';
import { ignoreUnreadable } from './optional-files.js';
import { type StaticPod, toStaticPod } from './static-pod.js';

/**
 * Chooses the copy whose data was written last, and then the copy that was moved last. An old manifest may name a
 * former data directory, and etcd would start on it without complaint.
 */
export async function findParked(
  host: HostFiles,
  createCandidate: (pod: StaticPod, manifest: string) => Promise<Candidate>,
): Promise<Candidate | undefined> {
  if (!(await hasTracesOfMember(host))) {
    return undefined;
  }
  const directory = await findManifestDirectory(host);
  const choices: { candidate: Candidate; isForEvents: boolean; writtenAtMs: number }[] = [];
  for (const copy of await listMovedManifests(host, 'etcd')) {
    const [name, pod] = [findProperName(copy), toStaticPod(copy, 'etcd')];
    // A manifest that is in place, but cannot be read, does not make its copy count.
    if (
      copy.isOutdated ||
      name === undefined ||
      pod === undefined ||
      (await host.exists(`${directory}/${name}`))
    ) {
      continue;
    }
    const creating = createCandidate(pod, `${directory}/${name}`);
    const candidate = await (isStopped(copy) ? creating : ignoreUnreadable(creating));
    const data = candidate?.etcd?.dataDirectory;
    if (
      candidate?.etcd !== undefined &&
      (isStopped(copy) || (data !== undefined && (await host.exists(data))))
    ) {
      const wal = candidate.etcd.walDirectory;
      const lastWriteMs = data === undefined ? undefined : await findLastWrite(host, `${data}/member`, wal);
      // A restore takes the data away after it has stopped the member, which ran until then.
      const writtenAtMs = lastWriteMs ?? (isStopped(copy) ? copy.movedAtMs : 0);
      choices.push({ candidate, isForEvents: name.includes('events'), writtenAtMs });
    }
  }
  return choices.toSorted(
    (a, b) => Number(a.isForEvents) - Number(b.isForEvents) || b.writtenAtMs - a.writtenAtMs,
  )[0]?.candidate;
}

/** A master whose etcd runs elsewhere comes here at every command, and must not search its home directories. */
async function hasTracesOfMember(host: HostFiles): Promise<boolean> {
  const paths = ['/root/etcd.yaml', '/etc/kubernetes/pki/etcd/peer.crt', '/var/lib/etcd'];
  return (
    (await listNames(host, parking.directory)).some(
      (name) => /etcd.*\.|^manifests[._-]/u.test(name) || name.endsWith(parking.suffix),
    ) || hasAny(host, paths)
  );
}

const isStopped = ({ path }: MovedManifest): boolean =>
  dirname(path) === parking.directory && path.endsWith(parking.suffix);

/** The file's name in the kubelet's directory. Undefined for OpenShift's pod, and for a pod with another name. */
function findProperName(copy: MovedManifest): string | undefined {
  const name = basename(copy.path);
  if (isStopped(copy)) {
    return name.slice(0, -parking.suffix.length);
  }
  return name.includes('etcd.yaml') || copy.id === 'kube-system/etcd' ? 'etcd.yaml' : undefined;
}
