import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmRequest,
  CompactionRequest,
  DeleteRangeRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import { type Entry, EntryType } from '../../../../proto/generated/raftpb.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import type { LoggedRequest } from '../../../server/proposals/proposal-codec.js';
import type { Caller } from '../../../storage/auth/types.js';
import { decodeLoggedRequest } from '../../replay/logged-request.js';

export type Request =
  /** A put or deletion is a transaction without comparisons. */
  | { readonly kind: 'write'; readonly caller: Caller; readonly txn: TxnRequest }
  | { readonly kind: 'grant'; readonly lease: bigint; readonly ttlSeconds: number }
  | { readonly kind: 'revoke'; readonly caller: Caller; readonly lease: bigint }
  | { readonly kind: 'compaction'; readonly revision: number }
  /** `auth` and `alarm` change which writes are refused. `cluster` changes the members or the version. */
  | { readonly kind: 'auth' | 'alarm' | 'cluster' | 'other' };

const authChange = /^auth(?:Enable|Disable|(?:User|Role)(?:Add|Delete|Change|Grant|Revoke))/;

/** A request that cannot be decoded has changed nothing, because etcd could not apply it either. */
export function decodeRequest(entry: Entry): Request {
  if (entry.type === EntryType.EntryConfChange) {
    return { kind: 'cluster' };
  }
  const decode = () => {
    const request = decodeLoggedRequest(entry);
    return request && classify(request);
  };
  return unlessMalformed(decode) ?? { kind: 'other' };
}

function classify({ kind, body, caller }: LoggedRequest): Request {
  const write = (operation: Partial<RequestOp>): Request => ({
    kind: 'write',
    caller,
    txn: TxnRequest.create({ success: [RequestOp.create(operation)] }),
  });
  switch (kind) {
    case 'put':
      return write({ requestPut: PutRequest.decode(body) });
    case 'deleteRange':
      return write({ requestDeleteRange: DeleteRangeRequest.decode(body) });
    case 'txn':
      return { kind: 'write', caller, txn: TxnRequest.decode(body) };
    case 'leaseGrant': {
      const { id, ttl } = LeaseGrantRequest.decode(body);
      return { kind: 'grant', lease: id, ttlSeconds: ttl };
    }
    case 'leaseRevoke':
      return { kind: 'revoke', caller, lease: LeaseRevokeRequest.decode(body).id };
    case 'compaction':
      return { kind: 'compaction', revision: CompactionRequest.decode(body).revision };
    case 'alarm':
      return { kind: AlarmRequest.decode(body).action === AlarmAction.GET ? 'other' : 'alarm' };
    case 'clusterVersionSet':
    case 'downgradeInfoSet':
    case 'clusterMemberAttrSet':
      return { kind: 'cluster' };
    default:
      return { kind: authChange.test(kind) ? 'auth' : 'other' };
  }
}

/** Lists the puts and deletions among operations, in both branches of nested transactions. */
export function listWrites(operations: readonly RequestOp[]): RequestOp[] {
  return operations.flatMap((operation) => {
    const { requestTxn: txn, requestPut, requestDeleteRange } = operation;
    if (txn !== undefined) {
      return listWrites([...txn.success, ...txn.failure]);
    }
    return requestPut === undefined && requestDeleteRange === undefined ? [] : [operation];
  });
}
