import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pageSize } from '../../../../source/inspector/keys/cursor.js';
import { initialKeys, type KeysEvent, reduceKeys } from '../../../../source/inspector/keys/reduce.js';
import type { Discovery } from '../../../../source/keyspace/tree/discovery.js';
import { noCost } from '../../../../source/keyspace/tree/listing-cost.js';

/** Lists `/a/` without its count and some keys at revision 9. Then one of its three keys is deleted, and 9 is compacted. */
function listAcrossCompaction(hasFullPage: boolean, hasEmptyReport = false) {
  let state = initialKeys;
  const listings: number[] = [];
  function send(event: KeysEvent): void {
    const next = reduceKeys(state, event);
    state = next.state;
    for (const effect of next.effects) {
      if (effect.type === 'list-directory' && effect.path === '') {
        listings.push(effect.listing);
      }
    }
  }
  function list(revision: number, discoveries: readonly Discovery[], kind: 'reading' | 'done'): void {
    const listing = listings.at(-1) ?? assert.fail();
    const progress = { frontier: 'z', reading: { kind }, revision, cost: noCost };
    send({ type: 'children-listed', path: '', listing, discoveries, ...progress });
  }
  send({ type: 'keys-resized', rows: 20 });
  send({ type: 'feed-changed', feed: { kind: 'live', from: 9, revision: 9 } });
  const leaves = Array.from({ length: hasFullPage ? pageSize(state) : 1 }, (_, index) => {
    const found = { key: `k${1_000_000 + index}`, modRevision: 2, version: 1, lease: 0n };
    return { kind: 'leaf', found } as const;
  });
  list(9, [{ kind: 'directory', path: '/a/', count: undefined }, ...leaves], 'reading');
  const deletion = { type: 'deleted', key: '/a/1', revision: 10, version: 0, lease: 0n, atMs: 0 } as const;
  send({ type: 'keys-changed', changes: [deletion], revision: 10 });
  if (hasEmptyReport) {
    list(10, [], 'reading');
  }
  list(10, [{ kind: 'counted', path: '/a/', count: 2 }], 'done');
  const readCount = () => state.tree.directories.get('')?.children.find('/a')?.directory?.count;
  return { listings, list, readCount };
}

test('a short listing whose revision is compacted begins again, so that its counts are exact', () => {
  const { listings, list, readCount } = listAcrossCompaction(false);
  assert.equal(listings.length, 2);
  list(10, [{ kind: 'directory', path: '/a/', count: 2 }], 'done');
  assert.equal(readCount(), 2);
});

test('a long listing continues, and counts no change twice', () => {
  const { listings, readCount } = listAcrossCompaction(true);
  assert.equal(listings.length, 1);
  assert.equal(readCount(), undefined);
});

test('no change is counted twice if a report without children brings the new revision', () => {
  assert.equal(listAcrossCompaction(true, true).readCount(), undefined);
});
