import { chmod } from 'node:fs/promises';
import { Socket } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { HostTree } from './host-tree.js';

const zeros = '0'.repeat(32);

/**
 * Puts an `ip` first in PATH that prints these links as iproute2 does, and routes by default through `routed`.
 * No other host responds in that network, until `fakeOtherHosts` says so.
 * @param lines such as `eth0 192.0.2.9/24`, with `dhcp` or a label after it. `eth1 up`, `eth1 down` and `eth1 unused` have no address
 */
export async function fakeNetwork(t: TestContext, tree: HostTree, lines: readonly string[], routed = 'eth0') {
  const byLink = Map.groupBy(
    lines.map((line) => line.split(/[ /]/u)),
    ([name]) => name,
  );
  const links = [...byLink].map(([ifname, entries]) => {
    const state = entries[0]?.[1];
    return {
      ifname,
      flags: state === 'down' || state === 'unused' ? ['BROADCAST'] : ['BROADCAST', 'UP'],
      stats64: { tx: { packets: state === 'unused' ? 0 : 100 } },
      addr_info: entries
        .filter((words) => words.length > 2)
        .map(([, local, length, more = ifname]) => ({
          local,
          prefixlen: Number(length),
          ...(more === 'dhcp'
            ? { dynamic: true, valid_life_time: 3000 }
            : { label: more, valid_life_time: 4294967295 }),
        })),
    };
  });
  await tree.write({
    '/fake/ip': `#!/bin/sh\necho '${JSON.stringify(links)}'\n`,
    '/proc/net/route': [
      'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT',
      `${routed}\t00000000\t0132A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0`,
      'tun0\t00000000\t0100080A\t0003\t0\t0\t0\t00000080\t0\t0\t0\n',
    ].join('\n'),
    '/proc/net/ipv6_route': `${zeros} 00 ${zeros} 00 fe80${'0'.repeat(27)}1 00000400 00000001 00000000 00000003     ${routed}\n`,
    '/proc/sys/kernel/hostname': 'm1\n',
  });
  await chmod(join(tree.root, 'fake/ip'), 0o755);
  const before = process.env['PATH'];
  if (!before?.startsWith(tree.root)) {
    fakeOtherHosts(t, otherHosts.get(t));
    process.env['PATH'] = `${join(tree.root, 'fake')}:${before}`;
    t.after(() => {
      process.env['PATH'] = before;
    });
  }
}

const { connect } = Socket.prototype;
const otherHosts = new WeakMap<TestContext, Readonly<Record<string, number>>>();

/**
 * Keeps the connections of this process on this machine, whose real network may use the addresses of a test.
 * @param ports the port on 127.0.0.1 that stands for each address. Other addresses have no route
 */
export function fakeOtherHosts(t: TestContext, ports: Readonly<Record<string, number>> = {}) {
  if (!otherHosts.has(t)) {
    t.mock.method(Socket.prototype, 'connect', function (this: Socket, ...given: unknown[]) {
      const [options, listener] = given.flat() as [{ host?: string }, (() => void) | undefined];
      const { host = 'localhost' } = options;
      if (host === 'localhost' || host.startsWith('127.')) {
        return Reflect.apply(connect, this, given);
      }
      const port = otherHosts.get(t)?.[host];
      if (port !== undefined) {
        return Reflect.apply(connect, this, [{ ...options, host: '127.0.0.1', port }, listener]);
      }
      setImmediate(() => this.destroy(Object.assign(new Error('no route'), { code: 'EHOSTUNREACH' })));
      return Object.assign(this, { connecting: true });
    });
  }
  otherHosts.set(t, ports);
}
