import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findShortage } from '../../../../source/etcd/files/reserve.js';

test("a file leaves the bytes and inodes of etcd's next write, and only on etcd's disk", () => {
  const space = { freeBytes: 2.03e9, reservedBytes: 1e9, inodes: undefined };
  const file = { bytes: 2e9, fileBytes: 2e9, isRoot: true };
  const etcd = { holdsWal: true, isRoot: false };
  assert.match(findShortage(space, file, etcd) ?? '', /etcd's own disk/u);
  for (const use of [undefined, { ...etcd, holdsWal: false }, { ...etcd, isRoot: true }]) {
    assert.equal(findShortage(space, file, use), undefined);
  }
  const fewInodes = { ...space, freeBytes: 9e9, inodes: { free: 3, total: 9 } };
  assert.match(findShortage(fewInodes, file, etcd) ?? '', /3 free inodes/u);
  assert.equal(findShortage(fewInodes, file, undefined), undefined);
});
