/** The expectations follow etcd's bootstrap.go. `npm run power-cuts` compares the same states with real etcds. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { writeDatabase } from '../../../../../node-core/formats/bbolt/writer.js';
import { encodeRaftSnapshot, raftSnapshotName } from '../../../../../node-core/formats/raft-snapshot.js';
import { encodeCounter } from '../../../../../node-core/formats/schema/meta.js';
import { encodeRevisionKey } from '../../../../../node-core/formats/schema/revision-key.js';
import { createWal } from '../../../../../node-core/formats/wal/open.js';
import { RecordEncoder } from '../../../../../node-core/formats/wal/record-encoder.js';
import { segmentName } from '../../../../../node-core/formats/wal/segment-name.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { lockFile } from '../../../../../node-core/shared/file-lock.js';
import { Metadata } from '../../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { ConfState, Entry, HardState } from '../../../../../proto/generated/raftpb.js';
import { Snapshot } from '../../../../../proto/generated/walpb.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { findOldWal } from '../../../../../source/host/member-data/old-wal.js';
import { examineData } from '../../../../../source/triage/collect/start/data/examine-data.js';
import type { ReadOptions } from '../../../../../source/triage/collect/start/data/file-scans.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { findWalMove } from '../../../../../source/triage/rules/steps/member-commands.js';
import { damages } from '../../../../support/etcd/damage.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { test } from '../../../../support/untimed-test.js';

const memberId = 0xa1n;
const lastIndex = 90;
const snapshotIndex = 70;
const entriesPerSegment = 30;

/** A stopped member whose log has three segments, and whose last Raft snapshot is in the third. */
class Member {
  readonly root: string;
  readonly directory: string;
  readonly database: string;
  readonly raftSnapshot: string;

  constructor(t: TestContext) {
    this.root = mkdtempSync(join(tmpdir(), 'etcdscope-data-'));
    t.after(() => rmSync(this.root, { recursive: true }));
    this.directory = join(this.root, 'data');
    this.database = join(this.directory, 'member/snap/db');
    const place = { index: snapshotIndex, term: 2, confState: ConfState.create({ voters: [memberId] }) };
    this.raftSnapshot = join(this.directory, 'member/snap', raftSnapshotName(place));
    mkdirSync(join(this.directory, 'member/snap'), { recursive: true });
    mkdirSync(join(this.directory, 'member/wal'));
    writeFileSync(this.raftSnapshot, encodeRaftSnapshot(place, []));
    this.writeLog();
  }

  static async create(t: TestContext): Promise<Member> {
    const member = new Member(t);
    await member.writeDatabase();
    return member;
  }

  segment(seq: number): string {
    return join(this.directory, 'member/wal', segmentName(seq, seq && seq * entriesPerSegment + 1).file);
  }

  writeLog(firstOwner = memberId): void {
    const encoder = new RecordEncoder();
    for (let seq = 0; seq * entriesPerSegment < lastIndex; seq += 1) {
      encoder.start(encoder.crc);
      encoder.segmentHead(
        Metadata.encode({ nodeID: seq === 0 ? firstOwner : memberId, clusterID: 7n }),
        undefined,
      );
      if (seq === 0) {
        encoder.snapshot(Snapshot.create());
      }
      for (let index = seq * entriesPerSegment + 1; index <= (seq + 1) * entriesPerSegment; index += 1) {
        encoder.hardState(HardState.create({ term: 2, commit: index - 1 }));
        encoder.entry(Entry.create({ term: 2, index, data: Buffer.from(`<${index}>`.padEnd(1_200, 'x')) }));
        if (index === snapshotIndex) {
          encoder.snapshot(Snapshot.create({ index, term: 2 }));
        }
      }
      writeFileSync(this.segment(seq), encoder.bytes);
    }
  }

  async writeDatabase({ index = lastIndex, version = '3.6.0', removed = 'b2', valueBytes = 300 } = {}) {
    const text = (key: string, value: string) => ({ key: Buffer.from(key), value: Buffer.from(value) });
    const changes = Array.from({ length: index }, (_, at) => ({
      key: encodeRevisionKey(at + 2, 0, false),
      value: KeyValue.encode(
        KeyValue.create({
          key: Buffer.from(`/k${at}`),
          modRevision: at + 2,
          value: Buffer.alloc(valueBytes, 1),
        }),
      ),
    }));
    rmSync(this.database, { force: true });
    const file = await realDisk.open(this.database, 'create');
    await writeDatabase(file, [
      { name: 'cluster', entries: [text('clusterVersion', version)] },
      // The last record is that of a restore with --bump-revision.
      {
        name: 'key',
        entries: [...changes, { key: encodeRevisionKey(1e9, 0, false), value: Buffer.alloc(0) }],
      },
      { name: 'members_removed', entries: [text(removed, 'removed')] },
      { name: 'meta', entries: [{ key: Buffer.from('consistent_index'), value: encodeCounter(index) }] },
    ]);
    await file.close();
  }

  /** Returns an offset within an entry of the newest segment. */
  findEntry(index: number): number {
    return readFileSync(this.segment(2)).indexOf(`<${index}>`) + 10;
  }

  examine(options: Partial<ReadOptions> = {}) {
    return examineData(
      machineHostFiles(this.root),
      { dataDirectory: '/data' },
      { isThorough: true, ...options },
    );
  }
}

const fill = (path: string, byte: number, start: number, length: number) =>
  writeFileSync(path, readFileSync(path).fill(byte, start, start + length));

const states: readonly (readonly [string, string, (member: Member) => unknown])[] = [
  ['sound files', '', () => undefined],
  ['a purged log', '', (member) => rmSync(member.segment(0))],
  ['a database that follows the log', '', (member) => member.writeDatabase({ index: snapshotIndex })],
  ['no files', '', (member) => rmSync(member.directory, { recursive: true })],
  ['a stale database', 'stale-database data', (member) => member.writeDatabase({ index: snapshotIndex - 1 })],
  [
    "a stale database next to the leader's",
    '',
    async (member) => {
      writeFileSync(
        join(member.directory, 'member/snap/0000000000000046.snap.db'),
        readFileSync(member.database),
      );
      await member.writeDatabase({ index: 5 });
    },
  ],
  ['no database', 'missing-database data', (member) => rmSync(member.database)],
  [
    'the directory of a member that has rejoined and not started yet',
    '',
    async ({ directory }) => {
      rmSync(join(directory, 'member'), { recursive: true });
      mkdirSync(join(directory, 'member/snap'), { recursive: true });
      const ids = Metadata.encode({ nodeID: memberId, clusterID: 1n });
      await (await createWal(realDisk, join(directory, 'member/wal'), ids)).close();
    },
  ],
  ['a database without bytes', 'empty-database data', (member) => truncateSync(member.database)],
  [
    'the database that a failed start leaves',
    'empty-database data',
    (member) => member.writeDatabase({ index: 0 }),
  ],
  ['a cut database', 'damaged-database data', (member) => truncateSync(member.database, 20_000)],
  ['a zeroed leaf', 'damaged-database data', (member) => fill(member.database, 0, 5 * 4096, 4096)],
  ['a removed member', 'removed-member membership', (member) => member.writeDatabase({ removed: 'a1' })],
  [
    'no log',
    'missing-wal data',
    (member) => rmSync(join(member.directory, 'member/wal'), { recursive: true }),
  ],
  ['no middle segment', 'missing-wal data', (member) => rmSync(member.segment(1))],
  ['no newest segment', 'torn-wal data', (member) => rmSync(member.segment(2))],
  ["another member's segment", 'mixed-wal data', (member) => member.writeLog(0xc3n)],
  ['a changed byte in an old segment', 'damaged-wal data', (member) => fill(member.segment(0), 1, 500, 1)],
  [
    'a torn last write',
    'torn-wal self-repair',
    (member) => fill(member.segment(2), 0, member.findEntry(90), 1_100),
  ],
  [
    'a cut last record',
    'torn-wal self-repair',
    (member) => truncateSync(member.segment(2), member.findEntry(90)),
  ],
  [
    'a log that ends before the database',
    'torn-wal data',
    (member) => truncateSync(member.segment(2), member.findEntry(80)),
  ],
  [
    'a hole before acknowledged writes',
    'damaged-wal data',
    (member) => {
      fill(member.segment(2), 0, member.findEntry(80), 1_100);
      return member.writeDatabase({ index: 75 });
    },
  ],
  ['no Raft snapshot, and the whole log', '', (member) => rmSync(member.raftSnapshot)],
  [
    'a damaged Raft snapshot, and a purged log',
    'damaged-raft-snapshot data',
    (member) => {
      fill(member.raftSnapshot, 0x41, 40, 4);
      rmSync(member.segment(0));
    },
  ],
  [
    'the same on etcd 3.7, which does not read them',
    '',
    (member) => {
      fill(member.raftSnapshot, 0x41, 40, 4);
      rmSync(member.segment(0));
      return member.writeDatabase({ version: '3.7.0' });
    },
  ],
];

for (const [name, expected, change] of states) {
  test(`${name}: ${expected || 'no cause'}`, async (t) => {
    const member = await Member.create(t);
    await change(member);
    for (const isThorough of [false, true]) {
      const { causes, unchecked } = await member.examine({ isThorough });
      assert.equal(causes.map(({ id, concerns }) => `${id} ${concerns}`).join(), expected);
      assert.deepEqual(unchecked, []);
      assert.ok(
        causes.every(
          ({ evidence }) =>
            formatFacts(evidence).includes('/data/member/') && !formatFacts(evidence).includes(member.root),
        ),
      );
    }
  });
}

async function assertUnchecked(member: Member, reason: RegExp, options: Partial<ReadOptions> = {}) {
  const { causes, unchecked } = await member.examine(options);
  assert.deepEqual(causes, []);
  assert.match(unchecked.join(), reason);
}

test('files that cannot be judged are unchecked, and have no cause', async (t) => {
  const member = await Member.create(t);
  await member.writeDatabase({ index: 5 });
  const lock = await lockFile(member.database);
  await assertUnchecked(member, /an etcd is running/u).finally(() => lock.release());
  await assertUnchecked(member, /cancelled/u, { signal: AbortSignal.abort() });
  mkdirSync(join(member.directory, 'member/backend'));
  await assertUnchecked(member, /etcdscope node/u);
  rmSync(member.database);
  execFileSync('mkfifo', [member.database]);
  await assertUnchecked(member, /not a regular file/u);
});

test('damage is found while an etcd holds the database', async (t) => {
  const member = await Member.create(t);
  fill(member.database, 0, 0, 8192);
  const lock = await lockFile(member.database);
  const { causes } = await member.examine().finally(() => lock.release());
  assert.deepEqual(
    causes.map(({ id }) => id),
    ['damaged-database'],
  );
});

test('a WAL that ends before the database is found while an etcd runs on it', async (t) => {
  const member = await Member.create(t);
  rmSync(member.segment(2));
  const lock = await lockFile(member.database);
  const { causes } = await member.examine().finally(() => lock.release());
  assert.deepEqual(
    causes.map(({ id, concerns }) => [id, concerns]),
    [['torn-wal', 'data']],
  );
});

test('a large database is read only on request, once, and not judged while it changes', async (t) => {
  const member = await Member.create(t);
  await member.writeDatabase({ valueBytes: 100_000 });
  fill(member.database, 0, 5 << 20, 1 << 20);
  await assertUnchecked(member, /the pages of \/data\/member\/snap\/db/u, { isThorough: false });
  await assertUnchecked(member, /changed while/u, {
    onProgress: () => appendFileSync(member.database, '\0'),
  });
  const progress: string[] = [];
  const onProgress = (text: string) => progress.push(text);
  const first = await member.examine({ onProgress });
  assert.equal(first.causes[0]?.id, 'damaged-database');
  assert.match(progress.splice(0).join(), /checking \/data\/member\/snap\/db: \d+ %/u);
  assert.deepEqual(await member.examine({ onProgress }), first);
  assert.deepEqual(progress, []);
});

test('any damage is judged, and none is an internal error', async (t) => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const member = await Member.create(t);
  const sound = readFileSync(member.database);
  for (let round = 0; round < Number(process.env['ETCDSCOPE_SEEDS'] ?? scaleRounds(40)); round += 1) {
    const bytes = Buffer.from(sound);
    // The first bytes of a page have its header and its elements.
    bytes[random.below(sound.length / 4096) * 4096 + random.below(random.pick([16, 200, 4096]))] =
      random.below(256);
    writeFileSync(member.database, bytes);
    member.writeLog();
    damages[random.pick(['cut log', 'changed log', 'zeroed log page'] as const)](
      { dataDirectory: member.directory },
      random,
    );
    assert.deepEqual((await member.examine()).unchecked, [], `TEST_SEED=${seed}, round ${round}`);
  }
});

test('a WAL outside the wal-dir is moved there, unless it does not fit the database', async (t) => {
  for (const state of ['no wal-dir', 'empty wal-dir', 'old WAL']) {
    const member = await Member.create(t);
    const directories = { dataDirectory: member.directory, walDirectory: join(member.root, 'wal') };
    const examine = async () =>
      (await examineData(machineHostFiles('/'), directories, { isThorough: true })).causes;
    if (state === 'empty wal-dir') {
      mkdirSync(directories.walDirectory);
    } else if (state === 'old WAL') {
      rmSync(member.segment(2));
    }
    const [cause] = await examine();
    assert.equal(cause?.id, 'missing-wal');
    const move = findWalMove(cause);
    assert.equal(move !== undefined, state !== 'old WAL');
    if (move !== undefined) {
      execFileSync('env', move.words);
      assert.deepEqual(await examine(), [], state);
    }
  }
});

test('of two WALs, the WAL that fits the database is moved in, and the other is kept', async (t) => {
  const member = await Member.create(t);
  const directories = { dataDirectory: member.directory, walDirectory: join(member.root, 'wal') };
  const examine = async () =>
    (await examineData(machineHostFiles('/'), directories, { isThorough: true })).causes;
  rmSync(member.segment(2));
  cpSync(join(member.directory, 'member/wal'), directories.walDirectory, { recursive: true });
  const [neither] = await examine();
  assert.ok(neither && findWalMove(neither) === undefined);
  assert.match(formatFacts(neither.evidence), /member\/wal has a second WAL/u);
  member.writeLog();
  const [cause] = await examine();
  const { words } = (cause && findWalMove(cause)) ?? assert.fail();
  execFileSync('env', words);
  assert.throws(() => execFileSync('env', words, { stdio: 'ignore' }));
  assert.deepEqual(await examine(), []);
  assert.equal(globSync(`${directories.walDirectory}/unused-*/*.wal`).length, 2);
});

/** Writes the WAL of a cluster of one. Only a restore records a Raft snapshot after the first entry. */
function writeYoungWal(directory: string, isRestored: boolean, last: number): void {
  const encoder = new RecordEncoder();
  encoder.start(0);
  encoder.segmentHead(Metadata.encode({ nodeID: memberId, clusterID: 7n }), undefined);
  encoder.snapshot(Snapshot.create());
  for (let index = 1; index <= last; index += 1) {
    const term = Math.min(index, 2);
    encoder.entry(Entry.create({ term, index }));
    encoder.hardState(HardState.create({ term, commit: index }));
    if (isRestored && index === 1) {
      encoder.snapshot(Snapshot.create({ index, term }));
    }
  }
  mkdirSync(directory);
  writeFileSync(join(directory, segmentName(0, 0).file), encoder.bytes);
}

for (const [state, isRestored, isEarlier, remedy] of [
  ['is from the first start', false, true, 'move'],
  ['is from the first start, and the only WAL', false, true, 'rescue'],
  ['is from an earlier restore', true, true, 'move'],
  ['was copied there', true, false, undefined],
  ['was moved there, and is the only WAL', true, true, undefined],
] as const) {
  test(`after a restore, the WAL in the wal-dir ${state}`, async (t) => {
    const member = new Member(t);
    const [dataDirectory, walDirectory] = [member.directory, join(member.root, 'wal')];
    const place = { index: 1, term: 1, confState: ConfState.create({ voters: [memberId] }) };
    const [snapshot, ownWal] = [
      join(dataDirectory, 'member/snap', raftSnapshotName(place)),
      join(dataDirectory, 'member/wal'),
    ];
    rmSync(member.raftSnapshot);
    rmSync(ownWal, { recursive: true });
    writeYoungWal(walDirectory, isRestored, 9);
    if (!state.endsWith('only WAL')) {
      writeYoungWal(ownWal, true, 1);
    }
    writeFileSync(snapshot, encodeRaftSnapshot(place, []));
    utimesSync(snapshot, 0, Date.now() / 1_000 + (isEarlier ? 3_600 : -3_600));
    const examine = async () =>
      (await examineData(machineHostFiles('/'), { dataDirectory, walDirectory }, { isThorough: false }))
        .causes;

    await member.writeDatabase({ index: 9 });
    assert.deepEqual(await examine(), []);
    assert.equal(
      (await findOldWal(machineHostFiles('/'), dataDirectory, walDirectory))?.isReplayed,
      remedy && true,
    );

    await member.writeDatabase({ index: 1 });
    const [cause] = await examine();
    const move = cause && findWalMove(cause);
    assert.equal(cause && (move ? 'move' : 'rescue'), remedy);
    if (move !== undefined) {
      execFileSync('env', move.words);
      assert.deepEqual(await examine(), []);
    }
  });
}
