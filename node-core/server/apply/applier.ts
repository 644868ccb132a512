/** The state machine: carries out one committed request. */

import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmMember,
  AlarmRequest,
  AlarmType,
  CompactionRequest,
  DeleteRangeRequest,
  LeaseCheckpointRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
  TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import {
  ClusterMemberAttrSetRequest,
  ClusterVersionSetRequest,
  DowngradeInfoSetRequest,
} from '../../../proto/generated/membershippb.js';
import { emptyBytes } from '../../../proto/wire.js';
import { storesVersion } from '../../formats/schema/storage-version.js';
import type { Clock } from '../../ports/clock.js';
import type { Steps } from '../../ports/turns.js';
import type { AlarmStore } from '../../storage/alarm/alarm-store.js';
import type { AuthStore } from '../../storage/auth/auth-store.js';
import type { Caller } from '../../storage/auth/types.js';
import type { Lessor } from '../../storage/lease/types.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import { CompactedError } from '../../storage/mvcc/errors.js';
import type { AppliedEntry, MvccStore, WriteTransaction } from '../../storage/mvcc/types.js';
import { RequestError } from '../errors.js';
import type { Activity } from '../metrics/activity.js';
import type { LoggedRequest } from '../proposals/proposal-codec.js';
import type { Outcome } from '../proposals/proposals.js';
import { AuthApplier } from './auth-applier.js';
import { Permissions } from './permissions.js';
import { leaseCostBytes, putCostBytes, type Quota, txnCostBytes } from './quota.js';
import { isRequestFailure } from './request-failure.js';
import type { Acknowledgement, ProposalResults } from './results.js';
import { checkPut, checkTxn, executeDeleteRange, executePut, executeTxn, planTxn } from './txn.js';

export interface ApplierOptions {
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly alarms: AlarmStore;
  readonly cluster: Cluster;
  readonly auth: AuthStore;
  readonly quota: Quota;
  readonly clock: Clock;
  readonly activity: Activity;
  /** Minimum TTL; shorter leases are extended to it. */
  readonly minLeaseTtlSeconds: number;
}

/**
 * Applies requests from the Raft log to the state. The same requests in the same order must give the same
 * state on every member, so the result depends only on the state and the entry.
 */
export class Applier {
  readonly #options: ApplierOptions;
  readonly #permissions: Permissions;
  readonly #auth: AuthApplier;

  constructor(options: ApplierOptions) {
    this.#options = options;
    this.#permissions = new Permissions(options.auth, options.lessor);
    this.#auth = new AuthApplier(options.auth);
  }

  /**
   * Applies one entry. The outcome may be a refusal.
   * @throws any error that is not the failure of a request; the state cannot be trusted after it
   */
  *apply(request: LoggedRequest, entry: AppliedEntry): Steps<Outcome> {
    const { store, activity, clock } = this.#options;
    const beganMs = clock.monotonicMs();
    let outcome: Outcome;
    try {
      const results = yield* this.#dispatch(request, entry);
      activity.countApplied(results);
      outcome = { results };
    } catch (error) {
      if (!isRequestFailure(error)) {
        throw error;
      }
      outcome = { error };
    }
    if (store.applied.index < entry.index) {
      store.markApplied(entry);
    }
    const success = outcome.results !== undefined || outcome.error instanceof CompactedError;
    activity.applyDurations.observeMs(request.kind, success, clock.monotonicMs() - beganMs);
    return outcome;
  }

  *#dispatch({ kind, body, caller }: LoggedRequest, entry: AppliedEntry): Steps<Partial<ProposalResults>> {
    switch (kind) {
      case 'put':
        return this.#put(PutRequest.decode(body), caller, entry);
      case 'deleteRange':
        return yield* this.#deleteRange(DeleteRangeRequest.decode(body), caller, entry);
      case 'txn':
        return yield* this.#txn(TxnRequest.decode(body), caller, entry);
      case 'compaction':
        return this.#compact(CompactionRequest.decode(body), entry);
      case 'leaseGrant':
        return this.#grantLease(LeaseGrantRequest.decode(body));
      case 'leaseRevoke':
        return yield* this.#revokeLease(LeaseRevokeRequest.decode(body), caller, entry);
      case 'leaseCheckpoint':
        return this.#checkpointLeases(LeaseCheckpointRequest.decode(body));
      case 'alarm':
        return { alarm: { ...this.#acknowledgement, alarms: this.#alarm(AlarmRequest.decode(body)) } };
      case 'clusterVersionSet':
        return this.#setClusterVersion(ClusterVersionSetRequest.decode(body));
      case 'clusterMemberAttrSet':
        return this.#setMemberAttributes(ClusterMemberAttrSetRequest.decode(body));
      case 'downgradeInfoSet':
        this.#options.cluster.setDowngrade(DowngradeInfoSetRequest.decode(body));
        return { downgradeInfoSet: this.#acknowledgement };
      default:
        return this.#auth.apply(kind, body, caller, { ...this.#acknowledgement, index: entry.index });
    }
  }

  /**
   * The response for an entry without other results. Read it after the entry's changes, and before the next
   * entry is applied.
   */
  get #acknowledgement(): Acknowledgement {
    return { revision: this.#options.store.revision };
  }

  /**
   * Sets the cluster version, and the storage version with it. The layout of the buckets is the same, so
   * nothing is converted. Storage versions begin with 3.6.0.
   */
  #setClusterVersion({ ver }: ClusterVersionSetRequest): Partial<ProposalResults> {
    const { cluster } = this.#options;
    cluster.setVersion(ver);
    cluster.setStorageVersion(storesVersion(ver) ? ver : undefined);
    return { clusterVersionSet: this.#acknowledgement };
  }

  #setMemberAttributes(request: ClusterMemberAttrSetRequest): Partial<ProposalResults> {
    const { memberID, memberAttributes } = request;
    const name = memberAttributes?.name ?? '';
    this.#options.cluster.setAttributes(memberID, name, memberAttributes?.clientUrls ?? []);
    return { clusterMemberAttrSet: this.#acknowledgement };
  }

  #put(request: PutRequest, caller: Caller, entry: AppliedEntry): Partial<ProposalResults> {
    const { store, lessor } = this.#options;
    this.#refuseUnder(AlarmType.CORRUPT);
    this.#refuseUnder(AlarmType.NOSPACE);
    this.#permissions.checkPut(caller, request);
    checkPut(store, lessor, request);
    const fits = this.#options.quota.allows(putCostBytes(request));
    const writes = store.beginWrite(entry);
    const put = executePut(writes, request);
    this.#end(writes);
    requireSpace(fits);
    return { put };
  }

  *#deleteRange(
    request: DeleteRangeRequest,
    caller: Caller,
    entry: AppliedEntry,
  ): Steps<Partial<ProposalResults>> {
    this.#refuseUnder(AlarmType.CORRUPT);
    this.#permissions.checkDeleteRange(caller, request);
    return yield* this.#write(entry, function* (writes) {
      return { deleteRange: yield* executeDeleteRange(writes, request) };
    });
  }

  *#txn(request: TxnRequest, caller: Caller, entry: AppliedEntry): Steps<Partial<ProposalResults>> {
    const { store, lessor } = this.#options;
    const costBytes = txnCostBytes(request);
    this.#refuseUnder(AlarmType.CORRUPT);
    if (costBytes > 0) {
      this.#refuseUnder(AlarmType.NOSPACE);
    }
    this.#permissions.checkTxn(caller, request);
    const plan = yield* planTxn(store, request);
    checkTxn(store, lessor, plan);
    const fits = this.#options.quota.allows(costBytes);
    const responses = yield* this.#write(entry, (writes) => executeTxn(writes, plan));
    requireSpace(fits);
    return { txn: { revision: store.revision, succeeded: plan.succeeded, responses } };
  }

  #compact(request: CompactionRequest, entry: AppliedEntry): Partial<ProposalResults> {
    const { store } = this.#options;
    this.#refuseUnder(AlarmType.CORRUPT);
    const { done } = store.compact(request.revision, entry);
    // The caller of the compaction receives its failure. A replayed entry has no caller.
    done.catch(() => undefined);
    return { compaction: { revision: store.revision, done } };
  }

  #grantLease(request: LeaseGrantRequest): Partial<ProposalResults> {
    const { lessor, clock, minLeaseTtlSeconds, quota } = this.#options;
    this.#refuseUnder(AlarmType.CORRUPT);
    this.#refuseUnder(AlarmType.NOSPACE);
    const fits = quota.allows(leaseCostBytes);
    const ttlSeconds = Math.max(request.ttl, minLeaseTtlSeconds);
    const lease = lessor.grant(request.id, ttlSeconds, clock.monotonicMs());
    requireSpace(fits);
    return { leaseGrant: { ...this.#acknowledgement, id: lease.id, ttlSeconds: lease.grantedTtlSeconds } };
  }

  /**
   * Revokes a lease. Its keys are deleted in one revision, in key order. Without keys the revision stays the
   * same.
   */
  *#revokeLease(
    request: LeaseRevokeRequest,
    caller: Caller,
    entry: AppliedEntry,
  ): Steps<Partial<ProposalResults>> {
    this.#refuseUnder(AlarmType.CORRUPT);
    this.#permissions.checkLeaseKeys(caller, 'write', request.id);
    const keys = this.#options.lessor.revoke(request.id);
    if (keys.length > 0) {
      yield* this.#write(entry, function* (writes) {
        for (const key of keys) {
          yield* writes.deleteRange(key, emptyBytes, false);
        }
      });
    }
    return { leaseRevoke: this.#acknowledgement };
  }

  /** Stores checkpoints. As in etcd, alarms do not prevent that, and missing leases are ignored. */
  #checkpointLeases({ checkpoints }: LeaseCheckpointRequest): Partial<ProposalResults> {
    const { lessor, clock } = this.#options;
    for (const { id, remainingTTL } of checkpoints) {
      lessor.checkpoint({ id, remainingTtlSeconds: remainingTTL }, clock.monotonicMs());
    }
    return { leaseCheckpoint: this.#acknowledgement };
  }

  #alarm(request: AlarmRequest): AlarmMember[] {
    const { alarms } = this.#options;
    const named = AlarmMember.create({ memberID: request.memberID, alarm: request.alarm });
    switch (request.action) {
      case AlarmAction.GET:
        return alarms.list(request.alarm);
      case AlarmAction.ACTIVATE:
        return request.alarm === AlarmType.NONE ? [] : [alarms.activate(named)];
      case AlarmAction.DEACTIVATE: {
        const lowered = alarms.deactivate(named);
        return lowered === undefined ? [] : [lowered];
      }
    }
  }

  /**
   * Writes the changes of one entry.
   * @throws Error when only a part was written; the member must stop then
   */
  *#write<T>(entry: AppliedEntry, act: (writes: WriteTransaction) => Steps<T>): Steps<T> {
    const writes = this.#options.store.beginWrite(entry);
    try {
      const result = yield* act(writes);
      this.#end(writes);
      return result;
    } catch (error) {
      throw new Error(`log entry ${entry.index} was applied in part`, { cause: error });
    }
  }

  #end(writes: WriteTransaction): void {
    this.#options.activity.putBytes += writes.putBytes;
    writes.end();
  }

  #refuseUnder(alarm: typeof AlarmType.NOSPACE | typeof AlarmType.CORRUPT): void {
    if (this.#options.alarms.isActive(alarm)) {
      throw new RequestError(alarm === AlarmType.NOSPACE ? 'no-space' : 'corrupt');
    }
  }
}

/**
 * Refuses a request that crossed the quota. It was applied all the same, because the members of a cluster
 * reach the quota at different times.
 */
function requireSpace(fits: boolean): void {
  if (!fits) {
    throw new RequestError('no-space');
  }
}
