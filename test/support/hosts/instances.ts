/** Adds processes and containers of etcd to the tree of a host. */

import { mkdir, symlink } from 'node:fs/promises';
import { noContexts } from '../../../source/etcd/connect/contexts/saved-context.js';
import { type ResolveInputs, resolveConnection } from '../../../source/etcd/connect/resolve-connection.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import type { HostTree } from './host-tree.js';

export const resolve = ({ root }: HostTree, more: Partial<ResolveInputs> = {}) =>
  resolveConnection({
    flags: new Map(),
    env: {},
    contextName: undefined,
    nowMs: Date.now(),
    openHost: () => machineHostFiles(root),
    readContexts: async () => noContexts,
    probeLoopback: async () => 'silence',
    acceptsConnections: async () => true,
    ...more,
  });

export async function addProcess(
  host: HostTree,
  pid: number,
  args: readonly string[],
  { uid = 0, cgroup = '/', network = 1 } = {},
) {
  await host.write({
    [`/proc/${pid}/stat`]: `${pid} (etcd) S 1`,
    [`/proc/${pid}/status`]: `Uid:\t${uid}\t${uid}\nGid:\t${uid}\t${uid}\n`,
    [`/proc/${pid}/cmdline`]: `${['etcd', ...args].join('\0')}\0`,
    [`/proc/${pid}/environ`]: 'ETCD_NAME=m1\0',
    [`/proc/${pid}/cgroup`]: `0::${cgroup}\n`,
    '/data/file': '',
    '/tmp/data/file': '',
  });
  await symlink(host.root, `${host.root}/proc/${pid}/root`);
  for (const [each, id] of [
    [1, 1],
    [pid, network],
  ]) {
    if (await mkdir(`${host.root}/proc/${each}/ns`, { recursive: true })) {
      await symlink(`net:[${id}]`, `${host.root}/proc/${each}/ns/net`);
    }
  }
}

/** The fields are those that Docker 20.10 writes. */
export const describeDocker = (name: string, args: readonly string[], config = {}, hostConfig = {}) => ({
  [`/var/lib/docker/containers/id-${name}/config.v2.json`]: JSON.stringify({
    State: { Pid: 0 },
    Name: `/${name}`,
    Path: '/usr/local/bin/etcd',
    Args: args,
    Config: { Image: 'quay.io/coreos/etcd:v3.5.21', Env: ['ETCD_NAME=m1'] },
    NetworkSettings: { Ports: null },
    LogPath: `/logs/${name}-json.log`,
    MountPoints: { '/data': { Source: '', Name: name, Driver: 'local' }, '/tls': { Source: '/srv/tls' } },
    ...config,
  }),
  [`/var/lib/docker/containers/id-${name}/hostconfig.json`]: JSON.stringify({
    AutoRemove: false,
    NetworkMode: 'app_default',
    LogConfig: { Type: 'json-file' },
    PortBindings: { '2379/tcp': [{ HostIp: '', HostPort: '12379' }] },
    ...hostConfig,
  }),
});
