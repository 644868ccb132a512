import { readEnvironment } from '../../../base/current-run.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostFiles } from '../../../host/host-files.js';
import { readKernelFile } from '../../../host/kernel-files.js';
import { canonicalHost, isIpv6 } from '../../../host/network/address-syntax.js';
import { parseIptables, parseNftables, type Table } from '../../../host/network/packet-filter/listings.js';
import { mergeListings } from '../../../host/network/packet-filter/merge-listings.js';
import { type Discard, traceConnection } from '../../../host/network/packet-filter/trace-connection.js';
import { isThisMachine, readOutput } from '../../../host/programs.js';
import type { BlockingChain, BlockingRule, Firewall } from '../../evidence/network/firewall.js';

const timeoutMs = 3_000;
const ruleLengthMax = 100;
const read = async (...command: readonly string[]): Promise<string> =>
  (await readOutput(command, readEnvironment(), timeoutMs)) ?? '';

/**
 * Finds for each target the rule of this host that certainly discards a TCP connection to it, or the replies. Undefined
 * in any doubt, and for an address of this host. Never rejects.
 * @param targets IP addresses to which a connection has failed
 */
export async function findBlockingRules(
  host: HostFiles,
  targets: readonly { readonly address: string; readonly port: number }[],
): Promise<readonly (BlockingRule | undefined)[]> {
  try {
    if (targets.length === 0 || !(await isThisMachine(host))) {
      return targets.map(() => undefined);
    }
    const tables = await readTables(targets.map(({ address }) => canonicalHost(address)));
    return await Promise.all(
      targets.map(({ address, port }) => findRule(tables, canonicalHost(address), port)),
    );
  } catch {
    return targets.map(() => undefined);
  }
}

async function findRule(
  tables: readonly Table[],
  address: string,
  port: number,
): Promise<BlockingRule | undefined> {
  const [route, range] = await Promise.all([
    read('ip', 'route', 'get', address),
    readKernelFile('/proc/sys/net/ipv4/ip_local_port_range'),
  ]);
  const [, device, source] = / dev (\S+) (?:.* )?src (\S+)/u.exec(route) ?? [];
  if (device === undefined || source === undefined || device === 'lo') {
    return undefined;
  }
  const [lowest = 1, highest = 65_535] = range.match(/\d+/gu)?.map(Number) ?? [];
  const discards = traceConnection(
    tables,
    { address: source, ports: [lowest, highest], type: 'local', device: '' },
    { address, ports: [port, port], type: 'unicast', device },
  );
  const [first] = discards;
  const chains = discards.map((discard) => locateChain(discard, address));
  return (
    first && {
      tool: findTool(first),
      direction: first.direction,
      rule: describe(first),
      address,
      port,
      chains,
    }
  );
}

async function readTables(addresses: readonly string[]): Promise<readonly Table[]> {
  const programs = new Set(addresses.map((address) => (isIpv6(address) ? 'ip6tables' : 'iptables')));
  const [ruleset, saved] = await Promise.all([
    read('nft', 'list', 'ruleset'),
    Promise.all([...programs].map(readIptables)),
  ]);
  const shared = saved.flatMap(({ others }) => others);
  return [...mergeListings(parseNftables(ruleset), shared), ...saved.flatMap(({ legacy }) => legacy)];
}

/** The kernel applies the tables of both variants of iptables. The plain name stands for either. */
async function readIptables(program: string): Promise<Record<'legacy' | 'others', readonly Table[]>> {
  const [plain = '', legacy = '', nft = ''] = await Promise.all(
    ['', '-legacy', '-nft'].map(async (variant) =>
      (await read(`${program}${variant}-save`)).replace(/^#.*\n| \[\d+:\d+\]$/gmu, ''),
    ),
  );
  const parse = (saved: string, variant: string) =>
    parseIptables(saved, saved === plain ? program : program + variant);
  return { legacy: parse(legacy, '-legacy'), others: parse(nft || (plain === legacy ? '' : plain), '-nft') };
}

function findTool({ table, chain, rule, direction }: Discard): Firewall {
  if (table.program === 'nft') {
    return table.name.startsWith('firewalld') ? 'firewalld' : 'nftables';
  }
  // A rule of ufw helps only against what comes after the rules of ufw.
  const isAfterUfw = rule === undefined || /^ufw6?-(?:user|after|reject)-/u.test(chain);
  const hasUfw = table.chains.some(({ name }) => /^ufw6?-user-output$/u.test(name));
  return direction === 'outgoing' && hasUfw && isAfterUfw ? 'ufw' : 'iptables';
}

function locateChain(discard: Discard, address: string): BlockingChain {
  const {
    direction,
    base,
    chain,
    table: { program, family, name },
  } = discard;
  const protocol = isIpv6(address) ? 'ip6' : 'ip';
  return { tool: findTool(discard), direction, protocol, program, family, table: name, base, name: chain };
}

function describe({ table, chain, rule }: Discard): string {
  const place = `chain ${chain} of ${table.program === 'nft' ? table.family : table.program} ${table.name}`;
  if (rule === undefined) {
    return safeText(`${place} has the policy drop`);
  }
  const short = rule.length > ruleLengthMax ? `${rule.slice(0, ruleLengthMax)}…` : rule;
  return safeText(`${place} has the rule '${short}'`);
}
