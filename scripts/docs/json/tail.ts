import { workloadStates } from '../../../source/kubernetes/tail/workload-view.js';
import { oneOf, type Shape } from './shape.js';

const ifWorkload = '`workload`';
const ifNamed = '`workload` and `gone`, but not for the pods without a workload';
const ifKnown = 'it is known';

export const tailShape: Shape = {
  title: 'kube watch',
  about:
    '`etcdscope kube watch -o json` prints JSON Lines about pods and workloads: first each workload, then once a second those that have changed. A log has the lines of [watch](#watch).',
  fields: [
    [
      'type',
      oneOf('workload', 'gone', 'read', 'reread', 'interrupted', 'resumed'),
      'the state of a workload, or its end; or the state of the watch: `reread` follows a compaction of changes that had not arrived',
    ],
    ['time', 'time', 'when the state was seen', '`workload`, `gone`'],
    ['namespace', 'string', 'its namespace', '`workload`, `gone`'],
    ['kind', 'string', 'such as `Deployment`', ifNamed],
    ['name', 'string', 'its name', ifNamed],
    [
      'state',
      oneOf(...workloadStates),
      '`starting`: pods come or go; `changed`: a recent change is complete; `past`: its failures are over; `idle`: no pod runs',
      ifWorkload,
    ],
    ['desired', 'number', 'replicas, or completions of a Job', ifWorkload],
    [
      'ready',
      'number',
      'ready replicas as `kubectl get` counts them, or succeeded pods of a Job',
      ifWorkload,
    ],
    ['newReady', 'number', 'ready pods that have the newest template', 'during a rollout'],
    ['podCount', 'number', 'its pods in any stage', ifWorkload],
    ['images', 'string[]', 'the images of its template', ifWorkload],
    [
      'previousImages',
      'string[]',
      'those of the template before',
      'during a rollout, and ten minutes from its start',
    ],
    ['writer', 'string', 'the field manager that changed the template', `as \`changed\`, if ${ifKnown}`],
    [
      'changed',
      'time',
      'when the template was changed or created',
      'during a rollout, and ten minutes from its start',
    ],
    ['cause', 'prose', 'why the workload itself fails, or what its pods hold up', 'it does'],
    ['message', 'prose', 'the message of Kubernetes for that, or an explanation', 'there is one'],
    [
      'pods',
      'object[]',
      'at first the pods in trouble, later those whose stage or cause has changed',
      ifWorkload,
    ],
    ['pods[].name', 'string', 'its name'],
    [
      'pods[].stage',
      oneOf('pending', 'starting', 'running', 'ready', 'terminating', 'succeeded', 'failed', 'gone'),
      '`running` is not ready; `gone` was evicted or preempted, and is deleted',
    ],
    ['pods[].node', 'string', 'its node', 'it has one'],
    ['pods[].restarts', 'number', 'restarts of all its containers'],
    ['pods[].scheduledMs', 'number', 'time from its creation until it had a node', ifKnown],
    ['pods[].startedMs', 'number', 'until all its containers ran', ifKnown],
    ['pods[].readyMs', 'number', 'until it last became ready', ifKnown],
    ['pods[].cause', 'prose', 'why it died or waits', 'it is in trouble'],
    ['pods[].message', 'prose', 'the message of Kubernetes for that, or an explanation', 'there is one'],
    ['error', 'prose', 'why the stream broke', '`interrupted`'],
  ],
};
