import { readEnvironment } from '../../../base/current-run.js';
import type { HostFiles } from '../../../host/host-files.js';
import { isIpv6 } from '../../../host/network/address-syntax.js';
import { readNetwork } from '../../../host/network/addresses.js';
import {
  findZone,
  hasDenyingRule,
  hasInputFilter,
  listInputChains,
} from '../../../host/network/firewall-rules.js';
import { isThisMachine, readOutput } from '../../../host/programs.js';
import type { InputFilter, Senders } from '../../evidence/network/firewall.js';
import { listFirewalls } from './firewall.js';

const timeoutMs = 3_000;
const read = (...command: readonly string[]) => readOutput(command, readEnvironment(), timeoutMs);

/**
 * Lists the filters of this host's active firewall that packets from the IP addresses must pass. Empty if no firewall
 * is seen to filter incoming packets.
 */
export async function listInputFilters(
  host: HostFiles,
  sources: readonly string[],
): Promise<readonly InputFilter[]> {
  if (sources.length === 0 || !(await isThisMachine(host))) {
    return [];
  }
  const [tool] = await listFirewalls(host);
  if (tool === 'firewalld') {
    return listZones(sources);
  }
  if (tool === 'ufw') {
    return sources.map((source) => ({ tool, source }));
  }
  const families = [...Map.groupBy(sources, (source) => (isIpv6(source) ? 'ip6' : 'ip'))];
  return (
    await Promise.all(families.map(([family, group]) => listChains({ family, sources: group })))
  ).flat();
}

async function listZones(sources: readonly string[]): Promise<readonly InputFilter[]> {
  const [zones, rules, { addresses }] = await Promise.all([
    read('firewall-cmd', '--get-active-zones'),
    read('firewall-cmd', '--list-all-zones'),
    readNetwork(),
  ]);
  if (zones === undefined) {
    return [];
  }
  const device = addresses.find(({ address }) => sources.includes(address))?.device;
  const mayDeny = rules === undefined || hasDenyingRule(rules);
  return sources.map((source) => ({
    tool: 'firewalld',
    source,
    zone: findZone(zones, source, device),
    mayDeny,
  }));
}

async function listChains(senders: Senders): Promise<readonly InputFilter[]> {
  // Unlike `iptables -S`, `iptables-save` loads no kernel module and takes no lock.
  const [saved = '', version = '', ruleset = ''] = await Promise.all([
    read(`${senders.family}tables-save`),
    read(`${senders.family}tables`, '--version'),
    read('nft', 'list', 'ruleset'),
  ]);
  const chains = listInputChains(ruleset, version.includes('legacy') ? '' : saved)
    .filter(({ family }) => family === 'inet' || family === senders.family)
    .map(
      ({ family, table, chain }): InputFilter => ({
        tool: 'nftables',
        chain: [family, table, chain],
        ...senders,
      }),
    );
  return hasInputFilter(saved) ? [{ tool: 'iptables', ...senders }, ...chains] : chains;
}
