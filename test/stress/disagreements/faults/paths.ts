/** All settings are right, and the path between two members is changed. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import type { Machine } from '../../game-day/cluster.js';
import { gameAddress } from '../../game-day/hosts/network.js';
import type { Layout } from '../../game-day/layouts/layout.js';
import type { Stage } from '../stage.js';
import { type Disagreement, hasTls } from './disagreement.js';

const blocked =
  /firewall|\bdrop|\bblock|silent|time[sd]? ?out|(?:cannot|not) (?:reach|connect)|unreachable|no route/iu;
const filters = /firewall|\bnft|iptables|security group/iu;
const resolver = /\/etc\/hosts|\bDNS\b|resol/iu;
const translation = new RegExp(String.raw`\bS?NAT\b|masquerad|source address|translat|${gameAddress}`, 'iu');

const alwaysIgnored = { ignoredAt: ['founding', 'join', 'later'], kind: /$^/u, correction: /$^/u } as const;

/** The game adds a member that joins under its address. */
const takesNames = ({ growsFromOne }: Layout): boolean => !growsFromOne;

/** Adds a chain to the seed's own bridge, where no host can read it. */
function filterNetwork(stage: Stage, family: string, chain: string): void {
  execFileSync('nft', [`table ${family} network { chain rules { ${chain}; }; }`]);
  stage.onCorrection(() => void execFileSync('nft', ['flush ruleset']));
}

/**
 * A running odd member is stopped meanwhile. Since 3.5, etcd needs minutes to notice that an open stream is dead, and
 * the truth would lag as long.
 */
async function dropCalls(
  stage: Stage,
  calls: readonly (readonly [from: Machine, to: Machine])[],
): Promise<void> {
  const rules = calls.map(
    ([from, to]) => `ip saddr ${from.host.address} ip daddr ${to.host.address} tcp dport 2380 drop`,
  );
  const drop = (): void =>
    filterNetwork(stage, 'bridge', `type filter hook forward priority 0; ${rules.join('; ')}`);
  await (stage.moment === 'later' ? stage.restartOdd(drop) : drop());
}

function translateSource(stage: Stage): void {
  for (const setting of ['bridge/bridge-nf-call-iptables', 'ipv4/ip_forward']) {
    writeFileSync(`/proc/sys/net/${setting}`, '1');
  }
  const rule = `ip saddr ${stage.odd.host.address} tcp dport 2380 snat to ${gameAddress}`;
  filterNetwork(stage, 'ip', `type nat hook postrouting priority 100; ${rule}`);
}

async function filterInput(stage: Stage, rules: string): Promise<void> {
  const { host } = stage.odd;
  await host.run(`nft 'table inet filter { chain input { type filter hook input priority 0; ${rules}; }; }'`);
  stage.onCorrection(() => host.run('nft flush ruleset'));
}

/** Replaces the partner's line in the odd member's /etc/hosts. */
function resolvePartner(stage: Stage, line: string): void {
  const { name, address } = stage.partner.host;
  const hosts = stage.odd.host.read('/etc/hosts');
  stage.write(stage.odd, '/etc/hosts', hosts.replace(`${address} ${name}\n`, line));
}

export const pathFaults: readonly Disagreement[] = [
  {
    name: 'dropped-one-way',
    cause: (stage) => dropCalls(stage, [[stage.odd, stage.partner]]),
    needsNoRestart: true,
    isHiddenFromCallee: true,
    kind: blocked,
    correction: filters,
  },
  {
    name: 'dropped-both-ways',
    cause: (stage) =>
      dropCalls(stage, [
        [stage.odd, stage.partner],
        [stage.partner, stage.odd],
      ]),
    needsNoRestart: true,
    kind: blocked,
    correction: filters,
  },
  {
    name: 'firewall-rejects-one-peer',
    cause: (stage) =>
      filterInput(stage, `ip saddr ${stage.partner.host.address} tcp dport 2380 reject with tcp reset`),
    needsNoRestart: true,
    kind: /firewall|reject|refuse/iu,
    correction: filters,
  },
  {
    name: 'firewall-drops-peer-port',
    cause: (stage) => filterInput(stage, 'iif != lo tcp dport 2380 drop'),
    kind: blocked,
    correction: filters,
  },
  {
    name: 'firewall-drops-replies',
    // The game's address stands for the operator's SSH connection.
    cause: (stage) => filterInput(stage, `policy drop; iif lo accept; ip saddr ${gameAddress} accept`),
    looksLost: true,
    kind: blocked,
    correction: filters,
  },
  {
    name: 'source-nat',
    fits: hasTls,
    cause: translateSource,
    kind: new RegExp(`${translation.source}|hangs up|clos|reject|refuse`, 'iu'),
    correction: translation,
  },
  {
    name: 'name-does-not-resolve',
    fits: takesNames,
    usesNames: true,
    cause: (stage) => resolvePartner(stage, ''),
    isHiddenFromCallee: true,
    kind: /resol|unknown name|\bDNS\b|no such host/iu,
    correction: resolver,
  },
  {
    name: 'name-resolves-to-third-member',
    fits: takesNames,
    usesNames: true,
    cause: (stage) => resolvePartner(stage, `${stage.third.host.address} ${stage.partner.host.name}\n`),
    isHiddenFromCallee: true,
    kind: /resol|\bDNS\b|\/etc\/hosts|another member/iu,
    correction: resolver,
  },
  {
    name: 'source-nat-without-tls',
    fits: (layout) => !hasTls(layout),
    cause: translateSource,
    ...alwaysIgnored,
  },
  { name: 'no-change', cause: () => undefined, needsNoRestart: true, ...alwaysIgnored },
];
