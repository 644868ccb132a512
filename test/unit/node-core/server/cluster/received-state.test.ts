import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openWal } from '../../../../../node-core/formats/wal/open.js';
import { realClock } from '../../../../../node-core/ports/real-clock.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { chooseReceived, storeReceived } from '../../../../../node-core/storage/import/received-state.js';
import { PutRequest } from '../../../../../proto/generated/etcdserverpb.js';
import { ConfState, HardState, SnapshotMetadata } from '../../../../../proto/generated/raftpb.js';
import { eventually } from '../../../../support/eventually.js';
import {
  smallSegments,
  startTestMember,
  type TestMember,
} from '../../../../support/node-core/test-member.js';

const put = ({ member }: TestMember, key: string) =>
  member.put(PutRequest.encode({ key: Buffer.from(key), value: Buffer.from('v') }));

/** Returns the database of a member with many keys, and a stopped member with one key of its own. */
async function prepare(t: TestContext) {
  const sender = await startTestMember(t);
  for (let number = 0; number < 20; number += 1) {
    await put(sender, `sent/${number}`);
  }
  const file = await sender.member.makeSnapshot();
  const database = await file.read(0, file.sizeBytes);
  await file.remove();
  const receiver = await startTestMember(t);
  await put(receiver, 'own');
  await receiver.stop();
  const { identity } = receiver.member;
  const metadata = SnapshotMetadata.create({
    index: 1_000,
    term: 2,
    confState: ConfState.create({ voters: [identity.memberId] }),
  });
  const member = join(receiver.directory, 'member');
  async function* chunks() {
    yield database.subarray(0, 1_000);
    yield database.subarray(1_000);
  }
  const { signal } = new AbortController();
  await storeReceived(chunks(), metadata, { member, clock: realClock, disk: realDisk, signal });
  return { receiver, metadata, member };
}

test('a received state that the log does not name is dropped', async (t) => {
  const { receiver, member } = await prepare(t);
  await chooseReceived(realDisk, member, 1_000);
  assert.ok(readdirSync(member).includes('backend.chosen-1000'));
  const again = await startTestMember(t, { directory: receiver.directory });
  assert.equal(again.member.keyCount(), 1);
  assert.deepEqual(readdirSync(member).sort(), ['backend', 'format', 'snap', 'wal']);
});

test('a received state that the log has long left behind is dropped', async (t) => {
  const { receiver, member } = await prepare(t);
  await realDisk.rename(join(member, 'backend.received-1000'), join(member, '..', 'left'));
  const options = { directory: receiver.directory, snapshotCount: 10, segmentBytes: 16_384 };
  const busy = await startTestMember(t, options);
  const log = () => readdirSync(join(member, 'wal'));
  await eventually('the log begins later', async () => {
    await put(busy, `own/${'x'.repeat(1_000)}`);
    return !log().some((name) => name.startsWith('0000000000000000-'));
  });
  await busy.stop();
  await realDisk.rename(join(member, '..', 'left'), join(member, 'backend.received-5'));
  const again = await startTestMember(t, options);
  assert.equal(again.member.keyCount(), 2);
  assert.ok(!readdirSync(member).includes('backend.received-5'));
});

test('a received state replaces the own one once the log continues from it, wherever the start was cut', async (t) => {
  const { receiver, metadata, member } = await prepare(t);
  await chooseReceived(realDisk, member, 1_000);
  const disk = smallSegments(realDisk);
  const { wal } = await openWal(disk, join(member, 'wal'), undefined);
  await wal.saveSnapshot(metadata);
  await wal.close();
  const before = await startTestMember(t, { directory: receiver.directory });
  assert.equal(before.member.keyCount(), 1, 'the snapshot does not count before its index is committed');
  await before.stop();
  const { metadata: sent } = await prepareAgain(member);
  const { wal: later } = await openWal(disk, join(member, 'wal'), undefined);
  await later.saveSnapshot(sent);
  await later.save(HardState.create({ term: 5, commit: sent.index }), [], true);
  await later.close();
  const after = await startTestMember(t, { directory: receiver.directory });
  assert.equal(after.member.keyCount(), 20);
  await put(after, 'one more');
  await after.stop();
  const last = await startTestMember(t, { directory: receiver.directory });
  assert.equal(last.member.keyCount(), 21);

  async function prepareAgain(directory: string) {
    const other = await prepare(t);
    await realDisk.rename(
      join(other.member, 'backend.received-1000'),
      join(directory, 'backend.received-1000'),
    );
    await chooseReceived(realDisk, directory, 1_000);
    return { metadata };
  }
});
