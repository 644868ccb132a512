/** Remembers clusters from one run to the next, and looks for their backups. */

import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { stateDirectory } from '../../../base/files/state-directory.js';
import { userHome } from '../../../base/files/user-home.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { type KnownCluster, KnownClusters } from '../../../etcd/connect/members/known-clusters.js';
import { plainUrl } from '../../../etcd/connect/members/member-urls.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { isKeptData, readLeftCluster } from '../../../etcd/files/kept-data.js';
import { isFarBelow } from '../../../etcd/identity/choose-side.js';
import { readRescues } from '../../../etcd/identity/rescue-record.js';
import { isS3Url } from '../../../etcd/s3/location.js';
import type { ListedSnapshot } from '../../../etcd/snapshots/listed-file.js';
import type { OlderClusterData, OlderData, Search } from '../../../etcd/snapshots/older-data.js';
import { ignoreFailedReads } from '../../../host/failed-reads.js';
import { type HostFiles, openHost } from '../../../host/host-files.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { observe, observeOrDefault } from '../../../host/observe.js';
import { collectGaps, hasEtcdGaps, ignoreGaps } from '../../../host/probe-budget.js';
import { findValue } from '../../../host/probe-result.js';
import type { BackupDirectory, ClusterEvidence, SeenCluster } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { isFromSnapshot, newestRevision } from '../../evidence/cluster/responding-members.js';
import {
  ageOfDataMaxMs,
  assumeRescue,
  createEarlierCheck,
  type EarlierCheck,
  findLastDirectory,
  findReplacement,
} from '../../evidence/data-directories/earlier-data.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findServingOnHost,
  listLocalViews,
  listOwnPeerUrls,
} from '../../evidence/host/own-member.js';
import type { SampledData } from '../data-directories/restored-copies.js';
import type { BackupOwner } from './backup-directories.js';
import { StoreMemory } from './stores/store-memory.js';

export interface LocalEvidenceOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The endpoints that the operator gave, or that were found. */
  readonly endpoints: readonly string[];
  /** A directory of backups that the operator named. */
  readonly backups?: string | undefined;
  /** Reads samples of the cluster's history where ids do not show which cluster a backup belongs to. */
  readonly client?: EtcdClient;
}

type EarlierState = Pick<
  ClusterEvidence,
  'seenBefore' | 'backups' | 'backupUnits' | 'backupsToRestore' | 'lastSnapshot'
>;

interface SnapshotRequest {
  readonly clusterId: bigint | undefined;
  /** Set if that cluster serves, so that its history can be compared. */
  readonly client: EtcdClient | undefined;
  readonly countMax?: number;
  readonly timeoutMs?: number | undefined;
}

/** The time after which the remembered cluster and its backups are read again. */
const ageMaxMs = 60_000;
/** The same time while a replaced cluster is reported, so that the finding ends soon after the operator accepts it. */
const ageOfFindingMaxMs = 6_000;

const restoresTimeoutMs = 10_000;

const searchGap = { probe: 'the search for older data', hides: 'membership', isTentative: true } as const;

/** It is not known which side of a split brain continues, so neither is remembered unless the operator accepts it. */
const isSplit = ({ split }: ClusterEvidence): boolean =>
  split?.rivals.some(({ wiped }) => wiped !== 'rival') === true;

const listAbsentPeers = (earlier: readonly string[], now: KnownCluster): readonly string[] =>
  earlier.map(plainUrl).filter((peer) => !now.peers.includes(peer));

/** A cluster that has removed this host's member must still be found when that member starts a cluster of its own. */
function keepOwnPeers(
  evidence: ClusterEvidence,
  now: KnownCluster,
  before: KnownCluster | undefined,
): KnownCluster {
  const { etcd, stored } = findLocal(evidence) ?? {};
  if (etcd === undefined || findMemberOnHost(evidence) !== undefined) {
    return now;
  }
  const own = listOwnPeerUrls(etcd).map(plainUrl);
  const remembered = before?.clusterId === now.clusterId ? before.peers : [];
  const kept = [
    ...(findValue(stored)?.clusterId === now.clusterId ? own : []),
    // If this host's files name no peer URL, any of the remembered URLs may be its own.
    ...remembered.filter((peer) => (own.length === 0 ? evidence.host?.isSource : own.includes(peer))),
  ];
  return { ...now, peers: [...new Set([...now.peers, ...kept])] };
}

/** Containers in another network may have the same peer URLs, and their data may lie next to the data of this cluster. */
async function listForeignDirectories(
  host: HostFiles,
  evidence: ClusterEvidence,
): Promise<readonly string[]> {
  if (!findHostEtcd(evidence)?.container?.hasOwnNetwork) {
    return [];
  }
  const { listLocalMembers } = await import('../../../etcd/connect/discovery/running/local-clusters.js');
  const own = (evidence.installations ?? []).map(({ etcd }) => etcd?.dataDirectory);
  return (await listLocalMembers(host)).flatMap(({ dataDirectory }) =>
    own.includes(dataDirectory) ? [] : (dataDirectory ?? []),
  );
}

/** Adds to the evidence what this user and this host know about the cluster from earlier. */
export class LocalEvidence {
  readonly #clusters: KnownClusters;
  readonly #options: LocalEvidenceOptions;
  #latest:
    | {
        readonly atMs: number;
        readonly clusterId: bigint | undefined;
        readonly memoryTime: number | undefined;
        readonly earlierState: EarlierState;
      }
    | undefined;
  #olderData: Promise<readonly OlderClusterData[]> | undefined;
  #restores: { readonly clusterId: bigint; readonly reading: Promise<readonly SampledData[]> } | undefined;
  /** The directories that are being read. They stay here when their file system hangs. */
  #reading: readonly string[] | undefined;
  /** Stays set while the file system of a snapshot hangs. */
  #readingSnapshots: Promise<readonly ListedSnapshot[]> | undefined;

  constructor(options: LocalEvidenceOptions) {
    this.#options = options;
    this.#clusters = new KnownClusters(stateDirectory(options.environment, userHome()));
  }

  /** Never rejects: a home directory that cannot be read or written must not stop triage. */
  async add(evidence: ClusterEvidence, usualMs = ageMaxMs): Promise<ClusterEvidence> {
    const { probedAtMs, clusterId } = evidence;
    const { isManaged } = distributionOf(findHostEtcd(evidence)?.installation);
    // Backups and older data often share the disk of the member.
    if ((clusterId === undefined && !isManaged) || findLocal(evidence)?.hungDisk !== undefined) {
      return evidence;
    }
    const latest = this.#latest;
    const maxMs = latest?.earlierState.seenBefore === undefined ? usualMs : ageOfFindingMaxMs;
    // A snapshot counts at once, whether this process or another has saved it.
    const memoryTime = await new StoreMemory(this.#options.environment).readChangeTime();
    if (
      latest !== undefined &&
      latest.clusterId === clusterId &&
      latest.memoryTime === memoryTime &&
      probedAtMs - latest.atMs < maxMs
    ) {
      return { ...evidence, ...latest.earlierState };
    }
    const earlierState =
      clusterId === undefined
        ? { backupsToRestore: await this.listBackupsToRestore(evidence) }
        : await this.#readEarlierState(evidence);
    this.#latest = { atMs: probedAtMs, clusterId, memoryTime, earlierState };
    return { ...evidence, ...earlierState };
  }

  /** Also works while no member responds. Each saved snapshot counts as a directory with one backup. Never rejects. */
  async listBackupsToRestore(
    evidence: ClusterEvidence,
    timeoutMs?: number,
  ): Promise<readonly BackupDirectory[]> {
    if (findHostEtcd(evidence) === undefined || findLocal(evidence)?.hungDisk !== undefined) {
      return [];
    }
    const backups = evidence.backups ?? (await this.#readEarlierState(evidence)).backups ?? [];
    const known = await this.findKnown(evidence);
    const clusterId =
      evidence.clusterId ?? findValue(findLocal(evidence)?.stored)?.clusterId ?? known?.clusterId;
    const saved = await this.#listSnapshots(evidence, known, { clusterId, client: undefined, timeoutMs });
    if (saved === undefined) {
      const problem = 'the disk of a saved snapshot does not respond';
      return [...backups, { path: '', newest: undefined, usualGapMs: undefined, problem }];
    }
    return [
      ...backups,
      ...saved.map(({ path, savedAtMs }) => ({
        path,
        newest: { path, savedAtMs, state: 'checked' as const },
        usualGapMs: undefined,
        problem: undefined,
      })),
    ];
  }

  /** Records the cluster in its current state as the expected cluster. @throws the errors of the file system */
  async accept(evidence: ClusterEvidence): Promise<void> {
    const now = this.#toKnownCluster(evidence);
    if (now !== undefined) {
      await this.#clusters.remember({ ...now, acceptedAtMs: now.seenAtMs });
    }
    this.#latest = undefined;
  }

  /** Lists this host's data of the same members from before `accept`, which no finding names any more. */
  async listDataBeforeAcceptance(evidence: ClusterEvidence): Promise<readonly OlderData[]> {
    const { acceptedAtMs, peers = [] } = (await this.findKnown(evidence)) ?? {};
    if (acceptedAtMs === undefined || findLocal(evidence)?.hungDisk !== undefined) {
      return [];
    }
    const all = await observeOrDefault(
      searchGap,
      this.#search(evidence, { revision: 1, peers }, { countMax: Infinity }),
      [],
    );
    return all
      .filter(
        ({ path, writtenAtMs }) =>
          writtenAtMs < acceptedAtMs && path !== findLocal(evidence)?.etcd?.dataDirectory,
      )
      .toSorted((a, b) => b.writtenAtMs - a.writtenAtMs);
  }

  /** Remembers the directory or S3 URL where backups of the cluster are saved. @throws the errors of the file system */
  rememberBackups(evidence: ClusterEvidence, place: string): Promise<void> {
    return this.#amend(evidence, isS3Url(place) ? { store: place } : { backups: place });
  }

  /** Forgets the S3 URL of `rememberBackups`. @throws the errors of the file system */
  forgetStore(evidence: ClusterEvidence): Promise<void> {
    return this.#amend(evidence, { store: '' });
  }

  /** Finds what is remembered of the cluster. While no member responds, this host's member identifies it. */
  findKnown(evidence: ClusterEvidence): Promise<KnownCluster | undefined> {
    const now = this.#toKnownCluster(evidence);
    return now === undefined
      ? this.#clusters.findByPeer((findHostEtcd(evidence)?.peerUrls ?? []).map(plainUrl))
      : this.#clusters.find(now);
  }

  /**
   * Finds the cluster whose backups count. If a new cluster has replaced the known cluster by accident, that is the
   * known cluster.
   */
  async findBackupOwner(
    evidence: ClusterEvidence,
    known: KnownCluster | undefined,
  ): Promise<BackupOwner & { readonly isReplaced: boolean; readonly isEarlier: EarlierCheck | undefined }> {
    const now = findLocal(evidence)?.hungDisk === undefined ? this.#toKnownCluster(evidence) : undefined;
    const seen = now && (await this.#findEarlier(evidence, now, known).catch(() => undefined));
    return this.#describeOwner(evidence, known, seen);
  }

  async #describeOwner(
    evidence: ClusterEvidence,
    known: KnownCluster | undefined,
    seen: SeenCluster | undefined,
  ) {
    const isEarlier = seen && createEarlierCheck(evidence, seen);
    if (known === undefined && seen !== undefined) {
      // Only old data shows the earlier cluster, so its ids are unknown.
      return { cluster: { members: evidence.members }, rescues: [], isReplaced: true, isEarlier };
    }
    const replacement = known && (await this.#findReplacement(evidence, known));
    const isReplaced = replacement !== undefined && replacement !== 'rolled-back';
    const { clusterId, members } =
      (isReplaced || evidence.clusterId === undefined ? known : undefined) ?? evidence;
    const previousId =
      (known?.clusterId === clusterId ? known?.previousId : known?.clusterId) ??
      (findRescuedRevision(clusterId) === undefined
        ? undefined
        : (await this.#readLeftCluster(evidence))?.clusterId);
    const rescues = [
      ...(await readRescues(this.#options.environment)),
      ...assumeRescue(clusterId, previousId),
    ];
    return { cluster: { clusterId, members }, rescues, isReplaced, isEarlier };
  }

  /**
   * Says how the cluster differs from the known cluster. A change by `rejoin` does not count, whichever user has run
   * it.
   */
  async #findReplacement(evidence: ClusterEvidence, known: KnownCluster) {
    const replacement = findReplacement(evidence, known);
    const left = replacement && (await this.#readLeftCluster(evidence));
    const hasLeft =
      left?.action === 'rejoin' &&
      left.clusterId === known.clusterId &&
      left.clusterId !== evidence.clusterId &&
      left.atMs > known.seenAtMs;
    // A member that has started empty since then is alone.
    return hasLeft && evidence.members.length > 1 ? undefined : replacement;
  }

  async #readLeftCluster(evidence: ClusterEvidence) {
    const etcd = findHostEtcd(evidence);
    const gap = { probe: 'reading the kept data', hides: 'membership' } as const;
    return (
      etcd && observeOrDefault(gap, readLeftCluster(openHost(this.#options.environment), etcd), undefined)
    );
  }

  async #amend(evidence: ClusterEvidence, change: Partial<KnownCluster>): Promise<void> {
    const now = this.#toKnownCluster(evidence);
    const known = now && ((await this.#clusters.find(now)) ?? (isSplit(evidence) ? undefined : now));
    if (known !== undefined) {
      await this.#clusters.remember({ ...known, ...change });
    }
  }

  async #readEarlierState(evidence: ClusterEvidence): Promise<EarlierState> {
    const now = this.#toKnownCluster(evidence);
    const before =
      now !== undefined || evidence.clusterId === undefined ? await this.findKnown(evidence) : undefined;
    const seenBefore = now && (await this.#compare(evidence, now, before).catch(() => undefined));
    const directories = [this.#options.backups, before?.backups].filter((path) => path !== undefined);
    const host = openHost(this.#options.environment);
    const backups = await this.#readBackups(host, evidence, before, seenBefore, directories).catch(() => []);
    const backupUnits = await this.#readBackupUnits(host, evidence, backups);
    const { clusterId } = seenBefore ?? evidence;
    const client = seenBefore === undefined ? this.#options.client : undefined;
    const [last] =
      clusterId === undefined
        ? []
        : ((await this.#listSnapshots(evidence, before, { clusterId, client, countMax: 1 })) ?? []);
    return {
      seenBefore,
      backups,
      ...(backupUnits.length > 0 && { backupUnits }),
      ...(last && { lastSnapshot: { path: last.path, savedAtMs: last.savedAtMs } }),
    };
  }

  /** Undefined if they were not read in time. */
  async #listSnapshots(
    evidence: ClusterEvidence,
    known: KnownCluster | undefined,
    { clusterId, client, countMax, timeoutMs }: SnapshotRequest,
  ): Promise<readonly ListedSnapshot[] | undefined> {
    const list = async () => {
      const { listSavedSnapshots } = await import('./saved-snapshots.js');
      const previousId = known?.clusterId === clusterId ? known?.previousId : known?.clusterId;
      const { environment } = this.#options;
      const rescues = [...(await readRescues(environment)), ...assumeRescue(clusterId, previousId)];
      const owner = { cluster: { clusterId, members: evidence.members }, rescues, client };
      return listSavedSnapshots(environment, {
        owner,
        peerUrls: findHostEtcd(evidence)?.peerUrls ?? [],
        countMax,
      });
    };
    this.#readingSnapshots ??= list().finally(() => {
      this.#readingSnapshots = undefined;
    });
    return findValue(await observe('reading the saved snapshots', this.#readingSnapshots, timeoutMs));
  }

  /** The journal is optional: without it, the age of the backups shows a failing job later. */
  async #readBackupUnits(host: HostFiles, evidence: ClusterEvidence, backups: readonly BackupDirectory[]) {
    // A job's script may be on the file system that hangs.
    if (this.#reading !== undefined) {
      return [];
    }
    const { readBackupUnits } = await import('./backup-directories.js');
    const reading = ignoreGaps(() => readBackupUnits(host, findHostEtcd(evidence), backups));
    return findValue(await observe('reading the runs of the backup jobs', reading)) ?? [];
  }

  async #readBackups(
    host: HostFiles,
    evidence: ClusterEvidence,
    known: KnownCluster | undefined,
    seen: SeenCluster | undefined,
    directories: readonly string[],
  ): Promise<readonly BackupDirectory[]> {
    const listSilent = () =>
      (this.#reading ?? directories).map((path) => ({
        path,
        newest: undefined,
        usualGapMs: undefined,
        problem: `${path} does not respond: check the disk or server behind it.`,
      }));
    if (this.#reading !== undefined) {
      return listSilent();
    }
    const { readBackups } = await import('./backup-directories.js');
    const owner = await this.#describeOwner(evidence, known, seen);
    this.#reading = directories;
    // A backup share that has gone stale must not keep a repair from running.
    const reading = ignoreFailedReads(() =>
      readBackups(
        host,
        directories,
        findHostEtcd(evidence),
        { ...owner, client: owner.isReplaced ? undefined : this.#options.client },
        evidence.probedAtMs,
        {
          isDown: !hasQuorum(evidence) || owner.isReplaced,
          isEarlier: owner.isEarlier,
          onRead: (path) => {
            this.#reading = [...new Set([path, ...directories])];
          },
        },
      ),
    ).finally(() => {
      this.#reading = undefined;
    });
    return findValue(await observe('reading the backups', reading)) ?? listSilent();
  }

  /** @returns the earlier cluster if this is not the same. Otherwise the present state is remembered. */
  async #compare(
    evidence: ClusterEvidence,
    now: KnownCluster,
    before: KnownCluster | undefined,
  ): Promise<SeenCluster | undefined> {
    const { value: earlier, gaps } = await collectGaps(() => this.#findEarlier(evidence, now, before));
    // Once the cluster is remembered, the search for older data is not repeated. So a search with gaps must not count.
    // A search that was late only for an earlier caller has finished since.
    if (earlier === undefined && !isSplit(evidence) && gaps.length === 0 && !hasEtcdGaps(searchGap)) {
      const isOlder = before?.clusterId === now.clusterId && before.revision > now.revision;
      await this.#clusters.remember({
        ...keepOwnPeers(evidence, now, before),
        ...(isOlder && { revision: before.revision, seenAtMs: before.seenAtMs }),
      });
      this.#olderData = undefined;
    }
    return earlier;
  }

  async #findEarlier(evidence: ClusterEvidence, now: KnownCluster, before: KnownCluster | undefined) {
    const seen = await (before === undefined
      ? this.#findInOlderData(evidence, now)
      : this.#findInKnownClusters(evidence, now, before));
    return seen === undefined
      ? this.#findMisplacedData(evidence, now, before)
      : this.#addRestores(evidence, now, seen);
  }

  /** Finds the data of a member that has begun empty, if the revisions alone do not show that. */
  async #findMisplacedData(evidence: ClusterEvidence, now: KnownCluster, before: KnownCluster | undefined) {
    const { environment, client } = this.#options;
    const etcd = findServingOnHost(evidence) && findHostEtcd(evidence);
    if (etcd === undefined || !evidence.quorumRead.known || isFromSnapshot(evidence)) {
      return undefined;
    }
    const { findMisplacedData } = await import('../data-directories/misplaced-data.js');
    const search = { ...now, etcd, client, knownAtMs: before?.seenAtMs, nowMs: evidence.probedAtMs };
    const data = await observeOrDefault(
      searchGap,
      findMisplacedData(openHost(environment), search),
      undefined,
    );
    return (
      data && {
        clusterId: undefined,
        revision: data.revision,
        seenAtMs: data.writtenAtMs,
        olderData: [data],
        absentPeers: listAbsentPeers(data.peerUrls, now),
        isDisjoint: true,
      }
    );
  }

  async #addRestores(
    evidence: ClusterEvidence,
    { clusterId, peers }: KnownCluster,
    seen: SeenCluster,
  ): Promise<SeenCluster> {
    const { environment, client } = this.#options;
    const places = distributionOf(findHostEtcd(evidence)?.installation).trashPlaces;
    const first = findLastDirectory(seen);
    if (places === undefined || first === undefined) {
      return seen;
    }
    const { findRestoredData, followRestores } = await import('../data-directories/restored-copies.js');
    if (this.#restores?.clusterId !== clusterId) {
      const search = this.#search(evidence, { revision: 1, peers }, { places, countMax: Infinity });
      this.#restores = {
        clusterId,
        reading: search.then((all) => followRestores(openHost(environment), first, all)),
      };
    }
    const directories = await observeOrDefault(searchGap, this.#restores.reading, [], restoresTimeoutMs);
    const last = directories[0]?.data ?? first;
    return {
      ...seen,
      olderData: [last, ...seen.olderData.filter(({ path }) => path !== last.path)],
      lastCopy: last.path === first.path ? undefined : last,
      restoredData:
        client &&
        (await observeOrDefault(
          searchGap,
          findRestoredData(client, directories),
          undefined,
          restoresTimeoutMs,
        )),
    };
  }

  async #findInKnownClusters(
    evidence: ClusterEvidence,
    now: KnownCluster,
    before: KnownCluster,
  ): Promise<SeenCluster | undefined> {
    const { clusterId, revision, seenAtMs } = before;
    return (await this.#findReplacement(evidence, before)) === undefined
      ? undefined
      : {
          clusterId,
          revision,
          seenAtMs,
          absentPeers: listAbsentPeers(before.peers, now),
          // The new cluster soon passes the revision of the old data.
          olderData: await this.#findOlderData(evidence, {
            ...now,
            revision: Math.min(now.revision, revision - 1),
          }),
        };
  }

  /**
   * Finds the earlier cluster in old data directories of this host. Many operators run etcdscope for the first time
   * after the accident, so no cluster is remembered.
   */
  async #findInOlderData(evidence: ClusterEvidence, now: KnownCluster): Promise<SeenCluster | undefined> {
    const all = findLocal(evidence)?.etcd === undefined ? [] : await this.#findOlderData(evidence, now);
    const olderData = all.filter(
      ({ path, revision, writtenAtMs }) =>
        !isKeptData(path) &&
        isFarBelow(now.revision, revision) &&
        evidence.probedAtMs - writtenAtMs < ageOfDataMaxMs,
    );
    const [newest] = olderData;
    return (
      newest && {
        clusterId: undefined,
        revision: newest.revision,
        seenAtMs: newest.writtenAtMs,
        olderData,
        absentPeers: listAbsentPeers(newest.peerUrls, now),
      }
    );
  }

  /** Loads the code that reads databases only when it is needed. */
  async #search(
    evidence: ClusterEvidence,
    { revision, peers }: Pick<KnownCluster, 'revision' | 'peers'>,
    search: Search = {},
  ) {
    const isOfCluster = (urls: readonly string[]): boolean =>
      urls.some((url) => peers.includes(plainUrl(url)));
    const { removedDataPlace } = distributionOf(findHostEtcd(evidence)?.installation);
    const { findOlderData } = await import('../../../etcd/snapshots/older-data.js');
    const host = openHost(this.#options.environment);
    const { dataDirectory } = findHostEtcd(evidence) ?? {};
    const found = await findOlderData(host, revision, {
      isOfCluster,
      removedDataPlace,
      dataDirectory,
      ...search,
    });
    const foreign = found.length === 0 ? [] : await listForeignDirectories(host, evidence);
    return found.filter(({ path }) => !foreign.includes(path));
  }

  /** Searches once for each replaced cluster. */
  async #findOlderData(evidence: ClusterEvidence, now: KnownCluster): Promise<readonly OlderClusterData[]> {
    this.#olderData ??= this.#search(evidence, now);
    // The data of a member that serves has grown since its revision was read.
    const live = listLocalViews(evidence).map(
      (view) => findServingOnHost(view) && findLocal(view)?.etcd?.dataDirectory,
    );
    return (await observeOrDefault(searchGap, this.#olderData, [])).filter(
      ({ path }) => !live.includes(path),
    );
  }

  /** undefined when no member responds, or when peer URLs are loopback URLs, which many clusters have. */
  #toKnownCluster(evidence: ClusterEvidence): KnownCluster | undefined {
    const { clusterId, isUndecided, membership, members, probedAtMs, durationMs } = evidence;
    // A restored member may be listed with localhost. The peer URL in its host's files still identifies it.
    const own = findMemberOnHost(evidence);
    const urls = members.flatMap((member) =>
      member === own && member.peerUrls.every(isLoopbackUrl)
        ? (findLocal(evidence)?.etcd?.peerUrls ?? [])
        : member.peerUrls,
    );
    const peers = urls.filter((url) => /^https?:/iu.test(url) && !isLoopbackUrl(url)).map(plainUrl);
    const endpoints = this.#options.endpoints.map(plainUrl);
    const revision = newestRevision(evidence);
    return clusterId === undefined || isUndecided || !membership.known || peers.length === 0 || revision === 0
      ? undefined
      : {
          peers,
          members,
          endpoints,
          clusterId,
          revision,
          seenAtMs: probedAtMs + durationMs,
          backups: undefined,
        };
  }
}
