/** Proposes the member's name, the cluster's version, alarms, and the end of leases. */

import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmRequest,
  AlarmType,
  LeaseCheckpointRequest,
  LeaseRevokeRequest,
} from '../../../proto/generated/etcdserverpb.js';
import {
  ClusterMemberAttrSetRequest,
  ClusterVersionSetRequest,
  DowngradeInfoSetRequest,
} from '../../../proto/generated/membershippb.js';
import { errorMessage } from '../../shared/error-message.js';
import type { Caller } from '../../storage/auth/types.js';
import type { LeaseCheckpoint } from '../../storage/lease/types.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import { formatId } from '../../storage/membership/member-id.js';
import { RequestError } from '../errors.js';
import type { Logger } from '../logger.js';
import type { MemberIdentity } from '../member.js';
import type { Activity } from '../metrics/activity.js';
import type { Proposals } from '../proposals/proposals.js';

export interface OwnProposalsParts {
  readonly identity: MemberIdentity;
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly cluster: Cluster;
  readonly proposals: Proposals;
  readonly activity: Activity;
  readonly logger: Logger;
  /** Lets the member change what a user may not be allowed to. */
  readonly root: () => Caller;
}

/** Changes that the member itself sends through the log, and no client. */
export class OwnProposals {
  readonly #parts: OwnProposalsParts;

  constructor(parts: OwnProposalsParts) {
    this.#parts = parts;
  }

  /** Publishes the member's name and client URLs. */
  async publishMember(): Promise<void> {
    const { identity, name, clientUrls, proposals, logger } = this.#parts;
    const { memberId, clusterId } = identity;
    const attributes = ClusterMemberAttrSetRequest.encode({
      memberID: memberId,
      memberAttributes: { name, clientUrls: [...clientUrls] },
    });
    await proposals.propose('clusterMemberAttrSet', attributes);
    logger('info', 'published local member to cluster through raft', {
      'local-member-id': formatId(memberId),
      'cluster-id': formatId(clusterId),
    });
  }

  /** Sets the cluster version, unless it has this value. */
  async setClusterVersion(version: string): Promise<void> {
    const { cluster, proposals, logger } = this.#parts;
    if (cluster.version !== version) {
      await proposals.propose('clusterVersionSet', ClusterVersionSetRequest.encode({ ver: version }));
      logger('info', 'cluster version is updated', { 'cluster-version': version });
    }
  }

  /** Begins to downgrade the cluster to a version such as `3.5.0`, or with undefined ends that. */
  async setDowngrade(target: string | undefined): Promise<void> {
    const request = DowngradeInfoSetRequest.encode({ enabled: target !== undefined, ver: target ?? '' });
    await this.#parts.proposals.propose('downgradeInfoSet', request);
  }

  /** Raises an alarm for a member. A failure is logged. */
  async raiseAlarm(memberID: bigint, name: Exclude<keyof typeof AlarmType, 'NONE'>): Promise<void> {
    const alarm = { action: AlarmAction.ACTIVATE, memberID, alarm: AlarmType[name] };
    try {
      await this.#parts.proposals.propose('alarm', AlarmRequest.encode(alarm));
    } catch (error) {
      this.#warn(`failed to raise the ${name} alarm`, error);
    }
  }

  /** Revokes an expired lease. A failure is logged, and the revocation is retried. */
  async revokeLease(id: bigint): Promise<void> {
    const { proposals, activity, root } = this.#parts;
    try {
      await proposals.proposeAsLeader('leaseRevoke', LeaseRevokeRequest.encode({ id }), root());
      activity.leasesExpired += 1;
    } catch (error) {
      if (error instanceof RequestError && error.failure === 'no-space') {
        // The revocation is retried twice a second, and the full disk is in the log already.
        return;
      }
      this.#warn(`failed to revoke lease ${formatId(id)}`, error);
    }
  }

  /** Writes the remaining time of leases to the log. A failure is logged. */
  async checkpointLeases(due: readonly LeaseCheckpoint[]): Promise<void> {
    const checkpoints = due.map(({ id, remainingTtlSeconds }) => ({ id, remainingTTL: remainingTtlSeconds }));
    try {
      await this.#parts.proposals.proposeAsLeader(
        'leaseCheckpoint',
        LeaseCheckpointRequest.encode({ checkpoints }),
      );
    } catch (error) {
      this.#warn('failed to checkpoint leases', error);
    }
  }

  #warn(message: string, error: unknown): void {
    this.#parts.logger('warn', message, { error: errorMessage(error) });
  }
}
