import type { HostFiles } from '../../../../host/host-files.js';
import { findValue } from '../../../../host/probe-result.js';
import type { RunningProgram } from '../../../../host/processes/running-program.js';
import { readHostData } from '../../members/read-members.js';
import { isMemberInstance } from './instance.js';
import { describePeer } from './local-clusters.js';
import type { GivenEndpoints } from './named-cluster.js';
import { parseAddresses } from './network.js';
import { describeProcess } from './process.js';

const listPorts = (urls: string): readonly number[] =>
  parseAddresses(urls.replaceAll(/[^,]*=/gu, '')).map(({ port }) => port);

/** Lists the ports at which a process listens for peers, and at which it expects them. */
const listPeerPorts = ({ settings }: RunningProgram): readonly number[] => [
  ...listPorts(settings.get('listen-peer-urls') ?? 'http://localhost:2380'),
  ...listPorts(settings.get('initial-advertise-peer-urls') ?? ''),
  ...listPorts(settings.get('initial-cluster') ?? ''),
];

/**
 * False if the process at the endpoints shares no peer port with another process, or if no process is there. It reads the
 * data of that process alone, so the etcds of other projects on this host stay untouched.
 */
export async function mayHavePeerProcess(
  host: HostFiles,
  programs: readonly RunningProgram[],
  { endpoints, acceptsConnections }: Omit<GivenEndpoints, 'nowMs'>,
): Promise<boolean> {
  const ports = listPorts(endpoints.join());
  const mayListen = ({ settings }: RunningProgram): boolean =>
    settings.has('config-file') ||
    listPorts(
      [
        settings.get('listen-client-urls') ?? 'http://localhost:2379',
        settings.get('advertise-client-urls'),
      ].join(),
    ).some((port) => ports.includes(port));
  const [own, ...others] = programs.filter(mayListen);
  if (own === undefined) {
    // An endpoint that is closed may belong to a stopped unit.
    return (await Promise.all(endpoints.map(acceptsConnections))).includes(false);
  }
  const foreignPorts = programs.filter((each) => each !== own).flatMap(listPeerPorts);
  if (others.length > 0 || listPeerPorts(own).some((port) => foreignPorts.includes(port))) {
    return true;
  }
  // The flags lack the members that were added later.
  const instance = await describeProcess(host, own);
  if (!isMemberInstance(instance)) {
    return true;
  }
  const stored = findValue(await readHostData(host, instance.candidate.etcd));
  return describePeer(instance, stored).listed.some(({ port }) => foreignPorts.includes(port));
}
