import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ResponseHeader, WatchResponse } from '../../../../proto/generated/etcdserverpb.js';
import { Event, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { WatchCourse } from '../../../../source/etcd/client/watch-course.js';
import { startAt } from '../../../../source/etcd/client/watch-start.js';
import { bytes } from '../../../support/etcd/connect.js';

const cut = new EtcdError('unreachable', 'cut', 'cut');

function response(
  headerRevision: number,
  revisions: readonly number[] = [],
  fragment = false,
): WatchResponse {
  return WatchResponse.create({
    header: ResponseHeader.create({ revision: headerRevision }),
    events: revisions.map((modRevision) => Event.create({ kv: KeyValue.create({ modRevision }) })),
    fragment,
  });
}

/** The revision at which the watch would resume after an interruption. */
function nextRevision(course: WatchCourse): number | undefined {
  return course.createRequest().startRevision;
}

test('fragments are delivered in whole revisions, and an interruption repeats only the unfinished revision', () => {
  const course = new WatchCourse({ key: bytes('a'), startRevision: startAt(2) });
  const receive = (revisions: readonly number[], fragment: boolean) =>
    course
      .receiveResponse(response(9, revisions, fragment), 0)
      .map((message) => message.kind === 'events' && message.events.map(({ kv }) => kv?.modRevision));
  course.receiveCreation(response(9), 'e');
  assert.deepEqual(receive([2, 3], true), [[2]]);
  assert.deepEqual(receive([3], true), []);
  assert.deepEqual(course.interrupt(cut), [{ kind: 'interrupted', error: cut, nextRevision: 3 }]);
  course.receiveCreation(response(9), 'e');
  assert.deepEqual(receive([3, 3], true), []);
  assert.deepEqual(receive([3, 4, 5], false), [[3, 3, 3, 4, 5]]);
  assert.equal(nextRevision(course), 6);
});

test('a fragment whose events were all outside the range is no progress', () => {
  const course = new WatchCourse({ key: bytes('a'), startRevision: startAt(2) });
  assert.deepEqual(course.receiveResponse(response(9, [], true), 0), []);
  assert.equal(nextRevision(course), 2);
});

test('from now on: the first revision is the one after the header', () => {
  const course = new WatchCourse({ key: bytes('a') });
  assert.equal(nextRevision(course), 0);
  assert.deepEqual(course.receiveCreation(response(41), 'e'), [
    { kind: 'created', revision: 41, endpoint: 'e' },
  ]);
  assert.equal(nextRevision(course), 42);
});

test('an interruption before the watch was created, and a second one of the same outage', () => {
  const course = new WatchCourse({ key: bytes('a') });
  assert.deepEqual(course.interrupt(cut), [{ kind: 'interrupted', error: cut, nextRevision: 0 }]);
  assert.deepEqual(course.interrupt(cut), []);
  assert.equal(course.receiveCreation(response(5), 'e').length, 1);
  course.dropFragments();
  assert.deepEqual(course.receiveCreation(response(5), 'e'), []);
});

test('progress moves on, never back', () => {
  const course = new WatchCourse({ key: bytes('a'), startRevision: startAt(100) });
  course.receiveCreation(response(5), 'e');
  assert.deepEqual(course.receiveResponse(response(7), 0), [{ kind: 'progress', revision: 7 }]);
  assert.equal(nextRevision(course), 100);
  course.receiveProgress(200);
  assert.equal(nextRevision(course), 201);
});

test('a hole reaches to the compacted revision, whose deletions are gone', () => {
  const course = new WatchCourse({ key: bytes('a'), startRevision: startAt(3) });
  course.receiveCreation(response(20), 'e');
  assert.deepEqual(course.receiveCompaction(10), [{ kind: 'hole', fromRevision: 3, toRevision: 10 }]);
  assert.equal(nextRevision(course), 11);
});

test('an empty last part still closes the batch', () => {
  const course = new WatchCourse({ key: bytes('a'), startRevision: startAt(2) });
  course.receiveResponse(response(9, [2], true), 0);
  const [message] = course.receiveResponse(response(9, []), 0);
  assert.ok(message?.kind === 'events' && message.revision === 2);
});

test('events older than what was asked for are not told again', () => {
  const course = new WatchCourse({ key: bytes('a'), startRevision: startAt(5) });
  course.createRequest();
  course.receiveCreation(response(3), 'e');
  assert.deepEqual(course.receiveResponse(response(9, [3, 4]), 0), []);
  const [message] = course.receiveResponse(response(9, [4, 5, 6]), 0);
  assert.ok(message?.kind === 'events');
  assert.deepEqual(
    message.events.map((event) => event.kv?.modRevision),
    [5, 6],
  );
});
