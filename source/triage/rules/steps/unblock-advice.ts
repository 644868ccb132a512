import { type HostCommand, hostCommand } from '../../../messages/typed-command.js';
import type { BlockingChain, BlockingRule, InputFilter } from '../../evidence/network/firewall.js';
import type { MemberAccess } from '../../evidence/peers/evidence.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { adviseOpening, savingSteps } from './firewall-advice.js';

/** Lets this host's connections to the members pass, and then their connections to this host. */
export function adviseUnblocking(rules: readonly BlockingRule[], access: MemberAccess): Advice {
  const ports = [...new Set([...access.ports, ...rules.map(({ port }) => port)])];
  const blocked = rules.flatMap(({ address, chains }) => chains.map((chain) => ({ address, chain })));
  const commands = [...Map.groupBy(blocked, ({ chain }) => JSON.stringify(chain)).values()].flatMap(
    (group) => {
      const addresses = [...new Set(group.map(({ address }) => address))];
      return group.slice(0, 1).flatMap(({ chain }) => passChain(chain, addresses, { ...access, ports }));
    },
  );
  const tools = new Set(blocked.flatMap(({ chain }) => (isPanicMode(chain) ? [] : chain.tool)));
  const unsaved = [...tools].filter((tool) => !access.filters.some((filter) => filter.tool === tool));
  return joinAdvice(
    buildStep(
      "let this host's connections to the other members, and their replies, pass its firewall",
      ...new Map(commands.map((command) => [command.words.join(' '), command])).values(),
    ),
    ...unsaved.map((tool) => savingSteps[tool]),
    adviseOpening(access, 'each host'),
  );
}

const isPanicMode = ({ table }: BlockingChain): boolean => table === 'firewalld_policy_drop';

function passChain(
  chain: BlockingChain,
  addresses: readonly string[],
  access: MemberAccess,
): readonly HostCommand[] {
  const { ports, filters } = access;
  const isOutgoing = chain.direction === 'outgoing';
  // The chain also sees the connections that the other members open.
  const sides = filters.some((filter) => isSameChain(filter, chain)) ? ['sport'] : ['dport', 'sport'];
  switch (chain.tool) {
    case 'ufw':
      return addresses.map((address) =>
        hostCommand('ufw', 'prepend', 'allow', 'out', 'proto', 'tcp', 'to', address, 'port', ports.join()),
      );
    case 'firewalld':
      return passFirewalld(chain, addresses, ports);
    case 'iptables':
      return sides.map((side) =>
        hostCommand(
          chain.program,
          ...(chain.table === 'filter' ? [] : ['-t', chain.table]),
          ...['-I', chain.base, isOutgoing ? '-d' : '-s', addresses.join(), '-p', 'tcp'],
          ...(side === 'sport' ? ['--tcp-flags', 'ACK', 'ACK'] : []),
          ...['-m', 'multiport', `--${side}s`, ports.join(), '-j', 'ACCEPT'],
        ),
      );
    case 'nftables': {
      const members = `${chain.protocol} ${isOutgoing ? 'daddr' : 'saddr'} { ${addresses.join(', ')} }`;
      return sides.map((side) => {
        const rule = `${members} tcp ${side} { ${ports.join(', ')} }${side === 'sport' ? ' tcp flags ack' : ''} accept`;
        return hostCommand('nft', 'insert', 'rule', chain.family, chain.table, chain.base, rule);
      });
    }
  }
}

/** True if `adviseOpening` opens the ports in this chain. */
function isSameChain(
  filter: InputFilter,
  { program, protocol, family, table, base }: BlockingChain,
): boolean {
  if (filter.tool === 'nftables') {
    return filter.family === protocol && filter.chain.join() === [family, table, base].join();
  }
  return (
    filter.tool === 'iptables' &&
    program === `${filter.family}tables` &&
    `${table} ${base}` === 'filter INPUT'
  );
}

/** firewalld accepts all replies, and only its policies and its panic mode discard outgoing packets. */
function passFirewalld(
  chain: BlockingChain,
  addresses: readonly string[],
  ports: readonly number[],
): readonly HostCommand[] {
  if (isPanicMode(chain)) {
    return [hostCommand('firewall-cmd', '--panic-off')];
  }
  const [, policy] = /^filter_OUT_policy_(.+?)(?:_pre|_deny|_post)?$/u.exec(chain.name) ?? [];
  if (policy === undefined) {
    return [hostCommand('firewall-cmd', '--list-all-policies')];
  }
  const head = `rule priority=-32768 family=${chain.protocol === 'ip6' ? 'ipv6' : 'ipv4'}`;
  return addresses.map((address) =>
    hostCommand(
      'firewall-cmd',
      `--policy=${policy}`,
      ...ports.flatMap((port) => [
        '--add-rich-rule',
        `${head} destination address=${address} port port=${port} protocol=tcp accept`,
      ]),
    ),
  );
}
