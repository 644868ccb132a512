/** Writes and reads the members in the old format that etcd reads from its `.snap` files. */

import { formatId } from './member-id.js';
import { type ClusterMember, decodeMemberJson } from './member-json.js';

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
    const path = `/0/members/${formatId(id)}`;
    const attributes = createFileNode(`${path}/raftAttributes`, JSON.stringify({ peerURLs: peerUrls }));
    return [formatId(id), createDirectoryNode(path, { raftAttributes: attributes })] as const;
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

/** Reads the members from the store of etcd's v2 API. Text of another form has none. */
export function decodeMemberStore(text: string): ClusterMember[] {
  const members = find(parseJson(text), 'Root', 'Children', '0', 'Children', 'members', 'Children');
  return Object.entries(members ?? {}).flatMap(([id, node]) => {
    const [raft, own] = ['raftAttributes', 'attributes'].map((name) =>
      parseJson(String(find(node, 'Children', name, 'Value'))),
    );
    return /^[0-9a-f]{1,16}$/.test(id)
      ? [{ ...decodeMemberJson(JSON.stringify({ ...raft, ...own, id: '0' })), id: BigInt(`0x${id}`) }]
      : [];
  });
}

const find = (root: unknown, ...path: string[]): unknown =>
  path.reduce(
    (node, name) => (typeof node === 'object' && node !== null ? Reflect.get(node, name) : undefined),
    root,
  );

function parseJson(text: string): object {
  try {
    return { ...JSON.parse(text) };
  } catch {
    return {};
  }
}
