import { formatList } from '../../../base/text/format-list.js';
import { isIpv6 } from '../../../host/network/address-syntax.js';
import type { HostCommand } from '../../../messages/typed-command.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { InputFilter } from '../../evidence/network/firewall.js';
import { type Firewall, listings } from '../../evidence/network/firewall.js';
import type { MemberAccess } from '../../evidence/peers/evidence.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';

export function formatPorts(ports: readonly number[]): string {
  const distinct = [...new Set(ports)].sort((one, other) => one - other);
  return `${distinct.length === 1 ? 'port' : 'ports'} ${formatList(distinct.map(String))}`;
}

/** ufw saves each rule by itself. */
export const savingSteps = {
  firewalld: 'add the rules again with --permanent, or the next reload of firewalld removes them',
  ufw: undefined,
  nftables: 'add the rule to the file that nftables loads at boot',
  iptables: 'add the rule to the file that iptables loads at boot',
} as const;

/** @param hosts such as `this host` */
export function adviseOpening({ ports, filters }: MemberAccess, hosts: string): Advice {
  const tools = [...new Set(filters.map(({ tool }) => tool))];
  const here = tools.length === 0 ? '' : `. This host uses ${formatList(tools)}`;
  return joinAdvice(
    buildStep(
      `open TCP ${formatPorts(ports)} for all members in the firewall and the security group of ${hosts}. The members then reconnect without a restart${here}`,
      ...filters.map((filter) => openPortsCommand(filter, ports)),
    ),
    ...tools.map((tool) => savingSteps[tool]),
    'if clients such as API servers run on other hosts, open the client port for their addresses too',
  );
}

function openPortsCommand(filter: InputFilter, ports: readonly number[]): HostCommand {
  switch (filter.tool) {
    case 'ufw': {
      const match = ['proto', 'tcp', 'from', filter.source, 'to', 'any', 'port', ports.join()];
      return hostCommand('ufw', 'prepend', 'allow', ...match);
    }
    case 'firewalld': {
      const { source, zone, mayDeny } = filter;
      // Without a priority, the rules that deny come first. firewalld before 0.7 refuses a priority.
      const head = mayDeny ? 'rule priority=-32768' : 'rule';
      const [first = 0, second] = ports;
      const ranges = ports.length === 2 && second === first + 1 ? [ports.join('-')] : ports;
      const rules = ranges.flatMap((range) => [
        '--add-rich-rule',
        `${head} family=${isIpv6(source) ? 'ipv6' : 'ipv4'} source address=${source} port port=${range} protocol=tcp accept`,
      ]);
      return hostCommand('firewall-cmd', ...(zone ? [`--zone=${zone}`] : []), ...rules);
    }
    case 'iptables': {
      const match = ['-s', filter.sources.join(), '-p', 'tcp', '-m', 'multiport', '--dports', ports.join()];
      return hostCommand(`${filter.family}tables`, '-I', 'INPUT', ...match, '-j', 'ACCEPT');
    }
    case 'nftables': {
      const rule = `${filter.family} saddr { ${filter.sources.join(', ')} } tcp dport { ${ports.join(', ')} } accept`;
      return hostCommand('nft', 'insert', 'rule', ...filter.chain, rule);
    }
  }
}

/** @param port such as `TCP port 2379` */
export const adviseFirewall = (tools: readonly Firewall[] = [], port = 'this port') => ({
  next: `find the rule of ${tools.join(' or ') || 'the firewall'} that blocks ${port}, and remove it`,
  commands: tools.map((tool) => hostCommand(...listings[tool])),
});
