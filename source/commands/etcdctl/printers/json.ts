/** Prints what Go's encoding/json makes of the client's structs: 64-bit integers and enums as numbers, bytes in base64. */

import {
  HashKVResponse,
  type MemberListResponse,
  ResponseHeader,
  StatusResponse,
} from '../../../../proto/generated/etcdserverpb.js';
import { jsonFields } from '../../../../proto/generated/json-fields.js';
import { Event } from '../../../../proto/generated/mvccpb.js';
import { bufferOf } from '../../../base/bytes/buffer-of.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { createMessageMethods } from './messages.js';
import { encodeText, type Output } from './output.js';
import type { Acknowledgement, Printer, PrinterOptions } from './printer.js';

export function createJsonPrinter({ isHex = false }: PrinterOptions): Printer {
  const messages = createMessageMethods((codec, message) => formatJson(toStruct(codec.typeName, message)));
  return {
    ...messages,
    memberList: isHex ? formatHexMembers : messages.memberList,
    watch: (response) =>
      formatJson({
        Header: toHeader(response),
        Events: response.events.map((event) => toStruct(Event.typeName, event)),
        CompactRevision: response.compactRevision,
        Canceled: response.canceled,
        Created: response.created,
      }),
    leaseGrant: (lease) =>
      formatJson({ ...toHeader(lease), ID: lease.id, TTL: lease.ttl, Error: lease.error }),
    leaseKeepAlive: (lease) => formatJson({ ...toHeader(lease), ID: lease.id, TTL: lease.ttl }),
    leaseTimeToLive: (lease) =>
      formatJson({
        ...toHeader(lease),
        id: lease.id,
        ttl: lease.ttl,
        'granted-ttl': lease.grantedTTL,
        keys: orNull(lease.keys),
      }),
    leaseList: (response) =>
      formatJson({ ...toHeader(response), leases: response.leases.map(({ id }) => ({ id })) }),
    endpointHealth: (endpoints) =>
      formatList(endpoints, ({ endpoint, took, error }) => ({
        endpoint,
        health: error === '',
        took,
        ...(error !== '' && { error }),
      })),
    endpointStatus: (endpoints) =>
      formatList(endpoints, ({ endpoint, response }) => ({
        Endpoint: endpoint,
        Status: toStruct(StatusResponse.typeName, response),
      })),
    endpointHashKv: (endpoints) =>
      formatList(endpoints, ({ endpoint, response }) => ({
        Endpoint: endpoint,
        HashKV: toStruct(HashKVResponse.typeName, response),
      })),
    snapshotStatus: ({ hash, revision, totalKey, totalSize, version }) =>
      formatJson({ hash, revision, totalKey, totalSize, version }),
    fileHashKv: ({ hash, hashRevision, compactRevision }) =>
      formatJson({ hash, hashRevision, compactRevision }),
  };
}

/** Go prints a slice that never had an item as null. */
const orNull = <Item>(items: readonly Item[]) => (items.length === 0 ? null : items);

const formatList = <Item>(items: readonly Item[], convert: (item: Item) => object): Output =>
  formatJson(orNull(items.map(convert)));

const toHeader = ({ header }: Acknowledgement) => toStruct(ResponseHeader.typeName, header ?? {});

function formatHexMembers({ header, members }: MemberListResponse): Output {
  const { clusterId, memberId, raftTerm } = header ?? ResponseHeader.create();
  return formatJson({
    header: { cluster_id: clusterId.toString(16), member_id: memberId.toString(16), raft_term: raftTerm },
    members: members.map(({ id, name, peerURLs, clientURLs }) => ({
      ID: id.toString(16),
      name,
      peerURLs: orNull(peerURLs),
      clientURLs: orNull(clientURLs),
    })),
  });
}

/** Gives a message the names of its .proto file, and leaves zero values out. The only oneof is in a txn's responses. */
function toStruct(typeName: string, message: object): Record<string, unknown> {
  const struct: Record<string, unknown> = {};
  for (const { name, protoName, kind, type = '', oneof } of jsonFields[typeName] ?? []) {
    const value = (message as Record<string, unknown>)[name];
    if (Array.isArray(value) || value instanceof Uint8Array ? value.length === 0 : !value) {
      continue;
    }
    const convert = (item: unknown) => (kind === 'message' ? toStruct(type, item as object) : item);
    const converted = Array.isArray(value) ? value.map(convert) : convert(value);
    if (oneof === undefined) {
      struct[protoName] = converted;
    } else {
      struct['Response'] = { [protoName]: converted };
    }
  }
  return struct;
}

function formatJson(value: unknown): Output {
  const pieces: ByteString[] = [];
  appendJson(value, '', pieces);
  pieces.push('\n');
  return pieces;
}

function appendJson(value: unknown, before: string, pieces: ByteString[]): void {
  if (typeof value === 'string') {
    const escapeHtml = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
    pieces.push(before + encodeText(JSON.stringify(value).replace(/[<>&\u2028\u2029]/gu, escapeHtml)));
  } else if (value instanceof Uint8Array) {
    pieces.push(`${before}"${bufferOf(value).toString('base64')}"`);
  } else if (typeof value === 'object' && value !== null) {
    const isArray = Array.isArray(value);
    pieces.push(before + (isArray ? '[' : '{'));
    for (const [index, [name, item]] of Object.entries(value).entries()) {
      appendJson(item, (index === 0 ? '' : ',') + (isArray ? '' : `"${name}":`), pieces);
    }
    pieces.push(isArray ? ']' : '}');
  } else {
    pieces.push(before + String(value));
  }
}
