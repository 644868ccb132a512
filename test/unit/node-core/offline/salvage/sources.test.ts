import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { editDatabase } from '../../../../../node-core/formats/bbolt/edit.js';
import { encodeCounter, metaKeys } from '../../../../../node-core/formats/schema/meta.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { User } from '../../../../../proto/generated/authpb.js';
import { AuthUserAddRequest, InternalRaftRequest } from '../../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { temporaryDirectory } from '../../../../support/node-core/temporary-backend.js';
import {
  databasePath,
  encodeDatabase,
  type Files,
  LogFiles,
  listBuckets,
  listSegments,
  memberId,
  runHistory,
} from '../../../../support/salvage/member-files.js';
import { Model, text } from '../../../../support/salvage/model.js';
import { openSalvage, readKeys } from '../../../../support/salvage/open-salvage.js';

const pageBytes = 4096;
const none = Buffer.of();
const restored = runHistory(3, { isRestored: true });

async function open(t: TestContext, files: Files, options: Parameters<typeof openSalvage>[2] = {}) {
  const opened = await openSalvage(temporaryDirectory(t), files, options);
  t.after(() => opened.close());
  return opened;
}

const withFiles = (files: Files, changed: Readonly<Record<string, Buffer>>): Files =>
  new Map([...files, ...Object.entries(changed)]);

/** Zeroes the pages that have a text. */
function zeroPagesWith(database: Buffer | undefined, wanted: string): Buffer {
  const bytes = Buffer.from(database ?? none);
  for (let at = bytes.indexOf(wanted); at >= 0; at = bytes.indexOf(wanted)) {
    bytes.fill(0, at - (at % pageBytes), at - (at % pageBytes) + pageBytes);
  }
  return bytes;
}

/** Commits one more transaction, which sets the index. */
async function setIndex(t: TestContext, database: Buffer | undefined, index: number): Promise<Buffer> {
  const path = join(temporaryDirectory(t), 'db');
  writeFileSync(path, database ?? none);
  const file = await realDisk.open(path, 'read-write');
  const meta = [{ key: metaKeys.consistentIndex, value: encodeCounter(index) }];
  await editDatabase(file, { replaced: new Map([['meta', meta]]), appended: undefined });
  await file.close();
  return readFileSync(path);
}

test('the log of a restored cluster proves nothing alone', async (t) => {
  const { files } = await restored;
  const { salvage } = await open(t, withFiles(files, { [databasePath]: none }));
  assert.equal(salvage?.isComplete, false);
  assert.equal(salvage.counts.proven, 0);
  assert.ok(salvage.counts.stale > 0);
  assert.match(salvage.rejected.join(), /does not reach back/);
});

test('a backup of this cluster and the log give the hash of the lost member; others are rejected', async (t) => {
  const { files, earlier } = await restored;
  const [backup = none] = earlier;
  const backups = {
    foreign: (await runHistory(4)).earlier[1] ?? none,
    damaged: zeroPagesWith(backup, '/app/1/'),
    garbage: Buffer.from('not a database'),
    good: backup,
  };
  const sound = await open(t, files);
  const { salvage, state } = await open(t, withFiles(files, { [databasePath]: none, ...backups }), {
    backups: ['absent', ...Object.keys(backups)],
  });
  assert.equal(salvage?.isComplete, true);
  assert.deepEqual(
    salvage.sources.map(({ kind }) => kind),
    ['backup', 'log'],
  );
  assert.match(salvage.sources[0]?.path ?? '', /good$/);
  assert.equal(salvage.rejected.length, 4);
  assert.deepEqual(await state.store.hashKv(0), await sound.state.store.hashKv(0));
});

test('a snapshot from the leader is a base', async (t) => {
  const { files, earlier } = await restored;
  const changed = { [databasePath]: none, 'member/snap/0000000000000066.snap.db': earlier[0] ?? none };
  const { salvage } = await open(t, withFiles(files, changed));
  assert.deepEqual([salvage?.isComplete, salvage?.sources[0]?.kind], [true, 'received-snapshot']);
});

test('the transaction before is a base when the last root is lost', async (t) => {
  const { files, model } = await restored;
  const database = await setIndex(t, files.get(databasePath), 402);
  const opened = await open(
    t,
    withFiles(files, { [databasePath]: database.fill(0, database.length - pageBytes) }),
  );
  assert.equal(opened.salvage?.isComplete, true);
  assert.equal(readKeys(opened).size, model.keys.size);
});

test('a restore lowers the index, and that is no damage', async (t) => {
  const { files } = await runHistory(3, { requests: 20 });
  const database = await setIndex(t, await setIndex(t, files.get(databasePath), 5_000), 1);
  assert.equal((await open(t, new Map([['db', database]]), { path: 'db' })).salvage, undefined);
});

test('without its log, a database has no proven key', async (t) => {
  const { files } = await restored;
  const opened = await open(t, new Map([...files].filter(([name]) => name === databasePath)));
  assert.deepEqual(opened.salvage?.counts, {
    proven: 0,
    unverified: 0,
    stale: readKeys(opened).size,
    lost: 0,
    guessed: 0,
  });
  assert.match(opened.salvage.doubts.join(), /later writes cannot be ruled out/);
});

test('keys that only unreachable pages have are served only if asked for', async (t) => {
  const { files } = await restored;
  const single = new Map([['db', zeroPagesWith(files.get(databasePath), 'consistent_index')]]);
  const without = await open(t, single, { path: 'db' });
  const { salvage } = without;
  assert.ok(salvage !== undefined && salvage.counts.guessed > 0);
  assert.equal(readKeys(without).size, 0);
  assert.match(salvage.doubts.join(), /whether authentication was on is lost/);
  const asked = await open(t, single, { path: 'db', includesGuesses: true });
  assert.deepEqual([...readKeys(asked).keys()], salvage.keys.guessed);
});

test('the log fills a lost page of a database that is older than the log', async (t) => {
  const { files, model } = await restored;
  const [key, kv] =
    [...model.keys].find(
      ([, { modRevision, value }]) =>
        modRevision > model.revision - 60 && modRevision < model.revision - 20 && value.length > 99,
    ) ?? [];
  const database = zeroPagesWith(files.get(databasePath), text(kv?.value ?? none).slice(0, 30));
  const damaged = withFiles(files, { [databasePath]: database });
  damaged.delete(listSegments(files)[0] ?? '');
  const opened = await open(t, damaged);
  assert.equal(opened.salvage?.sources[0]?.kind, 'pages');
  const served = [...readKeys(opened).keys()];
  const isDeleted = (name: string) => !model.keys.has(name) && opened.salvage?.keys.stale.includes(name);
  assert.deepEqual(
    served.filter((name) => !isDeleted(name)),
    [...model.keys.keys()].sort(),
  );
  assert.equal(text(readKeys(opened).get(key ?? '')?.value ?? none), text(kv?.value ?? none));
  assert.deepEqual(
    opened.state.cluster.members().map(({ id }) => id),
    [memberId],
  );
});

for (const isInLog of [true, false]) {
  test(`a lost root user ${isInLog ? 'comes back from the log' : 'turns authentication off, which is told'}`, async (t) => {
    const root = User.create({
      name: Buffer.from('root'),
      password: Buffer.alloc(2_000, 'hash'),
      roles: ['root'],
    });
    const requests = [
      { authUserAdd: AuthUserAddRequest.create({ name: 'root', hashedPassword: btoa('hash') }) },
      { authUserGrantRole: { user: 'root', role: 'root' } },
    ];
    const { files } = await runHistory(3, {
      isRestored: true,
      requests: 0,
      firstRequests: isInLog ? requests.map((request) => InternalRaftRequest.encode(request)) : [],
      buckets: {
        auth: [{ key: Buffer.from('authEnabled'), value: Buffer.of(1) }],
        authUsers: [{ key: root.name, value: User.encode(root) }],
      },
    });
    const { salvage, state } = await open(
      t,
      withFiles(files, { [databasePath]: zeroPagesWith(files.get(databasePath), 'hashhash') }),
    );
    assert.equal(state.auth.isEnabled, isInLog);
    assert.equal(salvage?.hasLostAuth === true, !isInLog);
    assert.deepEqual(state.auth.userNames(), isInLog ? ['root'] : []);
    assert.match(salvage?.doubts.join() ?? '', isInLog ? /Users or roles/ : /authentication is turned off/);
  });
}

test('when database and log are lost, a backup gives stale keys', async (t) => {
  const [backup = none] = (await restored).earlier;
  const opened = await open(t, withFiles(new Map(), { [databasePath]: none, backup }), {
    backups: ['backup'],
  });
  assert.deepEqual(opened.salvage?.counts, {
    proven: 0,
    unverified: 0,
    stale: readKeys(opened).size,
    lost: 0,
    guessed: 0,
  });
  assert.equal(opened.salvage.sources[0]?.kind, 'backup');
});

test('a check of the newest entries finds a changed value among them, and salvages from the whole log', async (t) => {
  const { files, model } = await runHistory(1);
  const sound = await open(t, files);
  const database = Buffer.from(files.get(databasePath) ?? none);
  const [newest] = [...model.keys.values()]
    .filter(({ value }) => value.length > 8 && database.includes(Buffer.from(value)))
    .sort((one, other) => other.modRevision - one.modRevision);
  const value = newest?.value ?? assert.fail('the database has no long value');
  for (let at = database.indexOf(value); at >= 0; at = database.indexOf(value, at + 1)) {
    database.writeUInt8((database[at + 5] ?? 0) ^ 1, at + 5);
  }
  const opened = await open(t, withFiles(files, { [databasePath]: database }), { checkedEntries: 60 });
  assert.match(opened.salvage?.damage.join() ?? '', /contradicts the WAL/);
  assert.equal(opened.salvage?.isComplete, true);
  assert.deepEqual([...readKeys(opened)], [...readKeys(sound)]);
});

test('after lost writes, a hole before the compaction may hide a later change of any older key', async (t) => {
  /** Each of the keys /k1 to /k6 fills a leaf. Returns the database, and the offset of the leaf of /k4. */
  const encode = async (revisionOfFourth: number) => {
    const model = new Model();
    model.compacted = 100;
    model.changes = [10, 20, 30, revisionOfFourth, 50, 100].map((main, at) => {
      const stored = { key: Buffer.from(`/k${at + 1}`), value: Buffer.alloc(3_000, 'v'), version: 1 };
      return { main, sub: 0, kv: KeyValue.create({ ...stored, createRevision: main, modRevision: main }) };
    });
    const bytes = await encodeDatabase(listBuckets(model, 1));
    return { bytes, leaf: bytes.indexOf('/k4') - (bytes.indexOf('/k4') % pageBytes) };
  };
  const listStale = async (database: Buffer) =>
    (await open(t, new LogFiles(true).finish().set(databasePath, database))).salvage?.keys.stale ?? [];
  const [{ bytes, leaf }, earlier] = [await encode(40), await encode(39)];
  // A compaction leaves one change of each key, so the zeroed leaf has no change of /k1.
  assert.ok(!(await listStale(zeroPagesWith(bytes, '/k4'))).includes('/k1'));
  // A disk that has lost a write may also have kept the leaf of /k1 from before the compaction.
  earlier.bytes.copy(bytes, leaf, earlier.leaf, earlier.leaf + pageBytes);
  assert.ok((await listStale(bytes)).includes('/k1'));
});
