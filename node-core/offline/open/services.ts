import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmType,
  AuthService,
  ClusterService,
  KVService,
  LeaseService,
  MaintenanceService,
  TxnRequest,
  WatchService,
} from '../../../proto/generated/etcdserverpb.js';
import { HealthService } from '../../../proto/generated/grpc.health.v1.js';
import { rpcError } from '../../api/rpc/errors.js';
import { responseHeader } from '../../api/rpc/services/response-header.js';
import { clientServices } from '../../api/rpc/services.js';
import type { MethodHandler, ServiceTable } from '../../api/rpc/transport/call.js';
import { type ServiceEntry, unary } from '../../api/rpc/transport/service-entry.js';
import { RpcError, StatusCode } from '../../api/rpc/transport/status.js';
import { isReadOnly } from '../../server/apply/txn.js';
import type { Member } from '../../server/member.js';

/** The methods that only read. All others are refused. */
const reading: ReadonlySet<string> = new Set(
  [
    KVService.range,
    KVService.rangeStream,
    WatchService.watch,
    LeaseService.leaseTimeToLive,
    LeaseService.leaseLeases,
    MaintenanceService.status,
    MaintenanceService.hash,
    MaintenanceService.hashKV,
    MaintenanceService.snapshot,
    HealthService.check,
    HealthService.list,
    HealthService.watch,
  ].map(({ path }) => path),
);

export interface OfflineServiceOptions {
  /** The file or directory, as messages name it. Clients know the member by this name only. */
  readonly name: string;
  /** True if the data is whole, and has authentication off. The server itself never asks for a login. */
  readonly isAuthOff: boolean;
  readonly maxTxnOperations: number;
  readonly maxRequestBytes: number;
}

/** Serves a member whose data is in files. Every request that would change something gets the same sentence. */
export function offlineServices(member: Member, options: OfflineServiceOptions): ServiceTable {
  const refusal = new RpcError(
    StatusCode.FAILED_PRECONDITION,
    `${options.name} is a file that is only read, so nothing in it can be changed`,
  );
  const own = new Map(ownServices(member, options, refusal));
  const entries = [...clientServices(member, options)].map(([path, handler]): ServiceEntry => {
    if (path === KVService.txn.path && handler.kind === 'unary') {
      return [path, refuseWritingTxn(handler, refusal)];
    }
    return [path, own.get(path) ?? (reading.has(path) ? handler : refuseAlways(handler, refusal))];
  });
  return new Map(entries);
}

/**
 * Responses that a running cluster would produce through its Raft log. The member list contains only the
 * file, because the members stored in it may be running, and clients would connect to them.
 */
function ownServices(
  member: Member,
  { name, isAuthOff }: OfflineServiceOptions,
  refusal: RpcError,
): ServiceEntry[] {
  return [
    unary(MaintenanceService.alarm, ({ action, alarm }) => {
      if (action !== AlarmAction.GET) {
        throw refusal;
      }
      const alarms = member.alarms().filter((raised) => alarm === AlarmType.NONE || raised.alarm === alarm);
      return { header: responseHeader(member), alarms };
    }),
    unary(AuthService.authStatus, () => ({ header: responseHeader(member), enabled: false })),
    unary(AuthService.authenticate, () => {
      throw isAuthOff ? rpcError('auth-not-enabled') : refusal;
    }),
    unary(ClusterService.memberList, () => ({
      header: responseHeader(member),
      members: [{ id: member.identity.memberId, name, peerURLs: [], clientURLs: [name], isLearner: false }],
    })),
  ];
}

function refuseWritingTxn(
  handler: Extract<MethodHandler, { kind: 'unary' }>,
  refusal: RpcError,
): MethodHandler {
  return {
    kind: 'unary',
    handle: (request, context) => {
      if (!isReadOnly(TxnRequest.decode(request))) {
        throw refusal;
      }
      return handler.handle(request, context);
    },
  };
}

function refuseAlways({ kind }: MethodHandler, refusal: RpcError): MethodHandler {
  switch (kind) {
    case 'unary':
      return { kind, handle: () => Promise.reject(refusal) };
    case 'server-stream':
      return { kind, handle: (_request, context) => context.finish(refusal) };
    case 'bidirectional':
      return {
        kind,
        handle: (context) => {
          context.finish(refusal);
          return { message: () => undefined, end: () => undefined };
        },
      };
  }
}
