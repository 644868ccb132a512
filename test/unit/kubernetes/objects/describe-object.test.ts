import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJson } from '../../../../source/kubernetes/codec/json.js';
import { isMap } from '../../../../source/kubernetes/codec/tree.js';
import { KindCatalog } from '../../../../source/kubernetes/objects/catalog.js';
import { describeObject } from '../../../../source/kubernetes/objects/describe-object.js';

const nowMs = Date.parse('2026-03-01T12:00:00Z');

test('a pod that crashes is described in words', () => {
  const pods = new KindCatalog().find('pods');
  const pod = parseJson(
    JSON.stringify({
      metadata: {
        name: 'web-1',
        namespace: 'shop',
        labels: { app: 'web' },
        creationTimestamp: '2026-03-01T11:00:00Z',
        deletionTimestamp: '2026-03-01T11:50:00Z',
        finalizers: ['example.com/hold'],
        ownerReferences: [{ kind: 'ReplicaSet', name: 'web', controller: true }],
      },
      spec: { nodeName: 'node-a', containers: [{ name: 'web', image: 'shop/web:1' }] },
      status: {
        phase: 'Running',
        conditions: [
          {
            type: 'Ready',
            status: 'False',
            lastTransitionTime: '2026-03-01T11:55:00Z',
            reason: 'ContainersNotReady',
            message: 'containers with unready status: [web]',
          },
        ],
        containerStatuses: [
          {
            name: 'web',
            restartCount: 3,
            state: { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 40s' } },
            lastState: {
              terminated: { exitCode: 137, reason: 'OOMKilled', finishedAt: '2026-03-01T11:59:00Z' },
            },
          },
        ],
      },
    }),
  );
  assert.ok(pods && isMap(pod));
  const parts = new Map(describeObject(pods, pod, nowMs).map(({ title, rows }) => [title, rows]));
  assert.deepEqual([...parts.keys()], ['', 'Containers', 'Conditions', 'Labels', 'Spec', 'Status']);
  assert.deepEqual(parts.get('Labels'), [['', 'app=web']]);
  const first = new Map(parts.get(''));
  assert.equal(first.get('Controlled by'), 'ReplicaSet/web');
  assert.equal(first.get('Deletion'), 'due since 10m; it waits for the finalizers example.com/hold');
  assert.equal(first.get('Node'), 'node-a');
  assert.deepEqual(parts.get('Containers'), [
    [
      'web',
      'waits: CrashLoopBackOff: back-off 40s; restarted 3 times, the last time after exit code 137 (OOMKilled), 60s ago; image shop/web:1',
    ],
  ]);
  assert.deepEqual(parts.get('Conditions'), [
    ['Ready', 'no, since 5m: containers with unready status: [web] (ContainersNotReady)'],
  ]);
  assert.deepEqual(parts.get('Status'), [['', 'phase: Running']]);
});
