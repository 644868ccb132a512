import { type Permission, Permission_Type } from '../../../../proto/generated/authpb.js';
import {
  type AlarmMember,
  AlarmType,
  type AuthRoleGetResponse,
  type LeaseTimeToLiveResponse,
} from '../../../../proto/generated/etcdserverpb.js';
import { Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { bufferOf } from '../../../base/bytes/buffer-of.js';
import { fromBytes } from '../../../base/bytes/byte-string.js';
import { prefixRange } from '../../shared/key-range.js';
import { enumName, formatLeaseId } from '../go/format.js';
import { createGridMethods } from './grids.js';
import { line, type Output } from './output.js';
import type { Acknowledgement, Printer, PrinterOptions } from './printer.js';

export function createSimplePrinter({ isHex = false, isValueOnly = false }: PrinterOptions): Printer {
  const formatBytes = (bytes: Uint8Array) =>
    line(isHex ? bufferOf(bytes).toString('hex').replace(/../g, '\\x$&') : bytes);
  const formatPair = (pair: KeyValue | undefined): Output =>
    pair === undefined ? [] : [...(isValueOnly ? [] : [formatBytes(pair.key)]), formatBytes(pair.value)];
  const printer: Printer = {
    ...createGridMethods(({ rows }) => rows.map((row) => line(row.join(', ')))),
    ...methodsWithoutPairs,
    get: ({ kvs }) => kvs.flatMap(formatPair),
    put: ({ prevKv }) => [line('OK'), ...formatPair(prevKv)],
    del: ({ deleted, prevKvs }) => [line(String(deleted)), ...prevKvs.flatMap(formatPair)],
    txn: ({ succeeded, responses }) => [
      line(succeeded ? 'SUCCESS' : 'FAILURE'),
      ...responses.flatMap(({ responseRange, responsePut, responseDeleteRange }) => [
        line(),
        ...(responseRange ? printer.get(responseRange) : []),
        ...(responsePut ? printer.put(responsePut) : []),
        ...(responseDeleteRange ? printer.del(responseDeleteRange) : []),
      ]),
    ],
    watch: ({ events }) =>
      events.flatMap(({ type, prevKv, kv }) => [
        line(enumName(Event_EventType, type)),
        ...formatPair(prevKv),
        ...formatPair(kv),
      ]),
  };
  return printer;
}

const formatId = (id: bigint | undefined): string => (id ?? 0n).toString(16).padStart(16);
const formatCluster = ({ header }: Acknowledgement): string => `cluster ${formatId(header?.clusterId)}`;

const methodsWithoutPairs = {
  leaseGrant: ({ id, ttl }) => [line(`lease ${formatLeaseId(id)} granted with TTL(${ttl}s)`)],
  leaseKeepAlive: ({ id, ttl }) => [line(`lease ${formatLeaseId(id)} keepalived with TTL(${ttl})`)],
  leaseTimeToLive: formatTimeToLive,
  leaseList: ({ leases }) => [
    line(`found ${leases.length} leases`),
    ...leases.map(({ id }) => line(formatLeaseId(id))),
  ],
  memberAdd: (response) => {
    const role = response.member?.isLearner ? ' as learner' : '';
    return [line(`Member ${formatId(response.member?.id)} added${role} to ${formatCluster(response)}`)];
  },
  memberChange: (response, id, change) => [
    line(`Member ${formatId(id)} ${change} ${formatCluster(response)}`),
  ],
  // The command reports unhealthy endpoints on stderr.
  endpointHealth: (endpoints) =>
    endpoints
      .filter(({ error }) => error === '')
      .map(({ endpoint, took }) =>
        line(`${endpoint} is healthy: successfully committed proposal: took = ${took}`),
      ),
  moveLeader: (_, from, to) => [
    line(`Leadership transferred from ${from.toString(16)} to ${to.toString(16)}`),
  ],
  downgrade: ({ version }, action) => [line(`Downgrade ${action} success, cluster version ${version}`)],
  alarm: ({ alarms }) => alarms.map(formatAlarm),
  roleGet: formatRole,
  roleList: ({ roles }) => roles.map((role) => line(role)),
  userGet: ({ roles }, user) => [line(`User: ${user}`), line(['Roles:', ...roles].join(' '))],
  userList: ({ users }) => users.map((user) => line(user)),
  authStatus: ({ enabled, authRevision }) => [
    line(`Authentication Status: ${enabled}`),
    line(`AuthRevision: ${authRevision}`),
  ],
  acknowledge: (_, sentence) => sentence,
} satisfies Partial<Printer>;

function formatTimeToLive({ id, ttl, grantedTTL, keys }: LeaseTimeToLiveResponse, withKeys: boolean): Output {
  const lease = `lease ${formatLeaseId(id)}`;
  if (grantedTTL === 0 && ttl === -1) {
    return [line(`${lease} already expired`)];
  }
  const attached = withKeys ? `, attached keys([${keys.map(fromBytes).join(' ')}])` : '';
  return [`${lease} granted with TTL(${grantedTTL}s), remaining(${ttl}s)${attached}\n`];
}

/** Protobuf's text format leaves zero values out. */
function formatAlarm({ memberID, alarm }: AlarmMember): string {
  return line(
    memberID === 0n ? '' : `memberID:${memberID} `,
    alarm === AlarmType.NONE ? '' : `alarm:${enumName(AlarmType, alarm)} `,
  );
}

function formatRole({ perm }: AuthRoleGetResponse, role: string): Output {
  const listWithout = (other: Permission_Type) =>
    role === 'root' && perm.length === 0
      ? [line('\t[, <open ended>')]
      : perm.filter(({ permType }) => permType !== other).map(formatPermission);
  return [
    line(`Role ${role}`),
    line('KV Read:'),
    ...listWithout(Permission_Type.WRITE),
    line('KV Write:'),
    ...listWithout(Permission_Type.READ),
  ];
}

function formatPermission({ key, rangeEnd }: Permission): string {
  if (rangeEnd.length === 0) {
    return line('\t', key);
  }
  const end = fromBytes(rangeEnd) === '\0' ? ['<open ended>'] : [rangeEnd, ')'];
  const isPrefix = key.length > 0 && bufferOf(rangeEnd).equals(prefixRange(key).rangeEnd);
  return line('\t[', key, ', ', ...end, ...(isPrefix ? [' (prefix ', key, ')'] : []));
}
