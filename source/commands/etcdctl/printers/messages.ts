import * as etcd from '../../../../proto/generated/etcdserverpb.js';
import type { MessageCodec } from '../../../../proto/wire.js';
import type { Output } from './output.js';
import type { Printer } from './printer.js';

/** Creates the methods of JSON and protobuf that print a response whole, as its message type describes it. */
export function createMessageMethods(
  format: <Message extends object>(codec: MessageCodec<Message>, message: Message) => Output,
) {
  const as =
    <Message extends object>(codec: MessageCodec<Message>) =>
    (message: Message) =>
      format(codec, message);
  return {
    get: as(etcd.RangeResponse),
    put: as(etcd.PutResponse),
    del: as(etcd.DeleteRangeResponse),
    txn: as(etcd.TxnResponse),
    memberAdd: as(etcd.MemberAddResponse),
    memberChange: as(etcd.MemberRemoveResponse),
    memberList: as(etcd.MemberListResponse),
    moveLeader: as(etcd.MoveLeaderResponse),
    downgrade: as(etcd.DowngradeResponse),
    alarm: as(etcd.AlarmResponse),
    roleGet: as(etcd.AuthRoleGetResponse),
    roleList: as(etcd.AuthRoleListResponse),
    userGet: as(etcd.AuthUserGetResponse),
    userList: as(etcd.AuthUserListResponse),
    authStatus: as(etcd.AuthStatusResponse),
    acknowledge: as(etcd.LeaseRevokeResponse),
  } satisfies Partial<Printer>;
}
