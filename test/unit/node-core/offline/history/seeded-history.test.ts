/** ETCDSCOPE_SEEDS=N runs more programs. A failure prints the seed that TEST_SEED repeats. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { createLogHistory } from '../../../../../node-core/offline/history/history.js';
import type { LogHistory } from '../../../../../node-core/offline/history/log-history.js';
import { ExpectedError } from '../../../../../node-core/shared/expected-error.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { auditChanges, auditRange, everything, type Span } from './audit.js';
import { Clients, drawHabits, type Habits, kubernetesHabits } from './clients.js';
import { RecordedCluster, RecordedLog } from './recorded-cluster.js';

const seeds = Number(process.env['ETCDSCOPE_SEEDS'] ?? scaleRounds(15));
const directory = mkdtempSync(join(tmpdir(), 'etcdscope-history-'));
after(() => rmSync(directory, { recursive: true }));

interface Run {
  readonly random: SeededRandom;
  readonly cluster: RecordedCluster;
  readonly clients: Clients;
}

async function forSeeds(
  count: number,
  habits: (random: SeededRandom) => Habits,
  check: (run: Run) => Promise<void>,
  first = testSeed(),
) {
  for (let seed = first; seed < first + count; seed += 1) {
    const random = seededRandom(seed);
    const cluster = new RecordedCluster();
    try {
      await check({ random, cluster, clients: new Clients(cluster, random, habits(random)) });
    } catch (error) {
      throw new Error(`TEST_SEED=${seed}`, { cause: error });
    } finally {
      await cluster.close();
    }
  }
}

/** The cluster moves on between requests, if `isBusy`. */
function open(
  { random, cluster, clients }: Run,
  log: RecordedLog,
  { backups = [] as string[], isBusy = false, hasStatus = true } = {},
): LogHistory {
  const pageKeys = random.pick([3, 1000]);
  const respond = async <T>(read: () => T): Promise<T> => {
    clients.send(isBusy && random.chance(20) ? random.below(3) : 0);
    return read();
  };
  return createLogHistory(
    log,
    {
      readLive: (request) => respond(() => cluster.range(request, pageKeys)),
      readStatus: () =>
        hasStatus ? respond(() => cluster.status()) : Promise.reject(new ExpectedError('permission denied')),
      isAuthOff: () => respond(() => !cluster.state.auth.isEnabled),
    },
    backups,
    { leastEntries: random.pick([8, 4096]) },
  );
}

const drawUnapplied = ({ chance, below }: SeededRandom): number => (chance(30) ? below(8) : 0);

function drawSpan({ pick, below }: SeededRandom): Span {
  const key = Buffer.from(`/${below(4)}`);
  return pick([everything, { key, rangeEnd: Buffer.of() }, { key, rangeEnd: Buffer.from(`${key}~`) }]);
}

/** Asks for the newest revisions first. @returns what is lacking since `fromRevision` */
async function audit(history: LogHistory, run: Run, fromRevision: number): Promise<string[]> {
  const { random, cluster } = run;
  const lacking: string[] = [];
  const toRevision = cluster.applied.revision;
  for (const back of [3, 10, 30, 100, 300, toRevision]) {
    const revision = Math.max(fromRevision, toRevision - random.below(back + 1));
    const range = {
      ...drawSpan(random),
      revision,
      limit: random.pick([0, 4]),
      keysOnly: random.chance(30),
      withUnplaced: random.chance(50),
    };
    if (!(await auditRange(history, cluster, range))) {
      lacking.push(`range at ${revision}`);
    }
    const values = random.pick(['none', 'new', 'both'] as const);
    const span =
      back === toRevision
        ? { ...everything, fromRevision: fromRevision + 1 }
        : { ...drawSpan(random), fromRevision: revision + 1 };
    const { inexact } = await auditChanges(history, cluster, { ...span, toRevision, values });
    lacking.push(...inexact.map((one) => `revision ${one}`));
  }
  return lacking;
}

async function checkBackup(run: Run): Promise<void> {
  const { random, cluster, clients } = run;
  const backup = join(directory, 'backup.db');
  // A cut log lacks the first entry, so it reaches only a backup that has one.
  while (cluster.entries.length === 0) {
    clients.send(1 + random.below(100));
  }
  const oldestIndex = clients.drawCut();
  const { revision } = cluster;
  await cluster.saveBackup(backup);
  clients.send(random.below(150));
  const backups = [join(directory, 'missing.db'), backup];
  const history = open(run, new RecordedLog(cluster, oldestIndex), {
    backups,
    isBusy: random.chance(50),
  });
  await audit(history, run, 1);
  assert.deepEqual((await history.reach(0)).base, { revision, backup });
  assert.deepEqual(await audit(history, run, revision), []);
  await history.close();
}

describe('the history of a random program', () => {
  test('is exact from the beginning of the cluster, and follows it', () =>
    forSeeds(seeds, drawHabits, async (run) => {
      run.clients.send(run.random.below(200));
      run.cluster.unapplied = drawUnapplied(run.random);
      const history = open(run, new RecordedLog(run.cluster, 1), { isBusy: run.random.chance(50) });
      await audit(history, run, 1);
      assert.deepEqual((await history.reach(0)).base, { revision: 1, backup: undefined });
      run.clients.send(30);
      assert.deepEqual(await audit(history, run, 1), []);
    }));

  test('is exact after a backup, and never wrong before it', () => forSeeds(seeds, drawHabits, checkBackup));

  test('is exact after a backup whose leases also fit a later entry', () =>
    forSeeds(1, drawHabits, checkBackup, 541_626_293));

  test('is never wrong without a base', () =>
    forSeeds(seeds, drawHabits, async (run) => {
      const { random, cluster, clients } = run;
      clients.send(2 + random.below(300));
      const log = new RecordedLog(cluster, clients.drawCut(), random.chance(10) ? 5 : 0);
      const history = open(run, log, { isBusy: random.chance(50), hasStatus: random.chance(85) });
      cluster.unapplied = drawUnapplied(random);
      await audit(history, run, 1);
      clients.send(30);
      await audit(history, run, 1);
    }));

  test('has nearly all changes of Kubernetes without a base', async () => {
    const total = { changes: 0, found: 0 };
    await forSeeds(
      Math.ceil(seeds / 15),
      () => kubernetesHabits,
      async (run) => {
        const { cluster, clients } = run;
        clients.send(2000);
        const history = open(run, new RecordedLog(cluster, 300), { isBusy: true });
        // The first entries may be lost races, and the first leases have keys from before the log.
        const request = {
          fromRevision: cluster.revisionAfter[700] ?? 0,
          toRevision: cluster.revision,
          values: 'new',
        } as const;
        const { changes, found } = await auditChanges(history, cluster, { ...everything, ...request });
        total.changes += changes;
        total.found += found;
      },
    );
    assert.ok(
      total.found >= 0.999 * total.changes,
      `${total.found} of ${total.changes}, TEST_SEED=${testSeed()}`,
    );
  });
});
