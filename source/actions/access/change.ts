import type { Permission } from '../../../proto/generated/authpb.js';
import type { UserCredentials } from '../../etcd/connect/options.js';
import type { GrantRange } from './rights.js';

export type LeaseChange =
  | { readonly kind: 'grant-lease'; readonly ttlSeconds: number }
  /** `isRepeated`: the command continues to renew the lease after the plan. */
  | { readonly kind: 'renew-lease'; readonly id: bigint; readonly isRepeated: boolean }
  /** `bypasses`: the lease may have keys that Kubernetes keeps. */
  | { readonly kind: 'revoke-lease'; readonly id: bigint; readonly bypasses: boolean }
  /** The leases that have no keys and a long TTL. `sparesRenewed` keeps those that have missed no renewal. */
  | { readonly kind: 'revoke-leases'; readonly sparesRenewed: boolean };

export type UserChange =
  /** A user without a password logs in with a certificate. */
  | { readonly kind: 'add-user'; readonly user: string; readonly password: string | undefined }
  | { readonly kind: 'change-password'; readonly user: string; readonly password: string }
  | { readonly kind: 'delete-user'; readonly user: string }
  | { readonly kind: 'grant-role' | 'revoke-role'; readonly user: string; readonly role: string };

export type RoleChange =
  | { readonly kind: 'add-role' | 'delete-role'; readonly role: string }
  | { readonly kind: 'grant-permission'; readonly role: string; readonly permission: Permission }
  | { readonly kind: 'revoke-permission'; readonly role: string; readonly range: GrantRange };

export type AuthChange =
  /** `proof` is the login with which the operator will come back. */
  | { readonly kind: 'enable-auth'; readonly proof: UserCredentials | undefined }
  | { readonly kind: 'disable-auth' };

export type AccountChange = UserChange | RoleChange | AuthChange;

/** A wanted change of leases, users, roles or authentication. It may hold a password: never log it. */
export type AccessChange = LeaseChange | AccountChange;
