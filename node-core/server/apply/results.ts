import type { Permission } from '../../../proto/generated/authpb.js';
import type { AlarmMember } from '../../../proto/generated/etcdserverpb.js';
import type { PackedKeyValues, StoredKeyValue } from '../../storage/mvcc/types.js';

/** Results of requests, before they are encoded. Stored key-values keep their bytes. */

export interface RangeAnswer {
  /** The store's revision, not the requested one. */
  readonly revision: number;
  readonly kvs: PackedKeyValues;
  readonly more: boolean;
  readonly count: number;
}

export interface PutAnswer {
  readonly revision: number;
  readonly previous: StoredKeyValue | undefined;
}

export interface DeleteRangeAnswer {
  readonly revision: number;
  readonly deleted: number;
  readonly previous: readonly StoredKeyValue[];
}

export interface TxnAnswer {
  /** Undefined for a nested transaction. */
  readonly revision: number | undefined;
  readonly succeeded: boolean;
  readonly responses: readonly OperationAnswer[];
}

export type OperationAnswer =
  | { readonly kind: 'range'; readonly range: RangeAnswer }
  | { readonly kind: 'put'; readonly put: PutAnswer }
  | { readonly kind: 'delete-range'; readonly deleteRange: DeleteRangeAnswer }
  | { readonly kind: 'txn'; readonly txn: TxnAnswer };

/** A response with the revision at which its entry was applied. Clients start to watch from there. */
export interface Acknowledgement {
  readonly revision: number;
}

export interface LeaseGrantAnswer extends Acknowledgement {
  readonly id: bigint;
  readonly ttlSeconds: number;
}

export interface AlarmAnswer extends Acknowledgement {
  readonly alarms: readonly AlarmMember[];
}

export interface CompactAnswer extends Acknowledgement {
  /** Resolves when the old revisions are removed from disk. */
  readonly done: Promise<void>;
}

export interface AuthStatusAnswer extends Acknowledgement {
  readonly enabled: boolean;
  readonly authRevision: number;
}

export interface LoginAnswer extends Acknowledgement {
  readonly token: string;
}

export interface UserAnswer extends Acknowledgement {
  readonly roles: readonly string[];
}

export interface UsersAnswer extends Acknowledgement {
  readonly users: readonly string[];
}

export interface RoleAnswer extends Acknowledgement {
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

export interface ProposalAnswers {
  readonly put: PutAnswer;
  readonly deleteRange: DeleteRangeAnswer;
  readonly txn: TxnAnswer;
  readonly compaction: CompactAnswer;
  readonly leaseGrant: LeaseGrantAnswer;
  readonly leaseRevoke: Acknowledgement;
  readonly leaseCheckpoint: Acknowledgement;
  readonly alarm: AlarmAnswer;
  readonly clusterVersionSet: Acknowledgement;
  readonly clusterMemberAttrSet: Acknowledgement;
  readonly downgradeInfoSet: Acknowledgement;
  readonly authEnable: Acknowledgement;
  readonly authDisable: Acknowledgement;
  readonly authStatus: AuthStatusAnswer;
  readonly authenticate: LoginAnswer;
  readonly authUserAdd: Acknowledgement;
  readonly authUserDelete: Acknowledgement;
  readonly authUserGet: UserAnswer;
  readonly authUserChangePassword: Acknowledgement;
  readonly authUserGrantRole: Acknowledgement;
  readonly authUserRevokeRole: Acknowledgement;
  readonly authUserList: UsersAnswer;
  readonly authRoleList: UserAnswer;
  readonly authRoleAdd: Acknowledgement;
  readonly authRoleDelete: Acknowledgement;
  readonly authRoleGet: RoleAnswer;
  readonly authRoleGrantPermission: Acknowledgement;
  readonly authRoleRevokePermission: Acknowledgement;
}
