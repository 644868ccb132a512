import { lookup } from 'node:dns/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { HostFiles } from '../../../host/host-files.js';
import { isLoopback, isWildcard } from '../../../host/network/address-syntax.js';
import { findAliasAddress } from '../../../host/network/host-aliases.js';
import type { MemberAccess } from '../../evidence/peers/evidence.js';
import { listInputFilters } from '../network/input-filters.js';

const lookupTimeoutMs = 1_000;

/** The sources include this host, so that the commands that admit them suit the hosts of the other members. */
export async function readMemberAccess(
  host: HostFiles,
  members: readonly KnownMember[],
): Promise<MemberAccess> {
  const parse = (urls: readonly string[]) => urls.flatMap((url) => parseEndpointUrl(url) ?? []);
  const peers = members.flatMap(({ peerUrls }) => parse(peerUrls));
  const clients = members
    .flatMap(({ clientUrls }) => parse(clientUrls))
    .filter((url) => !isLoopback(url.host));
  const ports = [...new Set([...peers, ...clients].map(({ port }) => port))].sort(
    (one, other) => one - other,
  );
  const addresses = await Promise.all(peers.map((peer) => resolveHost(peer.host)));
  // A command that leaves out a member would look complete.
  const sources = addresses.some(({ length }) => length === 0) ? [] : [...new Set(addresses.flat())].sort();
  return { ports, filters: await listInputFilters(host, sources) };
}

async function resolveHost(name: string): Promise<readonly string[]> {
  const found = await Promise.race([
    lookup(findAliasAddress(name) ?? name, { all: true }).catch(() => []),
    sleep(lookupTimeoutMs, [], { ref: false }),
  ]);
  return found.map(({ address }) => address).filter((each) => !isLoopback(each) && !isWildcard(each));
}
