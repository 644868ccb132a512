import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type MetricsReading, readMetricsPage } from '../../../../source/etcd/metrics/reading.js';
import { summarizeReadings } from '../../../../source/etcd/metrics/summarize-readings.js';
import { type ExamplePage, writeExamplePage } from '../../../support/etcd/example-page.js';

const startedAtSeconds = 1_797_000_000;
const hourMs = 3_600_000;

const calm: ExamplePage = {
  serverId: '10eefbbb8c246d0',
  startedAtSeconds,
  walFsync: [
    [0.0015, 990],
    [0.003, 10],
  ],
  backendCommit: [[0.0007, 100]],
  roundTrips: { ac49dd3b0e1d97d6: [[0.00015, 20]] },
  values: {},
};

function read(change: Partial<ExamplePage>, afterMs: number): MetricsReading {
  const reading = readMetricsPage(
    writeExamplePage({ ...calm, ...change }),
    startedAtSeconds * 1000 + afterMs,
  );
  assert.ok(reading !== undefined);
  return reading;
}

const url = 'http://127.0.0.1:2379';

test('one reading gives figures since the start of the member', () => {
  const metrics = summarizeReadings(url, read({}, hourMs), []);
  assert.equal(metrics.uptimeMs, hourMs);
  assert.equal(metrics.recentMs, undefined);
  // The 990th of 1,000 is the last one in the bucket that ends at 2 ms.
  assert.equal(metrics.walFsync?.sinceStart?.p99Ms, 2);
  assert.equal(metrics.walFsync?.sinceStart?.count, 1_000);
  assert.equal(metrics.walFsync?.recent, undefined);
  assert.equal(metrics.peers[0]?.id, 0xac49dd3b0e1d97d6n);
  assert.ok((metrics.peers[0]?.roundTrip?.sinceStart?.p99Ms ?? 1) <= 0.2);
  assert.deepEqual(metrics.failedProposals, { sinceStart: 4, recent: undefined });
  assert.equal(metrics.quota, 2 ** 31);
});

test('with two readings the time between them counts, at most five minutes', () => {
  const slow = { walFsync: [...calm.walFsync, [0.7, 100]] } as const;
  const readings = [read({}, hourMs), read({}, hourMs + 240_000)];
  const latest = read({ ...slow, values: { etcd_server_proposals_failed_total: 10 } }, hourMs + 360_000);
  const metrics = summarizeReadings(url, latest, readings);
  assert.equal(metrics.recentMs, 120_000);
  assert.equal(metrics.walFsync?.recent?.count, 100);
  const p99Ms = metrics.walFsync.recent.p99Ms;
  assert.ok(p99Ms > 512 && p99Ms <= 1_024, `${p99Ms} ms`);
  assert.deepEqual(metrics.failedProposals, { sinceStart: 10, recent: 6 });
  assert.equal(metrics.backendCommit?.recent, undefined);
});

test('after a restart of the member only its new life counts', () => {
  const later = { startedAtSeconds: startedAtSeconds + 3_600, walFsync: [[0.0015, 5]] } as const;
  const metrics = summarizeReadings(url, read(later, hourMs + 60_000), [read({}, hourMs)]);
  assert.equal(metrics.recentMs, undefined);
  assert.equal(metrics.uptimeMs, 60_000);
  assert.equal(metrics.readings.length, 1);
});

test('a page of something else, or one with a broken histogram, gives no wrong figures', () => {
  assert.equal(readMetricsPage('<html>not found</html>', 0), undefined);
  assert.equal(readMetricsPage('process_open_fds 12\n', 0), undefined);
  const page = writeExamplePage(calm);
  const withoutEnd = page.replace(/.*fsync.*\+Inf.*\n/u, '');
  assert.equal(readMetricsPage(withoutEnd, 0)?.walFsync, undefined);
  assert.ok(readMetricsPage(withoutEnd, 0)?.backendCommit !== undefined);
  assert.equal(
    readMetricsPage(page.replace('server_id="10eefbbb8c246d0"', 'server_id="x"'), 0)?.memberId,
    undefined,
  );
  assert.equal(readMetricsPage(page.replace(/open_fds .*/u, 'open_fds NaN'), 0)?.openFiles, undefined);
});

test('any page that is cut or changed at random is read or refused, never an error', () => {
  const page = writeExamplePage(calm);
  let seed = 20_261_222;
  const random = (below: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % below;
  };
  for (let round = 0; round < 3_000; round += 1) {
    const [at, length] = [random(page.length), random(40)];
    const junk = Array.from({ length: random(8) }, () => String.fromCharCode(random(130))).join('');
    const changed = page.slice(0, at) + junk + page.slice(at + length);
    const reading = readMetricsPage(changed, hourMs);
    const metrics = reading && summarizeReadings(url, reading, [read({}, 0)]);
    const p99Ms = metrics?.walFsync?.sinceStart?.p99Ms ?? 0;
    assert.ok(p99Ms >= 0 && p99Ms <= 8_192, `round ${round}: ${p99Ms}`);
  }
});
