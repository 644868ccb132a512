import { ConfigError } from './errors.js';
import type { NodeConfig } from './node-config.js';
import { parseUrls } from './urls.js';

/** The peer URLs of the first members, by name. */
export type InitialCluster = ReadonlyMap<string, readonly string[]>;

/**
 * Returns the cluster that a member without data founds or joins. As in etcd, a member that has run before does
 * not need it.
 * @throws ConfigError
 */
export function readInitialCluster(config: NodeConfig): InitialCluster {
  const { founding, name, advertisePeerUrls, peers } = config;
  if (founding.state === 'existing' && peers === undefined) {
    throw new ConfigError(
      '--initial-cluster-state existing needs the members of that cluster: use the --initial-cluster that `member add` has printed',
    );
  }
  const text = founding.cluster;
  const cluster = text === '' ? new Map([[name, [...advertisePeerUrls]]]) : parseMembers(text);
  const own = [...(cluster.get(name) ?? [])].sort();
  const advertised = [...advertisePeerUrls].sort();
  const surplus = own.filter((url) => !advertised.includes(url));
  if (surplus.length > 0 && surplus.length < own.length) {
    throw new ConfigError(
      `--initial-cluster also has the name ${name} for ${surplus.join()}: give each member its own name, or add that URL to --initial-advertise-peer-urls`,
    );
  }
  if (own.join() !== advertised.join()) {
    const expected = advertised.map((url) => `${name}=${url}`).join();
    throw new ConfigError(
      `--initial-cluster "${text}" does not match --name and --initial-advertise-peer-urls: expected "${expected}"`,
    );
  }
  return cluster;
}

/** A name may come several times, once for each of its URLs. */
function parseMembers(text: string): Map<string, string[]> {
  const cluster = new Map<string, string[]>();
  const taken = new Set<string>();
  for (const part of text.split(',')) {
    const { name, url } = parseMember(part.trim());
    if (taken.has(url)) {
      throw new ConfigError(`--initial-cluster names ${url} twice: each member needs its own peer URL`);
    }
    taken.add(url);
    cluster.set(name, [...(cluster.get(name) ?? []), url]);
  }
  return cluster;
}

function parseMember(part: string): { name: string; url: string } {
  const [, name, url] = /^([^=]+)=(.+)$/.exec(part) ?? [];
  if (name === undefined || url === undefined) {
    throw new ConfigError(`--initial-cluster: "${part}" is not name=peer-url`);
  }
  return { name, url: parseUrls('--initial-cluster', url)[0]?.url ?? url };
}
