import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { realClock } from '../../../../../node-core/ports/real-clock.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { SnapshotExchange } from '../../../../../node-core/server/cluster/snapshot-exchange.js';
import { Message, Snapshot, SnapshotMetadata } from '../../../../../proto/generated/raftpb.js';
import { startTestMember } from '../../../../support/node-core/test-member.js';

test('a member takes no other database while it adopts one', async (t) => {
  const { member, directory } = await startTestMember(t);
  const file = await member.makeSnapshot();
  const database = await file.read(0, file.sizeBytes);
  await file.remove();
  async function* chunks() {
    yield database;
  }
  const snapshotAt = (index: number) =>
    Snapshot.create({ metadata: SnapshotMetadata.create({ index, term: 2 }) });
  const messageAt = (index: number) => Message.create({ snapshot: snapshotAt(index) });
  const isNotNeeded = () => Promise.reject(new Error('this test sends no database'));
  let commit = 1;
  let isAccepted = false;
  const exchange = new SnapshotExchange({
    dataDirectory: directory,
    disk: realDisk,
    clock: realClock,
    logger: () => undefined,
    wal: { saveSnapshot: async () => undefined, save: async () => undefined },
    snapshots: { make: isNotNeeded, findOwnFormat: isNotNeeded },
    transport: { sendRequest: isNotNeeded, sendSnapshot: isNotNeeded },
    appliedIndex: () => 1,
    raftStatus: () => ({ commit }),
    receive: ({ snapshot }) => {
      commit = isAccepted ? (snapshot?.metadata?.index ?? 0) : commit;
    },
    report: () => undefined,
  });
  const received = () => readdirSync(join(directory, 'member')).filter((name) => name.startsWith('backend.'));

  await exchange.receive(messageAt(100), chunks());
  isAccepted = true;
  await exchange.receive(messageAt(200), chunks());
  assert.deepEqual(received(), ['backend.received-200'], 'Raft has refused the first one');
  await assert.rejects(exchange.receive(messageAt(300), chunks()), /another snapshot is in flight/u);
  assert.deepEqual(received(), ['backend.received-200']);
  await exchange.adopt(snapshotAt(200), undefined);
  await assert.rejects(exchange.receive(messageAt(300), chunks()), /another snapshot is in flight/u);
  assert.deepEqual(received(), ['backend.chosen-200']);
});
