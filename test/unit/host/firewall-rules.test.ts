import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findZone,
  hasDenyingRule,
  hasInputFilter,
  listInputChains,
} from '../../../source/host/network/firewall-rules.js';

test('iptables is a firewall only if INPUT leads to a rule that discards, outside the chains of Kubernetes', () => {
  const judge = (...lines: readonly string[]) => hasInputFilter(['*filter', ...lines, 'COMMIT'].join('\n'));
  assert.equal(judge(':INPUT DROP [0:0]'), true);
  assert.equal(judge('-A INPUT -j site', '-A site -p tcp -j REJECT --reject-with tcp-reset'), true);
  assert.equal(judge(':INPUT ACCEPT [0:0]', ':FORWARD DROP [0:0]', '-A FORWARD -j DROP'), false);
  assert.equal(judge('-A INPUT -j KUBE-FIREWALL', '-A KUBE-FIREWALL -d 127.0.0.0/8 -j DROP'), false);
});

test('each table of nftables that discards has its input chains listed', () => {
  const table = (name: string, hook: string, policy: string) =>
    `table ${name} {\n\tchain c {\n\t\ttype filter hook ${hook} priority filter; policy ${policy};\n\t}\n}\n`;
  const ruleset = [
    table('inet site', 'input', 'drop'),
    table('inet open', 'input', 'accept'),
    table('ip router', 'forward', 'drop'),
    table('ip kube-proxy', 'input', 'drop'),
    table('ip6 second', 'input', 'drop'),
  ];
  assert.deepEqual(listInputChains(ruleset.join('')), [
    { family: 'inet', table: 'site', chain: 'c' },
    { family: 'ip6', table: 'second', chain: 'c' },
  ]);
});

test('the chain INPUT belongs to nft unless iptables can read its table, or has written it', () => {
  const count = (rules: string, saved?: string) =>
    listInputChains(
      `table ip filter {\n\tchain INPUT {\n\t\ttype filter hook input priority filter; policy drop;\n${rules}\n\t}\n}\n`,
      saved,
    ).length;
  assert.equal(count('iif "lo" accept'), 1);
  assert.equal(count('iif "lo" accept', "# Table `filter' is incompatible, use 'nft' tool.\n"), 1);
  assert.equal(count('', '*filter\n:INPUT DROP [0:0]\nCOMMIT\n'), 0);
  assert.equal(count('xt match "conntrack" counter accept'), 0);
  assert.equal(count('\t}\n\tchain KUBE-FIREWALL {'), 0);
});

test('firewalld denies before it accepts only if a rich rule rejects or drops', () => {
  const zone = (action: string) =>
    `drop\n  target: DROP\n  rich rules: \n\trule family="ipv4" source address="10.0.0.0/8" ${action}\n`;
  assert.deepEqual(['accept', 'reject', 'drop'].map(zone).map(hasDenyingRule), [false, true, true]);
});

test('in firewalld, the zone of a source comes before the zone of the interface', () => {
  const zones = 'public (default)\n  interfaces: eth0 eth1\nwork\n  sources: 10.1.0.0/16 fd00::1 ipset:a\n';
  assert.equal(findZone(zones, '10.1.2.3', 'eth0'), 'work');
  assert.equal(findZone(zones, 'fd00::1', 'eth0'), 'work');
  assert.equal(findZone(zones, '10.2.2.3', 'eth1'), 'public');
  assert.equal(findZone(zones, '10.2.2.3', 'eth2'), undefined);
});
