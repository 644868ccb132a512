import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { LogEntry, LoggedChange } from '../../../../source/keyspace/watch/log-entry.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import { change } from '../../../support/inspector/changes.js';

const keysOf = (log: WatchLog): readonly string[] =>
  Array.from({ length: log.next - log.first }, (_, index) => {
    const entry = log.at(log.first + index);
    return entry?.kind === 'change' ? entry.key : (entry?.kind ?? '');
  });

describe('watch log', () => {
  test('keeps the newest entries, numbered for ever', () => {
    const log = new WatchLog({ entries: 3, bytes: 1_000 });
    for (let revision = 0; revision < 8; revision += 1) {
      log.push(change(`k${revision}`, revision));
    }
    assert.deepEqual(keysOf(log), ['k5', 'k6', 'k7']);
    assert.deepEqual([log.first, log.next, log.changes], [5, 8, 8]);
    assert.equal(log.at(4), undefined);
    assert.equal(log.at(8), undefined);
  });

  test('puts earlier entries in the place of its edge, and drops them first', () => {
    const log = new WatchLog({ entries: 5, bytes: 1_000 }, 5);
    const edge = { kind: 'edge', atMs: 0, sinceMs: undefined, limit: undefined } as const;
    log.push(change('live', 9));
    log.prepend([{ ...edge, revision: 7 }, change('k8', 8)]);
    assert.equal(log.room.entries, 3);
    log.prepend([{ ...edge, revision: 5 }, change('k6', 6), change('k7', 7)]);
    assert.deepEqual(keysOf(log), ['edge', 'k6', 'k7', 'k8', 'live']);
    assert.deepEqual([log.keyAt(5), log.edge?.revision, log.replayed], ['live', 5, 3]);
    log.push(change('k10', 10));
    log.push(change('k11', 11));
    assert.deepEqual(keysOf(log), ['k7', 'k8', 'live', 'k10', 'k11']);
    assert.deepEqual([log.edge, log.hasDropped, log.room.entries], [undefined, true, 0]);
  });

  test('keeps no more bytes than it may, and always the newest entry', () => {
    const log = new WatchLog({ entries: 100, bytes: 20 });
    for (let revision = 0; revision < 10; revision += 1) {
      log.push(change(`key-${revision}`, revision));
    }
    assert.deepEqual(keysOf(log), ['key-8', 'key-9']);
    log.push(change('x'.repeat(500), 11));
    assert.deepEqual(keysOf(log), ['x'.repeat(500)]);
    log.push(change('key-12', 12));
    assert.deepEqual(keysOf(log), ['key-12']);
  });

  test('counts whole values, and what noise rules had', () => {
    const log = new WatchLog({ entries: 100, bytes: 1_000 });
    const value = new Uint8Array(300);
    for (let revision = 0; revision < 4; revision += 1) {
      log.push({ ...change('k', revision), before: value, after: value, noise: 'leases' });
    }
    assert.equal(log.next - log.first, 1);
    assert.deepEqual([...log.noise], [['leases', 4]]);
  });

  test('returns every change as it was written, however often its memory was used before', () => {
    const log = new WatchLog({ entries: 7, bytes: 2_000 });
    const facts = (revision: number) => ({
      createRevision: revision - 2,
      modRevision: revision,
      version: 3,
      lease: BigInt(revision),
    });
    const bytes = (length: number, fill: number) => new Uint8Array(length).fill(fill);
    const changeOf = (revision: number): LoggedChange => {
      const value = bytes((revision * 97) % 400, revision);
      const written = {
        ...change(`/\u00ff/${revision}`, revision),
        atMs: 1_700_000_000_000 + revision,
        now: facts(revision),
        size: value.length,
      };
      switch (revision % 4) {
        case 0:
          return { ...change(`/gone/${revision}`, revision, 'deleted'), size: undefined, head: bytes(0, 0) };
        case 1:
          return { ...written, size: 50_000, head: bytes(256, revision) };
        case 2:
          return {
            ...written,
            head: value.subarray(0, 256),
            after: value,
            noise: 'events',
            isReplayed: true,
          };
        default:
          return {
            ...written,
            was: facts(revision - 1),
            head: value.subarray(0, 256),
            before: bytes(0, 0),
            after: value,
          };
      }
    };
    const read = new Map<number, LogEntry | undefined>();
    for (let revision = 10; revision < 200; revision += 1) {
      log.push(changeOf(revision));
      read.set(revision, log.at(log.next - 1));
      for (let number = log.first; number < log.next; number += 1) {
        assert.deepEqual(log.at(number), changeOf(number + 10));
        assert.deepEqual(log.peek(number), changeOf(number + 10));
        assert.equal(log.noiseAt(number), changeOf(number + 10).noise);
      }
    }
    // An entry that somebody holds does not change when its place in the log is used again.
    for (const [revision, entry] of read) {
      assert.deepEqual(entry, changeOf(revision));
    }
  });

  test('keeps the entries of a frozen log, however often their memory is used again', () => {
    const log = new WatchLog({ entries: 5, bytes: 60 });
    const entryOf = (number: number): LogEntry =>
      number % 4 === 0
        ? { kind: 'cut', atMs: number, reason: 'r' }
        : { ...change(`key-${number}`, number), noise: number % 2 === 0 ? 'leases' : undefined };
    const frozen = Array.from({ length: 30 }, (_, number) => {
      log.push(entryOf(number));
      return log.freeze();
    });
    for (const each of frozen) {
      for (let number = 0; number < 30; number += 1) {
        const entry = number >= each.first && number < each.next ? entryOf(number) : undefined;
        const noise = entry?.kind === 'change' ? entry.noise : undefined;
        assert.deepEqual([each.at(number), each.peek(number), each.noiseAt(number)], [entry, entry, noise]);
      }
    }
  });

  test('keeps what was found out about a change', () => {
    const log = new WatchLog({ entries: 2, bytes: 1_000 });
    log.push({ ...change('k', 1), notes: { writer: 'kubelet' } });
    log.push(change('k', 2));
    const notesAt = (number: number) => {
      const entry = log.at(number);
      assert.ok(entry?.kind === 'change');
      return entry.notes;
    };
    assert.equal(notesAt(0).writer, 'kubelet');
    notesAt(1).writer = 'scheduler';
    assert.equal(notesAt(1).writer, 'scheduler');
    log.push(change('k', 3));
    assert.equal(notesAt(2).writer, undefined);
  });

  test('does not say that nothing was lost when a hole follows the reconnection', () => {
    const log = new WatchLog({ entries: 10, bytes: 1_000 });
    log.push({ kind: 'reconnected', atMs: 0, revision: 9, endpoint: 'http://m1', nothingLost: true });
    log.pushHole({ kind: 'hole', atMs: 0, fromRevision: 10, toRevision: 12 });
    const first = log.at(0);
    assert.ok(first?.kind === 'reconnected' && !first.nothingLost);
    assert.equal(log.at(1)?.kind, 'hole');
  });
});
