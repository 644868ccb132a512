/** The expectations follow etcd's snap.Read and snapNames. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decodeRaftSnapshot,
  encodeRaftSnapshot,
  findRaftSnapshots,
} from '../../../../node-core/formats/raft-snapshot.js';
import { ConfState } from '../../../../proto/generated/raftpb.js';

test('a .snap file that is empty, cut off or changed is not decoded', () => {
  const bytes = encodeRaftSnapshot({ index: 70, term: 2, confState: ConfState.create({ voters: [5n] }) }, []);
  assert.deepEqual(decodeRaftSnapshot(bytes)?.confState?.voters, [5n]);
  for (let at = 0; at < bytes.length; at += 1) {
    assert.equal(decodeRaftSnapshot(bytes.subarray(0, at)), undefined, `the first ${at} bytes`);
    assert.equal(decodeRaftSnapshot(bytes.with(at, (bytes[at] ?? 0) ^ 1)), undefined, `byte ${at}`);
  }
});

test('.snap files are ordered by term and then by index, and other files are left out', () => {
  const [older, newer] = ['0000000000000002-00000000000000ff.snap', '000000000000000a-0000000000000010.snap'];
  assert.deepEqual(findRaftSnapshots([older, 'db', newer, `${newer}.broken`, '00000000000000ff.snap.db']), [
    { file: newer, term: 10, index: 16 },
    { file: older, term: 2, index: 255 },
  ]);
});
