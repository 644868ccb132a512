import { ConfChangeType } from '../../../proto/generated/raftpb.js';
import { type ClusterMember, encodeMemberJson } from '../../formats/membership/member-json.js';
import type { PeerTransport } from '../../peers/types.js';
import type { Clock } from '../../ports/clock.js';
import { quorumSize } from '../../raft/quorum.js';
import type { RaftStatus } from '../../raft/types.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import { addedMemberId } from '../../storage/membership/member-id.js';
import { RequestError } from '../errors.js';
import type { PeerActivity } from '../metrics/peer-activity.js';
import type { Proposals } from '../proposals/proposals.js';

export interface MemberChangesParts {
  readonly cluster: Cluster;
  readonly transport: PeerTransport;
  readonly clock: Clock;
  readonly activity: Pick<PeerActivity, 'promotions'>;
  readonly proposals: Pick<Proposals, 'proposeChange'>;
  readonly raftStatus: () => RaftStatus;
  /** Brings the member list up to date, so that the checks see every committed change. */
  readonly linearizableRead: () => Promise<void>;
  /** Gives leadership to another member if this one leads. Resolves also when that has failed. */
  readonly replaceLeader: (id: bigint) => Promise<void>;
  /** `--strict-reconfig-check`: refuses changes that endanger the quorum. */
  readonly isStrict: boolean;
  readonly maxLearners: number;
}

/** As in etcd, a member counts as connected after this time. */
const healthyAfterMs = 5_000;
/** A learner is promoted once it has this share of the leader's log. */
const readyPart = 0.9;

/** Changes the members of the cluster, with etcd's checks. */
export class MemberChanges {
  readonly #parts: MemberChangesParts;

  constructor(parts: MemberChangesParts) {
    this.#parts = parts;
  }

  /** @returns the id of the new member */
  async add(peerUrls: readonly string[], isLearner: boolean): Promise<bigint> {
    const { isStrict, clock, linearizableRead } = this.#parts;
    await linearizableRead();
    if (isStrict && !isLearner && !this.#canAddVoter()) {
      throw new RequestError('not-enough-started');
    }
    if (isStrict && !this.#standsAnotherMember()) {
      throw new RequestError('unhealthy');
    }
    const id = addedMemberId(peerUrls, Math.floor(clock.wallMs() / 1_000));
    const type = isLearner ? ConfChangeType.ConfChangeAddLearnerNode : ConfChangeType.ConfChangeAddNode;
    const member = { id, name: '', peerUrls: [...peerUrls].sort(), clientUrls: [], isLearner };
    await this.#propose(type, id, encodeMemberJson(member));
    return id;
  }

  async remove(id: bigint): Promise<void> {
    const { cluster, isStrict, linearizableRead, transport, replaceLeader } = this.#parts;
    await linearizableRead();
    const isVoter = cluster.member(id)?.isLearner === false;
    if (isStrict && isVoter) {
      const others = this.#voters().filter((member) => member.id !== id);
      if (startedCount(others) < quorumSize(others.length)) {
        throw new RequestError('not-enough-started');
      }
      // Removing a member that is down does not weaken the quorum.
      const isDown = id !== transport.identity.memberId && transport.activeSinceMs(id) === undefined;
      if (!isDown && this.#connectedVoters() - 1 < quorumSize(others.length)) {
        throw new RequestError('unhealthy');
      }
    }
    // A removed leader takes no proposals, and the others would only notice that after an election timeout.
    await replaceLeader(id);
    await this.#propose(ConfChangeType.ConfChangeRemoveNode, id, '');
  }

  /** Makes a learner a voter. Only the leader knows whether it is ready. */
  async promote(id: bigint): Promise<void> {
    const { cluster, isStrict, raftStatus, activity } = this.#parts;
    const member = cluster.member(id);
    if (member === undefined) {
      throw new RequestError('member-not-found');
    }
    if (!member.isLearner) {
      throw new RequestError('member-not-learner');
    }
    const { progress, lastIndex } = raftStatus();
    if ((progress.get(id)?.match ?? 0) < readyPart * lastIndex) {
      throw new RequestError('learner-not-ready');
    }
    const voters = this.#voters();
    if (isStrict && startedCount(voters) + 1 < quorumSize(voters.length + 1)) {
      throw new RequestError('not-enough-started');
    }
    await this.#propose(
      ConfChangeType.ConfChangeAddNode,
      id,
      `{"id":${id},"peerURLs":null,"isPromote":true}`,
    );
    activity.promotions += 1;
  }

  async #propose(type: ConfChangeType, nodeId: bigint, context: string): Promise<void> {
    const { cluster, maxLearners, proposals } = this.#parts;
    const change = { type, nodeId, context: Buffer.from(context) };
    const failure = cluster.findObjection({ ...change, id: 0n }, maxLearners);
    if (failure !== undefined) {
      throw new RequestError(failure);
    }
    await proposals.proposeChange(change);
  }

  #voters(): ClusterMember[] {
    return this.#parts.cluster.members().filter(({ isLearner }) => !isLearner);
  }

  /** As in etcd, a cluster of one may always get a second member. */
  #canAddVoter(): boolean {
    const voters = this.#voters();
    const started = startedCount(voters);
    return (started === 1 && voters.length === 1) || started >= quorumSize(voters.length + 1);
  }

  /**
   * Returns whether the connected members remain a quorum if the new member never starts. A single member
   * always passes.
   */
  #standsAnotherMember(): boolean {
    const { length } = this.#voters();
    return length === 1 || this.#connectedVoters() >= quorumSize(length + 1);
  }

  /** Counts this member and the voters that have been connected for a while. */
  #connectedVoters(): number {
    const { transport, clock } = this.#parts;
    const latestMs = clock.monotonicMs() - healthyAfterMs;
    return this.#voters().filter(
      ({ id }) =>
        id === transport.identity.memberId ||
        (transport.activeSinceMs(id) ?? Number.POSITIVE_INFINITY) <= latestMs,
    ).length;
  }
}

/** A member has a name since its first start. */
function startedCount(members: readonly ClusterMember[]): number {
  return members.filter(({ name }) => name !== '').length;
}
