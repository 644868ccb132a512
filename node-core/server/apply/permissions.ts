/** Decides whether a user may make a request. */

import type {
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import { emptyBytes } from '../../../proto/wire.js';
import type { AuthStore } from '../../storage/auth/auth-store.js';
import type { Caller } from '../../storage/auth/types.js';
import type { Access } from '../../storage/auth/user-permissions.js';
import type { Lessor } from '../../storage/lease/types.js';

/**
 * Checks the permissions of requests for keys and leases. All checks throw AuthError, in etcd's order, which
 * decides which of several errors a client sees.
 */
export class Permissions {
  readonly #auth: AuthStore;
  readonly #lessor: Pick<Lessor, 'keysOf'>;

  constructor(auth: AuthStore, lessor: Pick<Lessor, 'keysOf'>) {
    this.#auth = auth;
    this.#lessor = lessor;
  }

  checkRange(
    caller: Caller,
    { key, rangeEnd }: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array },
  ): void {
    this.#auth.requireAccess(caller, 'read', key, rangeEnd);
  }

  checkPut(caller: Caller, { key, lease, prevKv }: PutRequest): void {
    this.#auth.requireAccess(caller, 'write', key, emptyBytes);
    this.checkLeaseKeys(caller, 'write', lease);
    if (prevKv) {
      this.#auth.requireAccess(caller, 'read', key, emptyBytes);
    }
  }

  checkDeleteRange(caller: Caller, request: DeleteRangeRequest): void {
    this.#auth.requireAccess(caller, 'write', request.key, request.rangeEnd);
    if (request.prevKv) {
      this.checkRange(caller, request);
    }
  }

  /** Checks both branches and every compare, even if the transaction will not use them. */
  checkTxn(caller: Caller, request: TxnRequest): void {
    for (const compare of request.compare) {
      this.checkRange(caller, compare);
    }
    for (const operation of [...request.success, ...request.failure]) {
      this.#checkOperation(caller, operation);
    }
  }

  #checkOperation(caller: Caller, operation: RequestOp): void {
    if (operation.requestRange !== undefined) {
      this.checkRange(caller, operation.requestRange);
    } else if (operation.requestPut !== undefined) {
      this.checkPut(caller, operation.requestPut);
    } else if (operation.requestDeleteRange !== undefined) {
      this.checkDeleteRange(caller, operation.requestDeleteRange);
    } else if (operation.requestTxn !== undefined) {
      this.checkTxn(caller, operation.requestTxn);
    }
  }

  /**
   * Checks the access to every key that is attached to a lease. A user who attaches a key to the lease may
   * also have to revoke it, which deletes its other keys.
   */
  checkLeaseKeys(caller: Caller, access: Access, lease: bigint): void {
    if (this.#auth.isRoot(caller)) {
      return;
    }
    for (const key of this.#lessor.keysOf(lease)) {
      this.#auth.requireAccess(caller, access, key, emptyBytes);
    }
  }
}
