import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Backup } from '../../../../source/etcd/snapshots/keep-backups.js';
import { type Keep, planRetention } from '../../../../source/etcd/snapshots/retention.js';

const dayMs = 86_400_000;
const week: Keep = { kind: 'age', ageMs: 7 * dayMs };
const policies: readonly Keep[] = [week, { kind: 'count', count: 1 }, { kind: 'count', count: 5 }];

/** A directory that cron saves into. */
class Directory {
  files: (Backup & { readonly keys: number })[] = [];
  day = 1_000;
  revision = 1;
  keys = 600;
  clusterId = 1n;

  /** Saves one backup a day. Returns the problems of each run. */
  async run(days: number, keep: Keep | undefined): Promise<readonly string[]> {
    const reports: string[] = [];
    for (let run = 0; run < days; run += 1) {
      this.day += 1;
      this.revision += 10;
      const { clusterId, revision, keys, day } = this;
      const saved = { clusterId, revision, keys, savedAtMs: day * dayMs, path: `${day}` };
      this.files.push(saved);
      if (keep !== undefined) {
        const countKeys = async (backup: Backup) =>
          this.files.find((each) => each === backup)?.keys ?? 'unreadable';
        const { expired, problems } = await planRetention(this.files, saved, keep, {
          countKeys,
          isDamaged: async () => false,
          isOwn: async (backup) => backup.clusterId === clusterId,
        });
        this.files = this.files.filter((each) => !expired.includes(each));
        reports.push(problems.join());
      }
    }
    return reports;
  }

  has = (backup: Backup): boolean => this.files.some((each) => each === backup);
  days = (): readonly number[] => this.files.map(({ savedAtMs }) => this.day - savedAtMs / dayMs);
}

test('a count or an age decides which backups stay, and by age the newest three always do', async () => {
  const cases: readonly (readonly [Keep, readonly number[]])[] = [
    [{ kind: 'count', count: 1 }, [0]],
    [{ kind: 'count', count: 4 }, [3, 2, 1, 0]],
    [week, [7, 6, 5, 4, 3, 2, 1, 0]],
    [{ kind: 'age', ageMs: 180_000 }, [2, 1, 0]],
  ];
  for (const [keep, days] of cases) {
    const directory = new Directory();
    assert.equal((await directory.run(20, keep)).join(''), '');
    assert.deepEqual(directory.days(), days);
  }
});

test('backups from before a loss of keys outlast a hundred runs, and the directory stops growing', async () => {
  for (const keep of policies) {
    for (const keys of [0, 299]) {
      const directory = new Directory();
      await directory.run(20, keep);
      const good = [...directory.files];
      directory.keys = keys;
      for (const report of await directory.run(100, keep)) {
        assert.match(report, /has 600 keys/u);
      }
      assert.ok(good.every(directory.has));
      assert.equal(directory.files.length, 2 * good.length);
      // The operator moves them away, as the message says.
      directory.files = directory.files.filter((each) => !good.includes(each));
      assert.deepEqual(await directory.run(1, keep), ['']);
    }
  }
});

test('backups of a cluster that was re-initialized stay, also after its revision has passed theirs', async () => {
  for (const change of [{ revision: 1, keys: 3 }, { clusterId: 2n }]) {
    const directory = new Directory();
    await directory.run(20, week);
    const good = [...directory.files];
    Object.assign(directory, change);
    await directory.run(100, week);
    assert.ok(good.every(directory.has));
  }
});

test('after the clock jumps ahead, earlier backups stay until they are too old by either clock', async () => {
  const directory = new Directory();
  await directory.run(20, week);
  const good = [...directory.files];
  directory.day += 3_650;
  for (const report of await directory.run(8, week)) {
    assert.match(report, /the clock may be wrong/u);
  }
  assert.ok(good.every(directory.has));
  assert.deepEqual(await directory.run(1, week), ['']);
  assert.deepEqual(directory.days(), [7, 6, 5, 4, 3, 2, 1, 0]);
});

test('a backup dated in the future is reported at every run, and holds back those from before it', async () => {
  for (const keep of policies) {
    const directory = new Directory();
    await directory.run(20, keep);
    directory.day += 3_650;
    await directory.run(1, undefined);
    directory.day -= 3_650;
    const before = [...directory.files];
    for (const report of await directory.run(100, keep)) {
      assert.match(report, /in the future/u);
    }
    assert.ok(before.every(directory.has));
    assert.ok(directory.files.length < 2 * before.length);
  }
});

test('copies that another program has encrypted stay, and take the place of no backup', async () => {
  const create = (day: number, path: string) => ({
    clusterId: 1n,
    revision: day,
    savedAtMs: day * dayMs,
    path,
  });
  const backups = [1, 2, 3, 4].flatMap((day) => [create(day, `${day}.db`), create(day, `${day}.db.age`)]);
  const { expired, problems } = await planRetention(
    backups,
    { ...create(5, '5.db'), keys: 600 },
    { kind: 'count', count: 3 },
    {
      isDamaged: async () => false,
      isOwn: async () => true,
      countKeys: async ({ path }) => (path.endsWith('.age') ? 'unlabelled' : 600),
    },
  );
  assert.deepEqual(
    expired.map(({ path }) => path),
    ['2.db', '1.db'],
  );
  assert.match(problems.join(), /^2 expired backups stay, such as 2\.db\.age: /u);
});

test('a truncated backup that does not show its cluster is reported, wherever it stands', async () => {
  const create = (day: number) => ({
    clusterId: 1n,
    revision: day,
    savedAtMs: day * dayMs,
    path: `${day}.db`,
  });
  const backups = [1, 2, 3, 4].map(create);
  for (const keep of policies) {
    for (const cut of backups) {
      const { problems } = await planRetention(backups, { ...create(5), keys: 1 }, keep, {
        isDamaged: async (backup) => backup === cut,
        isOwn: async (backup) => backup !== cut,
        countKeys: async () => 1,
      });
      assert.ok(problems.join().includes(cut.path), JSON.stringify([keep, cut.path]));
    }
  }
});
