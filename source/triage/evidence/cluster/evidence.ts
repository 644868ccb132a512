import type { FreeSpace } from '../../../base/files/free-space.js';
import type { CertificateFiles } from '../../../etcd/connect/discovery/disk-certificates.js';
import type { HostEtcd, HostSqlStore } from '../../../etcd/distributions/installation.js';
import type { KnownMember, MemberSource } from '../../../etcd/distributions/known-members.js';
import type { ForeignCluster } from '../../../etcd/identity/foreign-cluster.js';
import type { LoadSample } from '../../../etcd/metrics/load-history.js';
import type { MemberMetrics } from '../../../etcd/metrics/member-metrics.js';
import type { OlderData } from '../../../etcd/snapshots/older-data.js';
import type { ClockEvidence } from '../../../host/clock/judge-clock.js';
import type { Schedule } from '../../../host/jobs/calendar.js';
import type { OldWal } from '../../../host/member-data/old-wal.js';
import type { StoredCluster } from '../../../host/member-data/stored-cluster.js';
import type { PlannedMount } from '../../../host/mount-tables.js';
import type { ProbeResult } from '../../../host/probe-result.js';
import type { BackupUnit } from '../backups/runs.js';
import type { StoreEvidence } from '../backups/stores.js';
import type { ChangedFiles } from '../configuration/changed-files.js';
import type { MissedListener, RepairJournal, Services } from '../host/evidence.js';
import type { LoadEvidence } from '../load/evidence.js';
import type { LatencyRound, MemberSample, ReadSeries, Stall } from '../load/stalls.js';
import type { LogEvidence } from '../logs/evidence.js';
import type { PeerTable } from '../peers/evidence.js';
import type { ClusterFields, LocalFields } from '../results.js';
import type { SplitEvidence } from '../split-brain/evidence.js';
import type { Examination, StartCause, StartEvidence } from '../start/cause.js';
import type { DatabaseSize, RecentWrites } from '../writes/evidence.js';
import type { CertificateEvidence } from './certificate.js';

/**
 * Everything that one probe of a cluster found out, and the reasons for what is missing. Triage rules judge only
 * this, and nothing in it is guessed.
 *
 * An observation is a `ProbeResult`: either a value, which may say that something is absent, or the reason why it was
 * not read. An observation that is undefined was not requested yet. Undefined never stands for a failure or a timeout.
 */
export interface ClusterEvidence extends ClusterFields {
  /** Wall time at which the probe began, in milliseconds. */
  readonly probedAtMs: number;
  readonly durationMs: number;
  /** The cluster that this evidence describes. Undefined when no member responded. */
  readonly clusterId: bigint | undefined;
  /** Other clusters that responded at a member's URL or at a configured endpoint. */
  readonly otherClusters: readonly OtherCluster[];
  /** True when etcdscope cannot decide whether `clusterId` or one of the others is the real cluster. */
  readonly isUndecided: boolean;
  /** Set by the inspector while another cluster has taken the place of this cluster. The rest then describes the past. */
  readonly replacedBy?: ForeignCluster;
  /**
   * The result of reading the member list. If it failed, `members` has the last list that was read, the
   * members that this host knows, or else the endpoints.
   */
  readonly membership: ProbeResult<'listed'>;
  readonly members: readonly MemberEvidence[];
  /** Set for a store without Raft, which has rules of its own. */
  readonly sqlStore?: SqlStoreEvidence | undefined;
  /** True behind a gRPC proxy. `members` are then its endpoints, and each status may come from another member. */
  readonly isProxied?: boolean;
  /** The sources of `members`. Empty when they are only the endpoints. */
  readonly knownFrom: readonly MemberSource[];
  /** Members that respond for this cluster at a configured endpoint, but are not in its member list. */
  readonly strangers: readonly UnlistedMember[];
  /**
   * Configured endpoints that no member advertises and that do not respond, although every member responds at
   * another URL.
   */
  readonly deadEndpoints: readonly DeadEndpoint[];
  /** The same endpoints, also while a member is silent, so that they may be meant for that member. */
  readonly silentEndpoints?: readonly string[];
  /** The reason, in one sentence, why no configured endpoint responds although members respond at other URLs. */
  readonly cutOff?: string | undefined;
  /** The result of a linearizable read. Only a leader with a quorum can serve one. */
  readonly quorumRead: ProbeResult<QuorumRead>;
  /** True if that read timed out on the member that was asked first. */
  readonly hasReadTimeout?: boolean;
  /** Ids of members whose revisions cannot come from the same log. Empty when there is no conflict. */
  readonly revisionConflict: readonly bigint[];
  /**
   * The result of comparing the data of all members. Undefined until the operator asks for it, because it is
   * expensive.
   */
  readonly dataCheck?: DataCheck | undefined;
  readonly history: ClusterHistory;
  /** Set by the inspector, whose later probes add the measurements that are missing. */
  readonly isRepeated?: boolean;
  /** Latency probes at a fixed rate. Undefined in the inspector, which has the samples of `history`. */
  readonly latencyRounds?: readonly LatencyRound[] | undefined;
  /** The stalls during all attempts of a command. Undefined in the inspector, which has `history`. */
  readonly stalls?: readonly Stall[] | undefined;
  /** The result of reading this host's files. If it failed, `host`, `installations`, a `start` or `split` are missing. */
  readonly hostFiles?: ProbeResult<'read'> | undefined;
  readonly host?: HostEvidence | undefined;
  /** Each etcd that those files describe. */
  readonly installations?: readonly LocalInstallation[] | undefined;
  /** The index of the installation that "this host's member" means. Only `listLocalViews` sets it. */
  readonly focus?: number;
  /** Undefined until each member was asked, and when the cluster serves no reads. */
  readonly memberReads?: readonly MemberRead[] | undefined;
  /** Undefined unless a read has waited for the peers, or the members have counted slow round trips. */
  readonly readSeries?: ReadSeries | undefined;
  /** Undefined in the inspector while the cluster shows no sign of slowness. */
  readonly load?: LoadEvidence | undefined;
  /** Undefined until the newest revisions were replayed, and when the cluster serves no reads. */
  readonly recentWrites?: ProbeResult<RecentWrites> | undefined;
  /** One member's database, about once a second. Empty unless it seemed to fill fast. */
  readonly databaseSizes?: readonly DatabaseSize[];
  /** Undefined when no search for a second cluster was made. */
  readonly split?: (SplitEvidence & { readonly readAtMs: number }) | undefined;
  /** The cluster that the same members had earlier. Undefined when there was none. */
  readonly seenBefore?: SeenCluster | undefined;
  /** The directories on this host that are known to get backups of the cluster. */
  readonly backups?: readonly BackupDirectory[] | undefined;
  /** The backup services of this host whose last run is known. */
  readonly backupUnits?: readonly BackupUnit[] | undefined;
  /** The result of reading the damaged files of this host's member. Only `recover` takes the time for it. */
  readonly salvageTrial?: SalvageTrial | undefined;
  /** The known directories and saved snapshots, for a recovery guide. No rule judges them. */
  readonly backupsToRestore?: readonly BackupDirectory[] | undefined;
  /** The newest snapshot that this user has saved outside of `--dir`, and that is still as it was saved. */
  readonly lastSnapshot?: { readonly path: string; readonly savedAtMs: number } | undefined;
  /** The remote stores, such as S3 buckets, that are known to get backups of the cluster. */
  readonly stores?: readonly StoreEvidence[] | undefined;
  /** The certificate files of this host. Undefined unless its files provided the connection. */
  readonly certificateFiles?: (CertificateFiles & { readonly readAtMs: number }) | undefined;
}

/** Direct observations of this host. They also find faults that leave its member responding. */
export interface HostChecks {
  readonly services: ProbeResult<Services>;
  /** Undefined unless the member responds. */
  readonly setup?: Examination | undefined;
  /** Undefined unless the member follows a leader. `StartEvidence` has the paths of any other member. */
  readonly peers?: PeerTable | undefined;
  /** The value is undefined if no process of the member was seen. */
  readonly changedFiles?: ProbeResult<ChangedFiles | undefined> | undefined;
}

/** A linearizable read that was sent to one member. */
export interface MemberRead {
  readonly id: bigint;
  readonly result: ProbeResult<unknown>;
  /** The latency of each read that was served. A slow read is repeated. */
  readonly latenciesMs?: readonly number[];
}

export interface QuorumRead {
  readonly latencyMs: number;
  /** No member had a later revision when the read began. Undefined when this user may not read the key. */
  readonly revision?: number | undefined;
  readonly term?: number | undefined;
}

/** A cluster as it was seen last, or as its data on this host shows it. */
export interface SeenCluster {
  /** Undefined when only its data is known: a database does not hold the id. */
  readonly clusterId: bigint | undefined;
  /** The newest revision that was seen. */
  readonly revision: number;
  /** Wall time in milliseconds. */
  readonly seenAtMs: number;
  /**
   * Data directories of that earlier cluster on this host that have later revisions than the cluster has now, the
   * newest first.
   */
  readonly olderData: readonly OlderData[];
  /** True if the present cluster has begun empty, so that a higher revision does not mean that it has this data. */
  readonly isDisjoint?: boolean;
  /** The last directory into which its data was restored, and which was then replaced too. */
  readonly lastCopy?: OlderData | undefined;
  /** The directory whose keys a restore has copied into the present cluster. */
  readonly restoredData?: OlderData | undefined;
  /** The peer URLs of its members that the present cluster does not list, without the scheme. */
  readonly absentPeers?: readonly string[];
}

export interface BackupDirectory {
  readonly path: string;
  /** Undefined when there is no good backup. */
  readonly newest:
    | {
        readonly path: string;
        /** Wall time in milliseconds. */
        readonly savedAtMs: number;
        /** `checked` if this program read all of the file after saving it. */
        readonly state: 'checked' | 'not checked' | 'compressed' | 'encrypted';
      }
    | undefined;
  /** The newest backup from before the cluster was replaced. */
  readonly ofEarlierCluster?: BackupDirectory['newest'];
  /** The usual time between two backups in milliseconds. Undefined when there are too few to say. */
  readonly usualGapMs: number | undefined;
  /** The longest recent time between two backups. */
  readonly longestGapMs?: number | undefined;
  /** The times at which a job of this host saves a backup here. */
  readonly schedule?: Schedule | undefined;
  /** The path of a file that is dated in the future. It does not count as the newest. */
  readonly futureDated?: string;
  /** A damaged backup that is newer than `newest`. `reason` is a clause. */
  readonly damaged?: { readonly path: string; readonly reason: string };
  /** The reason why the directory cannot be read, as a sentence. */
  readonly problem: string | undefined;
}

export interface SalvageTrial {
  /** `complete`: no write is missing. */
  readonly outcome: 'complete' | 'partial' | 'failed';
  /** The counts of the keys, or the reason of the failure. The text has no final period. */
  readonly summary: string;
  /** The wall time of the last write to the files. */
  readonly writtenAtMs?: number | undefined;
  /** The backup that had to be named for this outcome. */
  readonly base?: string | undefined;
}

/** A data directory next to the member's own that may be meant to replace it. */
export interface NewerData extends OlderData {
  /**
   * How it was recognized. `restored`: it was recently restored from a snapshot, and no etcd has run on it. `copy`: it
   * has the member's current state.
   */
  readonly sign: 'restored' | 'later-revision' | 'later-write' | 'copy';
}

/** The facts about this machine, which all its installations share. */
export interface HostEvidence {
  /** The kine on this host, if the connection leads to it. */
  readonly sqlStore?: HostSqlStoreEvidence | undefined;
  /**
   * True if the endpoints and certificates of the connection came from this host's files. Its installations then belong
   * to this cluster.
   */
  readonly isSource: boolean;
  /** Only searched for an endpoint that accepts no connection. The value is undefined if it has another reason. */
  readonly missedListener?: ProbeResult<MissedListener | undefined> | undefined;
  /** The journal of an unfinished `repair`. The value is undefined when there is none. */
  readonly repair?: ProbeResult<RepairJournal | undefined> | undefined;
  readonly clock?: ProbeResult<ClockEvidence> | undefined;
  /** The memory of this host in bytes. */
  readonly memoryBytes?: number;
  /** Wall time, in milliseconds. */
  readonly readAtMs: number;
}

/** One etcd on this host. It may belong to another cluster: `findMemberOnHost` checks that. */
export interface LocalInstallation extends LocalFields {
  /** Identifies it across probes. Undefined for the only installation, which stays the same whatever is edited. */
  readonly key?: string | undefined;
  /** Undefined if its manifest cannot be parsed. */
  readonly etcd: HostEtcd | undefined;
  /**
   * The cluster in the member's data directory; the value is undefined when it has no data. Only read while the
   * member does not serve.
   */
  readonly stored?: ProbeResult<StoredCluster | undefined> | undefined;
  /** Its database next to the other local databases. Only read if the host has several members, and one does not serve. */
  readonly comparison?: LocalComparison | undefined;
  /** Set while the member's disk completes no I/O. Nothing else on it is read then. */
  readonly hungDisk?: StartCause | undefined;
  /** Data directories next to the member's that somebody may be about to use. Searched when `stored` is read. */
  readonly newerData?: ProbeResult<readonly NewerData[]> | undefined;
  /**
   * The volumes for the member's database and WAL that fstab, a mount unit or a container runtime names, but that
   * are not mounted.
   */
  readonly absentMounts?: ProbeResult<readonly PlannedMount[]> | undefined;
  /** Set if the member has two WALs, and the WAL in its wal-dir does not belong to the last restore. */
  readonly oldWal?: OldWal | undefined;
  /** True when the member's client port accepts connections. Checked when `stored` is read. */
  readonly isListening?: boolean | undefined;
  /**
   * The index of the last entry in the leader's database, if its WAL ended before that index in the previous probe.
   * Only a later probe shows whether the WAL has grown meanwhile.
   */
  readonly indexAheadOfLog?: number | undefined;
  /** The target of a downgrade in the database of a running 3.5 member, whose status does not report it. */
  readonly storedDowngradeTo?: string | undefined;
  /** The members before the rescue on this host, as long as their data is kept here. */
  readonly membersBeforeRescue?: readonly KnownMember[] | undefined;
  /** The revision of that kept data. */
  readonly revisionBeforeRescue?: number | undefined;
  /** The working members that a recent restore on this host has removed, whether or not they have joined since. */
  readonly awaitedMembers?: readonly KnownMember[] | undefined;
  /**
   * Members that the database lists and Raft does not, or undefined. Only read while this host's member responds, and
   * others do not.
   */
  readonly leftOver?: ProbeResult<LeftOverMembers | undefined> | undefined;
  /** The file systems of the member's database and log. */
  readonly disks?: ProbeResult<readonly DiskEvidence[]> | undefined;
  /**
   * The member that responds at this host's client URL and has its data here. Only read if the configuration does not
   * identify the member.
   */
  readonly provenMemberId?: bigint | undefined;
  /** Why its member does not serve. Undefined while it does, and where nobody asks for the cause. */
  readonly start?: StartEvidence | undefined;
  /** The file that a defragmentation is writing. Only searched while the member is blocked. */
  readonly defragmentationFile?: string | undefined;
  /** The member's log while it runs. */
  readonly log?: (ProbeResult<LogEvidence> & { readonly readAtMs: number }) | undefined;
  /** Undefined for an etcd of another cluster, and until the checks have run. */
  readonly checks?: HostChecks | undefined;
}

export interface LocalComparison {
  /** The wall time at which the database was created, in milliseconds. Undefined if the file system does not record it. */
  readonly createdAtMs: number | undefined;
  /** The installations whose history contradicts this history. `isDisjoint` is true if no common past was found. */
  readonly conflicts: readonly { readonly key: string | undefined; readonly isDisjoint: boolean }[];
}

/** A store without Raft, such as kine. Its endpoints stand in for members, and only their size and revision are real. */
export interface SqlStoreEvidence {
  /** For messages. */
  readonly name: string;
  /** Undefined while the store does not respond. */
  readonly history?: (ProbeResult<KeptHistory> & { readonly readAtMs: number }) | undefined;
}

export interface KeptHistory {
  /** The number of revisions that can still be read. */
  readonly revisions: number;
  /**
   * The age of the revision that is `backlogRevisions` after the oldest, in milliseconds. Undefined if there are fewer
   * revisions, or no Kubernetes Lease shows the age.
   */
  readonly backlogAgeMs: number | undefined;
  /** The time since the last renewal of a Lease, in milliseconds. Undefined without a Lease. */
  readonly idleMs?: number | undefined;
}

export interface HostSqlStoreEvidence extends HostSqlStore {
  /** Undefined when the database is no file on this host. */
  readonly files: ProbeResult<SqliteFiles> | undefined;
}

export interface SqliteFiles {
  readonly databaseBytes: number;
  readonly walBytes: number;
  readonly disk: DiskEvidence | undefined;
}

/** Members that the database of this host's member has, and Raft does not. */
export interface LeftOverMembers {
  readonly ids: readonly bigint[];
  /**
   * When the member's v2 store will have them too, which their removal needs. etcd 3.6 writes them into each Raft
   * snapshot, and loads the v2 store from that snapshot at its start.
   */
  readonly inV2Store: 'now' | 'after-restart' | 'after-snapshot';
}

export interface DiskEvidence extends Pick<FreeSpace, 'freeBytes' | 'inodes' | 'device'> {
  /** The data directory, or the WAL directory. */
  readonly directory: string;
  readonly holds: 'database' | 'log' | 'both';
  /** The page size of the database on it. Missing if that file cannot be read. */
  readonly pageBytes?: number;
  /** The bytes that etcd can write beyond `freeBytes`, because it runs as root. */
  readonly reservedBytes: number;
  /** Names the files that fill it. Only searched while it is almost full. */
  readonly largestFiles?: string | undefined;
}

export interface MemberEvidence {
  /** Undefined only when there is no member list and the endpoint did not respond. */
  readonly id: bigint | undefined;
  /** Empty for a member that was added and has not started. */
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
  /** The URL at which the member was last asked, even if it did not respond. */
  readonly endpoint: string | undefined;
  /** How the member was reached: at an `advertised` URL, only at a `configured` endpoint, or not at all. */
  readonly route: 'advertised' | 'configured' | 'none';
  /** Set with the route `configured` if an advertised URL has timed out, or could not be reached. */
  readonly isAdvertisedSilent?: true;
  /** Set if its advertised URL was not probed, because the password must not go there. */
  readonly isWithheld?: true;
  /** Set if its advertised URL is not used, because another cluster with the same ids responds at the advertised URLs. */
  readonly hasTwin?: true;
  /** Set if `endpoint` has no TLS, unlike the operator's connection. It is asked about itself, and never for data. */
  readonly isOutsideTls?: true;
  readonly status: ProbeResult<MemberStatus>;
  /** For a member that cannot be reached from this host: whether a member that responds is connected to it. */
  readonly contact?: PeerContact | undefined;
  /** The certificate from the TLS handshake. The value is undefined on a connection without TLS. */
  readonly certificate: ProbeResult<CertificateEvidence | undefined>;
  /** Wall time of that handshake. Undefined when there was none yet. */
  readonly certificateAtMs: number | undefined;
  /**
   * Figures from the member's `/metrics`. Not known unless the probe included them, or when they cannot be read.
   * Everything else is known without them.
   */
  readonly metrics: ProbeResult<MemberMetrics>;
  /** The recent load, the oldest first. It stays while the member does not respond. */
  readonly loadSamples?: readonly LoadSample[];
}

interface PeerContact {
  readonly isConnected: boolean;
  /** The name of the member that has the connection, or lacks it. */
  readonly witness: string;
  readonly atMs: number;
}

/** The status that a member reports about itself. */
export interface MemberStatus {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /**
   * Wall time of the response, in milliseconds. It differs between members, which are not read at the same
   * instant.
   */
  readonly respondedAtMs: number;
  readonly latencyMs: number;
  /** Wall time since when the connection has lasted. A member that was restarted has a new connection. */
  readonly connectedSinceMs: number | undefined;
  readonly version: string;
  readonly revision: number;
  /** The leader as this member sees it. Undefined when it sees none. */
  readonly leader: bigint | undefined;
  readonly term: number;
  /** The last log index that this member knows to be committed. */
  readonly raftIndex: number;
  readonly appliedIndex: number;
  /** The size of the database file, in bytes. */
  readonly dbSize: number;
  /** The part of `dbSize` that holds data, in bytes. Undefined when the server does not report it. */
  readonly dbSizeInUse: number | undefined;
  readonly quota: QuotaEvidence;
  readonly isLearner: boolean;
  /** The target version of a downgrade, such as `3.6.0`. Undefined when none is enabled, and before etcd 3.6. */
  readonly downgradeTo: string | undefined;
  /** The release whose format the stored data has, such as `3.6.0`. Undefined before etcd 3.6. */
  readonly storageVersion: string | undefined;
  readonly alarms: readonly AlarmEvidence[];
  /** Errors in the member's status, except alarms and a missing leader. */
  readonly errors: readonly string[];
}

export type QuotaEvidence =
  | { readonly kind: 'reported'; readonly bytes: number }
  /** The member runs without a quota. */
  | { readonly kind: 'none' }
  /**
   * The member does not report it, but this host's files have one. `isOwn` is true when the files are about
   * this member. Otherwise it is assumed to have the same quota.
   */
  | { readonly kind: 'configured'; readonly bytes: number; readonly isOwn: boolean }
  /** Servers before 3.6 do not report it. */
  | { readonly kind: 'not-reported' };

export interface AlarmEvidence {
  /** 0 when the alarm names no member. etcd raises CORRUPT like that when no majority holds the same data. */
  readonly memberId: bigint;
  /** `NOSPACE`, `CORRUPT`, or a name that only a newer server knows. */
  readonly alarm: string;
}

/** A member that responds for this cluster and is not in its member list, usually because it was removed. */
export interface UnlistedMember {
  readonly endpoint: string;
  readonly memberId: bigint;
}

/**
 * A cluster other than the cluster that the evidence describes, such as a member that was re-initialized on
 * its own.
 */
export interface OtherCluster {
  readonly clusterId: bigint;
  /** The names in its member list, or the ids of the members that responded when it returned no list. */
  readonly memberNames: readonly string[];
  /** The endpoints that responded for it. */
  readonly responses: readonly OtherClusterResponse[];
}

/** The hashes of all members' data at one revision. */
export interface DataCheck {
  /** Wall time in milliseconds. */
  readonly comparedAtMs: number;
  readonly revision: number;
  readonly members: readonly HashedMember[];
}

export interface HashedMember {
  readonly id: bigint;
  readonly version: string;
  readonly hash: ProbeResult<DataHash>;
}

/**
 * The hash of a member's data. Two hashes are comparable only if both members were last compacted at the same
 * revision.
 */
export interface DataHash {
  readonly hash: number;
  readonly compactRevision: number;
}

export interface OtherClusterResponse {
  readonly endpoint: string;
  readonly revision: number;
  /**
   * The member of the described cluster that should respond there. Undefined when no member advertises the
   * URL.
   */
  readonly insteadOf: bigint | undefined;
}

export interface DeadEndpoint {
  readonly endpoint: string;
  /** The reason for the missing response, in one sentence. */
  readonly message: string;
}

/** Changes and figures of all probes so far. Every list is bounded, and begins with the oldest. */
export interface ClusterHistory {
  /** Wall time of the first probe. */
  readonly sinceMs: number;
  readonly probes: number;
  /** The leader that was seen last. Undefined until one was seen. */
  readonly leader: LeaderSeen | undefined;
  readonly leaderChanges: readonly LeaderChange[];
  readonly memberChanges: readonly MemberChange[];
  /** Members that responded over a new connection in place of the previous connection. */
  readonly reconnections: readonly Reconnection[];
  readonly samples: readonly Sample[];
  /** The sizes of the database files, about once a minute for the last hours. */
  readonly sizes: readonly SizeSample[];
  readonly lastBreak?: HistoryBreak;
}

/** A reconnection after which writes that the client had seen were gone. */
export interface HistoryBreak {
  readonly atMs: number;
  readonly seenRevision: number;
  readonly revision: number;
}

export interface SizeSample {
  readonly atMs: number;
  readonly members: readonly Pick<MemberSample, 'id' | 'dbSize'>[];
}

export type Reconnection = Pick<MemberChange, 'atMs' | 'id'>;

export interface LeaderSeen {
  readonly id: bigint;
  readonly term: number;
  readonly sinceMs: number;
}

export interface LeaderChange {
  readonly atMs: number;
  readonly from: bigint;
  readonly to: bigint;
  /** The number of terms that passed: 1 for a single election, more after split votes or several elections. */
  readonly terms: number;
  /** True when etcdscope itself moved the leadership, before it defragmented the old leader. */
  readonly isOwn?: boolean;
}

export interface MemberChange {
  readonly atMs: number;
  readonly id: bigint;
  readonly name: string;
  /** `strayed` means that it now responds for another cluster. */
  readonly what: 'lost' | 'strayed' | 'back' | 'added' | 'started' | 'removed';
}

/** The figures of one probe. */
export interface Sample {
  readonly atMs: number;
  /** The newest revision that any member reported. */
  readonly revision: number;
  readonly members: readonly MemberSample[];
}
