/** Keeps the transport in step with the member list. */

import { type ConfChange, ConfChangeType } from '../../../proto/generated/raftpb.js';
import type { ClusterMember } from '../../formats/membership/member-json.js';
import type { PeerAddress, PeerService, PeerTransport, PeerTransportOptions } from '../../peers/types.js';
import type { Clock } from '../../ports/clock.js';
import { quorumSize } from '../../raft/quorum.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import type { Logger } from '../logger.js';
import type { MemberIdentity } from '../member.js';
import type { PeerActivity } from '../metrics/peer-activity.js';
import type { ComparisonSchedule } from '../upkeep/data-comparison.js';

/** Settings of a member that has others. */
export interface PeerSettings {
  readonly createTransport: (options: PeerTransportOptions) => PeerTransport;
  /** Members to contact before the log names them. A member that joins gets its log from one of them. */
  readonly contacts: readonly PeerAddress[];
  /** Refuses changes of the members that endanger the quorum. */
  readonly isStrict: boolean;
  readonly maxLearners: number;
  /** Comparisons of the members' data. Absent for none. */
  readonly comparison?: ComparisonSchedule;
}

export interface PeerNetworkParts {
  readonly settings: PeerSettings;
  readonly identity: MemberIdentity;
  readonly version: string;
  readonly peerUrls: readonly string[];
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly activity: PeerActivity;
  readonly receive: PeerService['receive'];
  readonly receiveSnapshot: PeerService['receiveSnapshot'];
  readonly onUnreachable: (id: bigint) => void;
  readonly onStopped: (id: bigint) => void;
  readonly onRemoved: () => void;
  /** Called when so many members have other data that the rest is not a majority. */
  readonly onOutnumbered: (others: readonly ClusterMember[]) => void;
  readonly handleRequest: PeerService['handleRequest'];
}

/** Time for a removed member to hear that its removal is committed, so that it can respond to its client. */
const farewellMs = 1_000;

/** Connects this member with the others, and follows changes of the members. */
export class PeerNetwork {
  readonly transport: PeerTransport;
  readonly #parts: PeerNetworkParts;
  /** Members that refuse this member, because their data is of another cluster or snapshot. */
  readonly #withOtherData = new Set<bigint>();

  constructor(parts: PeerNetworkParts) {
    const { settings, identity, version, peerUrls, cluster, clock, logger, activity } = parts;
    const { receive, receiveSnapshot, handleRequest } = parts;
    this.#parts = parts;
    this.transport = settings.createTransport({
      identity: { ...identity, version, peerUrls },
      clock,
      service: { isRemoved: (id) => cluster.isRemoved(id), receive, receiveSnapshot, handleRequest },
      onUnreachable: (id) => {
        activity.countFailure(id);
        parts.onUnreachable(id);
      },
      onStopped: parts.onStopped,
      onUnconnected: (id, url, reason) =>
        logger('warn', 'cannot connect to peer', { 'remote-peer-id': id.toString(16), url, error: reason }),
      onBytes: (id, direction, bytes) => activity.countBytes(id, direction, bytes),
      onRoundTrip: (id, durationMs) => activity.observeRoundTrip(id, durationMs),
      onRemoved: parts.onRemoved,
      onOtherData: (id) => this.#noteOtherData(id),
      onActivity: (id, isActive, reason) => {
        activity.setActive(id, isActive);
        const fields = { 'remote-peer-id': id.toString(16) };
        if (isActive) {
          this.#withOtherData.delete(id);
          logger('info', 'peer became active', fields);
        } else {
          logger('warn', 'peer became inactive', { ...fields, error: reason });
        }
      },
    });
  }

  /** Opens the peer ports and connects with all known members. */
  async open(): Promise<void> {
    const { settings, cluster } = this.#parts;
    await this.transport.open();
    for (const peer of [...settings.contacts, ...cluster.members()]) {
      this.transport.setPeer(peer);
    }
  }

  /** Follows a configuration change that was applied. */
  follow({ type, nodeId }: ConfChange): void {
    const member = this.#parts.cluster.member(nodeId);
    if (type === ConfChangeType.ConfChangeRemoveNode) {
      this.#parts.clock.startTimer(farewellMs, () => this.transport.removePeer(nodeId));
    } else if (member !== undefined) {
      this.transport.setPeer(member);
    }
  }

  close(): Promise<void> {
    return this.transport.close();
  }

  #noteOtherData(id: bigint): void {
    const { cluster, logger, onOutnumbered } = this.#parts;
    const member = cluster.member(id);
    if (member === undefined || this.#withOtherData.has(id)) {
      return;
    }
    this.#withOtherData.add(id);
    logger('warn', 'a peer has the data of another cluster or snapshot, and is ignored', {
      'remote-peer-id': id.toString(16),
      'remote-peer-name': member.name,
      'remote-peer-urls': member.peerUrls,
    });
    const voters = cluster.members().filter(({ isLearner }) => !isLearner);
    const others = voters.filter((voter) => this.#withOtherData.has(voter.id));
    if (voters.length - others.length < quorumSize(voters.length)) {
      onOutnumbered(others);
    }
  }
}
