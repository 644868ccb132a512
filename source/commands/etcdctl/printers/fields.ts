import { Permission_Type } from '../../../../proto/generated/authpb.js';
import { AlarmType, type StatusResponse } from '../../../../proto/generated/etcdserverpb.js';
import { Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { enumName, formatLeaseId, quote } from '../go/format.js';
import { line, type Output } from './output.js';
import { type Acknowledgement, type Printer, type PrinterOptions, refuseOthers } from './printer.js';

const field = (name: string, value: string | number | bigint | boolean) => line(`"${name}" : ${value}`);

const fields = (values: Readonly<Record<string, string | number | bigint | boolean>>): Output =>
  Object.entries(values).map(([name, value]) => field(name, value));

export function createFieldsPrinter({ isHex = false }: PrinterOptions): Printer {
  const memberId = (id = 0n) => id.toString(isHex ? 16 : 10);
  const leaseId = (id: bigint) => (isHex ? formatLeaseId(id) : id);
  const head = ({ header }: Acknowledgement): Output =>
    fields({
      ClusterID: memberId(header?.clusterId),
      MemberID: memberId(header?.memberId),
      ...(header !== undefined && header.revision > 0 && { Revision: header.revision }),
      RaftTerm: header?.raftTerm ?? 0,
    });
  const pair = (prefix: string, kv: KeyValue | undefined): Output =>
    kv === undefined
      ? []
      : [
          field(`${prefix}Key`, quote(kv.key)),
          field(`${prefix}CreateRevision`, kv.createRevision),
          field(`${prefix}ModRevision`, kv.modRevision),
          field(`${prefix}Version`, kv.version),
          field(`${prefix}Value`, quote(kv.value)),
          field(`${prefix}Lease`, leaseId(kv.lease)),
        ];
  const lease = (response: Acknowledgement & { readonly id: bigint; readonly ttl: number }): Output => [
    ...head(response),
    ...fields({ ID: leaseId(response.id), TTL: response.ttl }),
  ];
  const printer: Printer = refuseOthers('fields', {
    get: (response) => [
      ...head(response),
      ...response.kvs.flatMap((kv) => pair('', kv)),
      ...fields({ More: response.more, Count: response.count }),
    ],
    put: (response) => [...head(response), ...pair('Prev', response.prevKv)],
    del: (response) => [
      ...head(response),
      field('Deleted', response.deleted),
      ...response.prevKvs.flatMap((kv) => pair('Prev', kv)),
    ],
    txn: (response) => [
      ...head(response),
      field('Succeeded', response.succeeded),
      ...response.responses.flatMap(({ responseRange, responsePut, responseDeleteRange }) => [
        ...(responseRange ? printer.get(responseRange) : []),
        ...(responsePut ? printer.put(responsePut) : []),
        ...(responseDeleteRange ? printer.del(responseDeleteRange) : []),
      ]),
    ],
    watch: (response) => [
      ...head(response),
      ...response.events.flatMap(({ type, prevKv, kv }) => [
        field('Type', enumName(Event_EventType, type)),
        ...pair('Prev', prevKv),
        ...pair('', kv),
      ]),
    ],
    leaseGrant: lease,
    leaseKeepAlive: lease,
    leaseTimeToLive: (response) => [
      ...lease(response),
      field('GrantedTTL', response.grantedTTL),
      ...response.keys.map((key) => field('Key', quote(key))),
    ],
    leaseList: (response) => [
      ...head(response),
      ...response.leases.map(({ id }) => field('ID', leaseId(id))),
    ],
    memberList: (response) => [
      ...head(response),
      ...response.members.flatMap(({ id, name, peerURLs, clientURLs, isLearner }) => [
        ...fields({ ID: memberId(id), Name: quote(name) }),
        ...peerURLs.map((url) => field('PeerURL', quote(url))),
        ...clientURLs.map((url) => field('ClientURL', quote(url))),
        field('IsLearner', isLearner),
        line(),
      ]),
    ],
    endpointHealth: (endpoints) =>
      endpoints.flatMap(({ endpoint, took, error }) => [
        ...fields({ Endpoint: quote(endpoint), Health: error === '', Took: took, Error: error }),
        line(),
      ]),
    endpointStatus: (endpoints) =>
      endpoints.flatMap(({ endpoint, response }) => [
        ...head(response),
        ...formatStatus(endpoint, response),
        line(),
      ]),
    endpointHashKv: (endpoints) =>
      endpoints.flatMap(({ endpoint, response }) => [
        ...head(response),
        ...fields({ Endpoint: quote(endpoint), Hash: response.hash, HashRevision: response.hashRevision }),
        line(),
      ]),
    alarm: (response) => [
      ...head(response),
      ...response.alarms.flatMap(({ memberID, alarm }) => [
        ...fields({ MemberID: memberId(memberID), AlarmType: enumName(AlarmType, alarm) }),
        line(),
      ]),
    ],
    roleGet: (response) => [
      ...head(response),
      ...response.perm.flatMap(({ permType, key, rangeEnd }) =>
        // etcdctl prints two spaces before the type.
        fields({
          PermType: ` ${enumName(Permission_Type, permType)}`,
          Key: quote(key),
          RangeEnd: quote(rangeEnd),
        }),
      ),
    ],
    roleList: (response) => [...head(response), line(['"Roles" :', ...response.roles.map(quote)].join(' '))],
    acknowledge: head,
    snapshotStatus: ({ hash, revision, totalKey, totalSize, version }) =>
      fields({ Hash: hash, Revision: revision, Keys: totalKey, Size: totalSize, Version: version }),
    fileHashKv: ({ hash, hashRevision, compactRevision }) =>
      fields({ Hash: hash, 'Hash revision': hashRevision, 'Compact revision': compactRevision }),
  });
  return printer;
}

function formatStatus(endpoint: string, status: StatusResponse): Output {
  return fields({
    Version: quote(status.version),
    StorageVersion: quote(status.storageVersion),
    DBSize: status.dbSize,
    DBSizeInUse: status.dbSizeInUse,
    DBSizeQuota: status.dbSizeQuota,
    Leader: status.leader,
    IsLearner: status.isLearner,
    RaftIndex: status.raftIndex,
    RaftAppliedIndex: status.raftAppliedIndex,
    Errors: `[${status.errors.join(' ')}]`,
    Endpoint: quote(endpoint),
    DowngradeTargetVersion: quote(status.downgradeInfo?.targetVersion ?? ''),
    DowngradeEnabled: status.downgradeInfo?.enabled ?? false,
  });
}
