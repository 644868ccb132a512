import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Event, KeyValue } from '../../../proto/generated/mvccpb.js';
import type { WatchMessage } from '../../../source/etcd/client/api.js';
import { joinFeed } from '../../../source/inspector/effects/join-feed.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';

/** Delivers the revisions of `keys` one by one. */
class Stream {
  revision = 0;
  listener: ((message: WatchMessage) => void) | undefined;

  listen(listener: (message: WatchMessage) => void) {
    this.listener = listener;
    return () => {
      this.listener = undefined;
    };
  }

  advance(keys: readonly string[], prefix: string) {
    const key = keys[this.revision];
    this.revision += key === undefined ? 0 : 1;
    if (key?.startsWith(prefix)) {
      const kv = KeyValue.create({ key: Buffer.from(key), modRevision: this.revision });
      this.listener?.({
        kind: 'events',
        revision: this.revision,
        events: [Event.create({ kv })],
        receivedMs: 0,
      });
    }
  }
}

test('a watch that joins the feed gets each change of its range once, whichever stream is ahead', (t) => {
  const seed = testSeed();
  t.diagnostic(`TEST_SEED=${seed}`);
  const random = seededRandom(seed);
  for (let round = 0; round < 200; round += 1) {
    const keys = [...Array.from({ length: 30 }, () => random.pick(['a', 'b', 'b1', 'c'])), 'b'];
    const [own, feed, ending] = [new Stream(), new Stream(), new AbortController()];
    feed.revision = random.below(6);
    const seen: number[] = [];
    const watch = joinFeed({ watch: (_, listener) => ({ cancel: own.listen(listener) }) }, feed);
    watch({ key: Buffer.from('b'), rangeEnd: Buffer.from('c'), signal: ending.signal }, (message) => {
      seen.push(...(message.kind === 'events' ? message.events.map(({ kv }) => kv?.modRevision ?? 0) : []));
    });
    while (Math.min(own.revision, feed.revision) < keys.length) {
      const stream = random.pick([own, feed]);
      stream.advance(keys, stream === own ? 'b' : '');
    }
    assert.deepEqual(
      seen,
      keys.flatMap((key, index) => (key.startsWith('b') ? [index + 1] : [])),
    );
    assert.equal(own.listener, undefined);
    ending.abort();
    assert.equal(feed.listener, undefined);
  }
});
