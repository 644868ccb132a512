/** The store of etcd's v2 API, which a Raft snapshot holds as JSON, and the v2 requests in the WAL. */

import { InternalRaftRequest, Request } from '../../proto/generated/etcdserverpb.js';
import { type Entry, EntryType } from '../../proto/generated/raftpb.js';
import { parseHexId } from '../shared/hex-id.js';
import { type ClusterMember, decodeMemberJson } from './membership/member-json.js';

interface StoreNode {
  readonly Path: string;
  readonly CreatedIndex: number;
  readonly ModifiedIndex: number;
  readonly ExpireTime: string;
  readonly Value: string;
  /** Null for a file, and an object for a directory. */
  readonly Children: Readonly<Record<string, StoreNode>> | null;
}

/**
 * Encodes the store of etcd's v2 API. A snapshot's message and file hold it, because older etcds read the
 * members from it.
 */
export function encodeMemberStore(members: readonly ClusterMember[]): string {
  const createMemberNode = ({ id, peerUrls }: ClusterMember) => {
    const path = `/0/members/${id.toString(16)}`;
    const attributes = createFileNode(`${path}/raftAttributes`, JSON.stringify({ peerURLs: peerUrls }));
    return [id.toString(16), createDirectoryNode(path, { raftAttributes: attributes })] as const;
  };
  const all = createDirectoryNode('/0/members', Object.fromEntries(members.map(createMemberNode)));
  const root = createDirectoryNode('/', {
    '0': createDirectoryNode('/0', { members: all }),
    '1': createDirectoryNode('/1', {}),
  });
  return JSON.stringify({ Root: root, CurrentIndex: members.length, CurrentVersion: 2 });
}

function createDirectoryNode(path: string, children: Readonly<Record<string, StoreNode>>): StoreNode {
  return createNode(path, '', children);
}

function createFileNode(path: string, value: string): StoreNode {
  return createNode(path, value, null);
}

function createNode(path: string, value: string, children: StoreNode['Children']): StoreNode {
  const never = '0001-01-01T00:00:00Z';
  return {
    Path: path,
    CreatedIndex: 0,
    ModifiedIndex: 0,
    ExpireTime: never,
    Value: value,
    Children: children,
  };
}

type Fields = Readonly<Record<string, unknown>>;

const toFields = (value: unknown): Fields => (typeof value === 'object' ? { ...value } : {});

/** Parses a JSON object. Any other text gives no fields. */
export function parseFields(json: unknown): Fields {
  try {
    return toFields(JSON.parse(String(json)));
  } catch {
    return {};
  }
}

/** Returns the root node. Bytes of another form give an empty store. */
export const parseV2Store = (bytes: Uint8Array): unknown =>
  parseFields(Buffer.from(bytes).toString())['Root'];

const findNode = (root: unknown, path: readonly string[]): Fields =>
  toFields(path.reduce((node, name) => toFields(toFields(node)['Children'])[name], root));

export const listV2MemberIds = (root: unknown): readonly bigint[] =>
  listChildren(root, ['0', 'members']).flatMap((id) => parseHexId(id) ?? []);

/** A member that the store lacks has no name and no URLs. */
export function readV2Member(root: unknown, id: bigint): ClusterMember {
  const read = (name: string) =>
    parseFields(findNode(root, ['0', 'members', id.toString(16), name])['Value']);
  return decodeMemberJson(
    JSON.stringify({ ...read('raftAttributes'), ...read('attributes'), id: String(id) }),
  );
}

/** etcd does not list names that begin with an underscore. */
const listChildren = (root: unknown, path: readonly string[]): readonly string[] =>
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

/** The directory of the clients' keys. `/0` has the members and the version, and `/2` the users. */
export const v2KeyRoot = '/1';

/** Lists the paths of all keys of clients, including hidden keys. An empty directory is no key. */
export function listV2Keys(root: unknown): readonly string[] {
  const list = (node: unknown): readonly string[] => {
    const { Path: path, Children: children } = toFields(node);
    return children === null ? [String(path)] : Object.values(toFields(children)).flatMap(list);
  };
  return list(findNode(root, [v2KeyRoot.slice(1)]));
}

/** Returns the method of a v2 request on which etcd 3.6 panics (etcd: v2ToV3Request). Undefined for any other entry. */
export function findRefusedV2Method(entry: Entry): string | undefined {
  const request = decodeV2Request(entry);
  const isOwn =
    request?.method === 'PUT' &&
    /\/0\/members\/[\da-f]{1,16}\/attributes|^\/0\/version$/iu.test(request.path);
  return isOwn ? undefined : request?.method;
}

/** The tag of field 2 with a length. It is the method of a bare request, and the v2 request of a wrapped one. */
const secondFieldTag = 0x12;

export function decodeV2Request({ type, data }: Entry): Request | undefined {
  // etcd writes fields in the order of their numbers, so most entries need no decoding. Field 1 is a varint.
  const afterId = data[0] === 0x08 ? data.subarray(1, 11).findIndex((byte) => byte < 0x80) + 2 : 0;
  if (type !== EntryType.EntryNormal || data[afterId] !== secondFieldTag) {
    return undefined;
  }
  const bare = Request.decode(data);
  return /^[A-Z]+$/u.test(bare.method) ? bare : InternalRaftRequest.decode(data).v2;
}
