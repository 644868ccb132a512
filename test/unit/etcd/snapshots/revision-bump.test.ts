import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  chooseBump,
  listBumpFlags,
  suggestCommonBump,
  warnOfEarlierRevision,
} from '../../../../source/etcd/snapshots/revision-bump.js';

test('data that has every write keeps its revision and history', () => {
  for (const source of [31, 40, undefined]) {
    assert.equal(chooseBump({ source, seen: 31, mayLackWrites: false }), 0);
  }
});

test('a revision that may go back is raised, although this host has seen no later revision', () => {
  for (const source of [31, 40, undefined]) {
    assert.equal(chooseBump({ source, seen: 31, mayLackWrites: true }), 1e9);
    assert.equal(chooseBump({ source, seen: 31, mayLackWrites: false, isRenumbered: true }), 1e9);
  }
});

test('a revision that does go back ends a billion above the revision that was seen', () => {
  for (const mayLackWrites of [true, false]) {
    for (const seen of [12, 3e9]) {
      assert.equal(11 + chooseBump({ source: 11, seen, mayLackWrites }), seen + 1e9);
    }
  }
});

test('a restore warns unless its revision is at least the last that clients can have seen', () => {
  const behind = { source: 11, seen: 31, mayLackWrites: true };
  assert.match(warnOfEarlierRevision(behind, 0) ?? '', /from 31 to 11: restart .* leader keys/u);
  assert.match(warnOfEarlierRevision(behind, 19) ?? '', /from 31 to 30/u);
  assert.equal(warnOfEarlierRevision(behind, 20), undefined);
  const level = { source: 31, seen: 31, mayLackWrites: false };
  assert.equal(warnOfEarlierRevision(level, 0), undefined);
  for (const doubt of [
    { mayLackWrites: true },
    { isRenumbered: true },
    { source: undefined, mayLackWrites: true },
  ]) {
    assert.match(warnOfEarlierRevision({ ...level, ...doubt }, 0) ?? '', /^if /u);
    assert.equal(warnOfEarlierRevision({ ...level, ...doubt }, 1e9), undefined);
  }
});

test('hosts that have seen different revisions suggest the same bump, which passes them all', () => {
  for (const earlierBump of [0, 1e9]) {
    const seen = [99, 101, 5_000_000].map((revision) => revision + earlierBump);
    const [bump = 0, ...others] = new Set(seen.map((each) => suggestCommonBump(100, each)));
    assert.deepEqual(others, []);
    assert.ok(100 + bump > Math.max(...seen));
  }
});

test('only a bump above 0 marks the history as compacted, as etcdutl requires', () => {
  assert.deepEqual(listBumpFlags(500), ['--bump-revision', '500', '--mark-compacted']);
  assert.deepEqual(listBumpFlags(0), ['--bump-revision', '0']);
});
