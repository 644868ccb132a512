import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogCompaction } from '../../../../../node-core/server/proposals/log-compaction.js';
import { ConfState } from '../../../../../proto/generated/raftpb.js';
import { entriesOf, storageOf } from '../../raft/group.js';

const done = async () => undefined;

test('the log keeps the entries after a database that a member receives', async () => {
  const storage = storageOf(new Array(100).fill(1), [1n]);
  let oldestSent = 40;
  const compaction = new LogCompaction({
    wal: { save: done, saveSnapshot: done, releaseBefore: done, close: done },
    storage,
    snapshotCount: 10,
    snapshotIndex: 0,
    catchUpEntries: 5,
    oldestSent: () => oldestSent,
    confState: () => ConfState.create({ voters: [1n] }),
    flushHardState: done,
    beforeRelease: done,
    onCompacted: () => undefined,
  });
  await compaction.advance({ index: 100, term: 1 });
  assert.equal(storage.firstIndex(), 41);
  oldestSent = Number.POSITIVE_INFINITY;
  storage.append(entriesOf(new Array(10).fill(1), 101));
  await compaction.advance({ index: 110, term: 1 });
  assert.equal(storage.firstIndex(), 106);
});
