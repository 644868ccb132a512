/** The tool that manages the firewall of this host. Its advice is only for a port that `isPortBlocked` has confirmed. */

import { filterAsync } from '../../../base/collections.js';
import { type HostFiles, hasAny, readText } from '../../../host/host-files.js';
import { readUnitActivity } from '../../../host/units.js';
import { type Firewall, listings } from '../../evidence/network/firewall.js';

/**
 * Lists the tools with which the operator should look for a rule. An active manager such as firewalld is the only tool,
 * because it would overwrite a change that bypasses it. Without a manager, any installed tool may have added the rule.
 */
export async function listFirewalls(host: HostFiles): Promise<readonly Firewall[]> {
  const isActive = async (unit: string) => (await readUnitActivity(host, unit))?.isActive === true;
  const isInstalled = (name: Firewall) =>
    hasAny(
      host,
      ['/usr/sbin', '/sbin', '/usr/bin'].map((at) => `${at}/${listings[name][0]}`),
    );
  if (await isActive('firewalld')) {
    return ['firewalld'];
  }
  // The unit of ufw is active even while ufw is disabled.
  if (/^ENABLED=["']?yes/mu.test(await readText(host, '/etc/ufw/ufw.conf'))) {
    return ['ufw'];
  }
  if (await isActive('nftables')) {
    return ['nftables'];
  }
  return filterAsync(['iptables', 'nftables'] as const, isInstalled);
}
