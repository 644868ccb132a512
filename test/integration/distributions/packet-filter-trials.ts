/** Runs in a network namespace of its own. Compares what is claimed of each rule set with what the kernel does. */

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { connectPort } from '../../../source/host/network/connect-port.js';
import { findBlockingRules } from '../../../source/triage/collect/network/blocking-rule.js';
import { listInputFilters } from '../../../source/triage/collect/network/input-filters.js';
import { adviseUnblocking } from '../../../source/triage/rules/steps/unblock-advice.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';
import { commonFirewalls, generateIptables, generateNftables } from './packet-filter-rules.js';

const run = promisify(execFile);
const shell = (lines: string) => run('bash', ['-c', lines]);
assert.equal((await shell('ip -oneline address')).stdout, '', 'the network namespace is not new');

const serve = `for (const port of [2379, 2380]) net.createServer((each) => each.destroy()).listen(port);
  process.stdin.on('end', process.exit).resume(); console.log()`;
const peer = spawn('unshare', ['-n', process.execPath, '-e', serve], { stdio: ['pipe', 'pipe', 'inherit'] });
await once(peer.stdout, 'data');
const onPeer = `nsenter -t ${peer.pid} -n`;
// With fixed neighbors, no connection fails only because a rule drops neighbor discovery.
const configure = (own: number, other: number) => `ip link set lo up
  ip link set eth0 address 02:00:00:00:00:0${own} up
  ip address add 10.9.0.${own}/24 dev eth0; ip address add fd00::${own}/64 dev eth0 nodad
  for to in 10.9.0.${other} fd00::${other}; do ip neighbor add $to lladdr 02:00:00:00:00:0${other} dev eth0; done`;
await shell(`set -e; ip link add eth0 type veth peer name eth0 netns ${peer.pid}; ip link add eth1 type veth
  ${configure(1, 2)}; ip address add 10.9.0.7/24 dev eth0; ${onPeer} sh -ec '${configure(2, 1)}'`);
createServer((each) => each.destroy())
  .listen(2380)
  .unref();

const host = machineHostFiles('/');
const targets = ['10.9.0.2', 'fd00::2'].map((address) => ({ address, port: 2380 }));
const connects = async (address: string, timeoutMs: number) =>
  (await connectPort({ host: address, port: 2380 }, timeoutMs)) === 'open';
const emptyTables = ['filter', 'mangle', 'raw', 'nat']
  .map((table) => `*${table}\n:OUTPUT ACCEPT\nCOMMIT`)
  .join('\n');
const reset = `nft flush ruleset; for ip in ip ip6; do \${ip}tables-legacy-restore <<E\n${emptyTables}\nE\ndone`;

async function judge(firewall: string) {
  await shell(`${reset}\n${firewall}\ntrue`);
  const trials = (await findBlockingRules(host, targets)).map(async (rule, at) => {
    // The kernel completes a handshake between two namespaces before `connect` returns.
    const isOpen = await connects(targets[at]?.address ?? '', 50);
    assert.ok(!(rule && isOpen), `the port is open, although ${rule?.rule}:\n${firewall}`);
    return { rule, isOpen };
  });
  return Promise.all(trials);
}

for (const [firewall, ...directions] of commonFirewalls) {
  const rules = (await judge(firewall)).map(({ rule }) => rule);
  assert.deepEqual(
    rules.map((rule) => rule?.direction),
    directions,
    firewall,
  );
  const found = rules.filter((rule) => rule !== undefined);
  const addresses = found.map(({ address }) => address);
  const access = { ports: [2379, 2380], filters: await listInputFilters(host, addresses) };
  for (const command of adviseUnblocking(found, access).commands ?? []) {
    assert.ok(command.program === 'host');
    await run(command.words[0] ?? '', command.words.slice(1));
  }
  for (const address of addresses) {
    assert.ok(await connects(address, 10_000), `the advice does not help:\n${firewall}`);
    await shell(`${onPeer} timeout 10 bash -c '</dev/tcp/${address.replace(/2$/u, '1')}/2380'`);
  }
  assert.deepEqual(await findBlockingRules(host, targets), [undefined, undefined], firewall);
}

const random = seededRandom(testSeed());
const counts = { blocked: 0, named: 0 };
for (let round = 0; round < Number(process.argv[2]); round++) {
  const generate = () => random.pick([generateNftables, generateIptables])(random);
  for (const { rule, isOpen } of await judge(
    random.chance(70) ? generate() : `${generate()}\n${generate()}`,
  )) {
    counts.blocked += Number(!isOpen);
    counts.named += Number(rule !== undefined);
  }
}
console.log(JSON.stringify(counts));
peer.stdin.end();
