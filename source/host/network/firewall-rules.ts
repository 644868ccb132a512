/** Finds the places where a firewall can discard incoming packets, in the output of its tools. */

import { BlockList, isIP } from 'node:net';

/** Every node of Kubernetes has such chains and tables, which do not make a firewall. */
const ofKubernetes = /^(?:kube|cali|cilium)/iu;

/** @param saved the output of `iptables-save` */
export function hasInputFilter(saved: string): boolean {
  const table = /^\*filter$.*?^COMMIT$/msu.exec(saved)?.[0] ?? '';
  const rules = Map.groupBy(table.matchAll(/^-A (\S+) (?:.* )?-[jg] (\S+)/gmu), ([, chain]) => chain);
  const reached = new Set(['INPUT']);
  for (const chain of reached) {
    for (const [, , target = ''] of rules.get(chain) ?? []) {
      if (!ofKubernetes.test(target)) {
        reached.add(target);
      }
    }
  }
  return /^:INPUT DROP/mu.test(table) || reached.has('DROP') || reached.has('REJECT');
}

export interface InputChain {
  readonly family: string;
  readonly table: string;
  readonly chain: string;
}

/** A container may bring its own iptables, so the host need not have the program. */
const writtenByIptables = /\bxt[ _]|\bchain (?:KUBE-|DOCKER)/u;

/**
 * Lists the input chains of all tables that discard packets, because a packet must pass each of them. The chains of
 * iptables are left out, because iptables cannot read a table any more once it has a rule of nft.
 * @param ruleset the output of `nft list ruleset`
 * @param saved the output of `iptables-save`, if it reads the tables of nftables
 */
export function listInputChains(ruleset: string, saved = ''): readonly InputChain[] {
  const tables = [...ruleset.matchAll(/^table (ip6?|inet) (\w[\w.-]*) \{$(.*?)^\}/gmsu)];
  return tables.flatMap(([, family = '', table = '', body = '']) => {
    if (ofKubernetes.test(table) || !/\s(?:drop|reject)\b/u.test(body)) {
      return [];
    }
    const chains = body.matchAll(/chain (\w[\w.-]*) \{\s+(?:comment .*\s+)?type filter hook input /gu);
    const isOfIptables =
      family !== 'inet' && (saved.split('\n').includes(`*${table}`) || writtenByIptables.test(body));
    return [...chains]
      .map(([, chain = '']) => ({ family, table, chain }))
      .filter(({ chain }) => !(isOfIptables && chain === 'INPUT'));
  });
}

/** @param zones the output of `firewall-cmd --list-all-zones` */
export const hasDenyingRule = (zones: string): boolean => /^\s*rule .* (?:reject|drop)\b/mu.test(zones);

/**
 * Finds the zone of firewalld for packets from an address. Undefined for the default zone.
 * @param zones the output of `firewall-cmd --get-active-zones`
 */
export function findZone(zones: string, address: string, device: string | undefined): string | undefined {
  const bindings = [...zones.matchAll(/^([\w-]+).*((?:\n .*)*)/gmu)].flatMap(([, zone, lines = '']) =>
    lines.split(/\s+/u).map((bound) => ({ zone, bound })),
  );
  const bySource = bindings.find(({ bound }) => isInSubnet(address, bound));
  return (bySource ?? bindings.find(({ bound }) => bound === device))?.zone;
}

function isInSubnet(address: string, subnet: string): boolean {
  const [family, bits] = isIP(address) === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const);
  const [network = '', length = bits] = subnet.split('/');
  const list = new BlockList();
  if (isIP(network) === isIP(address) && Number(length) <= bits) {
    list.addSubnet(network, Number(length), family);
  }
  return list.check(address, family);
}
