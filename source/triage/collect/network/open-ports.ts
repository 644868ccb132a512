/** Builds the commands that open ports in the active firewall of this host. It only reads. */

import { readEnvironment } from '../../../base/current-run.js';
import type { HostFiles } from '../../../host/host-files.js';
import { isIpv6 } from '../../../host/network/address-syntax.js';
import { readNetwork } from '../../../host/network/addresses.js';
import { findZone, hasInputFilter, listInputChains } from '../../../host/network/firewall-rules.js';
import { isThisMachine, readOutput } from '../../../host/programs.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { FirewallOpening } from '../../evidence/peers/evidence.js';
import { listFirewalls } from './firewall.js';

const timeoutMs = 3_000;
const read = (...command: readonly string[]) => readOutput(command, readEnvironment(), timeoutMs);

/**
 * Empty if no firewall is seen to filter incoming packets.
 * @param sources the IP addresses to admit
 */
export async function planOpenings(
  host: HostFiles,
  sources: readonly string[],
  ports: readonly number[],
): Promise<readonly FirewallOpening[]> {
  if (sources.length === 0 || !(await isThisMachine(host))) {
    return [];
  }
  const [tool] = await listFirewalls(host);
  if (tool === 'firewalld') {
    return planFirewalld(sources, ports);
  }
  if (tool === 'ufw') {
    const allow = (source: string) =>
      hostCommand(
        'ufw',
        'prepend',
        'allow',
        'proto',
        'tcp',
        'from',
        source,
        'to',
        'any',
        'port',
        ports.join(),
      );
    return sources.map((source) => ({ tool, command: allow(source) }));
  }
  const families = [...Map.groupBy(sources, (source) => (isIpv6(source) ? 'ip6' : 'ip'))];
  return (await Promise.all(families.map(([family, group]) => planTables(family, group, ports)))).flat();
}

async function planFirewalld(
  sources: readonly string[],
  ports: readonly number[],
): Promise<readonly FirewallOpening[]> {
  const [zones, { addresses }] = await Promise.all([
    read('firewall-cmd', '--get-active-zones'),
    readNetwork(),
  ]);
  if (zones === undefined) {
    return [];
  }
  const device = addresses.find(({ address }) => sources.includes(address))?.device;
  const [first = 0, second] = ports;
  const ranges = ports.length === 2 && second === first + 1 ? [ports.join('-')] : ports;
  return sources.map((source) => {
    const zone = findZone(zones, source, device);
    const rules = ranges.map(
      (range) =>
        `rule family=${isIpv6(source) ? 'ipv6' : 'ipv4'} source address=${source} port port=${range} protocol=tcp accept`,
    );
    const flags = [
      ...(zone ? [`--zone=${zone}`] : []),
      ...rules.flatMap((rule) => ['--add-rich-rule', rule]),
    ];
    return { tool: 'firewalld', command: hostCommand('firewall-cmd', ...flags) };
  });
}

async function planTables(
  family: 'ip' | 'ip6',
  sources: readonly string[],
  ports: readonly number[],
): Promise<readonly FirewallOpening[]> {
  // Unlike `iptables -S`, `iptables-save` loads no kernel module and takes no lock.
  const [saved = '', ruleset = ''] = await Promise.all([
    read(`${family}tables-save`),
    read('nft', 'list', 'ruleset'),
  ]);
  const rule = `${family} saddr { ${sources.join(', ')} } tcp dport { ${ports.join(', ')} } accept`;
  const openings = listInputChains(ruleset)
    // nft lists the chain INPUT of iptables too, which iptables cannot read any more once it has a rule of nft.
    .filter((each) => each.family === 'inet' || (each.family === family && each.chain !== 'INPUT'))
    .map(
      (each): FirewallOpening => ({
        tool: 'nftables',
        command: hostCommand('nft', 'insert', 'rule', each.family, each.table, each.chain, rule),
      }),
    );
  const match = ['-s', sources.join(), '-p', 'tcp', '-m', 'multiport', '--dports', ports.join()];
  const command = hostCommand(`${family}tables`, '-I', 'INPUT', ...match, '-j', 'ACCEPT');
  return hasInputFilter(saved) ? [{ tool: 'iptables', command }, ...openings] : openings;
}
