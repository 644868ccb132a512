import { isIP } from 'node:net';
import type { NameService } from '../ports/host-names.js';
import { errorMessage } from '../shared/error-message.js';
import { ConfigError } from './errors.js';
import type { InitialCluster } from './initial-cluster.js';
import type { NodeConfig } from './node-config.js';
import { parseUrls } from './urls.js';

/**
 * Finds the first members of a cluster by their SRV records, as etcd does: `_etcd-server-ssl._tcp` names
 * members with TLS, and `_etcd-server._tcp` members without TLS. The record that leads to an advertised peer
 * URL is this member.
 * @throws ConfigError when DNS has no records, or none for this member
 */
export async function discoverCluster(
  config: Pick<NodeConfig, 'name' | 'advertisePeerUrls'>,
  { domain, serviceName }: NonNullable<NodeConfig['founding']['discovery']>,
  names: NameService,
): Promise<InitialCluster> {
  const { name, advertisePeerUrls } = config;
  const advertised = await resolveAdvertised(advertisePeerUrls, names);
  const own: string[] = [];
  const others: string[] = [];
  const failures: string[] = [];
  for (const [scheme, service] of services) {
    const record = `_${service}${serviceName === '' ? '' : `-${serviceName}`}._tcp.${domain}`;
    const places = await findPlaces(record, names).catch((error: unknown) => {
      failures.push(`${record}: ${errorMessage(error)}`);
      return [];
    });
    for (const { host, port, address } of places) {
      const url = `${scheme}://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
      const place = `${address} ${port}`;
      const ownUrl = advertised.get(place);
      if (ownUrl !== undefined && !ownUrl.startsWith(`${scheme}:`)) {
        throw new ConfigError(
          `${url} of the record ${record} has scheme mismatch with --initial-advertise-peer-urls ${ownUrl}`,
        );
      }
      (ownUrl === undefined ? others : own).push(url);
      advertised.delete(place);
    }
  }
  if (own.length + others.length === 0) {
    throw new ConfigError(
      `--discovery-srv: error querying DNS SRV records for ${failures.join(', and for ')}`,
    );
  }
  if (advertised.size > 0) {
    const missing = [...advertised.values()].join(', ');
    throw new ConfigError(
      `cannot find local etcd member "${name}" in SRV records: none of ${[...own, ...others].join(', ')} leads to ${missing} of --initial-advertise-peer-urls`,
    );
  }
  // The records have no names. The others publish theirs when they start.
  const cluster = new Map([[name, own]]);
  for (const url of others) {
    cluster.set(url.replace(/^\w+:\/\//, ''), [url]);
  }
  return cluster;
}

const services = [
  ['https', 'etcd-server-ssl'],
  ['http', 'etcd-server'],
] as const;

/** Returns the advertised URLs by address and port. */
async function resolveAdvertised(urls: readonly string[], names: NameService): Promise<Map<string, string>> {
  const places = new Map<string, string>();
  for (const { url, host, port } of urls.flatMap((text) =>
    parseUrls('--initial-advertise-peer-urls', text),
  )) {
    try {
      places.set(`${await findAddress(host, names)} ${port}`, url);
    } catch (error) {
      throw new ConfigError(`--initial-advertise-peer-urls: cannot resolve ${host}: ${errorMessage(error)}`);
    }
  }
  return places;
}

/** Returns the targets of a SRV record. As in etcd, a target without an address is left out. */
async function findPlaces(record: string, names: NameService) {
  const targets = await names.resolveSrv(record);
  const places = await Promise.all(
    targets.map(async ({ name, port }) => {
      const host = name.replace(/\.$/, '');
      const address = await findAddress(host, names).catch(() => undefined);
      return { host, port, address };
    }),
  );
  return places.filter(({ address }) => address !== undefined);
}

async function findAddress(host: string, names: NameService): Promise<string> {
  return isIP(host) === 0 ? names.resolveHost(host) : host;
}
