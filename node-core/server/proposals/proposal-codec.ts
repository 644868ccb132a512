import { RequestHeader } from '../../../proto/generated/etcdserverpb.js';
import { decodeMessage, nestedEnd, newWriter, readUint64 } from '../../../proto/wire.js';
import { ExpectedError } from '../../shared/expected-error.js';
import { anonymous, type Caller } from '../../storage/auth/types.js';
import { type ProposalKind, proposalKinds } from '../apply/results.js';
import { convertOldRequest, oldMethod } from './old-request.js';

/**
 * Raft entries contain etcd's InternalRaftRequest: a header with the request's id, and the request in the
 * field of its kind. Requests arrive encoded and are copied into the entry. The generated codec would create
 * an object with forty fields for each entry.
 */

/** Field numbers of InternalRaftRequest. */
const fieldOfKind: Readonly<Record<ProposalKind, number>> = {
  put: 4,
  deleteRange: 5,
  txn: 6,
  compaction: 7,
  leaseGrant: 8,
  leaseRevoke: 9,
  alarm: 10,
  leaseCheckpoint: 11,
  authEnable: 1000,
  authDisable: 1011,
  authenticate: 1012,
  authStatus: 1013,
  authUserAdd: 1100,
  authUserDelete: 1101,
  authUserGet: 1102,
  authUserChangePassword: 1103,
  authUserGrantRole: 1104,
  authUserRevokeRole: 1105,
  authUserList: 1106,
  authRoleList: 1107,
  authRoleAdd: 1200,
  authRoleDelete: 1201,
  authRoleGet: 1202,
  authRoleGrantPermission: 1203,
  authRoleRevokePermission: 1204,
  clusterVersionSet: 1300,
  clusterMemberAttrSet: 1301,
  downgradeInfoSet: 1302,
};
const headerField = 100;
/** Field of the id in requests from before the header existed. */
const idField = 1;
/** Field of a message that etcd no longer writes. In requests of etcd's v2 API, it is the method. */
const oldField = 2;

const kindOfField: ReadonlyMap<number, ProposalKind> = new Map(
  proposalKinds.map((kind) => [fieldOfKind[kind], kind]),
);

/** A request in a log entry. */
export interface LoggedRequest {
  /** 0 when the request has no id. */
  readonly id: bigint;
  /** Caller of the request. Its permissions are checked again when the entry is applied. */
  readonly caller: Caller;
  readonly kind: ProposalKind;
  /** The encoded request. Its type follows from `kind`. */
  readonly body: Uint8Array;
}

const lengthDelimited = 2;
const tagOf = (field: number) => field * 8 + lengthDelimited;
const headerTag = tagOf(headerField);

export function encodeProposal({ id, caller, kind, body }: LoggedRequest): Uint8Array {
  const writer = newWriter().uint32(tagOf(fieldOfKind[kind])).bytes(body).uint32(headerTag).fork();
  return RequestHeader.write({ id, ...caller }, writer)
    .ldelim()
    .finish();
}

/**
 * @throws MalformedMessageError
 * @throws Error for a request of a kind that this version does not know
 */
export function decodeProposal(data: Uint8Array): LoggedRequest {
  return decodeMessage('etcdserverpb.InternalRaftRequest', data, (reader, end) => {
    let id = 0n;
    let caller = anonymous;
    let request: Pick<LoggedRequest, 'kind' | 'body'> | undefined;
    while (reader.pos < end) {
      const tag = reader.uint32();
      const field = tag >>> 3;
      const kind = kindOfField.get(field);
      if (kind !== undefined) {
        request = { kind, body: reader.bytes() };
      } else if (field === headerField) {
        const { id: headerId, username, authRevision } = RequestHeader.read(reader, nestedEnd(reader, end));
        id = headerId;
        caller = { username, authRevision };
      } else if (field === oldField) {
        if (oldMethod.equals(reader.bytes())) {
          return { ...convertOldRequest(data), caller };
        }
      } else if (field === idField) {
        id = readUint64(reader);
      } else {
        reader.skipType(tag & 7);
      }
    }
    if (request === undefined) {
      throw new ExpectedError(
        'the log holds a request of a kind that this version does not know: ' +
          'start the member with the version that wrote the log',
      );
    }
    return { id, caller, kind: request.kind, body: request.body };
  });
}
