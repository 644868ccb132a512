import { createHash } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readBoundedFile, smallFileBytesMax } from '../../../../node-core/shared/bounded-read.js';
import { makeDirectory } from '../../../../node-core/shared/make-directory.js';
import { writeFileAtomically } from '../../../base/files/write-atomically.js';
import { hexId } from '../../../base/text/quantities.js';
import { parseObject } from '../../../host/logs/log.js';
import type { KnownMember } from '../../distributions/known-members.js';
import { listScopeContainers } from './memory-scope.js';

/** A cluster that this user has connected to. */
export interface KnownCluster {
  /** Peer URLs of its members, without the scheme. This host's member stays here after its removal. */
  readonly peers: readonly string[];
  /** The local containers in whose network `peers` are valid. Missing for other members, and before release 0.6. */
  readonly containers?: readonly string[] | undefined;
  /** Undefined in a file of the first release. */
  readonly members?: readonly KnownMember[] | undefined;
  /** The endpoints at which it was asked, without the scheme. */
  readonly endpoints: readonly string[];
  readonly clusterId: bigint;
  /** The cluster that had these members before. */
  readonly previousId?: bigint | undefined;
  /** The newest revision that was seen. */
  readonly revision: number;
  /** Wall time in milliseconds. */
  readonly seenAtMs: number;
  /** The wall time at which this user last accepted a cluster in place of earlier data, in milliseconds. */
  readonly acceptedAtMs?: number | undefined;
  /** The directory in which this user saved backups of it. */
  readonly backups: string | undefined;
  /**
   * The S3 URL at which this user saved backups. Earlier releases would take it for a directory in `backups`.
   * Empty if it was forgotten.
   */
  readonly store?: string | undefined;
}

interface Stored extends KnownCluster {
  readonly path: string;
}

/** Beyond this number, the clusters that were seen longest ago are forgotten. */
const clustersMax = 100;
const endpointsMax = 20;

/**
 * The clusters that this user has connected to. Each has a small file of its own, so that programs that write at
 * the same time do not undo what the others wrote. There are no secrets in them.
 */
export class KnownClusters {
  readonly #directory: string;

  constructor(stateDirectory: string) {
    this.#directory = join(stateDirectory, 'clusters');
  }

  /** Finds the cluster, or the cluster that was there before. */
  async find(cluster: KnownCluster): Promise<KnownCluster | undefined> {
    const all = (await this.#readAll()).filter((each) => isSamePlace(each, cluster));
    const found = all.find(({ clusterId }) => clusterId === cluster.clusterId) ?? all[0];
    return found && inherit(found, all);
  }

  /** Finds the cluster that was last seen with a member at one of these peer URLs, which have no scheme. */
  async findByPeer(peers: readonly string[]): Promise<KnownCluster | undefined> {
    return (await this.#readAll()).find(
      (each) => isInScope(each) && each.peers.some((peer) => peers.includes(peer)),
    );
  }

  /** Remembers the cluster, in place of the clusters that were there before. */
  async remember(cluster: KnownCluster): Promise<void> {
    const before = (await this.#readAll()).filter((each) => isSamePlace(each, cluster));
    const endpoints = [...cluster.endpoints, ...before.flatMap((each) => each.endpoints)];
    const scope = [...listScopeContainers(), ...before.flatMap((each) => each.containers ?? [])];
    const containers = scope.length === 0 ? undefined : [...new Set(scope)].slice(0, endpointsMax);
    const path = join(this.#directory, nameOf({ ...cluster, containers }));
    const text = format({
      ...inherit(cluster, before),
      containers,
      endpoints: [...new Set(endpoints)].slice(0, endpointsMax),
    });
    await makeDirectory(this.#directory);
    await writeFileAtomically(path, 'replace', (file) => file.writeFile(text));
    const others = (await this.#readAll()).filter((each) => each.path !== path);
    for (const each of new Set([...before, ...others.slice(clustersMax - 1)])) {
      if (each.path !== path) {
        await rm(each.path, { force: true });
      }
    }
  }

  /** Reads all files, the last seen first, and leaves out damaged files. */
  async #readAll(): Promise<readonly Stored[]> {
    const names = await readdir(this.#directory).catch(() => []);
    const texts = names
      .filter((name) => name.endsWith('.json'))
      .map(async (name) => {
        const path = join(this.#directory, name);
        const cluster = parse(await readBoundedFile(path, smallFileBytesMax).then(String, () => ''));
        return cluster === undefined ? [] : [{ ...cluster, path }];
      });
    return (await Promise.all(texts)).flat().toSorted((a, b) => b.seenAtMs - a.seenAtMs);
  }
}

/**
 * Copies the previous id, the time of an acceptance and the backup locations from the records that the cluster replaces, so that they survive a
 * rescue.
 */
function inherit(cluster: KnownCluster, others: readonly KnownCluster[]): KnownCluster {
  const all = [cluster, ...others];
  return {
    ...cluster,
    previousId: all
      .flatMap((each) => [each.clusterId, each.previousId])
      .find((id) => id !== undefined && id !== cluster.clusterId),
    acceptedAtMs: all.find(({ acceptedAtMs }) => acceptedAtMs !== undefined)?.acceptedAtMs,
    backups: all.find(({ backups }) => backups !== undefined)?.backups,
    store: all.find(({ store }) => store !== undefined)?.store,
  };
}

/**
 * True for the same cluster, and for a cluster that has replaced the other. Peer URLs alone do not show that, because
 * private networks use the same addresses. Endpoints alone do not show it, because a tunnel may lead to any cluster.
 */
function isSamePlace(one: KnownCluster, other: KnownCluster): boolean {
  const haveCommon = (a: readonly string[], b: readonly string[]): boolean =>
    a.some((each) => b.includes(each));
  return (
    isInScope(one) &&
    haveCommon(one.peers, other.peers) &&
    (one.clusterId === other.clusterId || haveCommon(one.endpoints, other.endpoints))
  );
}

function isInScope({ containers }: KnownCluster): boolean {
  const scope = listScopeContainers();
  return containers === undefined || scope.length === 0 || containers.some((each) => scope.includes(each));
}

const nameOf = ({ peers, clusterId, containers = [] }: KnownCluster): string =>
  `${createHash('sha256')
    .update([clusterId, ...peers.toSorted(), ...containers.toSorted()].join())
    .digest('hex')
    .slice(0, 16)}.json`;

function format(cluster: KnownCluster): string {
  const { peers, endpoints, clusterId, revision, seenAtMs, acceptedAtMs, backups, store } = cluster;
  const members = cluster.members?.map(({ name, peerUrls, clientUrls, isLearner }) => ({
    name,
    peerUrls,
    clientUrls,
    isLearner,
  }));
  const seenAt = new Date(seenAtMs).toISOString();
  const previous = cluster.previousId === undefined ? undefined : hexId(cluster.previousId);
  return `${JSON.stringify({ cluster: hexId(clusterId), previous, revision, seenAt, acceptedAtMs, peers, containers: cluster.containers, endpoints, backups, store, members })}\n`;
}

const isId = (value: unknown): boolean => typeof value === 'string' && /^[0-9a-f]{1,16}$/u.test(value);

/** undefined for a text that `format` has not made. */
function parse(text: string): KnownCluster | undefined {
  const {
    peers,
    endpoints,
    cluster,
    previous,
    revision,
    seenAt,
    acceptedAtMs,
    backups,
    store,
    members,
    containers,
  } = parseObject(text.trimStart()) ?? {};
  const seenAtMs = Date.parse(String(seenAt));
  const isValid =
    Array.isArray(peers) &&
    Array.isArray(endpoints) &&
    isId(cluster) &&
    typeof revision === 'number' &&
    !Number.isNaN(seenAtMs);
  return isValid
    ? {
        peers: peers.map(String),
        ...(Array.isArray(containers) && { containers: containers.map(String) }),
        members: Array.isArray(members) ? members.map(parseMember) : undefined,
        endpoints: endpoints.map(String),
        clusterId: BigInt(`0x${cluster}`),
        previousId: isId(previous) ? BigInt(`0x${previous}`) : undefined,
        revision,
        seenAtMs,
        acceptedAtMs: typeof acceptedAtMs === 'number' ? acceptedAtMs : undefined,
        backups: typeof backups === 'string' ? backups : undefined,
        store: typeof store === 'string' ? store : undefined,
      }
    : undefined;
}

/** Ids are not remembered: a member that was replaced since has another one at the same URLs. */
function parseMember(value: Readonly<Record<string, unknown>> | null): KnownMember {
  const { name, peerUrls, clientUrls, isLearner } = { ...value };
  const toUrls = (urls: unknown): readonly string[] => (Array.isArray(urls) ? urls.map(String) : []);
  return {
    id: undefined,
    name: typeof name === 'string' ? name : '',
    peerUrls: toUrls(peerUrls),
    clientUrls: toUrls(clientUrls),
    isLearner: isLearner === true,
  };
}
