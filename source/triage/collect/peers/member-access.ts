import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { HostFiles } from '../../../host/host-files.js';
import { isLoopback } from '../../../host/network/address-syntax.js';
import type { MemberAccess } from '../../evidence/peers/evidence.js';
import { listInputFilters } from '../network/input-filters.js';
import { resolveUrl } from './peer-address.js';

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
  const places = await Promise.all(
    members.flatMap(({ peerUrls }) => peerUrls.filter(parseEndpointUrl).map(resolveUrl)),
  );
  const addresses = places.map((place) => place.addresses);
  // A command that leaves out a member would look complete.
  const sources = addresses.some(({ length }) => length === 0) ? [] : [...new Set(addresses.flat())].sort();
  return { ports, filters: await listInputFilters(host, sources) };
}
