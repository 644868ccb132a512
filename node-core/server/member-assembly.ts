import { usualMaxLearners } from '../formats/membership/member-change.js';
import { Turns } from '../ports/turns.js';
import { createRaftNode } from '../raft/node.js';
import type { RaftNode } from '../raft/types.js';
import { errorMessage } from '../shared/error-message.js';
import { Passwords } from '../storage/auth/passwords.js';
import { createTokenProvider } from '../storage/auth/token-scheme.js';
import type { TokenProvider } from '../storage/auth/types.js';
import { defaultMvccOptions } from '../storage/mvcc/store.js';
import { Applier } from './apply/applier.js';
import { EntryApplier } from './apply/entry-applier.js';
import { Quota } from './apply/quota.js';
import { countSlowApply } from './apply/slow-apply.js';
import { SpaceGuard } from './apply/space-guard.js';
import { PeerCoordinator } from './cluster/peer-coordinator.js';
import { toMemberFailedError } from './errors.js';
import { FirstSteps } from './first-steps.js';
import { MemberAuth } from './member-auth.js';
import { openState } from './open-state.js';
import { requireOwnData } from './own-data.js';
import { Elections } from './proposals/elections.js';
import { Leadership } from './proposals/leadership.js';
import { LogCompaction } from './proposals/log-compaction.js';
import { Proposals } from './proposals/proposals.js';
import { RaftDriver } from './proposals/raft-driver.js';
import { RequestIds } from './proposals/request-ids.js';
import { RetryingWal } from './proposals/retrying-wal.js';
import { RunningMember, type RunningMemberParts } from './running-member.js';
import type { MemberFailure, StartOptions } from './start-options.js';
import type { MemberState } from './state.js';
import type { KeptStorage, MemberStorage } from './storage.js';
import { AutoCompaction } from './upkeep/auto-compaction.js';
import { LeaseCheckpoints, leaseCheckpointEveryMs } from './upkeep/lease-checkpoints.js';
import { LeaseExpiry } from './upkeep/lease-expiry.js';
import { OwnProposals } from './upkeep/own-proposals.js';
import { WatchProgress } from './upkeep/watch-progress.js';
import { etcdVersion } from './version.js';

/** The parts that a member keeps when a snapshot replaces its data. */
export interface Handover {
  readonly member: RunningMember;
  readonly watches: MemberState['watches'];
  readonly tokens: TokenProvider;
  /** The users for which the tokens were created. */
  readonly auth: MemberState['auth'];
  readonly elections: Elections;
  readonly storage: KeptStorage;
}

/** Bytes by which a message may exceed the largest request. */
export const messageOverheadBytes = 512 * 1024;

/** Limit for requests that wait for the disk. Further requests are refused before memory runs out. */
const maxUncommittedBytes = 256 << 20;
const maxMessageBytes = 512 * 1024;
/**
 * Bytes by which an empty database is larger here than in etcd, which keeps small buckets in one page. The
 * quota does not count them. Otherwise a very small quota would be exceeded from the start.
 */
const smallBucketsBytes = 8 * 4096;
const maxInflightMessages = 512;
/** Bounds the memory for a peer that is slow to respond. */
const maxInflightBytes = 64 << 20;

/** Timeout of a request: etcd's 5 s, plus the time for two elections. */
const requestTimeoutMs = ({ electionMs }: StartOptions) => 5_000 + 2 * electionMs;

/** Shortest TTL of a lease, as in etcd. It leaves time to elect a new leader before leases expire. */
const minLeaseTtlSeconds = ({ electionMs }: StartOptions) => Math.ceil((electionMs * 1.5) / 1_000);

/**
 * Creates and connects the parts of a member on one database. Some parts need each other; they get functions that
 * are called later.
 */
export class MemberAssembly {
  readonly #options: StartOptions;
  readonly #storage: MemberStorage;
  readonly #wal: RetryingWal;
  readonly #turns: Turns;
  readonly #state: MemberState;
  readonly #ids: RequestIds;
  readonly #quota: Quota;
  readonly #space: SpaceGuard;
  readonly #own: OwnProposals;
  readonly #proposals: Proposals;
  readonly #expiry: LeaseExpiry;
  readonly #elections: Elections;
  readonly #leadership: Leadership;
  readonly #driver: RaftDriver;
  readonly #compaction: LogCompaction;
  readonly #progress: WatchProgress;
  readonly #tokens: TokenProvider;
  readonly #auth: MemberAuth;
  readonly member: RunningMember;
  readonly #autoCompaction: AutoCompaction | undefined;
  readonly #others: PeerCoordinator | undefined;
  readonly #elected = Promise.withResolvers<void>();
  readonly #failed = Promise.withResolvers<never>();
  readonly #replaced = Promise.withResolvers<void>();
  #isReplaced = false;

  constructor(options: StartOptions, storage: MemberStorage, kept?: Handover) {
    const { clock, entropy } = options;
    const { backend, log } = storage;
    this.#options = options;
    this.#storage = storage;
    this.#wal = new RetryingWal(log.wal, clock, options.logger);
    this.#turns = new Turns(clock, options.nextTurn);
    this.#failed.promise.catch(() => undefined);
    const tokens = kept?.tokens ?? createTokenProvider(options.auth.tokens, clock, entropy);
    this.#tokens = tokens;
    this.#state = openState(backend, {
      tokens,
      watches: kept?.watches,
      leases: {
        minTtlSeconds: minLeaseTtlSeconds(options),
        checkpointEveryMs: options.leaseCheckpoints === true ? leaseCheckpointEveryMs : undefined,
      },
      mvcc: { ...defaultMvccOptions, compactionObserver: storage.activity.compaction },
      watching: {
        clock,
        maxFragmentBytes: options.maxRequestBytes + messageOverheadBytes,
        soon: queueMicrotask,
        inTurns: (work) => this.#turns.run(work),
        onFailure: (error) => this.#fail(toMemberFailedError(error)),
      },
    });
    if (kept !== undefined) {
      this.#state.auth.endOutdatedLogins(kept.auth);
    }
    this.#ids = new RequestIds(log.identity.memberId, clock);
    this.#quota = new Quota(options.quotaBytes, () => Math.max(0, backend.sizeBytes - smallBucketsBytes));
    requireOwnData(options, log, this.#state.cluster);
    const node = this.#createNode();
    this.#proposals = this.#createProposals();
    this.#auth = this.#createAuth(tokens);
    this.#own = this.#createOwnProposals();
    this.#space = new SpaceGuard({
      quota: this.#quota,
      alarms: this.#state.alarms,
      proposals: this.#proposals,
      raiseAlarm: () => this.#own.raiseAlarm(log.identity.memberId, 'NOSPACE'),
    });
    this.#expiry = this.#createExpiry();
    this.#elections = kept?.elections ?? new Elections(log.identity.memberId, options.logger);
    this.#leadership = this.#createLeadership();
    this.#others = this.#createOthers(node);
    this.#driver = this.#createDriver(node);
    this.#compaction = this.#createCompaction();
    this.#progress = new WatchProgress(this.#state.watches, clock, entropy, options.watchProgressMs);
    const parts: RunningMemberParts = {
      identity: log.identity,
      version: etcdVersion,
      state: this.#state,
      auth: this.#auth,
      node,
      driver: this.#driver,
      others: this.#others,
      own: this.#own,
      proposals: this.#proposals,
      expiry: this.#expiry,
      quota: this.#quota,
      space: this.#space,
      snapshots: storage.snapshots,
      ids: this.#ids,
      clock,
      turns: this.#turns,
      leaderChanges: () => this.#elections.leaderChanges,
      diskDurations: storage.diskDurations,
      activity: storage.activity,
      logger: options.logger,
    };
    kept?.member.replaceParts(parts);
    this.member = kept?.member ?? new RunningMember(parts);
    this.#autoCompaction = this.#createAutoCompaction();
  }

  /** Resolves when the leader has replaced the member's data. Raft has stopped then, and `handOver` is due. */
  get replaced(): Promise<void> {
    return this.#replaced.promise;
  }

  /**
   * @param isServing true if clients have been served on earlier data
   * @returns false when the leader has replaced the member's data meanwhile
   */
  async start(isServing: boolean): Promise<boolean> {
    const steps = new FirstSteps({
      options: this.#options,
      storage: this.#storage,
      state: this.#state,
      driver: this.#driver,
      own: this.#own,
      others: this.#others,
      elected: this.#elected.promise,
    });
    await steps.prepare();
    await this.#waitUnlessEnded(isServing ? steps.resume() : steps.begin());
    if (this.#isReplaced) {
      await this.#waitUnlessEnded(this.replaced);
      return false;
    }
    this.member.resume();
    return true;
  }

  /** Waits for a step of the start, which may need other members that never come. */
  async #waitUnlessEnded(step: Promise<void>): Promise<void> {
    const { signal } = this.#options;
    const aborted = Promise.withResolvers<void>();
    const abort = () => aborted.resolve();
    signal?.addEventListener('abort', abort);
    if (signal?.aborted === true) {
      abort();
    }
    try {
      await Promise.race([step, this.#failed.promise, this.#replaced.promise, aborted.promise]);
    } finally {
      signal?.removeEventListener('abort', abort);
    }
    signal?.throwIfAborted();
  }

  async stop(): Promise<void> {
    this.#wal.giveUp();
    await this.#others?.resign();
    try {
      await this.#driver.stop();
    } finally {
      this.#state.watches.close();
      await this.#closeFiles();
    }
  }

  /** Closes the files after the data was replaced. Reads and deliveries of events that have begun finish before. */
  async handOver(): Promise<Handover> {
    const { watches, auth } = this.#state;
    const { activity, diskDurations, snapshots } = this.#storage;
    this.#wal.giveUp();
    try {
      await this.#driver.stop();
      // The snapshot may contain these requests. As in etcd, their outcome is unknown.
      this.#proposals.failAll('timeout');
      await this.#turns.waitUntilIdle();
    } finally {
      watches.detach();
      await this.#closeFiles();
    }
    const storage = { activity, diskDurations, snapshots };
    return { member: this.member, watches, tokens: this.#tokens, auth, elections: this.#elections, storage };
  }

  /** Fails open requests and closes all files, even if the last write to the WAL has failed. */
  async #closeFiles(): Promise<void> {
    this.#proposals.failAll('stopped');
    await this.#others?.close();
    await this.#compaction.waitUntilIdle();
    await this.#state.store.close();
    await this.#storage.close();
  }

  #createNode(): RaftNode {
    const { heartbeatMs, electionMs, entropy } = this.#options;
    const { backend, log } = this.#storage;
    return createRaftNode({
      id: log.identity.memberId,
      storage: log.storage,
      electionTicks: Math.round(electionMs / heartbeatMs),
      heartbeatTicks: 1,
      random: (limit) => entropy.drawBelow(limit),
      preVote: this.#options.preVote ?? true,
      checkQuorum: true,
      maxMessageBytes,
      maxInflightMessages,
      maxInflightBytes,
      maxUncommittedBytes,
      appliedIndex: backend.consistent.index,
    });
  }

  #createProposals(): Proposals {
    return new Proposals({
      ids: this.#ids,
      clock: this.#options.clock,
      maxRequestBytes: this.#options.maxRequestBytes,
      timeoutMs: requestTimeoutMs(this.#options),
      submit: (data) => {
        if (this.#wal.isFull) {
          return 'disk-full';
        }
        const propose = () => this.#driver.propose(data);
        return this.#others === undefined ? propose() : this.#others.propose(propose);
      },
      submitAsLeader: (data) => (this.#wal.isFull ? 'disk-full' : this.#driver.proposeAsLeader(data)),
      submitChange: (change) => (this.#wal.isFull ? 'disk-full' : this.#driver.proposeChange(change)),
    });
  }

  #createAuth(tokens: TokenProvider): MemberAuth {
    const { auth, entropy, runBcrypt } = this.#options;
    return new MemberAuth({
      store: this.#state.auth,
      tokens,
      passwords: new Passwords(auth.bcryptCost, entropy, runBcrypt),
      trustCommonName: auth.trustCommonName,
      proposals: this.#proposals,
      linearizableRead: () => this.#driver.linearizableRead(),
    });
  }

  #createOwnProposals(): OwnProposals {
    const { founder, clientUrls, logger } = this.#options;
    return new OwnProposals({
      identity: this.#storage.log.identity,
      name: founder.name,
      clientUrls,
      cluster: this.#state.cluster,
      proposals: this.#proposals,
      activity: this.#storage.activity,
      logger,
      root: () => this.#auth.root(),
    });
  }

  #createDriver(node: RaftNode): RaftDriver {
    const { clock, nextTurn, heartbeatMs } = this.#options;
    const { storage } = this.#storage.log;
    const applier = new Applier({
      ...this.#state,
      quota: this.#quota,
      clock,
      activity: this.#storage.activity,
      minLeaseTtlSeconds: minLeaseTtlSeconds(this.#options),
    });
    const entries = new EntryApplier({
      ...this.#state,
      applier,
      node,
      settle: (requestId, outcome) => this.#space.settle(requestId, outcome),
      maxLearners: this.#options.peers?.maxLearners ?? usualMaxLearners,
      onMembersChanged: (change) => this.#others?.followChange(change),
      onTermBegun: (term) => this.#leadership.beginTerm(term),
    });
    const others = this.#others;
    return new RaftDriver({
      node,
      storage,
      wal: this.#wal,
      ids: this.#ids,
      clock,
      nextTurn,
      tickMs: heartbeatMs,
      readTimeoutMs: requestTimeoutMs(this.#options),
      apply: (committed) =>
        countSlowApply(() => this.#turns.run(entries.apply(committed)), clock, this.#storage.activity),
      onLeadership: (softState) => {
        this.#elections.record(softState, this.#driver.term);
        this.#leadership.update(softState);
        others?.followLeader();
      },
      ...(others === undefined
        ? {}
        : {
            send: (messages) => others.send(messages),
            replaceState: async (snapshot, hardState) => {
              // No older snapshot record may follow the new record into the WAL.
              this.#isReplaced = true;
              await this.#compaction.waitUntilIdle();
              await others.snapshots.adopt(snapshot, hardState);
              this.member.suspend();
              this.#replaced.resolve();
            },
          }),
      onTick: () => this.#tick(),
      onFailure: (error) => this.#fail(error),
    });
  }

  #createOthers(node: RaftNode): PeerCoordinator | undefined {
    const { peers: settings, founder } = this.#options;
    if (settings === undefined) {
      return undefined;
    }
    const { log, snapshots } = this.#storage;
    return new PeerCoordinator({
      ...this.#options,
      settings,
      identity: log.identity,
      peerUrls: founder.peerUrls,
      timeoutMs: requestTimeoutMs(this.#options),
      cluster: this.#state.cluster,
      store: this.#state.store,
      wal: this.#wal,
      snapshots,
      proposals: this.#proposals,
      driver: () => this.#driver,
      raftStatus: () => node.status(),
      appliedIndex: () => this.#state.store.applied.index,
      own: this.#own,
      member: {
        version: etcdVersion,
        isLeading: () => this.#leadership.isLeading,
        renewLease: (id) => this.member.renewHere(id),
        findLease: (id, withKeys) => this.member.findHere(id, withKeys),
        hashKv: (revision) => this.member.hashKv(revision),
      },
      onRemoved: (error) => this.#fail(error),
      onOutnumbered: (error) => this.#fail(error),
    });
  }

  #createExpiry(): LeaseExpiry {
    const { clock } = this.#options;
    return new LeaseExpiry({ lessor: this.#state.lessor, clock, revoke: (id) => this.#own.revokeLease(id) });
  }

  #createLeadership(): Leadership {
    const { clock, electionMs } = this.#options;
    const { lessor } = this.#state;
    return new Leadership({
      memberId: this.#storage.log.identity.memberId,
      lessor,
      clock,
      expiry: this.#expiry,
      checkpoints: new LeaseCheckpoints({ lessor, clock, propose: (due) => this.#own.checkpointLeases(due) }),
      leaseExtensionMs: electionMs,
      currentTerm: () => this.#driver.term,
      onElected: () => this.#elected.resolve(),
    });
  }

  #createAutoCompaction(): AutoCompaction | undefined {
    const { autoCompaction: rule, clock, logger } = this.#options;
    return rule === undefined
      ? undefined
      : new AutoCompaction({
          rule,
          clock,
          logger,
          revision: () => this.#state.store.revision,
          isLeading: () => this.#leadership.isLeading,
          compact: (request) => this.member.compact(request),
        });
  }

  #createCompaction(): LogCompaction {
    const { storage, snapshotIndex } = this.#storage.log;
    return new LogCompaction({
      wal: this.#wal,
      storage,
      snapshotCount: this.#options.snapshotCount,
      snapshotIndex,
      catchUpEntries: this.#options.catchUpEntries,
      oldestSent: () => this.#others?.snapshots.oldestSent ?? Number.POSITIVE_INFINITY,
      confState: () => this.#state.cluster.confState,
      flushHardState: () => this.#driver.flushHardState(),
      beforeRelease: () => this.#storage.beforeRelease(),
      onCompacted: (index) => this.#options.logger('info', 'compacted Raft logs', { 'compact-index': index }),
    });
  }

  #tick(): void {
    this.#proposals.expire();
    this.#others?.tick();
    this.#leadership.tick();
    this.#progress.tick();
    this.#autoCompaction?.tick();
    if (this.#isReplaced) {
      return;
    }
    this.#compaction
      .advance(this.#state.store.durable)
      ?.catch((error: unknown) =>
        this.#options.logger('warn', 'failed to compact the log', { error: errorMessage(error) }),
      );
  }

  #fail(error: MemberFailure): void {
    this.#failed.reject(error);
    this.#proposals.failAll('stopped');
    this.#driver.failReads();
    this.#options.onFailure(error);
  }
}
