import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ResponseHeader, WatchResponse } from '../../../../proto/generated/etcdserverpb.js';
import { Event, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { WatchCourse } from '../../../../source/etcd/client/watch-course.js';
import { WatchReader, type WatchReaderParts } from '../../../../source/etcd/client/watch-reader.js';
import { startAt } from '../../../../source/etcd/client/watch-start.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';

const header = ResponseHeader.create({ revision: 1_000_000 });
const watchId = 3n;
/** This many events take a few milliseconds. */
const turnEventsMax = 800;

const createEvent = (modRevision: number, version: number, valueBytes = 0): Event =>
  Event.create({ kv: KeyValue.create({ modRevision, version, value: Buffer.alloc(valueBytes) }) });

const nameOf = ({ kv }: Event): string => `${kv?.modRevision}.${kv?.version}`;

const encode = (events: Event[], more: Partial<WatchResponse> = {}): Uint8Array =>
  WatchResponse.encode({ header, watchId, events, ...more });

function openReader(messages: readonly Uint8Array[], parts: Partial<WatchReaderParts>) {
  const stream = new PassThrough({ objectMode: true, highWaterMark: messages.length });
  for (const message of messages) {
    stream.write(message);
  }
  const reader = new WatchReader(stream, {
    needsWholeResponses: () => false,
    onResponse: () => {},
    onError: assert.ifError,
    ...parts,
  });
  return { stream, reader };
}

async function readAll(messages: readonly Uint8Array[], parts: Partial<WatchReaderParts>): Promise<void> {
  const { stream, reader } = openReader(messages, parts);
  do {
    await nextTurn();
  } while (reader.isBehind || stream.readableLength > 0);
}

/** Sends the events as etcd does: in batches of whole revisions, some of them in fragments. */
function encodeBatches(events: readonly Event[], random: SeededRandom): readonly Uint8Array[] {
  const batchEvents = random.pick([1, 300, 5_000]);
  const messages: Uint8Array[] = [];
  for (let start = 0; start < events.length;) {
    const end = Math.min(events.length, start + 1 + random.below(batchEvents));
    const isInsideRevision = events[end]?.kv?.modRevision === events[end - 1]?.kv?.modRevision;
    const fragment = isInsideRevision || (end < events.length && random.chance(20));
    messages.push(encode(events.slice(start, end), { fragment }));
    start = end;
  }
  return messages;
}

async function followWithInterruptions(random: SeededRandom): Promise<void> {
  const events = Array.from({ length: 60 }, (_, index) =>
    Array.from({ length: random.pick([1, 1, 1, 2, 5, 100, random.below(900) + 1]) }, (_, version) =>
      createEvent(index + 2, version, random.chance(1) ? 30_000 : 10),
    ),
  ).flat();
  const course = new WatchCourse({ key: Uint8Array.of(0), startRevision: startAt(2) });
  const delivered: Event[] = [];
  let turnEvents = 0;
  for (let attempt = 0; delivered.length < events.length; attempt += 1) {
    const { startRevision = 0 } = course.createRequest();
    const remaining = events.filter(({ kv }) => (kv?.modRevision ?? 0) >= startRevision);
    let responsesLeft = attempt < 5 ? 1 + random.below(12) : Number.POSITIVE_INFINITY;
    const { stream, reader } = openReader(encodeBatches(remaining, random), {
      onResponse: (response) => {
        assert.ok(responsesLeft > 0, 'a response came after the stream was closed');
        assert.equal(response.watchId, watchId);
        turnEvents += response.events.length;
        for (const message of course.receiveResponse(response, 0)) {
          assert.ok(message.kind === 'events');
          delivered.push(...message.events);
          assert.equal(events[delivered.length]?.kv?.modRevision ?? 62, message.revision + 1);
        }
        responsesLeft -= 1;
        if (responsesLeft === 0) {
          reader.close();
        }
      },
    });
    do {
      turnEvents = 0;
      await nextTurn();
      assert.ok(turnEvents <= turnEventsMax, `${turnEvents} events in one turn`);
    } while (reader.isBehind || stream.readableLength > 0);
    course.interrupt(new EtcdError('unreachable', 'cut', 'cut'));
    assert.ok(attempt <= 5, 'an unbroken stream has not delivered everything');
  }
  assert.deepEqual(delivered.map(nameOf), events.map(nameOf));
}

test('a turn decodes a bounded number of events, and none is lost or repeated if the stream breaks', async () => {
  const firstSeed = testSeed();
  for (let seed = firstSeed; seed < firstSeed + 8; seed += 1) {
    await followWithInterruptions(seededRandom(seed)).catch((cause: unknown) => {
      throw new Error(`seed ${seed}`, { cause });
    });
  }
});

const backlog = Array.from({ length: 2_000 }, (_, index) => createEvent(index + 2, 1));

test('the next response stays in the stream until the previous response is passed on', async () => {
  const { stream, reader } = openReader([encode(backlog), encode([])], {});
  await nextTurn();
  assert.deepEqual([stream.isPaused(), stream.readableLength, reader.isBehind], [true, 1, true]);
  reader.close();
});

test('progress comes after all events before it', async () => {
  const counts: number[] = [];
  await readAll([encode(backlog), encode([])], { onResponse: ({ events }) => counts.push(events.length) });
  assert.equal(counts.indexOf(0), counts.length - 1);
  assert.equal(
    counts.reduce((sum, count) => sum + count),
    backlog.length,
  );
});

test('a watch that prints each response gets it whole, and so does a cancellation', async () => {
  const counts: number[] = [];
  await readAll([encode(backlog), encode(backlog, { watchId: 4n, canceled: true })], {
    needsWholeResponses: (id) => id === watchId,
    onResponse: ({ events }) => counts.push(events.length),
  });
  assert.deepEqual(counts, [backlog.length, backlog.length]);
});

test('a damaged response is an error, and none of its slices ends the batch', async () => {
  const errors: unknown[] = [];
  await readAll([encode(backlog).subarray(0, -1)], {
    onResponse: ({ fragment }) => assert.ok(fragment),
    onError: (error) => errors.push(error),
  });
  assert.equal(errors.length, 1);
});

test('a listener that never catches up slows a backlog down, and does not stop it', async () => {
  const events = Array.from({ length: 2_000 }, (_, index) => createEvent(index + 2, 1));
  const [received, paced]: [Event[], bigint[]] = [[], []];
  await readAll([encode(events)], {
    onResponse: (response) => received.push(...response.events),
    pace(id) {
      paced.push(id);
      return new Promise(() => {});
    },
  });
  assert.deepEqual(received.map(nameOf), events.map(nameOf));
  assert.deepEqual([...new Set(paced)], [watchId]);
});
