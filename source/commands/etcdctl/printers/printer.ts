import type * as etcd from '../../../../proto/generated/etcdserverpb.js';
import { badFeature } from '../exit-error.js';
import type { Output } from './output.js';

export interface EndpointHealth {
  readonly endpoint: string;
  /** A duration as Go prints it; empty if no request was sent. */
  readonly took: string;
  /** Empty for a healthy endpoint. */
  readonly error: string;
}

export interface EndpointResponse<Response> {
  readonly endpoint: string;
  readonly response: Response;
}

export interface SnapshotStatus {
  readonly hash: number;
  readonly revision: number;
  readonly totalKey: number;
  readonly totalSize: number;
  /** The storage version; empty before etcd 3.6. */
  readonly version: string;
}

/** A response that has only a header. */
export interface Acknowledgement {
  readonly header: etcd.ResponseHeader | undefined;
}

/** Formats the results of etcdctl and etcdutl. A method throws an ExitError if its format has no form for the result. */
export interface Printer {
  get(response: etcd.RangeResponse): Output;
  put(response: etcd.PutResponse): Output;
  del(response: etcd.DeleteRangeResponse): Output;
  txn(response: etcd.TxnResponse): Output;
  watch(response: etcd.WatchResponse): Output;
  leaseGrant(response: etcd.LeaseGrantResponse): Output;
  leaseKeepAlive(response: etcd.LeaseKeepAliveResponse): Output;
  leaseTimeToLive(response: etcd.LeaseTimeToLiveResponse, withKeys: boolean): Output;
  leaseList(response: etcd.LeaseLeasesResponse): Output;
  memberAdd(response: etcd.MemberAddResponse): Output;
  memberChange(
    response: etcd.MemberRemoveResponse,
    id: bigint,
    change: 'removed from' | 'updated in' | 'promoted in',
  ): Output;
  memberList(response: etcd.MemberListResponse): Output;
  endpointHealth(endpoints: readonly EndpointHealth[]): Output;
  endpointStatus(endpoints: readonly EndpointResponse<etcd.StatusResponse>[]): Output;
  endpointHashKv(endpoints: readonly EndpointResponse<etcd.HashKVResponse>[]): Output;
  moveLeader(response: etcd.MoveLeaderResponse, from: bigint, to: bigint): Output;
  downgrade(response: etcd.DowngradeResponse, action: 'validate' | 'enable' | 'cancel'): Output;
  alarm(response: etcd.AlarmResponse): Output;
  roleGet(response: etcd.AuthRoleGetResponse, role: string): Output;
  roleList(response: etcd.AuthRoleListResponse): Output;
  userGet(response: etcd.AuthUserGetResponse, user: string): Output;
  userList(response: etcd.AuthUserListResponse): Output;
  authStatus(response: etcd.AuthStatusResponse): Output;
  /** A change of a user or role, or a revoked lease. `sentence` is the line of the simple format. */
  acknowledge(response: Acknowledgement, sentence: Output): Output;
  snapshotStatus(status: SnapshotStatus): Output;
  fileHashKv(hash: Pick<etcd.HashKVResponse, 'hash' | 'hashRevision' | 'compactRevision'>): Output;
}

export interface PrinterOptions {
  readonly isHex?: boolean;
  /** Only for the simple format. */
  readonly isValueOnly?: boolean;
}

/** Completes a format that has a form for only some results. */
export function refuseOthers(format: string, printer: Partial<Printer>): Printer {
  const refuse = (): never => {
    throw badFeature(`${format} not supported as output format`);
  };
  return new Proxy(printer, {
    get: (methods, name) => (name === 'then' ? undefined : (methods[name as keyof Printer] ?? refuse)),
  }) as Printer;
}
