/**
 * Withholds the requests that etcd 3.5 proposes although a member of 3.4 cannot apply them. Members of 3.5 can apply
 * every request of a client of 3.6 and 3.7 (etcd: api/etcdserverpb/raft_internal.proto).
 */

import { status } from '@grpc/grpc-js';
import { toMinorVersion } from '../../../node-core/shared/etcd-version.js';
import {
  DowngradeRequest_DowngradeAction as Action,
  type DowngradeRequest,
  type DowngradeResponse,
  MaintenanceService,
} from '../../../proto/generated/etcdserverpb.js';
import { readMetricsPage } from '../metrics/reading.js';
import { type Attempt, attemptUnaryCall } from './attempt.js';
import { isServiceError } from './call-failure.js';
import { EtcdError } from './errors.js';

const validateDowngrade = (version: string, attempt: Attempt) =>
  attemptUnaryCall(MaintenanceService.downgrade, { action: Action.VALIDATE, version }, attempt);

/** Reads a member's metrics page, which needs no login. */
export type ReadMetrics = (attempt: Attempt) => Promise<string>;

/**
 * True if the member runs 3.5 or later, and the cluster version is 3.4. No RPC returns that version, but etcd validates
 * a downgrade only to the version below it. The validation is a read. Since 3.5.28 it needs the role root, so the
 * metrics decide for other users.
 * @throws the error of the validation, if the version stays unknown
 */
async function isAheadOfOldMembers(attempt: Attempt, readMetrics: ReadMetrics): Promise<boolean> {
  try {
    await validateDowngrade('3.3', attempt);
    return true;
  } catch (error) {
    if (!isServiceError(error)) {
      throw error;
    }
    // A member of 3.4 has no such RPC.
    const verdict = error.code === status.UNIMPLEMENTED ? false : verdictsOfValidation.get(error.details);
    if (verdict !== undefined) {
      return verdict;
    }
    const page = refusalsOfCaller.has(error.details) ? await readMetrics(attempt).catch(() => '') : '';
    const version = readMetricsPage(page, 0)?.clusterVersion;
    if (version === undefined) {
      throw error;
    }
    return version === '3.4';
  }
}

/** Whether an error of the validation proves the cluster version 3.4 (etcd: api/v3rpc/rpctypes/error.go). */
const verdictsOfValidation: ReadonlyMap<string, boolean> = new Map([
  ['etcdserver: invalid downgrade target version', false],
  // A new cluster has no version yet.
  ['etcdserver: cluster version not found during downgrade', false],
  // etcd checks the target first.
  ['etcdserver: cluster has a downgrade job in progress', true],
]);

const refusalsOfCaller: ReadonlySet<string> = new Set([
  'etcdserver: permission denied',
  'etcdserver: user name is empty',
  'etcdserver: user name not found',
]);

/**
 * @param harm completes "members of etcd 3.4 would"
 * @throws EtcdError `failed-precondition`
 */
export async function protectOldMembers(
  attempt: Attempt,
  readMetrics: ReadMetrics,
  verb: string,
  harm: string,
): Promise<void> {
  if (await isAheadOfOldMembers(attempt, readMetrics)) {
    const { endpoint } = attempt;
    const message = `${verb} was not sent to ${endpoint}, because the cluster version is still 3.4, and members of etcd 3.4 would ${harm}.`;
    throw new EtcdError('failed-precondition', message, 'older members', endpoint);
  }
}

/** @throws EtcdError `failed-precondition` for a downgrade that etcd would accept, but cannot carry out */
export async function sendDowngrade(
  request: Partial<DowngradeRequest>,
  attempt: Attempt,
): Promise<DowngradeResponse> {
  const { action, version = '' } = request;
  const refusal = action === Action.ENABLE ? explainOldDowngrade(version) : undefined;
  if (refusal !== undefined) {
    // If etcd refuses the version itself, scripts get its own error.
    await validateDowngrade(version, attempt);
    throw new EtcdError('failed-precondition', `${refusal}.`, 'old downgrade', attempt.endpoint);
  }
  return attemptUnaryCall(MaintenanceService.downgrade, request, attempt);
}

/** etcd 3.5 validates and stores a downgrade to these versions. The servers refuse every other wrong version. */
export function explainOldDowngrade(version: string): string | undefined {
  switch (toMinorVersion(version)) {
    case '3.4':
      return 'etcd 3.5 cannot enable a downgrade to 3.4, and its members would then start on neither version: instead, save a snapshot, turn authentication off and delete all users, then restart one member after another on etcd 3.4.32 or later with --next-cluster-version-compatible';
    case '3.3':
      return 'etcd cannot be downgraded to 3.3, and members of etcd 3.4 would crash on this request: instead, restore a snapshot from before the upgrade';
    default:
      return undefined;
  }
}
