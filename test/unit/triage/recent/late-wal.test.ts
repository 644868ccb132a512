import assert from 'node:assert/strict';
import { test } from 'node:test';
import { minuteMs } from '../../../../source/base/text/quantities.js';
import { listPast, pastLinesMax, type RecentView } from '../../../../source/commands/diagnose/past-text.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { RecentPast } from '../../../../source/triage/result/recent/recent-past.js';
import { eventAgo, pastEndMs, pastOf } from '../../../support/triage/recent-pasts.js';

const printPast = (parts: Partial<RecentPast>, wal: RecentView['wal'], rows = pastLinesMax) =>
  listPast({ past: pastOf(parts), nowMs: pastEndMs, wal }, noCommandFlags, { columns: 80, rows });

const sources = [{ kind: 'wal', fromMs: pastEndMs - 12 * minuteMs }] as const;

test('a WAL that was not read completely does not look like a quiet hour', () => {
  assert.match(printPast({ sources: [] }, 'failed').join(), /could not be read.*etcdscope timeline$/u);
  assert.match(printPast({ sources: [] }, 'late').join(), /not read in time.*etcdscope timeline$/u);
  assert.match(printPast({}, 'late').join(), /not read in time/u, 'its values are read last');
  assert.match(printPast({ sources }, 'partial').join(), /last 12m .*etcdscope timeline$/u);
  assert.match(
    printPast({ sources: [{ kind: 'wal', fromMs: undefined }] }, 'partial').join(),
    /only the end/u,
  );
});

test('a quiet cluster gets no line if its WAL is short or absent, or was read for the whole hour', () => {
  assert.deepEqual(
    [printPast({ sources }, 'read'), printPast({ sources: [] }, 'not-read'), printPast({}, 'partial')],
    [[], [], []],
  );
});

test('few rows go to the most important and then to the newest events, and the others are counted', () => {
  const kinds = ['outage', 'incident', 'membership', 'rollout', 'election', 'start', 'routine'] as const;
  const events = kinds.map((kind, index) => eventAgo(kind, kind, (10 - index) * minuteMs));
  const list = (rows: number) => printPast({ events }, 'read', rows).map((line) => line.split(' ')[1]);
  assert.deepEqual(list(pastLinesMax), ['3', 'outage', 'incident', 'election']);
  assert.deepEqual(list(2), ['5', 'incident']);
  assert.deepEqual([list(1), list(0)], [['incident'], []]);
  assert.deepEqual(list(Infinity), kinds.slice(0, -1));
  assert.match(printPast({ events }, 'late', 1).join(), /^← incident/u);
});
