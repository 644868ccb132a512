/** Builds the hosts of a scenario, and starts a healthy cluster on them. */

import { basename, dirname } from 'node:path';
import { type EtcdBinaries, type EtcdVersion, findEtcd } from '../../support/etcd/etcd-binaries.js';
import { encode, Gateway } from './checks/gateway.js';
import type { Fault } from './faults/fault.js';
import { Host } from './hosts/host.js';
import { createBridge, plugIn } from './hosts/network.js';
import type { Supervisor } from './hosts/supervisor.js';
import type { Setup } from './layouts/layout.js';
import { waitUntil } from './limits.js';
import { password, passwordPath } from './places/login.js';
import type { Scenario } from './scenario.js';

const setupLimitMs = 60_000;

/** Stands in for a block device: it keeps its files while the data directory is not mounted. */
const dataDisk = '/dev/vdb';

/** A host with its etcd. */
export interface Machine {
  readonly host: Host;
  readonly supervisor: Supervisor;
  readonly gateway: Gateway;
  /** True if the member was a learner when the faults began. */
  readonly isLearner: boolean;
}

export async function createHost(
  number: number,
  mounts: Record<string, string>,
  program: string,
  name = `m${number}`,
): Promise<Host> {
  const host = await Host.create(number, name, {
    ...mounts,
    '/usr/local/bin/node': process.execPath,
    '/opt/etcdscope': dirname(program),
  });
  await plugIn(host);
  await host.run(`ln -s '/opt/etcdscope/${basename(program)}' /usr/local/bin/etcdscope`);
  return host;
}

export function requireEtcd(version: EtcdVersion): EtcdBinaries {
  const etcd = findEtcd(version);
  if (etcd === undefined) {
    throw new Error(`etcd ${version} is not installed; scripts/build-etcd.sh builds it`);
  }
  return etcd;
}

type ClusterShape = Pick<
  Scenario,
  'layout' | 'version' | 'voters' | 'hasLearner' | 'isDataMounted' | 'takesSnapshots'
> &
  Pick<Setup, 'flags'> &
  Pick<Fault, 'unstarted'>;

/** Creates the machines and adds them to `machines` one by one, so that a failure can show their logs. */
export async function startCluster(
  shape: ClusterShape,
  program: string,
  machines: Machine[],
  prepare?: (host: Host) => Promise<void> | undefined,
): Promise<void> {
  const { layout, version, voters, hasLearner, isDataMounted, takesSnapshots, unstarted, flags = {} } = shape;
  const etcd = requireEtcd(version);
  await createBridge();
  const mounts = { ...layout.listMounts(etcd), '/usr/local/bin/etcdctl': etcd.etcdctl };
  const hosts = await Promise.all(
    Array.from({ length: voters + Number(hasLearner) }, (_, index) => createHost(index + 1, mounts, program)),
  );
  const founders = layout.growsFromOne ? 1 : voters - Number(unstarted === 'last voter');
  for (const [index, host] of hosts.entries()) {
    if (isDataMounted) {
      const path = layout.dataDirectory;
      await host.run(
        `mkdir -p ${path} ${dataDisk}; mount -t tmpfs -o mode=700 data ${dataDisk}; mkdir -m 700 ${dataDisk}/lost+found
        echo '${dataDisk} ${path} none bind,nofail 0 0' >>/etc/fstab; mount ${path}`,
      );
    }
    const cluster = hosts.slice(0, Math.max(founders, index + 1));
    const setup = {
      etcd,
      cluster,
      takesSnapshots,
      flags,
      isJoining: index >= founders,
      first: hosts[0] ?? host,
    };
    const supervisor = await layout.install(host, setup);
    await prepare?.(host);
    machines.push({
      host,
      supervisor,
      gateway: new Gateway(host.address, layout.readCertificate?.(host)),
      isLearner: index >= voters,
    });
  }
  if (unstarted === 'all') {
    return;
  }
  for (const { supervisor } of machines.slice(0, founders)) {
    supervisor.boot();
  }
  const started = unstarted === 'last voter' ? machines.slice(0, voters - 1) : machines;
  for (const [index, machine] of started.entries()) {
    await (index < founders ? awaitStart(machine) : join(machine, machines[0] ?? machine, layout.scheme));
  }
}

/** Enables authentication. The login tells the result, because a request that timed out may have been applied. */
export async function requireLogin(machines: readonly Machine[]): Promise<void> {
  const user = { name: 'root', password };
  const first = machines[0]?.gateway;
  await insist('enabling authentication', async () => {
    await first?.call('auth/user/add', user);
    await first?.call('auth/role/add', { name: 'root' });
    await first?.call('auth/user/grant', { user: 'root', role: 'root' });
    await first?.call('auth/enable', {});
    return first?.call('auth/authenticate', user);
  });
  for (const { host, gateway } of machines) {
    host.write(passwordPath, password);
    gateway.user = user;
  }
}

export async function insist<T>(what: string, attempt: () => Promise<T | undefined>): Promise<T> {
  let result: T | undefined;
  await waitUntil(setupLimitMs, async () => {
    result = await attempt();
    return result !== undefined;
  });
  if (result === undefined) {
    throw new Error(`${what} failed`);
  }
  return result;
}

const awaitStart = ({ host, gateway, isLearner }: Machine): Promise<unknown> =>
  insist(`the start of ${host.name}`, () =>
    gateway.call('kv/range', { key: encode('/'), serializable: isLearner }),
  );

/** etcd refuses a new member until the others have been connected for 5 s. */
async function join(machine: Machine, { gateway }: Machine, scheme: string): Promise<void> {
  const { name, address } = machine.host;
  const request = { peerURLs: [`${scheme}://${address}:2380`], isLearner: true };
  const findLearner = async () =>
    (await gateway.call('cluster/member/list', {}))?.members.find((each) => each.isLearner);
  // The member list tells the result, because a request that timed out may have been applied.
  const { ID } = await insist(`adding ${name}`, () =>
    gateway.call('cluster/member/add', request).then(findLearner),
  );
  await insist(`the start of ${name}`, async () => {
    // The start fails while another member does not know of the new one yet.
    machine.supervisor.boot();
    return machine.gateway.call('kv/range', { key: encode('/'), serializable: true });
  });
  if (!machine.isLearner) {
    await insist(`promoting ${name}`, async () => {
      await gateway.call('cluster/member/promote', { ID });
      return machine.gateway.call('kv/range', { key: encode('/') });
    });
  }
}
