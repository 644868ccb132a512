import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Event, Event_EventType as EventType, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ChangeGroup, FollowedChanges } from '../../../../source/actions/copy/followed-changes.js';
import type { WatchMessage, WatchOptions } from '../../../../source/etcd/client/api.js';
import { startAt } from '../../../../source/etcd/client/watch-start.js';

/** A watch whose messages the test sends. */
function startWatch(revision: number) {
  const watches: WatchOptions[] = [];
  let send: ((message: WatchMessage) => void) | undefined;
  const client = {
    watch: (options: WatchOptions, listener: (message: WatchMessage) => void) => {
      watches.push(options);
      send = listener;
      return {
        cancel: () => {
          send = undefined;
        },
      };
    },
  };
  const followed = new FollowedChanges({ prefix: '/a/', client }, startAt(revision + 1));
  const receive = (message: WatchMessage) => send?.(message);
  return { followed, watches, receive, isWatching: () => send !== undefined };
}

const change = (name: string, modRevision: number, value?: string): Event =>
  Event.create({
    type: value === undefined ? EventType.DELETE : EventType.PUT,
    kv: KeyValue.create({ key: Buffer.from(`/a/${name}`), value: Buffer.from(value ?? ''), modRevision }),
  });

const eventsOf = (...events: Event[]): WatchMessage => ({
  kind: 'events',
  revision: events.at(-1)?.kv?.modRevision ?? 0,
  events,
  receivedMs: 0,
});

const textsOf = (changes: ChangeGroup['changes'] | undefined) =>
  [...(changes ?? [])].map(([name, put]) => [name, put && Buffer.from(put.value).toString()]);

test('whole revisions go together as far as they fit, and the last change of a key counts', () => {
  const { followed, watches, receive } = startWatch(10);
  assert.equal(followed.take(4, 1_000), undefined);
  assert.equal(watches[0]?.startRevision, 11);
  receive(eventsOf(change('x', 11, '1'), change('y', 11, '1'), change('x', 12), change('z', 13, '1')));
  receive(eventsOf(change('p', 14, '1'), change('q', 14, '1')));
  const first = followed.take(5, 1_000);
  assert.equal(first?.revision, 13);
  assert.deepEqual(textsOf(first?.changes), [
    ['x', undefined],
    ['y', '1'],
    ['z', '1'],
  ]);
  assert.equal(followed.take(5, 1_000)?.revision, 14);
  assert.equal(followed.take(5, 1_000), undefined);
});

test('a revision that is too large comes in parts, and only the last part completes it', () => {
  const { followed, receive } = startWatch(1);
  followed.take(2, 1_000);
  receive(eventsOf(change('a', 2, '1'), change('b', 2, '1'), change('c', 2, '1'), change('d', 3, '1')));
  const parts = [followed.take(2, 1_000), followed.take(2, 1_000)];
  assert.deepEqual(
    parts.map((part) => [part?.revision, part?.changes.size]),
    [
      [undefined, 2],
      [3, 2],
    ],
  );
});

test('a value above the limit of bytes goes alone', () => {
  const { followed, receive } = startWatch(1);
  followed.take(9, 10);
  receive(eventsOf(change('a', 2, 'x'.repeat(20)), change('b', 3, '1')));
  assert.equal(followed.take(9, 10)?.revision, 2);
  assert.equal(followed.take(9, 10)?.revision, 3);
});

test('the watch ends while too much waits, and continues after the last revision that came', () => {
  const { followed, watches, receive, isWatching } = startWatch(1);
  followed.take(100_000, 1e9);
  receive(eventsOf(...Array.from({ length: 50_001 }, (_, at) => change(`k${at}`, at + 2, '1'))));
  assert.equal(isWatching(), false);
  assert.equal(followed.take(100_000, 1e9)?.revision, 50_002);
  assert.equal(followed.take(100_000, 1e9), undefined);
  assert.equal(isWatching(), true);
  assert.equal(watches[1]?.startRevision, 50_003);
});

test('changes before a compaction are taken first', () => {
  const { followed, receive } = startWatch(1);
  followed.take(9, 1_000);
  receive(eventsOf(change('a', 2, '1')));
  receive({ kind: 'hole', fromRevision: 3, toRevision: 9 });
  assert.equal(followed.isBroken, false);
  assert.equal(followed.take(9, 1_000)?.revision, 2);
  assert.equal(followed.isBroken, true);
});
