import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import type { Discontinuity } from '../../../../source/etcd/client/continuity/discontinuity.js';
import { initialTime, reduceTime } from '../../../../source/inspector/time/reduce.js';
import { reduceWatch } from '../../../../source/inspector/watch/reduce.js';
import { initialWatch } from '../../../../source/inspector/watch/state.js';
import { KnownTimes } from '../../../../source/keyspace/watch/known-times.js';
import { logLimits } from '../../../../source/keyspace/watch/log-limits.js';
import { changeRow } from '../../../../source/keyspace/watch/rows/change-row.js';
import { markRow } from '../../../../source/keyspace/watch/rows/mark-row.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import { change } from '../../../support/inspector/changes.js';

const newest = 50_000;

/** Returns the intents after the typed moment is found at a revision. */
function found(text: string, revision: number) {
  const wanted = reduceTime(initialTime, { type: 'moment-wanted', text, use: 'log' });
  const [effect] = wanted.effects;
  if (effect?.type !== 'find-moment') {
    return wanted.intents;
  }
  const moment = { revision, time: undefined };
  return reduceTime(wanted.state, { type: 'moment-found', moment, newest }).intents;
}

describe('the log from a moment on', () => {
  test('begins at the revision that is found, and leaves the keys at now', () => {
    assert.deepEqual(found('-100', 49_900), [{ type: 'watch-since', revision: 49_900, newest }]);
    const { effects } = reduceWatch(initialWatch, { type: 'watch-since', revision: 49_900, newest });
    assert.deepEqual(effects, [{ type: 'open-watch', prefix: '', since: { revision: 49_900, newest } }]);
  });

  test('begins no earlier than the log keeps changes, and says so', () => {
    const [since, told] = found('1', 1);
    assert.deepEqual(since, { type: 'watch-since', revision: newest - logLimits.entries, newest });
    assert.match(
      told?.type === 'notify' ? told.text : '',
      /begins at rev 40,000\. Run etcdscope watch --rev 1 to see all of them\./,
    );
  });

  test('is what it is already when now is asked for', () => {
    assert.deepEqual(
      found('now', 0).map(({ type }) => type),
      ['notify'],
    );
  });

  test('keeps the time of a change that was seen live, but not across a restore', () => {
    const [log, known] = [new WatchLog(), new KnownTimes()];
    const discontinuity = { kind: 'broken', seenRevision: 9, revision: 6 } as Discontinuity;
    log.push({ ...change('/old', 8), atMs: 1_000 });
    log.push({ kind: 'reset', atMs: 2_000, discontinuity });
    log.push({ ...change('/k', 7), atMs: 3_000 });
    known.remember(log);
    const [seen, unseen] = [7, 8].map((revision) =>
      known.date({ ...change('/k', revision), atMs: 9_000 }, undefined),
    );
    assert.deepEqual([seen?.atMs, seen?.isReplayed, unseen?.isReplayed], [3_000, undefined, true]);
  });

  test('gives no time to what happened before', () => {
    assert.match(rowText(changeRow({ ...change('/k', 7), isReplayed: true }, 80)), /^ earlier +~ \/k/);
    const mark = { kind: 'started', atMs: 0, revision: 1_500, endpoint: 'e', since: 1_000 } as const;
    assert.match(rowText(markRow(mark, 80)), /^┄┄ watching from rev 1,000 on, up to rev 1,500 read again ┄┄/);
  });
});
