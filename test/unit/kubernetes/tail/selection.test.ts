import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import { workloadJson } from '../../../../source/commands/kube/watch/json.js';
import { TailSelection } from '../../../../source/kubernetes/tail/selection.js';
import { TailPicture } from '../../../../source/kubernetes/tail/tail-picture.js';
import { encodeObject, type PlainObject } from '../../../support/kubernetes/encode-object.js';
import {
  condition,
  crashingStatus,
  deployment,
  ownedBy,
  readyStatus,
  replica,
  type StoredValue,
  stamp,
  storeObject,
} from '../../../support/kubernetes/workloads.js';
import { FakeObjects, follow } from './fake-objects.js';

const nowMs = Date.UTC(2026, 10, 21, 10);
const earlier = nowMs - 300_000;

async function start(objects: readonly StoredValue[], isOnlyUnhealthy = false) {
  const source = new FakeObjects(objects, nowMs);
  const follower = await follow(source);
  const selection = new TailSelection([{ kind: 'Pod' }], isOnlyUnhealthy);
  return (changes: readonly StoredValue[] = [], afterMs = 0): string => {
    for (const each of changes) {
      source.write(each);
    }
    source.deliver();
    const { lines } = new TailPicture(follower, selection, nowMs + afterMs).layOut({ columns: 80, rows: 24 });
    return lines.map(({ row }) => rowText(row)).join('\n');
  };
}

describe('only unhealthy pods', () => {
  test('a pod that recovers is shown leaving, and is gone a minute later', async () => {
    const healthy = ['web-a1-fine', 'cart-b2-fine'].map((name) => replica(name, 0, readyStatus(0)));
    const draw = await start([...healthy, replica('web-a1-sick', 0, crashingStatus(earlier))], true);
    assert.match(draw(), /web-a1-sick +CrashLoopBackOff .*\s+OOMKilled/u);
    assert.doesNotMatch(draw(), /fine|cart/u);
    assert.match(draw([replica('web-a1-sick', 0, readyStatus(0))]), /web-a1-sick +Running .* recovered/u);
    assert.match(draw([], 59_000), /recovered/u);
    assert.match(draw([], 61_000), /Nothing matches/u);
  });

  test('the failed attempt of a Job counts until the Job completes', async () => {
    const job = (conditions: readonly PlainObject[]) =>
      storeObject('Job', 'load', earlier, {}, { status: { conditions } });
    const attempt = storeObject('Pod', 'load-x', earlier, ownedBy('Job', 'load'), {
      status: { phase: 'Failed' },
    });
    assert.match((await start([job([]), attempt], true))(), /^✖ .*\n +load-x +Failed/u);
    assert.match(
      (await start([job([condition('Complete', 'True', nowMs)]), attempt], true))(),
      /Nothing matches/u,
    );
  });
});

describe('who scaled a workload', () => {
  const fieldsV1 = { 'f:spec': { 'f:replicas': {} } };
  const scaled = (replicas: number, ...entries: readonly PlainObject[]) =>
    deployment('web', 'web:1', replicas, { managedFields: entries.map((entry) => ({ ...entry, fieldsV1 })) });
  const created = { manager: 'helm', time: stamp(earlier) };
  const kubectl = { manager: 'kubectl', subresource: 'scale' };
  const cases: readonly (readonly [entries: readonly PlainObject[], author: string])[] = [
    [[kubectl], 'kubectl'],
    [[{ manager: 'kube-controller-manager', subresource: 'scale' }], 'an HPA'],
    [[{ manager: 'helm', time: stamp(nowMs) }], 'helm'],
    [[created], 'an unknown client'],
    [[kubectl, created], 'an unknown client'],
    [[], 'an unknown client'],
  ];
  for (const [entries, author] of cases) {
    test(`${JSON.stringify(entries)} is ${author}`, async () => {
      const draw = await start([scaled(2, created)]);
      assert.doesNotMatch(draw(), /scaled/u);
      assert.match(
        draw([scaled(5, ...entries)], 12_000),
        new RegExp(`scaled 2 → 5 by ${author} 12s ago`, 'u'),
      );
    });
  }

  test('the JSON has the old number, the time and the autoscaler', async () => {
    const source = new FakeObjects([scaled(2, created)], nowMs);
    const follower = await follow(source);
    source.write(scaled(5, { manager: 'kube-controller-manager', subresource: 'scale' }));
    source.deliver();
    const [view] = new TailPicture(follower, new TailSelection([{ kind: 'Pod' }]), nowMs).views ?? [];
    const { scaledFrom, scaledAt, scaledBy, autoscaled } = workloadJson(view ?? assert.fail());
    assert.deepEqual(
      [scaledFrom, scaledAt, scaledBy, autoscaled],
      [2, new Date(nowMs).toISOString(), 'kube-controller-manager', true],
    );
  });

  test('a scaling before the start has an author and no time', async () => {
    assert.match((await start([scaled(5, kubectl)]))(), /last scaled by kubectl$/u);
  });
});

describe('a container that the runtime lost', () => {
  const terminated = { reason: 'Unknown', exitCode: 255, finishedAt: stamp(nowMs - 20_000) };
  const pod = replica('web-a1-x', 0, {
    ...readyStatus(0),
    containerStatuses: [{ name: 'app', ready: true, restartCount: 1, lastState: { terminated } }],
  });
  const reboot = (node: string, atMs: number): StoredValue => ({
    key: `/registry/events/default/${node}.1`,
    value: encodeObject('v1', 'Event', {
      involvedObject: { kind: 'Node', name: node },
      reason: 'Rebooted',
      lastTimestamp: stamp(atMs),
    }),
  });

  test('is no failure once it is ready again, and the reboot is certain only with its event', async () => {
    assert.match(
      (await start([pod, reboot('node-1', nowMs)]))(),
      /^· .*Running +1 .*node restarted, ready again/su,
    );
    for (const other of [reboot('node-2', nowMs), reboot('node-1', nowMs - 3_600_000)]) {
      assert.match((await start([pod, other]))(), /^· .*node probably restarted/su);
    }
  });
});
