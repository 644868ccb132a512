/** Reads the buckets besides `key`, as far as they are sound. */

import { Role, User } from '../../../../proto/generated/authpb.js';
import { AlarmMember } from '../../../../proto/generated/etcdserverpb.js';
import type { DatabaseEntry } from '../../../formats/bbolt/entry.js';
import { bucketHeaderBytes, readUint64 } from '../../../formats/bbolt/format.js';
import { Page } from '../../../formats/bbolt/page.js';
import { readPageWithin, unlessCorrupt, walkTree } from '../../../formats/bbolt/tolerant-tree.js';
import { decodeMemberJson } from '../../../formats/membership/member-json.js';
import type { BucketName } from '../../../formats/schema/buckets.js';
import { fromBytes } from '../../../formats/schema/byte-string.js';
import { decodeLease, leaseKey } from '../../../formats/schema/lease-record.js';
import { metaKeys } from '../../../formats/schema/meta.js';
import { isRevisionKey } from '../../../formats/schema/revision-key.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import { decodeConfStateJson } from '../../../storage/membership/conf-state-json.js';
import { formatId } from '../../../storage/membership/member-id.js';
import type { PageCensus } from './page-census.js';

export interface Bucket {
  readonly entries: readonly DatabaseEntry[];
  readonly isWhole: boolean;
}

export type SmallBuckets = ReadonlyMap<BucketName, Bucket>;

/** The value of a bucket in the root: the id of its root page, or 0 and its only page. */
export interface BucketValue {
  readonly bytes: Uint8Array;
  readonly fileOffset: number;
}

export interface RootPage {
  readonly buckets: ReadonlyMap<string, BucketValue>;
  readonly isWhole: boolean;
}

export function readRoot(census: PageCensus, root: number): RootPage {
  const buckets = new Map<string, BucketValue>();
  const isWhole = visitLeaves(census, root, (page) => {
    page.requireAll('buckets');
    for (let index = 0; index < page.count; index += 1) {
      const fileOffset = page.id * census.pageBytes + page.offsetOfValue(index);
      buckets.set(fromBytes(page.key(index)), { bytes: page.value(index), fileOffset });
    }
    return true;
  });
  return { buckets, isWhole: isWhole && [...buckets.keys()].every(isPlain) };
}

/** A missing bucket is empty, unless its name may have been lost. */
export function readBucket(census: PageCensus, root: RootPage, name: BucketName): Bucket {
  const bytes = root.buckets.get(name)?.bytes;
  if (bytes === undefined) {
    return { entries: [], isWhole: root.isWhole };
  }
  const entries: DatabaseEntry[] = [];
  let isValid = true;
  const readLeaf = (page: Page): true => {
    page.visitEntries((leaf, start, valueStart, end) => {
      const entry = { key: leaf.subarray(start, valueStart), value: leaf.subarray(valueStart, end) };
      if (isEntryOf(name, entry)) {
        entries.push(entry);
      } else {
        isValid = false;
      }
    });
    return true;
  };
  const id = readUint64(bytes, 0);
  const isRead =
    id === 0
      ? unlessCorrupt(() => readLeaf(new Page(bytes.subarray(bucketHeaderBytes), 0))) === true
      : visitLeaves(census, id, readLeaf);
  return { entries, isWhole: isRead && isValid };
}

export const findEntry = (bucket: Bucket | undefined, key: Uint8Array): Uint8Array | undefined =>
  bucket?.entries.find((entry) => Buffer.compare(entry.key, key) === 0)?.value;

/** @returns false if a page is damaged */
function visitLeaves(census: PageCensus, root: number, use: (page: Page) => true): boolean {
  let isWhole = true;
  walkTree(
    {
      file: census,
      isBranch: (id) => census.isBranch(id),
      visit: (id, bounds) => {
        const page = readPageWithin(census, id, bounds);
        const isUsed = page?.isLeaf === true && unlessCorrupt(() => use(page)) === true;
        isWhole &&= isUsed;
      },
    },
    root,
  );
  return isWhole;
}

const isPlain = (text: string): boolean => /^[\x20-\x7e]+$/.test(text);
const isSame = (one: Uint8Array, other: Uint8Array): boolean => Buffer.compare(one, other) === 0;

/** Returns false for an entry that etcd does not write there, and that might stop it. */
function isEntryOf(name: BucketName, entry: DatabaseEntry): boolean {
  return unlessMalformed(() => validators[name](entry)) === true;
}

const validators: Readonly<Record<BucketName, (entry: DatabaseEntry) => boolean>> = {
  alarm: ({ key, value }) => value.length === 0 && AlarmMember.decode(key).alarm > 0,
  auth: ({ key, value }) => value.length === { authEnabled: 1, authRevision: 8 }[fromBytes(key)],
  authRoles: ({ key, value }) => isSame(key, Role.decode(value).name),
  authUsers: ({ key, value }) => isSame(key, User.decode(value).name),
  cluster: ({ key, value }) => isPlain(fromBytes(key)) && isPlain(fromBytes(value)),
  key: () => false,
  lease: ({ key, value }) => isSame(key, leaseKey(decodeLease(value).id)),
  members: ({ key, value }) => fromBytes(key) === formatId(decodeMemberJson(fromBytes(value)).id),
  members_removed: ({ value }) => fromBytes(value) === 'removed',
  meta: isMetaEntry,
};

function isMetaEntry({ key, value }: DatabaseEntry): boolean {
  if (isSame(key, metaKeys.consistentIndex) || isSame(key, metaKeys.term)) {
    return value.length === 8 && value[0] === 0;
  }
  if (isSame(key, metaKeys.scheduledCompaction) || isSame(key, metaKeys.finishedCompaction)) {
    return isRevisionKey(value) && value[0] === 0;
  }
  if (isSame(key, metaKeys.confState)) {
    decodeConfStateJson(fromBytes(value));
  }
  return isPlain(fromBytes(key)) && isPlain(fromBytes(value));
}
