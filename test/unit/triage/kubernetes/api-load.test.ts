import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  hasRunningRequests,
  measureApiLoad,
  parseRequestDump,
  readApiCounters,
} from '../../../../source/triage/evidence/kubernetes/api-load.js';

const dump = `PriorityLevelName, FlowSchemaName, QueueIndex, UserName, Verb, APIPath, Namespace, Name, APIVersion, Resource, SubResource
workload-low, service-accounts, 3, system:serviceaccount:shop:lister, list, /api/v1/pods, , , v1, pods, 
workload-low, service-accounts, 3, system:serviceaccount:shop:lister, list, /api/v1/pods, , , v1, pods, 
workload-low, service-accounts, 7, system:serviceaccount:shop:scaler, patch, /apis/apps/v1/namespaces/shop/deployments/web, shop, web, v1, deployments, 
system, system-nodes, 1, system:node:m1, watch, /api/v1/nodes, , , v1, nodes, 
global-default, global-default, 2, kubernetes-admin, get, /debug/api_priority_and_fairness/dump_requests, , , , , 
`;

/** The labels of etcd's requests before Kubernetes 1.34, and since. */
const labelStyles = [
  ['type="pods"', 'type="deployments.apps"'],
  ['group="",resource="pods"', 'group="apps",resource="deployments"'],
];

for (const [pods, deployments] of labelStyles) {
  test(`lists that the watch cache serves are not blamed, with the labels ${pods}`, () => {
    const read = (times: number) =>
      readApiCounters(
        `etcd_request_duration_seconds_count{operation="list",${pods}} ${times}
etcd_request_duration_seconds_count{operation="update",${deployments}} ${50 * times}
apiserver_request_total{code="200",group="",resource="pods",verb="LIST"} ${80 * times}
apiserver_request_total{code="200",group="apps",resource="deployments",verb="PATCH"} ${50 * times}
`,
        times * 10_000,
      ) ?? assert.fail();
    const sample = parseRequestDump(dump) ?? assert.fail();
    const { resources, users } = measureApiLoad(read(1), read(2), [sample, [], sample]);
    assert.deepEqual(resources[0], { resource: 'deployments.apps', operation: 'update', requests: 5 });
    assert.deepEqual(
      users.map(({ user, samples, etcdRequests, mayReachEtcd }) => [
        user,
        samples,
        etcdRequests,
        mayReachEtcd,
      ]),
      [
        ['system:serviceaccount:shop:lister', 2, 0.1, false],
        ['system:serviceaccount:shop:scaler', 2, 5, true],
      ],
    );
  });
}

test('the list of Kubernetes 1.27 is known to lack the running requests', () => {
  assert.equal(
    hasRunningRequests('FinalSeats, AdditionalLatency, UserName, Verb,\n0, 0s, StartTime, get,\n'),
    false,
  );
  assert.equal(hasRunningRequests('FinalSeats, AdditionalLatency, StartTime,       UserName, Verb,\n'), true);
});
