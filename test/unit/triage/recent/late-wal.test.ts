import assert from 'node:assert/strict';
import { test } from 'node:test';
import { minuteMs } from '../../../../source/base/text/quantities.js';
import type { RecentPast } from '../../../../source/triage/result/recent/recent-past.js';
import { clusterOf, memberOf } from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence, printLines } from '../../../support/triage/diagnosis.js';
import { eventAgo, pastEndMs, pastOf } from '../../../support/triage/recent-pasts.js';

function printPast(parts: Partial<RecentPast>, walRead?: 'partial' | 'failed'): readonly string[] {
  const recent = { past: pastOf(parts), nowMs: pastEndMs, ...(walRead && { walRead }) };
  const diagnosis = diagnoseEvidence(clusterOf([1, 2, 3].map((each) => memberOf(each))));
  return printLines(diagnosis, { recent }).filter((line) => line.startsWith('←'));
}

const sources = [{ kind: 'wal', fromMs: pastEndMs - 12 * minuteMs }] as const;

test('a late WAL does not look like a quiet hour', () => {
  assert.match(printPast({ sources: [] }, 'failed').join(), /could not be read.*etcdscope timeline$/u);
  assert.match(
    printPast({ sources: [] }, 'partial').join(),
    /did not wait for the WAL.*etcdscope timeline$/u,
  );
  assert.match(printPast({ sources }, 'partial').join(), /last 12m .*etcdscope timeline$/u);
  assert.match(
    printPast({ sources: [{ kind: 'wal', fromMs: undefined }] }, 'partial').join(),
    /only the end/u,
  );
});

test('the line speaks of a rest only if a part of the WAL was read', () => {
  assert.match(printPast({ sources }, 'partial').join(), /; for the rest: /u);
  assert.match(printPast({ sources: [] }, 'partial').join(), /the WAL; for the last hour: /u);
});

test('a quiet cluster gets no line if its WAL is short or absent, or was read for the whole hour', () => {
  assert.deepEqual(
    [printPast({ sources }), printPast({ sources: [] }), printPast({}, 'partial')],
    [[], [], []],
  );
});

test('the line about a late WAL is one of the three, and replaces the least important event', () => {
  const events = (['incident', 'rollout', 'alarm'] as const).map((kind) => eventAgo(kind, kind, minuteMs));
  assert.match(printPast({ sources, events }, 'partial').join('\n'), /^.*WAL.*\n← incident.*\n← alarm.*$/u);
});
