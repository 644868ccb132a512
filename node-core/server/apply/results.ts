import type { Permission } from '../../../proto/generated/authpb.js';
import type { AlarmMember } from '../../../proto/generated/etcdserverpb.js';
import type { PackedKeyValues, StoredKeyValue } from '../../storage/mvcc/types.js';

/** Results of requests, before they are encoded. Stored key-values keep their bytes. */

export interface RangeResult {
  /** The store's revision, not the requested revision. */
  readonly revision: number;
  readonly kvs: PackedKeyValues;
  readonly more: boolean;
  readonly count: number;
}

export interface PutResult {
  readonly revision: number;
  readonly previous: StoredKeyValue | undefined;
}

export interface DeleteRangeResult {
  readonly revision: number;
  readonly deleted: number;
  readonly previous: readonly StoredKeyValue[];
}

export interface TxnResult {
  /** Undefined for a nested transaction. */
  readonly revision: number | undefined;
  readonly succeeded: boolean;
  readonly responses: readonly OperationResult[];
}

export type OperationResult =
  | { readonly kind: 'range'; readonly range: RangeResult }
  | { readonly kind: 'put'; readonly put: PutResult }
  | { readonly kind: 'delete-range'; readonly deleteRange: DeleteRangeResult }
  | { readonly kind: 'txn'; readonly txn: TxnResult };

/** A response with the revision at which its entry was applied. Clients start to watch from there. */
export interface Acknowledgement {
  readonly revision: number;
}

export interface LeaseGrantResult extends Acknowledgement {
  readonly id: bigint;
  readonly ttlSeconds: number;
}

export interface AlarmResult extends Acknowledgement {
  readonly alarms: readonly AlarmMember[];
}

export interface CompactResult extends Acknowledgement {
  /** Resolves when the old revisions are removed from disk. */
  readonly done: Promise<void>;
}

export interface AuthStatusResult extends Acknowledgement {
  readonly enabled: boolean;
  readonly authRevision: number;
}

export interface LoginResult extends Acknowledgement {
  readonly token: string;
}

export interface UserResult extends Acknowledgement {
  readonly roles: readonly string[];
}

export interface UsersResult extends Acknowledgement {
  readonly users: readonly string[];
}

export interface RoleResult extends Acknowledgement {
  /** Permissions of the role. */
  readonly perm: readonly Permission[];
}

/**
 * Requests of the auth service, named as in InternalRaftRequest. As in etcd, all of them go through the log,
 * even reads.
 */
export const authKinds = [
  'authEnable',
  'authDisable',
  'authStatus',
  'authenticate',
  'authUserAdd',
  'authUserDelete',
  'authUserGet',
  'authUserChangePassword',
  'authUserGrantRole',
  'authUserRevokeRole',
  'authUserList',
  'authRoleList',
  'authRoleAdd',
  'authRoleDelete',
  'authRoleGet',
  'authRoleGrantPermission',
  'authRoleRevokePermission',
] as const;

export type AuthKind = (typeof authKinds)[number];

/** Requests that go through the log: the fields of InternalRaftRequest that this member proposes. */
export const proposalKinds = [
  'put',
  'deleteRange',
  'txn',
  'compaction',
  'leaseGrant',
  'leaseRevoke',
  'leaseCheckpoint',
  'alarm',
  'clusterVersionSet',
  'clusterMemberAttrSet',
  'downgradeInfoSet',
  ...authKinds,
] as const;

export type ProposalKind = (typeof proposalKinds)[number];

export interface ProposalResults {
  readonly put: PutResult;
  readonly deleteRange: DeleteRangeResult;
  readonly txn: TxnResult;
  readonly compaction: CompactResult;
  readonly leaseGrant: LeaseGrantResult;
  readonly leaseRevoke: Acknowledgement;
  readonly leaseCheckpoint: Acknowledgement;
  readonly alarm: AlarmResult;
  readonly clusterVersionSet: Acknowledgement;
  readonly clusterMemberAttrSet: Acknowledgement;
  readonly downgradeInfoSet: Acknowledgement;
  readonly authEnable: Acknowledgement;
  readonly authDisable: Acknowledgement;
  readonly authStatus: AuthStatusResult;
  readonly authenticate: LoginResult;
  readonly authUserAdd: Acknowledgement;
  readonly authUserDelete: Acknowledgement;
  readonly authUserGet: UserResult;
  readonly authUserChangePassword: Acknowledgement;
  readonly authUserGrantRole: Acknowledgement;
  readonly authUserRevokeRole: Acknowledgement;
  readonly authUserList: UsersResult;
  readonly authRoleList: UserResult;
  readonly authRoleAdd: Acknowledgement;
  readonly authRoleDelete: Acknowledgement;
  readonly authRoleGet: RoleResult;
  readonly authRoleGrantPermission: Acknowledgement;
  readonly authRoleRevokePermission: Acknowledgement;
}
