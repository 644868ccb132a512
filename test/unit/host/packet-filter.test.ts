import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  parseIptables,
  parseNftables,
  type Table,
} from '../../../source/host/network/packet-filter/listings.js';
import { mergeListings } from '../../../source/host/network/packet-filter/merge-listings.js';
import { traceConnection } from '../../../source/host/network/packet-filter/trace-connection.js';

const trace = (tables: readonly Table[]) =>
  traceConnection(
    tables,
    { address: '10.9.0.1', ports: [32_768, 60_999], type: 'local', device: '' },
    { address: '10.9.0.2', ports: [2380, 2380], type: 'unicast', device: 'eth0' },
  )
    .map(({ direction, rule = 'policy' }) => `${direction}: ${rule}`)
    .join();

const block = (head: string, ...lines: readonly string[]) =>
  `\t${head} {\n${lines.map((line) => `\t\t${line}\n`).join('')}\t}\n`;
const base = (hook: string, policy: string, ...rules: readonly string[]) =>
  block(`chain ${hook}`, `type filter hook ${hook} priority filter; policy ${policy};`, ...rules);
const nft = (...blocks: readonly string[]) => trace(parseNftables(`table inet f {\n${blocks.join('\n')}}\n`));
const iptables = (...lines: readonly string[]) =>
  trace(parseIptables(['*filter', ...lines, 'COMMIT'].join('\n'), 'iptables'));

test('a firewall that admits only SSH drops the replies, unless it accepts established connections', () => {
  const onlySsh = ['iif "lo" accept', 'icmp type echo-request accept', 'tcp dport 22 accept'];
  assert.equal(nft(base('input', 'drop', ...onlySsh)), 'replies: policy');
  assert.equal(nft(base('input', 'drop', ...onlySsh, 'ct state established,related accept')), '');
  assert.equal(nft(base('input', 'drop', 'ct state vmap { invalid : drop, established : accept }')), '');
  assert.equal(nft(base('input', 'accept', 'tcp dport 2380 drop')), '');
  assert.equal(
    iptables(':INPUT DROP [0:0]', '-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT'),
    'replies: policy',
  );
  assert.equal(iptables(':INPUT DROP [0:0]', '-A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT'), '');
});

test('nothing is claimed if a rule may accept or change the packet, or only may drop it', () => {
  for (const rule of [
    'meta skuid 998 accept',
    'tcp sport 40000-50000 accept',
    'ip daddr set 10.9.0.3',
    'queue to 1',
    'ip daddr @unlisted accept',
    'meta cpu 0 jump {\n\t\t\tdrop\n\t\t}',
  ]) {
    assert.equal(nft(base('output', 'drop', rule)), '', rule);
  }
  assert.equal(nft(base('output', 'accept', 'limit rate over 5/second drop')), '');
  assert.equal(nft(base('output', 'accept', 'reject with icmpv6 admin-prohibited')), '');
  assert.equal(nft('\tflags dormant', base('output', 'drop')), '');
  assert.equal(iptables(':INPUT DROP [0:0]', '-A INPUT -m set --match-set peers src -j ACCEPT'), '');
});

test('jumps, sets and marks are followed, and comments are no rules', () => {
  const peers = block(
    'set peers',
    'type ipv4_addr',
    'elements = { 10.1.0.1, 10.2.0.0/16,\n\t\t\t     10.9.0.2 }',
  );
  const deny = block('chain deny', 'ip daddr @peers counter packets 1 bytes 60 drop comment "or accept"');
  assert.equal(nft(peers, deny, base('output', 'accept', 'jump deny')), 'outgoing: ip daddr @peers drop');
  // nft lists a comment of iptables as an empty word.
  assert.equal(nft(base('output', 'drop', ' meta l4proto tcp  tcp dport 2380 accept')), '');
  assert.equal(nft(block('chain a'), base('output', 'accept', 'goto a', 'drop')), '');
  const marked = [':INPUT DROP [0:0]', '-A INPUT -m mark --mark 0x10000/0x10000 -j ACCEPT'];
  assert.equal(iptables(...marked), 'replies: policy');
  assert.equal(iptables('-A INPUT -i eth+ -j MARK --set-xmark 0x10000/0x10000', ...marked), '');
  assert.equal(iptables(':INPUT ACCEPT [0:0]', '-A INPUT -m comment --comment "\\" -j DROP" -j ACCEPT'), '');
});

test('each rule of a table that nft and iptables both list is read from the listing that has all of it', () => {
  const merge = (listed: string, saved: string) =>
    trace(
      mergeListings(
        parseNftables(
          `table ip filter {\n${block('chain OUTPUT', 'type filter hook output priority 0;', listed)}}`,
        ),
        parseIptables(`*filter\n:OUTPUT ACCEPT [0:0]\n-A OUTPUT ${saved}\nCOMMIT`, 'iptables'),
      ),
    );
  assert.equal(merge('ip daddr { 10.1.1.1, 10.1.1.2 } drop', '-j DROP'), '');
  const saved = '-m conntrack --ctstate NEW -j REJECT';
  assert.equal(merge('xt match "conntrack" xt target "REJECT"', saved), `outgoing: ${saved}`);
});
