import type { ResponseHeader } from '../../../proto/generated/etcdserverpb.js';
import type { Text } from '../../messages/message.js';
import type { CheckBatch, ClusterEffect, Effects } from './effects/effect.js';

export type AccessAction =
  | 'grant-lease'
  | 'renew-lease'
  | 'revoke-lease'
  | 'revoke-leases'
  | 'add-user'
  | 'delete-user'
  | 'change-password'
  | 'grant-role'
  | 'revoke-role'
  | 'add-role'
  | 'delete-role'
  | 'grant-permission'
  | 'revoke-permission'
  | 'enable-auth'
  | 'disable-auth';

/** etcd's response. Only responses that grant or renew a lease have `id` and `ttl`. */
export interface AccessResponse {
  readonly header: ResponseHeader | undefined;
  readonly id?: bigint;
  readonly ttl?: number;
}

/**
 * One request that changes a lease, a user, a role or authentication. The request is a function, so that no password
 * is in the data of a plan.
 */
export interface AccessStep {
  readonly kind: 'change-access';
  readonly action: AccessAction;
  readonly effects: Effects<ClusterEffect>;
  /** For the audit log. */
  readonly details: Readonly<Record<string, string | number>>;
  /** @throws EtcdError */
  readonly perform: () => Promise<{
    readonly outcome: 'done' | 'failed';
    readonly message: Text;
    readonly response?: AccessResponse;
  }>;
}

/** Revokes many leases in batches. */
export interface LeasesStep {
  readonly kind: 'revoke-leases';
  readonly count: number;
  readonly effects: Effects<ClusterEffect>;
  /** `stop` ends the step after the current batch. */
  readonly perform: (run: {
    readonly stop: AbortSignal;
    readonly onProgress: (text: string) => void;
    readonly checkBatch: CheckBatch;
  }) => Promise<{
    readonly outcome: 'done' | 'failed';
    readonly mayBeApplied?: boolean;
    readonly message: Text;
  }>;
}

/** Creates a step that is done when etcd accepts the request. */
export function createAccessStep(
  action: AccessAction,
  details: AccessStep['details'],
  message: Text,
  send: () => Promise<AccessResponse>,
): AccessStep {
  return {
    kind: 'change-access',
    action,
    effects: [{ kind: 'proposes' }],
    details,
    perform: async () => ({ outcome: 'done', message, response: await send() }),
  };
}
