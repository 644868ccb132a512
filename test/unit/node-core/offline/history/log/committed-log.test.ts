import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { segmentName } from '../../../../../../node-core/formats/wal/segment-name.js';
import type { CommittedLog } from '../../../../../../node-core/offline/history/committed-log.js';
import { LogChangedError } from '../../../../../../node-core/offline/history/log/errors.js';
import { openCommittedLog } from '../../../../../../node-core/offline/history/log/open-committed-log.js';
import { OfflineError } from '../../../../../../node-core/offline/open/errors.js';
import { Entry, HardState } from '../../../../../../proto/generated/raftpb.js';
import { LogWriter } from '../../../../../support/node-core/log-writer.js';
import { scaleRounds } from '../../../../../support/rounds.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../../../support/seeded-random.js';
import { identity, RandomMember } from './random-member.js';

const seeds = Number(process.env['ETCDSCOPE_SEEDS'] ?? scaleRounds(12));

function makeDirectory(t: TestContext): string {
  const directory = fs.mkdtempSync(join(tmpdir(), 'etcdscope-log-'));
  t.after(() => fs.rmSync(directory, { recursive: true }));
  return directory;
}

async function forSeeds(
  t: TestContext,
  run: (directory: string, random: SeededRandom) => void,
): Promise<void> {
  const [root, first] = [makeDirectory(t), testSeed()];
  for (let seed = first; seed < first + seeds; seed += 1) {
    try {
      run(join(root, String(seed)), seededRandom(seed));
    } catch (cause) {
      throw new Error(`TEST_SEED=${seed} repeats this`, { cause });
    }
    // The logs close their files.
    await turn();
  }
}

function openWhole(directory: string, clusterId?: bigint, tailBytes?: number): CommittedLog {
  const log = openCommittedLog(directory, clusterId, tailBytes);
  while (log.extendBack()) {}
  return log;
}

const chooseTail = (random: SeededRandom): number | undefined => random.pick([0, 16, 200]) || undefined;

function assertCommitted(log: CommittedLog, member: RandomMember): void {
  let next = log.firstIndex;
  for (const { index, term, data } of log.read(log.firstIndex, log.lastIndex)) {
    const expected = member.findCommitted(next);
    assert.equal(`${index} ${term} ${Buffer.from(data)}`, `${next} ${expected?.term} ${expected?.data}`);
    next += 1;
  }
  assert.equal(next, log.lastIndex + 1);
}

/** Writes entries 1 to `count` in term 2, and returns the writer. Only `commit` of them are known to be committed. */
function writeEntries(directory: string, count: number, commit = count, id = identity): LogWriter {
  const writer = new LogWriter(directory, id, 4_096);
  for (let index = 1; index <= count; index += 1) {
    writer.records.entry(Entry.create({ index, term: 2, data: Buffer.from(`${directory} ${index}`) }));
  }
  writer.records.hardState(HardState.create({ term: 2, commit }));
  writer.flush();
  return writer;
}

test('a reader has exactly the committed entries while the member overwrites, cuts and purges', async (t) => {
  await forSeeds(t, (directory, random) => {
    const member = new RandomMember(directory, random);
    const tailBytes = chooseTail(random);
    let log = openCommittedLog(directory, undefined, tailBytes);
    for (let step = 0; step < 40; step += 1) {
      const { breaks } = member;
      // The next committed entries may have been in a file that was purged earlier.
      const isEmpty = log.firstIndex > log.lastIndex;
      member.step(() => {
        const early = random.chance(30) ? openWhole(directory, undefined, tailBytes) : log;
        if (early.follow()) {
          assertCommitted(early, member);
        }
        early.close();
      });
      if (!log.follow()) {
        assert.ok(member.breaks > breaks || isEmpty, 'the reader gave up without a reason');
        log = openCommittedLog(directory, undefined, tailBytes);
      }
      if (random.chance(30)) {
        log.extendBack();
      }
      assert.equal(log.lastIndex, member.commit);
      assertCommitted(log, member);
    }
    const whole = openWhole(directory, undefined, tailBytes);
    assert.deepEqual(whole.fileEnds, openWhole(directory).fileEnds);
    assert.deepEqual([whole.firstIndex, whole.lastIndex], [member.firstIndex, member.commit]);
    assert.equal(whole.hasBeginning, member.firstIndex === 1 && member.commit > 0);
    assert.equal(whole.scannedBytes, whole.totalBytes);
    assertCommitted(whole, member);
    assert.equal(whole.countNewest(whole.totalBytes), whole.lastIndex + 1 - whole.firstIndex);
    const bytes = random.below(whole.totalBytes);
    const newest = whole.read(whole.lastIndex + 1 - whole.countNewest(bytes), whole.lastIndex);
    assert.ok(newest.reduce((sum, entry) => sum + Entry.encode(entry).length, 0) <= bytes);
    member.writer.close();
  });
});

function damage(paths: readonly string[], random: SeededRandom): void {
  const path = random.pick(paths);
  const bytes = fs.readFileSync(path);
  const at = random.below(bytes.findLastIndex((byte) => byte !== 0) + 1);
  const ways = [
    () => bytes.fill((bytes[at] ?? 0) ^ (1 << random.below(8)), at, at + 1),
    () => bytes.fill(random.pick([0, 0xff]), at, Math.min(bytes.length, at + 512)),
    () => bytes.subarray(0, at),
    () => Buffer.concat([bytes.subarray(0, at & ~7), bytes.subarray(random.below(bytes.length) & ~7)]),
    () => fs.readFileSync(random.pick(paths)),
  ];
  fs.writeFileSync(path, bytes.length === 0 ? bytes : random.pick(ways)());
}

test('damaged files shorten the log, and never change an entry', async (t) => {
  await forSeeds(t, (directory, random) => {
    const member = new RandomMember(directory, random);
    for (let step = 0; step < 20; step += 1) {
      member.step();
    }
    member.writer.close();
    const paths = member.writer.paths.filter((path) => fs.existsSync(path));
    for (let round = 0; round < 8; round += 1) {
      damage(paths, random);
      try {
        assertCommitted(openWhole(directory, undefined, chooseTail(random)), member);
      } catch (error) {
        assert.ok(error instanceof OfflineError, error instanceof Error ? error : undefined);
      }
    }
  });
});

test('a reader can begin with the tail of the newest file, and reads the rest when it goes back', (t) => {
  const directory = makeDirectory(t);
  writeEntries(directory, 40).close();
  const log = openCommittedLog(directory, undefined, 200);
  const { firstIndex, lastIndex, totalBytes } = log;
  assert.ok(firstIndex > 30 && lastIndex === 40, `${firstIndex} to ${lastIndex}`);
  assert.ok(log.extendBack());
  assert.deepEqual([log.firstIndex, log.scannedBytes, log.fileEnds.length], [1, totalBytes, 1]);
});

test('an entry that a member has applied counts before the file says so, but only in its term', (t) => {
  const directory = makeDirectory(t);
  writeEntries(directory, 5, 3).close();
  const log = openCommittedLog(directory);
  const follow = (index: number, term: number) => log.follow({ index, term }) && log.lastIndex;
  assert.deepEqual([follow(5, 3), follow(4, 2), follow(1, 2), follow(9, 2)], [3, 4, 4, 5]);
});

test('the log of a restored cluster does not have its beginning', (t) => {
  const directory = makeDirectory(t);
  const writer = new LogWriter(directory, identity, 4_096);
  writer.records.entry(Entry.create({ index: 1, term: 1 }));
  writer.records.hardState(HardState.create({ term: 1, commit: 1 }));
  writer.records.snapshot({ index: 1, term: 1, confState: undefined });
  writer.flush();
  writer.close();
  const log = openWhole(directory);
  assert.deepEqual([log.firstIndex, log.hasBeginning], [1, false]);
});

test('files of another cluster, pipes and directories are passed over', (t) => {
  const [directory, other] = [makeDirectory(t), makeDirectory(t)];
  writeEntries(directory, 3).close();
  const foreign = writeEntries(other, 9, 9, { ...identity, clusterId: 0xabcn });
  foreign.close();
  fs.copyFileSync(foreign.paths[0] ?? '', join(directory, segmentName(1, 4).file));
  execFileSync('mkfifo', [join(directory, segmentName(2, 4).file)]);
  fs.mkdirSync(join(directory, segmentName(3, 4).file));
  const log = openWhole(directory, identity.clusterId);
  assert.deepEqual([log.follow(), log.firstIndex, log.lastIndex], [true, 1, 3]);
  assert.throws(() => openCommittedLog(other, identity.clusterId), /another cluster, abc/u);
});

test('a log that takes the place of another with the same ids is not taken for it', async (t) => {
  const [directory, other] = [makeDirectory(t), makeDirectory(t)];
  writeEntries(directory, 3).close();
  const log = openWhole(directory);
  const restored = writeEntries(other, 9);
  restored.close();
  const [path = ''] = restored.paths;
  fs.renameSync(path, join(directory, basename(path)));
  await turn();
  assert.throws(() => [...log.read(2, 2)], LogChangedError);
  assert.equal(log.follow(), false);
});

test('no descriptor keeps the space of a purged file', { skip: process.platform !== 'linux' }, async (t) => {
  const directory = makeDirectory(t);
  const writer = writeEntries(directory, 3);
  writer.cut(4, HardState.create({ term: 2, commit: 3 }));
  writer.close();
  const log = openWhole(directory);
  log.read(1, 3).next();
  fs.rmSync(writer.paths[0] ?? '');
  await turn();
  const links = fs.readdirSync('/proc/self/fd').map((name) => `/proc/self/fd/${name}`);
  const open = await Promise.all(links.map((link) => fs.promises.readlink(link).catch(() => '')));
  assert.deepEqual(
    open.filter((path) => path.includes(basename(directory))),
    [],
  );
  assert.throws(() => [...log.read(1, 1)], LogChangedError);
  assert.equal(log.follow(), false);
});
