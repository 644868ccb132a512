/** Keeps a connection that this host's files give from reaching another host in place of this host's member. */

import type { HostFiles } from '../../host/host-files.js';
import { findUrlHost, isLoopbackUrl } from '../../host/network/address-syntax.js';
import { leadsElsewhere, leadsHere } from '../../host/network/local-address.js';
import { renderForCaller } from '../../messages/caller.js';
import { onThisHost } from '../../messages/typed-command.js';
import type { HostEtcd } from '../distributions/installation.js';
import { ConnectionError } from './connection-error.js';
import type { FoundEtcd } from './discovery/discover.js';
import { formatEndpointUrl, parseEndpointUrl } from './endpoint.js';
import {
  type ConnectionDefaults,
  type ConnectionFlagName,
  type Environment,
  findSetting,
  type GivenFlags,
} from './flags.js';

export interface HostCheckInputs {
  readonly flags: GivenFlags;
  readonly env: Environment;
  /** True if the command may start this host's member. On a clone, that member would join the original's cluster. */
  readonly startsMember?: boolean | undefined;
  /** Returns true when the endpoint accepts connections. Tries for a moment. */
  readonly acceptsConnections: (endpoint: string) => Promise<boolean>;
  /**
   * Given by commands that diagnose: returns true if this host's files show why etcd does not start. The same fault
   * may leave no certificate or address to connect with, and is then no reason to refuse the command.
   */
  readonly hasStartFault?:
    | ((etcd: HostEtcd | undefined, isListening: boolean) => Promise<boolean>)
    | undefined;
}

/** The connection of a diagnosis that leads only to this host. */
interface LocalConnection {
  readonly defaults: ConnectionDefaults;
  readonly source: string;
  readonly notes: readonly string[];
}

/** `may-be-clone`: the host lacks its member's address, and nothing shows whether it has moved or is a clone. */
type HostCheck = LocalConnection | 'may-be-clone' | undefined;

/**
 * Returns the connection of a diagnosis if another host responds for this host's member.
 * @throws ConnectionError for any other command on such a host
 */
export async function avoidOtherHost(
  found: FoundEtcd,
  etcd: HostEtcd | undefined,
  host: HostFiles,
  inputs: HostCheckInputs,
): Promise<HostCheck> {
  return (
    etcd && ((await avoidTakenAddress(found, etcd, host, inputs)) ?? avoidOriginal(found, etcd, host, inputs))
  );
}

/** Another cluster may respond at this host's old address. Only a diagnosis continues, with an endpoint that fails. */
async function avoidTakenAddress(
  { source, endpoints: [own], settings }: FoundEtcd,
  etcd: HostEtcd,
  host: HostFiles,
  { acceptsConnections, hasStartFault }: HostCheckInputs,
): Promise<LocalConnection | undefined> {
  if (own === undefined || isLoopbackUrl(own)) {
    return undefined;
  }
  const { isOfOtherHost } = await import('./discovery/taken-address.js');
  if (!(await isOfOtherHost(own, etcd, host)) || !(await acceptsConnections(own))) {
    return undefined;
  }
  const problem = `this host does not have the address of its etcd, and another host responds at ${own}`;
  const endpoint = `${own.startsWith('https:') ? 'https' : 'http'}://127.0.0.1:2379`;
  if (hasStartFault === undefined || (await acceptsConnections(endpoint))) {
    throw new ConnectionError(problem, 'other', adviseEndpoints());
  }
  const values = new Map([...settings, ['endpoints', endpoint] as const]);
  return { defaults: { source, values }, source, notes: [`${problem}, so that address is not used`] };
}

/** On a cloned machine, only a diagnosis continues. Its client does not go on to the members of the original. */
async function avoidOriginal(
  { source, endpoints: [endpoint], settings }: FoundEtcd,
  etcd: HostEtcd,
  host: HostFiles,
  { acceptsConnections, hasStartFault, startsMember, flags, env }: HostCheckInputs,
): Promise<HostCheck> {
  const own = parseEndpointUrl(endpoint ?? '');
  if (endpoint === undefined || own === undefined || (await host.actualPath('/')) !== '/') {
    return undefined;
  }
  const [peerUrl = endpoint] = etcd.peerUrls;
  if ((await acceptsConnections(endpoint)) && !(await leadsElsewhere(findUrlHost(peerUrl)))) {
    return undefined;
  }
  const { findOriginal } = await import('./discovery/find-original.js');
  const readFlag = (name: ConnectionFlagName) => findSetting(name, flags, env)?.value ?? settings.get(name);
  const pair = { cert: readFlag('cert'), key: readFlag('key') };
  const original = await findOriginal({ host, etcd, endpoint, ...pair, acceptsConnections });
  if (original === undefined) {
    return undefined;
  }
  if (original.state === 'unknown' && hasStartFault === undefined) {
    const doubt = `this host may be a clone, because its etcd member may run on another host, at ${original.url}`;
    throw new ConnectionError(doubt, 'other', adviseEndpoints());
  }
  if (original.state !== 'running') {
    // `repair` moves the member to this host, and its plan says so.
    return startsMember === true ? undefined : 'may-be-clone';
  }
  const problem = `this host may be a clone, because its etcd member runs on another host, at ${original.url}`;
  // Unless triage finds why etcd cannot start, it would advise how to connect the clone to the original's peers.
  if (original.hasPeers && (startsMember === true || (await hasStartFault?.(etcd, false)) !== true)) {
    throw new ConnectionError(
      problem,
      'other',
      'keep etcd stopped here, and name the cluster with --endpoints',
    );
  }
  if (hasStartFault === undefined) {
    throw new ConnectionError(problem, 'other', adviseEndpoints());
  }
  const values = new Map(settings).set('endpoints', endpoint);
  if (!(await leadsHere(own.host))) {
    values.set('endpoints', formatEndpointUrl({ ...own, host: '127.0.0.1' }));
    values.set('tls-server-name', settings.get('tls-server-name') ?? own.host);
  }
  return {
    defaults: { source, values },
    source,
    notes: [`${problem}, so no keys are read from its cluster`],
  };
}

const adviseEndpoints = (): string =>
  `name the cluster with --endpoints, or examine this host: ${renderForCaller(onThisHost('triage'))}`;
