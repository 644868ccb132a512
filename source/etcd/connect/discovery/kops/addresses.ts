import { type HostFiles, readText } from '../../../../host/host-files.js';
import { addHostAliases } from '../../../../host/network/host-aliases.js';
import { parseHosts } from '../../../../host/network/hosts-file.js';
import { listRunningPrograms } from '../../../../host/processes/running-program.js';
import { ignoreUnreadable } from '../optional-files.js';
import { findMainManager } from './managers.js';

/** Each program, and its setting that has the cluster's DNS suffix. etcd can outlive its manager. */
const witnesses = [
  ['etcd-manager', 'dns-suffix'],
  ['etcd', 'advertise-client-urls'],
] as const;

export async function addMemberAliases(host: HostFiles): Promise<void> {
  const suffix = (await ignoreUnreadable(findMainManager(host)))?.settings.get('dns-suffix');
  if (suffix) {
    addHostAliases(await readMemberAddresses(host, suffix));
  }
}

/**
 * Reads the members' addresses, which etcd-manager writes only into the /etc/hosts of its container. Any user or pod
 * can run a program of that name, so only root's processes in the host's network count.
 * @param suffix `--dns-suffix` in the manager's manifest. Names in other domains are left out
 */
async function readMemberAddresses(host: HostFiles, suffix: string): Promise<ReadonlyMap<string, string>> {
  const domain = suffix.toLowerCase().replace(/^\.?/u, '.');
  for (const [program, setting] of witnesses) {
    const trusted = (await listRunningPrograms(host, program)).filter(
      ({ uid, hasHostNetwork, settings }) =>
        uid === 0 && hasHostNetwork && settings.get(setting)?.includes(suffix),
    );
    const texts = await Promise.all(trusted.map(({ files }) => readText(files, '/etc/hosts')));
    const entries = texts.flatMap(parseHosts).filter(([name]) => name.endsWith(domain));
    if (entries.length > 0) {
      // The first line of a name counts.
      return new Map(entries.toReversed());
    }
  }
  return new Map();
}
