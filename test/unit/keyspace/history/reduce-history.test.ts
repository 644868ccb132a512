import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { reduceValue } from '../../../../source/inspector/value/reduce.js';
import { initialValue, type ValueEffect, type ValueEvent } from '../../../../source/inspector/value/state.js';
import { valuePane } from '../../../../source/inspector/value/view/pane.js';
import type { HistoryStep } from '../../../../source/keyspace/history/key-history.js';
import type { StoredValue } from '../../../../source/keyspace/values/content.js';

function session() {
  let state = reduceValue(initialValue, { type: 'value-resized', columns: 80, rows: 10 }).state;
  const effects: ValueEffect[] = [];
  const send = (...events: readonly ValueEvent[]): void => {
    for (const event of events) {
      const next = reduceValue(state, event);
      state = next.state;
      effects.push(...next.effects);
    }
  };
  const content = () => valuePane.view(state, { columns: 80, rows: 10 }, { nowMs: 0 });
  return {
    send,
    effects,
    lines: () => content().lines.map(({ row }) => rowText(row)),
    title: () => rowText(content().title),
  };
}

const stored = (value: string, modRevision: number): StoredValue => ({
  value: Buffer.from(value),
  createRevision: 5,
  modRevision,
  version: modRevision - 4,
  lease: 0n,
});

const step = (value: string, modRevision: number): HistoryStep => ({
  kind: 'written',
  kv: KeyValue.create({ ...stored(value, modRevision), key: Buffer.from('/a') }),
});

const show = (key: string): ValueEvent => ({ type: 'show-key', key: Buffer.from(key) });
const read = (value: string, modRevision: number): ValueEvent => ({
  type: 'history-read',
  step: step(value, modRevision),
});

const opened: readonly ValueEvent[] = [
  show('/a'),
  { type: 'value-read', key: '/a', stored: stored('now', 9), revision: 20 },
  { type: 'history-opened', compare: 'none' },
];

describe('the history of the value that is shown', () => {
  test('is read once it is asked for, and stopped when it is left', () => {
    const pane = session();
    pane.send(...opened);
    assert.deepEqual(pane.effects.at(-1), { type: 'read-history', key: '/a', revision: undefined });
    assert.equal(pane.lines()[0], 'reading …');
    pane.send({ type: 'history-closed' });
    assert.deepEqual(pane.effects.at(-1), { type: 'stop-history' });
    assert.equal(pane.lines()[0], 'now');
  });

  test('stays where it is while the key changes, is deleted and read again', () => {
    const pane = session();
    pane.send(...opened, read('now', 9), read('before', 8), { type: 'history-moved', by: 1 });
    const changes: readonly ValueEvent[] = [
      { type: 'value-changed', key: '/a', stored: stored('new', 21), revision: 21, changes: 1, atMs: 5 },
      { type: 'value-changed', key: '/a', stored: undefined, revision: 22, changes: 1, atMs: 6 },
      { type: 'value-reload' },
      { type: 'value-failed', key: '/a', reason: 'no response' },
      { type: 'connection-changed', state: { kind: 'ready', endpoint: 'x' }, nowMs: 7 },
      { type: 'value-read', key: '/a', stored: stored('newest', 30), revision: 30 },
      { type: 'second-passed', nowMs: 8 },
    ];
    for (const change of changes) {
      pane.send(change);
      assert.equal(pane.lines()[0], 'before', change.type);
      assert.match(pane.title(), /^▲ as of rev 8 ─/, change.type);
    }
    pane.send({ type: 'history-closed' });
    assert.equal(pane.lines()[0], 'newest');
    assert.equal(pane.title(), '/a ─ text');
  });

  test('ends with the key that is shown', () => {
    const pane = session();
    pane.send(...opened, read('now', 9), show('/b'));
    assert.deepEqual(pane.effects.slice(-2), [
      { type: 'read-value', key: '/b', revision: undefined },
      { type: 'stop-history' },
    ]);
    assert.doesNotMatch(pane.title(), /as of/);
  });

  test('says why it broke off, and keeps what was read', () => {
    const pane = session();
    const { message } = new EtcdError('timeout', 'No response\x1b[2J.', 'deadline');
    pane.send(...opened, { type: 'history-failed', reason: message });
    assert.equal(pane.lines()[0], 'No response\\x1b[2J.');
    pane.send(read('now', 9));
    assert.equal(pane.lines()[0], 'now');
    assert.match(pane.lines()[9] ?? '', /^1 of 1 revision · reading failed: No response\\x1b\[2J\.$/);
  });

  test('does not go past its ends', () => {
    const pane = session();
    pane.send(...opened, read('now', 9), read('before', 8), { type: 'history-moved', by: 9 });
    assert.equal(pane.lines()[0], 'before');
    pane.send({ type: 'history-moved', by: -9 });
    assert.equal(pane.lines()[0], 'now');
    pane.send({ type: 'history-ended', end: { kind: 'full' } });
    assert.equal(pane.lines()[9], '1 of 2 revisions · older ones are not kept here');
  });
});
