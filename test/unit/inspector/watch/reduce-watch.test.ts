import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import { reduceWatch } from '../../../../source/inspector/watch/reduce.js';
import { shownEntries } from '../../../../source/inspector/watch/selection.js';
import {
  changeRate,
  countFolded,
  initialWatch,
  type WatchEvent,
  type WatchState,
} from '../../../../source/inspector/watch/state.js';
import { watchPane } from '../../../../source/inspector/watch/view/pane.js';
import { parseTerms } from '../../../../source/keyspace/watch/filter-terms.js';
import { ChangeRates } from '../../../../source/keyspace/watch/rates.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import { change } from '../../../support/inspector/changes.js';

/** Creates a session with a log of `count` changes and a window of four lines. */
function watching(count: number, entries = 100) {
  const log = new WatchLog({ entries, bytes: 100_000 });
  const rates = new ChangeRates(0);
  let state: WatchState = initialWatch;
  const send = (...events: readonly WatchEvent[]) => {
    for (const event of events) {
      state = reduceWatch(state, event).state;
    }
    return state;
  };
  const push = (more: number) => {
    for (let left = more; left > 0; left -= 1) {
      log.push(change(`/k/${log.next}`, log.next));
    }
    return send({ type: 'watch-ticked', log, stream: { kind: 'live' } });
  };
  send(
    { type: 'watch-opened', prefix: '', log, rates, parseTerms },
    { type: 'watch-resized', rows: 4, columns: 76 },
  );
  push(count);
  return { send, push, log, rates, shown: () => shownEntries(state), state: () => state };
}

describe('the watch pane follows', () => {
  test('applies a filter that was typed before the watch was open', () => {
    const log = new WatchLog();
    log.push(change('/a', 1));
    log.push(change('/b', 2));
    const events: readonly WatchEvent[] = [
      { type: 'watch-resized', rows: 4, columns: 76 },
      { type: 'filter-typed', text: 're:b$' },
      { type: 'filter-entered' },
      { type: 'watch-opened', prefix: '', log, rates: new ChangeRates(0), parseTerms },
    ];
    const state = events.reduce((before, event) => reduceWatch(before, event).state, initialWatch);
    assert.deepEqual(shownEntries(state), [1]);
  });

  test('opens on everything when the session starts', () => {
    const facts = { contextName: 'c', source: 'flags', writable: false, endpoints: [] };
    const { effects } = reduceWatch(initialWatch, { type: 'session-started', facts, nowMs: 0 });
    assert.deepEqual(effects, [{ type: 'open-watch', prefix: '', since: undefined }]);
  });

  test('shows the newest changes, and again when more come', () => {
    const watch = watching(10);
    assert.deepEqual(watch.shown(), [6, 7, 8, 9]);
    watch.push(2);
    assert.deepEqual(watch.shown(), [8, 9, 10, 11]);
  });

  test('goes over to a prefix that another pane asks for, with a new log', () => {
    const watch = watching(3);
    const prefix = Buffer.from('/registry/');
    const { state, effects } = reduceWatch(watch.state(), { type: 'watch-prefix', prefix });
    assert.deepEqual(effects, [{ type: 'open-watch', prefix: '/registry/', since: undefined }]);
    const late = reduceWatch(state, {
      type: 'watch-opened',
      parseTerms,
      prefix: '',
      log: watch.log,
      rates: watch.rates,
    }).state;
    assert.equal(late, state, 'the watch that was asked for before is not taken for this one');
  });
});

describe('the watch pane paused', () => {
  test('stands still while changes come, and counts them', () => {
    const watch = watching(10);
    watch.send({ type: 'pause-toggled' });
    watch.push(5);
    assert.deepEqual(watch.shown(), [6, 7, 8, 9]);
    assert.equal(watch.log.next - (watch.state().pause?.at ?? 0), 5);
    watch.send({ type: 'pause-toggled' });
    assert.deepEqual(watch.shown(), [11, 12, 13, 14]);
  });

  test('is what scrolling back does; the window moves only at its edge', () => {
    const watch = watching(10);
    watch.send({ type: 'log-moved', by: -1 });
    assert.deepEqual([watch.shown(), watch.state().pause?.selected], [[6, 7, 8, 9], 8]);
    watch.send({ type: 'log-moved', by: -3 });
    assert.deepEqual([watch.shown(), watch.state().pause?.selected], [[5, 6, 7, 8], 5]);
    watch.push(3);
    watch.send({ type: 'log-moved', by: 4 });
    assert.deepEqual([watch.shown(), watch.state().pause?.selected], [[6, 7, 8, 9], 9]);
    watch.send({ type: 'log-moved', by: 10 });
    assert.equal(watch.state().pause?.selected, 9, 'what came later is shown when the log is followed again');
    watch.send({ type: 'log-followed' });
    assert.deepEqual(watch.shown(), [9, 10, 11, 12]);
  });

  test('goes to the oldest change that is kept', () => {
    const watch = watching(30, 10);
    watch.send({ type: 'log-moved', by: Number.NEGATIVE_INFINITY });
    assert.deepEqual([watch.shown(), watch.state().pause?.selected], [[20, 21, 22, 23], 20]);
  });

  const screenOf = (state: WatchState) => {
    const { title, lines } = watchPane.view(state, { columns: 76, rows: 4 }, { nowMs: 0 });
    return { title: rowText(title), keys: lines.map(({ row }) => /\/k\/\d+/.exec(rowText(row))?.[0]) };
  };

  test('lasts through a flood, can be scrolled, and says how many later changes were dropped', () => {
    const watch = watching(10, 10);
    watch.send({ type: 'pause-toggled' });
    assert.equal(screenOf(watch.push(10)).title, 'everything ─ paused +10');
    assert.deepEqual(screenOf(watch.push(25)), {
      title: 'everything ─ paused +35 (25 dropped)',
      keys: ['/k/6', '/k/7', '/k/8', '/k/9'],
    });
    watch.send({ type: 'log-moved', by: Number.NEGATIVE_INFINITY });
    assert.deepEqual(screenOf(watch.state()).keys, ['/k/0', '/k/1', '/k/2', '/k/3']);
    watch.send({ type: 'pause-toggled' });
    assert.deepEqual(screenOf(watch.state()).keys, ['/k/41', '/k/42', '/k/43', '/k/44']);
  });

  test('opens, filters and exports the entries that the live log has dropped', () => {
    const watch = watching(10, 10);
    watch.send({ type: 'detail-opened' });
    watch.push(30);
    const { dialog } = watch.send({ type: 'detail-moved', by: -1 });
    assert.equal(dialog?.kind === 'change' && dialog.change.key, '/k/8');
    watch.send(
      { type: 'watch-dialog-left' },
      { type: 'filter-begun' },
      { type: 'filter-typed', text: '/k/3' },
    );
    assert.deepEqual(screenOf(watch.state()).keys, ['/k/3']);
    const [effect] = reduceWatch(watch.state(), { type: 'export-asked', file: 'f' }).effects;
    assert.ok(effect?.type === 'export-log');
    assert.deepEqual(
      effect.numbers.map((number) => effect.log.at(number)?.kind),
      ['change'],
    );
  });

  test('outlasts a new filter and a filter without a match, once the live log has dropped its entries', () => {
    const watch = watching(10, 10);
    watch.send({ type: 'pause-toggled' });
    watch.push(30);
    watch.send({ type: 'filter-begun' }, { type: 'filter-typed', text: 'typo' });
    assert.deepEqual(screenOf(watch.push(1)).keys, []);
    assert.deepEqual(reduceWatch(watch.state(), { type: 'change-revealed' }).intents, []);
    watch.send({ type: 'filter-typed', text: '/k/3' }, { type: 'filter-entered' });
    assert.deepEqual(screenOf(watch.push(1)).keys, ['/k/3']);
  });

  test('selects a match that the filter finds only after several passes', () => {
    const watch = watching(10_000, 10_000);
    watch.send({ type: 'pause-toggled' });
    const { first } = watch.log;
    watch.push(10_000);
    watch.send({ type: 'filter-begun' }, { type: 'filter-typed', text: `re:/k/${first}$` });
    for (let tick = 0; tick < 50; tick += 1) {
      watch.push(0);
    }
    assert.equal(watch.state().pause?.selected, first);
  });

  test('copies no more entries after it has ended', () => {
    const watch = watching(10, 10);
    const { pause } = watch.send({ type: 'pause-toggled' });
    watch.send({ type: 'pause-toggled' });
    watch.push(10);
    assert.ok(pause !== undefined);
    assert.equal(pause.log.at(0), undefined);
  });

  test('does nothing on an empty log', () => {
    const watch = watching(0);
    watch.send(
      { type: 'pause-toggled' },
      { type: 'log-moved', by: -1 },
      { type: 'log-moved', by: Number.NEGATIVE_INFINITY },
    );
    assert.equal(watch.state().pause, undefined);
    assert.deepEqual(reduceWatch(watch.state(), { type: 'change-revealed' }).intents, []);
  });
});

describe('the watch pane filters', () => {
  test('by what is typed, and keeps the selection on a line that is shown', () => {
    const watch = watching(20);
    watch.send(
      { type: 'log-moved', by: -2 },
      { type: 'filter-begun' },
      { type: 'filter-typed', text: '/k/1' },
    );
    assert.deepEqual([watch.shown(), watch.state().pause?.selected], [[16, 17, 18, 19], 17]);
    watch.send({ type: 'filter-typed', text: '/k/9' });
    assert.deepEqual([watch.shown(), watch.state().pause?.selected], [[9], 9]);
    watch.send({ type: 'filter-cleared' });
    assert.ok(watch.shown().includes(9));
  });

  test('and is back at the line it was at when more typing shows that again', () => {
    const watch = watching(20);
    watch.send({ type: 'log-moved', by: -2 }, { type: 'filter-begun' });
    watch.send({ type: 'filter-typed', text: '/k/3' }, { type: 'filter-typed', text: '/k' });
    assert.equal(watch.state().pause?.selected, 17);
    watch.send({ type: 'filter-typed', text: '' }, { type: 'filter-entered' });
    assert.equal(watch.state().pause?.selected, 17, 'the filter is the one before');
  });

  test('and follows the log again once a new filter is entered', () => {
    const watch = watching(20);
    watch.send({ type: 'log-moved', by: -2 }, { type: 'filter-begun' });
    watch.send({ type: 'filter-typed', text: '/k/1' }, { type: 'filter-entered' });
    assert.equal(watch.state().pause, undefined);
    assert.equal(watch.shown().at(-1), 19);
  });

  test('and stays paused when the same filter is entered again', () => {
    const watch = watching(20);
    watch.send({ type: 'filter-begun' }, { type: 'filter-typed', text: '/k/1' }, { type: 'filter-entered' });
    watch.send({ type: 'log-moved', by: -2 }, { type: 'filter-begun' }, { type: 'filter-entered' });
    assert.equal(watch.state().pause?.selected, 17);
  });

  test('by puts and deletions in turn', () => {
    const watch = watching(3);
    watch.log.push(change('/k/gone', 9, 'deleted'));
    watch.push(0);
    watch.send({ type: 'types-cycled' });
    assert.deepEqual(watch.shown(), [0, 1, 2]);
    watch.send({ type: 'types-cycled' });
    assert.deepEqual(watch.shown(), [3]);
    watch.send({ type: 'types-cycled' });
    assert.deepEqual(watch.shown(), [0, 1, 2, 3]);
  });
});

describe('the watch pane tells others', () => {
  test('where the selected key is', () => {
    const watch = watching(5);
    watch.send({ type: 'log-moved', by: -1 });
    const key = new Uint8Array(Buffer.from('/k/3'));
    const plain = (intents: readonly unknown[]) => JSON.parse(JSON.stringify(intents));
    assert.deepEqual(
      plain(reduceWatch(watch.state(), { type: 'change-revealed' }).intents),
      plain([
        { type: 'reveal-key', key: Buffer.from(key) },
        { type: 'focus', pane: 'keys' },
      ]),
    );
  });

  test('how many changes come each second, over the last five', () => {
    const watch = watching(0);
    for (let second = 0; second < 9; second += 1) {
      watch.push(second < 5 ? 100 : 20);
      watch.send({ type: 'second-passed', nowMs: second * 1_000 });
    }
    assert.equal(changeRate(watch.state()), (100 + 4 * 20) / 5);
  });
});

describe('noise', () => {
  test('is folded and counted, shown when asked for, and stays as it is when the filter is cleared', () => {
    const watch = watching(1);
    for (let count = 0; count < 3; count += 1) {
      watch.log.push({ ...change('/registry/leases/kube-system/a', 50), noise: 'leases' });
    }
    watch.send({ type: 'watch-ticked', log: watch.log, stream: { kind: 'live' } });
    assert.deepEqual(watch.shown(), [0]);
    assert.deepEqual(countFolded(watch.state()), { rules: 1, changes: 3 });
    watch.send({ type: 'folds-toggled' }, { type: 'filter-cleared' });
    assert.deepEqual(watch.shown(), [0, 1, 2, 3]);
    assert.deepEqual(countFolded(watch.state()), { rules: 0, changes: 0 });
    watch.send({ type: 'folds-toggled' });
    assert.deepEqual(watch.shown(), [0]);
  });

  test('is not what is watched on purpose', () => {
    const watch = watching(0);
    watch.send({ type: 'watch-prefix', prefix: Buffer.from('/registry/leases/') });
    assert.equal(watch.state().filter.folds.has('leases'), false);
    assert.equal(watch.state().filter.folds.has('events'), true);
  });
});

describe('markers and clear', () => {
  const size = { columns: 76, rows: 4 };
  const list = (state: WatchState): string =>
    watchPane
      .view(state, size, { nowMs: 0 })
      .lines.map(
        ({ row, selected }) =>
          `${selected ? '❯' : ''}${/\/k\/\d+|marker|cleared|lost/u.exec(rowText(row))?.[0]}`,
      )
      .join(' ');

  test('a marker stays between its changes, and never hides the selected change', () => {
    const watch = watching(6);
    watch.send({ type: 'marker-added' });
    assert.equal(list(watch.push(2)), '/k/5 marker /k/6 /k/7');
    assert.equal(list(watch.send({ type: 'log-moved', by: -3 })), '❯/k/4 /k/5 marker /k/6');
    assert.equal(list(watch.send({ type: 'log-moved', by: -4 })), '❯/k/0 /k/1 /k/2 /k/3');
    watch.send({ type: 'log-followed' });
    assert.equal(list(watch.push(3)), '/k/7 /k/8 /k/9 /k/10');
  });

  test('clear hides the changes so far, but no gap, and the log keeps them', () => {
    const watch = watching(2);
    watch.log.pushHole({ kind: 'hole', atMs: 0, fromRevision: 2, toRevision: 2 });
    watch.send({ type: 'list-cleared' });
    assert.equal(list(watch.push(1)), 'lost cleared /k/3');
    assert.equal(list(watch.send({ type: 'list-restored' })), '/k/0 /k/1 lost /k/3');
  });

  test('clear hides no later change whose revision is lower, as after a restore', () => {
    const watch = watching(6);
    watch.send({ type: 'list-cleared' });
    watch.log.push({ ...change('/k/2', 2), atMs: 1 });
    assert.equal(list(watch.push(0)), 'cleared /k/2');
  });
});

describe('changes with long descriptions', () => {
  const size = { columns: 58, rows: 4 };
  const crashed = (restarts: number): Uint8Array =>
    Buffer.from(
      JSON.stringify({
        apiVersion: 'v1',
        kind: 'Pod',
        status: {
          phase: 'Running',
          reason: 'ImagePullBackOffTooLong',
          containerStatuses: [{ name: 'app', restartCount: restarts }],
        },
      }),
    );
  const lines = (state: WatchState): readonly string[] =>
    watchPane.view(state, size, { nowMs: 0 }).lines.map(({ row, selected }) => {
      const text = rowText(row)
        .trim()
        .replace(/^\d\d:\d\d:\d\d /, '');
      return selected === true ? `❯ ${text}` : text;
    });

  test('fill the pane from the newest up, and keep the selected one in sight', () => {
    const watch = watching(0);
    for (let count = 1; count <= 4; count += 1) {
      const key = `/registry/pods/a/${count}`;
      watch.log.push({ ...change(key, count, 'created'), after: crashed(count) });
    }
    watch.send({ type: 'watch-ticked', log: watch.log, stream: { kind: 'live' } });
    const live = lines(watch.state());
    assert.equal(live.length, 4);
    assert.match(live.at(-1) ?? '', /^\+ pods a\/4 +ImagePullBackOff/);
    watch.send({ type: 'pause-toggled' }, { type: 'log-moved', by: -2 });
    const paused = lines(watch.state());
    assert.equal(paused.filter((line) => line.startsWith('❯')).length, 1);
    assert.ok(paused.some((line) => line.startsWith('❯ + pods a/2')));
  });
});
