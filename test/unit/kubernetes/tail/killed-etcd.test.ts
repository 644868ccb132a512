/** The objects of a real master whose etcd got SIGKILL. Only its readiness probe failed, after the kill. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import { TailSelection } from '../../../../source/kubernetes/tail/selection.js';
import { TailPicture } from '../../../../source/kubernetes/tail/tail-picture.js';
import { encodeObject, type PlainObject } from '../../../support/kubernetes/encode-object.js';
import { type StoredValue, stamp } from '../../../support/kubernetes/workloads.js';
import { FakeObjects, follow, listRows } from './fake-objects.js';

const recording = readFileSync(
  new URL('../../../fixtures/master/killed-etcd.jsonl', import.meta.url),
  'utf8',
);
const [killedMs, recordedMs] = [Date.parse('2027-01-03T12:53:07Z'), Date.parse('2027-01-03T12:54:09Z')];
/** The kubelet's events have the hash of the manifest, not the uid of the mirror pod. */
const etcdUid = '61a748dd71ba72f225e9b9848de2673f';

function store(line: string): StoredValue {
  const object = JSON.parse(line);
  const { apiVersion, kind, metadata } = object;
  const key = `/registry/${kind.toLowerCase()}s/${metadata.namespace}/${metadata.name}`;
  return { key, value: encodeObject(apiVersion, kind, object) };
}

async function draw(text: string, nowMs = recordedMs, room = { columns: 120, rows: 20 }): Promise<string> {
  const follower = await follow(new FakeObjects(text.trim().split('\n').map(store), nowMs));
  const picture = new TailPicture(follower, new TailSelection([{ kind: 'Pod' }]), nowMs);
  return listRows(picture.layOut(room)).map(rowText).join('\n');
}

/** @param seconds the time of the event after the kill */
function addEvent(reason: string, message: string, seconds: number, about: PlainObject = {}): string {
  const time = stamp(killedMs + seconds * 1_000);
  return `${recording}${JSON.stringify({
    ...{ apiVersion: 'v1', kind: 'Event', metadata: { namespace: 'kube-system', name: 'etcd-m1.1' } },
    involvedObject: {
      kind: 'Pod',
      name: 'etcd-m1',
      uid: etcdUid,
      fieldPath: 'spec.containers{etcd}',
      ...about,
    },
    ...{ type: reason === 'Killing' ? 'Normal' : 'Warning', reason, message },
    ...{ firstTimestamp: time, lastTimestamp: time },
  })}`;
}

const failure = 'Liveness probe failed: timeout';
const kill = 'Container etcd failed liveness probe, will be restarted';

describe('the cause of a kill', () => {
  const cases: readonly (readonly [what: string, text: string, cause: string])[] = [
    ['as recorded', recording, 'exit 137 (SIGKILL)'],
    ['with a kill by the kubelet', addEvent('Killing', kill, -30), 'liveness probe failed'],
    ['with a failed liveness probe', addEvent('Unhealthy', failure, -35), 'probably liveness probe'],
    ...Object.entries({
      'a failed readiness probe': addEvent('Unhealthy', 'Readiness probe failed: timeout', -5),
      'a failure in the second of the kill': addEvent('Unhealthy', failure, 0),
      'a failure in the next run': addEvent('Unhealthy', failure, 20),
      'a failure in an earlier run': addEvent('Unhealthy', failure, -100),
      'a failure early in a long run': addEvent('Unhealthy', failure, -300).replace(
        '"reason":"Error","startedAt":"2027-01-03T12:51:44Z"',
        '"reason":"Error","startedAt":"2027-01-03T11:00:00Z"',
      ),
      'a failure of another container': addEvent('Unhealthy', failure, -5, {
        fieldPath: 'spec.containers{x}',
      }),
      'a failure of an earlier pod': addEvent('Unhealthy', failure, -5, { uid: 'earlier' }),
      'a kill of an earlier run': addEvent('Killing', kill, -100),
      'a kill of the next run': addEvent('Killing', kill, 50),
    }).map(([what, text]) => [`with ${what}`, text, 'exit 137 (SIGKILL)'] as const),
  ];
  for (const [what, text, cause] of cases) {
    test(`${what} is ${cause}`, async () => {
      const row = /^ +etcd-m1 .*$/mu.exec(await draw(text))?.[0] ?? '';
      assert.ok(row.includes(` ${cause}, ready again`), row);
    });
  }
});

describe('a pod that is ready after a crash', () => {
  test('has the time and the cause of a crash that is over, also where rows are scarce', async () => {
    for (const room of [
      { columns: 120, rows: 20 },
      { columns: 78, rows: 3 },
    ]) {
      assert.match(
        await draw(recording, recordedMs, room),
        /^· kube-system .*4\/4 ready\n +etcd-m1 .*exit 137/mu,
      );
    }
    assert.match(await draw(recording), /etcd-m1 +Running +1 +\w+ +m1 +62s ago +exit 137/u);
  });

  test('still fails between two crashes of a loop, until its run has outlasted them', async () => {
    const loop = /^✖ shop\/liveness +1\/1 ready.*\n.* liveness probe failed, crash loop/mu;
    assert.match(await draw(recording), loop);
    assert.match(await draw(recording, recordedMs + 150_000), /^[·●] shop\/liveness .*\n.*, ready again/mu);
    const slow = recording.replace(
      '"startedAt":"2027-01-03T12:53:28Z"',
      '"startedAt":"2027-01-03T12:49:52Z"',
    );
    assert.match(await draw(slow, recordedMs + 150_000), loop);
  });
});
