/** The operator's own machine. Another cluster, the bystander, listens at its default address. */

import { encode, Gateway } from '../checks/gateway.js';
import { createHost, insist, type Machine, requireEtcd } from '../cluster.js';
import { unitLayout } from '../layouts/debian.js';
import type { Scenario } from '../scenario.js';
import { loginFlags, password, passwordPath } from './login.js';
import { openTunnel } from './tunnel.js';

const hostNumber = 200;

export interface Laptop extends Machine {
  /** The flags that lead from here to the broken cluster. */
  readonly flags: readonly string[];
  /** The assignments that the operator types in front of each own command. They are not exported. */
  readonly variables: readonly string[];
}

/** The bystander has a history to compact and a lease to revoke, so that a stray command finds work. */
async function startBystander(program: string): Promise<Machine> {
  const etcd = requireEtcd('3.5');
  const mounts = { ...unitLayout.listMounts(etcd), '/usr/local/bin/etcdctl': etcd.etcdctl };
  const host = await createHost(hostNumber, mounts, program, 'laptop');
  const setup = { etcd, cluster: [host], first: host, takesSnapshots: false, isJoining: false };
  const supervisor = await unitLayout.install(host, setup);
  const gateway = new Gateway(host.address, undefined);
  supervisor.boot();
  await insist('the start of the bystander', () => gateway.call('lease/grant', { TTL: 86_400 }));
  for (let count = 0; count < 20; count++) {
    await insist('a write to the bystander', () => gateway.call('kv/put', { key: encode('/bystander') }));
  }
  return { host, supervisor, gateway, isLearner: false };
}

/** @param own the host whose client certificate the operator has copied */
export async function setUpLaptop(
  { place, layout, login, dice }: Scenario,
  program: string,
  machines: readonly Machine[],
  own: Machine,
): Promise<Laptop> {
  const machine = await startBystander(program);
  const { host } = machine;
  host.write(passwordPath, password);
  const tlsFiles = Object.entries(layout.readCertificate?.(own.host) ?? {}).map(([name, content]) => {
    host.write(`/root/${name}.pem`, content, 0o600);
    return { name: name === 'ca' ? 'cacert' : name, value: `/root/${name}.pem` };
  });
  const addresses =
    place === 'tunnel'
      ? [await openTunnel(host, dice.pick(machines.filter((each) => each.host.link !== 'gone')).host)]
      : machines.filter(({ isLearner }) => !isLearner).map((each) => `${each.host.address}:2379`);
  const endpoints = addresses.map((address) => `${layout.scheme}://${address}`);
  const settings = [{ name: 'endpoints', value: endpoints.join() }, ...tlsFiles];
  if (place === 'variables') {
    const variables = settings.map(({ name, value }) => `ETCDCTL_${name.toUpperCase()}=${value}`);
    return { ...machine, variables, flags: loginFlags[login] };
  }
  const flags = [...settings.map(({ name, value }) => `--${name}=${value}`), ...loginFlags[login]];
  if (place === 'tunnel') {
    return { ...machine, variables: [], flags };
  }
  await host.run(`etcdscope context save prod ${flags.join(' ')}`);
  return { ...machine, variables: [], flags: ['--context=prod'] };
}
