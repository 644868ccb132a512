import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Permission } from '../../../proto/generated/authpb.js';
import { fromBytes, prefixEnd, toBytes } from '../../../source/base/bytes/byte-string.js';
import type { WatchMessage } from '../../../source/etcd/client/api.js';
import { EtcdError } from '../../../source/etcd/client/errors.js';
import { toGrant } from '../../../source/etcd/client/granted-keys.js';
import { changeFeed } from '../../../source/inspector/effects/change-feed.js';
import { getReadableKeys } from '../../../source/inspector/effects/readable-keys.js';
import { demoCluster } from '../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../support/inspector/fake-client.js';

const all = '\0';
const created = (revision: number): WatchMessage => ({ kind: 'created', revision, endpoint: 'e' });
const events = (revision: number): WatchMessage => ({ kind: 'events', revision, events: [], receivedMs: 0 });
const hole = (fromRevision: number): WatchMessage => ({ kind: 'hole', fromRevision, toRevision: 30 });
const cut: WatchMessage = {
  kind: 'interrupted',
  error: new EtcdError('unreachable', '', ''),
  nextRevision: 0,
};
const reset: WatchMessage = {
  kind: 'reset',
  discontinuity: { kind: 'broken', seenRevision: 10, revision: 3 },
};

function refused(...readable: string[]): WatchMessage {
  const grants = readable.map((prefix) =>
    toGrant(Permission.create({ key: toBytes(prefix), rangeEnd: toBytes(prefixEnd(prefix)) })),
  );
  return { kind: 'refused', error: new EtcdError('permission-denied', '', '', 'e', grants) };
}

function openFeed() {
  const watches = new Map<string, (message: WatchMessage) => void>();
  const client = new FakeClient(demoCluster);
  client.watch = ({ key }, listener) => {
    watches.set(fromBytes(key), listener);
    return { cancel: () => void watches.delete(fromBytes(key)) };
  };
  const { signal } = new AbortController();
  const services = { client, signal, environment: {}, nowMs: () => 0, after: () => () => {} };
  const feed = changeFeed(services);
  const got: WatchMessage[] = [];
  const stop = feed.listen((message) => got.push(message));
  /** Sends messages to the watch that begins at `key`, and returns what the feed passes on. */
  const send = (key: string, ...messages: WatchMessage[]) => {
    for (const message of messages) {
      (watches.get(key) ?? assert.fail(`no watch at ${key}`))(message);
    }
    return got.splice(0);
  };
  return { feed, watches, send, stop, readable: getReadableKeys(services) };
}

function openLimitedFeed() {
  const opened = openFeed();
  assert.deepEqual(opened.send(all, refused('a/', 'a/inner/', 'b/')), []);
  assert.deepEqual(opened.send('a/', created(9)), []);
  assert.deepEqual(opened.send('b/', created(10)), [created(10)]);
  return opened;
}

const kindsOf = (messages: readonly WatchMessage[]) => messages.map(({ kind }) => kind);

test('overlapping grants share a watch, and all watches end with the last listener', () => {
  const { watches, stop } = openLimitedFeed();
  assert.deepEqual([...watches.keys()], [all, 'a/', 'b/']);
  stop();
  assert.equal(watches.size, 0);
});

test('a span that lags does not lower the revision, and holds back the progress', () => {
  const { feed, send } = openLimitedFeed();
  send('a/', events(20));
  assert.deepEqual(send('b/', events(15)), [events(15)]);
  assert.equal(feed.revision, 20);
  assert.deepEqual(send('a/', { kind: 'progress', revision: 25 }), [{ kind: 'progress', revision: 15 }]);
});

test('a cut and a compaction are reported once, and the hole follows the creation', () => {
  const { send } = openLimitedFeed();
  assert.deepEqual([...send('a/', cut), ...send('b/', cut)], [cut]);
  assert.deepEqual(send('b/', created(10), hole(11)), []);
  assert.deepEqual(send('a/', created(9), hole(10)), [created(30), hole(10)]);
});

test('a reset is reported once, and nothing of the old history follows it', () => {
  const { feed, send } = openLimitedFeed();
  assert.deepEqual(send('a/', reset, created(3)), [reset]);
  assert.deepEqual(send('b/', events(11), reset, created(3)), [created(3)]);
  assert.equal(feed.revision, 3);
});

test('a listener that joins during a reset learns only the new revision', () => {
  const { feed, send } = openFeed();
  const late: WatchMessage[] = [];
  feed.listen(({ kind }) => kind === 'reset' && feed.listen((message) => late.push(message)));
  send(all, created(10), reset, created(3));
  assert.deepEqual(late, [created(3)]);
});

test('listeners read again after each change of permissions', () => {
  const { watches, send, readable } = openLimitedFeed();
  assert.deepEqual(send('b/', refused('c/')), []);
  assert.deepEqual([...watches.keys()].sort(), [all, 'c/']);
  assert.deepEqual(kindsOf(send('c/', created(12))), ['reset', 'created']);
  assert.deepEqual(send(all, refused('c/')), []);
  assert.deepEqual(kindsOf(send(all, refused())), ['refused']);
  assert.deepEqual(readable.spans, []);
  assert.deepEqual(kindsOf(send(all, created(14))), ['reset', 'created']);
  assert.deepEqual([readable.spans, watches.size], [undefined, 1]);
});

test('only a request for keys outside the spans asks for the roles again', () => {
  const { feed, watches } = openLimitedFeed();
  const first = watches.get(all);
  feed.requestSpan({ from: 'a/x', to: 'a/y' });
  assert.equal(watches.get(all), first);
  feed.requestSpan({ from: 'c/', to: 'c0' });
  assert.notEqual(watches.get(all) ?? first, first);
});

test('a user with too many spans gets the refusal', () => {
  const { watches, send } = openFeed();
  const refusal = refused(...Array.from({ length: 101 }, (_, index) => `${index}/a`));
  assert.deepEqual([send(all, refusal), watches.size], [[refusal], 1]);
});
