import type { HostEtcd } from '../../etcd/distributions/installation.js';
import type { RestoredMember } from '../../etcd/snapshots/restore-snapshot.js';
import { type FlagValues, parseTextFlag, UsageError } from '../shared/command.js';

/**
 * Parses etcdutl's flags. Their defaults are for a cluster of one member.
 * @param etcd the member whose name and peer URLs are the defaults
 * @throws UsageError
 */
export function parseRestoredMember(flags: FlagValues, etcd?: HostEtcd): RestoredMember {
  const name = parseTextFlag(flags, 'name') ?? etcd?.name ?? 'default';
  const cluster = parseTextFlag(flags, 'initial-cluster');
  const clusterToken = parseTextFlag(flags, 'initial-cluster-token') ?? 'etcd-cluster';
  const own = parsePeerUrlsFlag(flags);
  if (cluster === undefined) {
    const usual =
      etcd === undefined || etcd.peerUrls.length === 0 ? ['http://localhost:2380'] : etcd.peerUrls;
    return { name, peerUrls: new Map([[name, own ?? usual]]), clusterToken };
  }
  const peerUrls = parseInitialCluster(cluster);
  const named = peerUrls.get(name);
  if (named === undefined) {
    throw new UsageError(
      `--initial-cluster has ${[...peerUrls.keys()].join(', ')}, but not this member: ` +
        `set --name to one of them, or add ${name}=URL (now --name is ${JSON.stringify(name)})`,
    );
  }
  if (own !== undefined && own.toSorted().join() !== named.toSorted().join()) {
    throw new UsageError(
      `--initial-cluster has ${named.join()} for ${name}, and --initial-advertise-peer-urls has ${own.join()}: ` +
        'make them the same',
    );
  }
  return { name, peerUrls, clusterToken };
}

/** @throws UsageError */
export function parsePeerUrlsFlag(flags: FlagValues): readonly string[] | undefined {
  const advertised = parseTextFlag(flags, 'initial-advertise-peer-urls');
  const urls = advertised === undefined ? undefined : splitList(advertised);
  requirePeerUrls('--initial-advertise-peer-urls', urls ?? []);
  return urls;
}

/** `a=http://10.0.0.1:2380,b=http://10.0.0.2:2380`; a member with several URLs comes several times. */
function parseInitialCluster(text: string): ReadonlyMap<string, readonly string[]> {
  const peerUrls = new Map<string, readonly string[]>();
  const taken = new Set<string>();
  for (const part of splitList(text)) {
    const [, name, url] = /^([^=]+)=(.+)$/u.exec(part) ?? [];
    if (name === undefined || url === undefined) {
      throw new UsageError(
        `--initial-cluster is a list such as m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380: ` +
          `${JSON.stringify(part)} is not NAME=URL`,
      );
    }
    requirePeerUrls('--initial-cluster', [url]);
    if (taken.has(url)) {
      throw new UsageError(`--initial-cluster has ${url} twice: each member needs a peer URL of its own`);
    }
    taken.add(url);
    peerUrls.set(name, [...(peerUrls.get(name) ?? []), url]);
  }
  return peerUrls;
}

function requirePeerUrls(flag: string, urls: readonly string[]): void {
  const wrong = urls.find((url) => !/^(https?|unixs?):\/\/[^/?#@]+:\d+$/u.test(url));
  if (wrong !== undefined) {
    throw new UsageError(
      `${flag} needs URLs with a port and no path, such as http://10.0.0.1:2380, not ${JSON.stringify(wrong)}`,
    );
  }
}

function splitList(text: string): string[] {
  return text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
}
