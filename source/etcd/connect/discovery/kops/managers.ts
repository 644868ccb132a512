import { basename } from 'node:path';
import type { HostFiles } from '../../../../host/host-files.js';
import { parseEndpointUrl } from '../../endpoint.js';
import { splitUrls } from '../etcd-server.js';
import { findFirst } from '../optional-files.js';
import { findStaticPod, type StaticPod } from '../static-pod.js';

/** kops has one etcd-manager for each etcd cluster: `main`, `events`, and sometimes `cilium`. */
export async function* listManagers(host: HostFiles): AsyncIterable<StaticPod> {
  const seen = new Set<string>();
  const findNext = () => findStaticPod(host, 'etcd-manager', 'kops', (name) => seen.has(name));
  for (let pod = await findNext(); pod !== undefined; pod = await findNext()) {
    seen.add(basename(pod.path));
    yield pod;
  }
}

/** The other clusters have names such as `etcd-events`. */
export const findMainManager = (host: HostFiles): Promise<StaticPod | undefined> =>
  findFirst(listManagers(host), async (pod) =>
    (pod.settings.get('cluster-name') ?? 'etcd') === 'etcd' ? pod : undefined,
  );

/** The address at which the manager's member serves the clients of its own host. */
export function findClientAddress({ settings }: StaticPod) {
  const served = parseEndpointUrl(splitUrls(settings.get('client-urls') ?? '')[0] ?? '');
  return served && { ...served, host: '127.0.0.1' };
}
