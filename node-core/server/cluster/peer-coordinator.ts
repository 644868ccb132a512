/** Joins the parts that only a member with peers has. */

import { type ConfChange, type Message, MessageType } from '../../../proto/generated/raftpb.js';
import type { ClusterMember } from '../../formats/membership/member-json.js';
import type { Wal } from '../../formats/wal/types.js';
import type { Clock, Timer } from '../../ports/clock.js';
import type { Disk } from '../../ports/disk.js';
import { pause } from '../../ports/pause.js';
import { noNode, type ProposalOutcome, type RaftStatus } from '../../raft/types.js';
import type { OpenEngine } from '../../storage/backend/engine.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import type { MvccStore } from '../../storage/mvcc/types.js';
import type { SnapshotMaker } from '../../storage/snapshot/snapshot-maker.js';
import { DataDirectoryError, MemberRemovedError, RequestError } from '../errors.js';
import type { Logger } from '../logger.js';
import type { MemberIdentity } from '../member.js';
import { PeerActivity } from '../metrics/peer-activity.js';
import type { Proposals } from '../proposals/proposals.js';
import type { RaftDriver } from '../proposals/raft-driver.js';
import { ClusterVersion } from '../upkeep/cluster-version.js';
import { DataComparison, noComparison } from '../upkeep/data-comparison.js';
import type { OwnProposals } from '../upkeep/own-proposals.js';
import { fetchPeerHashes } from '../upkeep/peer-hashes.js';
import { AtLeader } from './at-leader.js';
import { MemberChanges } from './member-changes.js';
import { PeerNetwork, type PeerSettings } from './peer-network.js';
import { handlePeerRequest, type RespondingMember } from './peer-responses.js';
import { SnapshotExchange } from './snapshot-exchange.js';
import { WaitingProposals } from './waiting-proposals.js';

export interface PeerCoordinatorParts {
  readonly settings: PeerSettings;
  readonly identity: MemberIdentity;
  readonly peerUrls: readonly string[];
  readonly dataDirectory: string;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly disk: Disk;
  readonly openEngine?: OpenEngine | undefined;
  readonly logger: Logger;
  readonly cluster: Cluster;
  readonly store: Pick<MvccStore, 'revision' | 'compactionHashes' | 'isHashComparable'>;
  readonly wal: Wal;
  readonly snapshots: SnapshotMaker;
  readonly proposals: Pick<Proposals, 'proposeChange'>;
  readonly driver: () => RaftDriver;
  readonly raftStatus: () => RaftStatus;
  readonly appliedIndex: () => number;
  readonly own: OwnProposals;
  /** Handles the requests of other members. */
  readonly member: Omit<RespondingMember, 'cluster' | 'store' | 'promoteMember' | 'findDatabaseFormat'>;
  /** Called when this member was removed from the cluster, and must stop permanently. */
  readonly onRemoved: (error: MemberRemovedError) => void;
  /** Called when this member cannot take part in its cluster, because the others have other data. */
  readonly onOutnumbered: (error: DataDirectoryError) => void;
}

/** Connects a member with the others of its cluster, and does the work that needs them. */
export class PeerCoordinator {
  readonly atLeader: AtLeader;
  readonly changes: MemberChanges;
  readonly activity: PeerActivity;
  readonly snapshots: SnapshotExchange;
  readonly #parts: PeerCoordinatorParts;
  readonly #network: PeerNetwork;
  readonly #version: ClusterVersion;
  readonly #comparison: DataComparison;
  readonly #waiting: WaitingProposals;
  /** Runs from the moment at which this member hears that it was removed. */
  #removal: Timer | undefined;
  #hasHadLeader = false;

  constructor(parts: PeerCoordinatorParts) {
    const { settings, identity, cluster, store, clock, timeoutMs, driver, member, snapshots } = parts;
    const receive = (message: Message) => driver().runOnNode((node) => node.step(message));
    this.#parts = parts;
    this.#waiting = new WaitingProposals(clock, timeoutMs);
    this.activity = new PeerActivity(parts.heartbeatMs);
    this.#network = new PeerNetwork({
      ...parts,
      activity: this.activity,
      version: member.version,
      receive: (message) => {
        // A snapshot needs its database, which only comes with a request of its own.
        if (message.type !== MessageType.MsgSnap) {
          receive(message);
        }
      },
      receiveSnapshot: (message, database, format) => this.snapshots.receive(message, database, format),
      onUnreachable: (id) => driver().runOnNode((node) => node.reportUnreachable(id)),
      onStopped: (id) => driver().runOnNode((node) => node.reportStopped(id)),
      onRemoved: () => this.#stopAfterRemoval(),
      onOutnumbered: (others) => this.#stopAlone(others),
      handleRequest: (request) =>
        handlePeerRequest(
          {
            ...member,
            cluster,
            store,
            promoteMember: (id) => this.changes.promote(id),
            findDatabaseFormat: () => snapshots.findOwnFormat(),
          },
          request,
        ),
    });
    const { transport } = this.#network;
    const isLeading = () => member.isLeading();
    this.atLeader = new AtLeader({ transport, clock, timeoutMs, isLeading, leader: () => driver().leader });
    this.changes = new MemberChanges({
      ...parts,
      ...settings,
      transport,
      activity: this.activity,
      linearizableRead: () => driver().linearizableRead(),
      replaceLeader: async (id) => {
        await this.#replaceLeader(id);
        if (driver().isStopped) {
          throw new RequestError('stopped');
        }
      },
    });
    this.#version = new ClusterVersion({ ...parts, transport });
    this.#comparison = new DataComparison({
      ...parts,
      schedule: settings.comparison ?? noComparison,
      memberId: identity.memberId,
      revision: () => store.revision,
      hash: async () => {
        // The revision may change while it is hashed.
        const isComparable = store.isHashComparable();
        return { ...(await member.hashKv(0)), isComparable };
      },
      compactionHashes: () => store.compactionHashes(),
      peerHashes: (revision) => fetchPeerHashes({ ...parts, transport }, revision),
      linearizableRead: () => driver().linearizableRead(),
      raiseAlarm: (id) => parts.own.raiseAlarm(id, 'CORRUPT'),
    });
    this.snapshots = new SnapshotExchange({
      ...parts,
      snapshots,
      transport,
      receive,
      report: (id, receivedIndex) => driver().runOnNode((node) => node.reportSnapshot(id, receivedIndex)),
    });
  }

  /**
   * Opens the peer ports and connects with the other members.
   * @throws DataDirectoryError if this member compares its data before, and it differs
   */
  async open(): Promise<void> {
    await this.#comparison.compareAtStart();
    await this.#network.open();
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      if (message.type === MessageType.MsgSnap) {
        this.snapshots.send(message);
      } else if (message.type === MessageType.MsgHeartbeat) {
        this.activity.countHeartbeat(message.to, this.#parts.clock.monotonicMs());
      }
    }
    this.#network.transport.send(messages.filter(({ type }) => type !== MessageType.MsgSnap));
  }

  /** Proposes now, or once there is a leader. */
  propose(propose: () => ProposalOutcome): ProposalOutcome {
    return this.#parts.driver().isStopped ? propose() : this.#waiting.propose(propose);
  }

  /** Follows a change of the leader. Proposals may have waited for it. */
  followLeader(): void {
    this.#hasHadLeader ||= this.#parts.driver().leader !== noNode;
    this.activity.endHeartbeats();
    this.#waiting.release();
  }

  /** Follows a configuration change that was applied. */
  followChange(change: ConfChange): void {
    const { identity, cluster } = this.#parts;
    this.#network.follow(change);
    if (cluster.isRemoved(identity.memberId)) {
      this.#stopAfterRemoval();
    }
  }

  tick(): void {
    this.#waiting.release();
    if (this.#parts.member.isLeading()) {
      this.#version.tick();
      this.#comparison.tick();
    }
  }

  /** Hands leadership to another voter. Resolves when it leads. */
  async moveLeader(target: bigint): Promise<void> {
    const { cluster, driver, clock, timeoutMs, member } = this.#parts;
    if (!member.isLeading()) {
      throw new RequestError('not-leader');
    }
    if (cluster.member(target)?.isLearner !== false) {
      throw new RequestError('bad-leader-transferee');
    }
    driver().runOnNode((node) => node.transferLeadership(target));
    const expiresAtMs = clock.monotonicMs() + timeoutMs;
    while (driver().leader !== target) {
      if (clock.monotonicMs() > expiresAtMs) {
        throw new RequestError('leader-transfer-timeout');
      }
      await pause(clock, transferCheckMs);
    }
  }

  /** Hands leadership over before this member stops, so that the others need no election. */
  async resign(): Promise<void> {
    const { identity, member, driver } = this.#parts;
    if (member.isLeading() && !driver().isStopped) {
      await this.#replaceLeader(identity.memberId);
    }
  }

  /** Asks the leader to hand over, if it is this member, and waits for its successor for an election timeout. */
  async #replaceLeader(id: bigint): Promise<void> {
    const { identity, driver, clock, electionMs } = this.#parts;
    const successor = id === identity.memberId ? this.#findSuccessor() : identity.memberId;
    if (driver().leader !== id || successor === undefined) {
      return;
    }
    driver().runOnNode((node) => node.transferLeadership(successor));
    const expiresAtMs = clock.monotonicMs() + electionMs;
    while ([id, noNode].includes(driver().leader) && clock.monotonicMs() < expiresAtMs) {
      await pause(clock, transferCheckMs);
    }
  }

  /** Returns the voter that has been connected for the longest time. */
  #findSuccessor(): bigint | undefined {
    const { cluster, identity } = this.#parts;
    const { transport } = this.#network;
    const [successor] = cluster
      .members()
      .filter(({ id, isLearner }) => id !== identity.memberId && !isLearner)
      .map(({ id }) => ({ id, sinceMs: transport.activeSinceMs(id) ?? Number.POSITIVE_INFINITY }))
      .filter(({ sinceMs }) => Number.isFinite(sinceMs))
      .sort((a, b) => a.sinceMs - b.sinceMs);
    return successor?.id;
  }

  async close(): Promise<void> {
    this.#removal?.cancel();
    this.snapshots.close();
    await this.#network.close();
  }

  /**
   * Stops this member permanently, after a while. Until then, the others learn from it that its removal is committed. If
   * they have applied the removal first, this member still has to do so, and to respond to the client that asked for it.
   */
  #stopAfterRemoval(): void {
    const { identity, dataDirectory, clock, electionMs, onRemoved } = this.#parts;
    this.#removal ??= clock.startTimer(2 * electionMs, () =>
      onRemoved(new MemberRemovedError(identity.memberId, dataDirectory)),
    );
  }

  /**
   * Stops a member whose start cannot succeed. A member that has served before continues, because its data
   * can still be read.
   */
  #stopAlone(others: readonly ClusterMember[]): void {
    const { dataDirectory, onOutnumbered } = this.#parts;
    if (!this.#hasHadLeader) {
      const names = others.map(({ name, peerUrls }) => `${name || 'a member'} at ${peerUrls.join()}`);
      onOutnumbered(
        new DataDirectoryError(
          `${dataDirectory} does not have the data of its cluster: other data was restored or initialized for ${names.sort().join(', ')}. ` +
            'Restore the same snapshot with the same flags for every member, or add this member to the others as a new one',
        ),
      );
    }
  }
}

const transferCheckMs = 20;
