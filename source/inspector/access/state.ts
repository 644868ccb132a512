import type { AuthState } from '../../actions/access/accounts.js';
import type { AccessChange } from '../../actions/access/change.js';
import type { Role, User } from '../../actions/access/rights.js';
import type { PlanResult } from '../../actions/plans/plan.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Grant } from '../../etcd/client/errors.js';
import type { Lease } from '../../keyspace/leases/read-lease.js';
import { type CommandFlags, noCommandFlags } from '../../messages/command-flags.js';
import type { SessionEvent } from '../state/session.js';
import type { Step } from '../state/step.js';

export interface LeasePage {
  /** All leases, sorted. */
  readonly ids: readonly bigint[];
  /** Only the leases near the cursor are read. Undefined for a lease that expired during the read. */
  readonly leases: ReadonlyMap<bigint, Lease | undefined>;
  /** Wall time. */
  readonly readMs: number;
}

export interface Accounts extends AuthState {
  readonly users: readonly User[];
  readonly roles: readonly Role[];
  /** `own`: the user may see only itself and its roles. `first`: there are more than were read. */
  readonly extent: 'all' | 'own' | 'first';
}

/** A user is followed by its roles, and a role by its permissions. */
export type AccountRow =
  | { readonly kind: 'user'; readonly user: User }
  | { readonly kind: 'role-of-user'; readonly user: User; readonly name: string }
  | { readonly kind: 'role'; readonly role: Role }
  | { readonly kind: 'permission'; readonly role: Role; readonly grant: Grant };

/** `content` is undefined until the first response. `gone` is the selected row, if `content` no longer has it. */
export type AccessList = {
  readonly cursor: number;
  readonly isReading: boolean;
  /** True if its changes may lock out Kubernetes' API server. */
  readonly bypasses?: boolean;
} & (
  | {
      readonly kind: 'leases';
      readonly content: LeasePage | undefined;
      readonly gone?: bigint | undefined;
      /** The key whose lease is to be selected, until that lease is known. */
      readonly soughtKey?: ByteString | undefined;
    }
  | { readonly kind: 'users'; readonly content: Accounts | undefined; readonly gone?: AccountRow | undefined }
);

/** A question that is answered in the text field. */
export type Question =
  | { readonly kind: 'ttl' | 'user-name' | 'role-name' | 'root-password' }
  | { readonly kind: 'role-of-user'; readonly user: string }
  | { readonly kind: 'permission'; readonly role: string }
  /** `first` is the first of the two entries. */
  | { readonly kind: 'password'; readonly user: string; readonly isNew: boolean; readonly first?: string };

/** A line below the list. */
export interface Remark {
  /** `unread`: the list could not be read, and may be outdated. */
  readonly kind: 'planning' | 'needless' | 'refused' | 'unread';
  readonly text: string;
}

export interface AccessState {
  readonly contextName: string;
  readonly commandFlags: CommandFlags;
  readonly isFile: boolean;
  readonly isPast: boolean;
  /** Undefined while no dialog is open. */
  readonly list: AccessList | undefined;
  readonly field: { readonly question: Question; readonly text: string } | undefined;
  readonly remark: Remark | undefined;
}

export type AccessEvent =
  | SessionEvent
  | { readonly type: 'list-opened'; readonly kind: AccessList['kind']; readonly bypasses?: boolean }
  /** Opens the list of leases, and selects the lease of this key. */
  | { readonly type: 'lease-wanted'; readonly key: ByteString }
  /** `id` is 0 for a key without a lease, and undefined for a key that does not exist. */
  | { readonly type: 'lease-found'; readonly id: bigint | undefined }
  /** Also sent at the end of every action, which may have changed the list. */
  | { readonly type: 'reload-wanted' }
  | { readonly type: 'leases-read'; readonly page: LeasePage }
  | { readonly type: 'accounts-read'; readonly accounts: Accounts }
  | { readonly type: 'read-failed'; readonly reason: string }
  | { readonly type: 'cursor-moved'; readonly by: number }
  | { readonly type: 'key-wanted'; readonly key: Uint8Array }
  | { readonly type: 'question-asked'; readonly question: Question }
  | { readonly type: 'text-typed'; readonly text: string }
  | { readonly type: 'text-entered' }
  | { readonly type: 'change-wanted'; readonly change: AccessChange }
  | { readonly type: 'planned'; readonly planned: PlanResult }
  | { readonly type: 'dialog-left' };

export type AccessEffect =
  /** Reads the leases around this id, or the first leases. */
  | { readonly type: 'read-leases'; readonly around: bigint | undefined }
  | { readonly type: 'find-lease'; readonly key: ByteString }
  | { readonly type: 'read-accounts' }
  | ({ readonly type: 'plan-change'; readonly change: AccessChange; readonly bypasses: boolean } & Pick<
      AccessState,
      'contextName'
    >);

export type AccessStep = Step<AccessState, AccessEffect>;

/** The most rows that the list shows. Leases are read this far before and after the cursor. */
export const listRowsMax = 20;

export const initialAccess: AccessState = {
  contextName: '',
  commandFlags: noCommandFlags,
  isFile: false,
  isPast: false,
  list: undefined,
  field: undefined,
  remark: undefined,
};
