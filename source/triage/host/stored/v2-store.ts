/** Reads etcd's v2 store, which a Raft snapshot holds as JSON, and the v2 requests in the log. */

import { InternalRaftRequest, Request } from '../../../../proto/generated/etcdserverpb.js';

type Fields = Readonly<Record<string, unknown>>;

const toFields = (value: unknown): Fields => (typeof value === 'object' ? { ...value } : {});

export function parseFields(json: unknown): Fields {
  try {
    return toFields(JSON.parse(String(json)));
  } catch {
    return {};
  }
}

const findNode = (root: unknown, path: readonly string[]): Fields =>
  toFields(path.reduce((node, name) => toFields(toFields(node)['Children'])[name], root));

export const findValue = (root: unknown, path: readonly string[]): unknown => findNode(root, path)['Value'];

/** etcd does not list names that begin with an underscore. */
export const listChildren = (root: unknown, path: readonly string[]): readonly string[] =>
  Object.keys(toFields(findNode(root, path)['Children'])).filter((name) => !name.startsWith('_'));

/** Lists the content that etcd 3.6 refuses (etcd: IsMetaStoreOnly): top-level keys, and v2's users and roles. */
export function listV2Content(root: unknown): {
  readonly keys: readonly string[];
  readonly hasAuth: boolean;
} {
  return {
    keys: listChildren(root, [])
      .filter((name) => name !== '0' && name !== '2')
      .flatMap((name) => listChildren(root, [name]).map((key) => `/${key}`)),
    hasAuth: listChildren(root, ['2']).some((name) => listChildren(root, ['2', name]).length > 0),
  };
}

/** Returns the method of a v2 request on which etcd 3.6 panics (etcd: v2ToV3Request). Undefined for any other entry. */
export function findRefusedV2Method(data: Uint8Array): string | undefined {
  const request = decodeV2Request(data);
  const isOwn =
    request?.method === 'PUT' &&
    /\/0\/members\/[\da-f]{1,16}\/attributes|^\/0\/version$/iu.test(request.path);
  return isOwn ? undefined : request?.method;
}

/** The tag of field 2 with a length. It is the method of a bare request, and the v2 request of a wrapped one. */
const secondFieldTag = 0x12;

function decodeV2Request(data: Uint8Array): Request | undefined {
  // etcd writes fields in the order of their numbers, so most entries need no decoding. Field 1 is a varint.
  const afterId = data[0] === 0x08 ? data.subarray(1, 11).findIndex((byte) => byte < 0x80) + 2 : 0;
  if (data[afterId] !== secondFieldTag) {
    return undefined;
  }
  const bare = Request.decode(data);
  return /^[A-Z]+$/u.test(bare.method) ? bare : InternalRaftRequest.decode(data).v2;
}
