import { workloadStates } from '../../../source/kubernetes/tail/workload-view.js';
import { oneOf, type Shape } from './shape.js';

const ifWorkload = '`workload`';
const ifNamed = '`workload` and `gone`, but not for the pods without a workload';
const ifKnown = 'it is known';

export const tailShape: Shape = {
  title: 'kube watch',
  about:
    '`etcdscope kube watch -o json` prints JSON Lines about pods and workloads: first every workload, then once a second the workloads that have changed. Its change log has the format of [watch](#watch).',
  fields: [
    [
      'type',
      oneOf('workload', 'gone', 'read', 'reread', 'interrupted', 'resumed'),
      '`workload`: the state of a workload; `gone`: the workload was deleted. The other types report the state of the watch; `reread` follows when changes were compacted before they arrived, or when the history may not continue, as after a restore',
    ],
    ['time', 'time', 'when the state was seen', '`workload`, `gone`'],
    ['replayed', 'boolean', 'true: the state is from the past, and `time` is an estimate', 'with `--since`'],
    ['namespace', 'string', "the workload's namespace", '`workload`, `gone`'],
    ['kind', 'string', "the workload's kind, such as `Deployment`", ifNamed],
    ['name', 'string', "the workload's name", ifNamed],
    [
      'state',
      oneOf(...workloadStates),
      '`starting`: pods are starting or stopping; `changed`: a recent change is complete; `past`: earlier failures are over; `idle`: no pod is running',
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
    ['podCount', 'number', "number of the workload's pods, in any stage", ifWorkload],
    ['images', 'string[]', 'the images in the pod template', ifWorkload],
    [
      'previousImages',
      'string[]',
      'the images in the previous pod template',
      'during a rollout, and for ten minutes after its start',
    ],
    ['writer', 'string', 'the field manager that changed the template', `as \`changed\`, if ${ifKnown}`],
    [
      'changed',
      'time',
      'when the template was changed or created',
      'during a rollout, and for ten minutes after its start',
    ],
    [
      'scaledFrom',
      'number',
      'the replicas before the last scaling',
      'for ten minutes after a scaling that the tail saw',
    ],
    ['scaledAt', 'time', 'when the workload was scaled', 'as `scaledFrom`'],
    [
      'scaledBy',
      'string',
      'the field manager that set the replicas',
      'it is recorded; without `scaledFrom`, only if it used the `scale` subresource',
    ],
    [
      'autoscaled',
      'boolean',
      'true: a HorizontalPodAutoscaler set the replicas',
      'the controller manager used the `scale` subresource',
    ],
    [
      'leftSelection',
      'boolean',
      'true: the workload and its pods no longer match the selectors or `--unhealthy`',
      'it has just left the selection',
    ],
    [
      'cause',
      'prose',
      'why the workload itself fails, or what its pods are blocking',
      'the workload fails or is blocked',
    ],
    ['message', 'prose', "Kubernetes' message for `cause`, or an explanation", 'there is a message'],
    [
      'pods',
      'object[]',
      'in the first line, the pods in trouble; in later lines, the pods whose stage or cause has changed',
      ifWorkload,
    ],
    ['pods[].name', 'string', 'pod name'],
    [
      'pods[].stage',
      oneOf('pending', 'starting', 'running', 'ready', 'terminating', 'succeeded', 'failed', 'gone'),
      '`running` means running but not ready; `gone` means that the pod was evicted or preempted, and is deleted',
    ],
    ['pods[].node', 'string', "the pod's node", 'the pod is scheduled'],
    ['pods[].status', 'string', 'the column STATUS of `kubectl get pods`'],
    ['pods[].since', 'time', 'since when the pod is in its stage', ifKnown],
    ['pods[].lastCrash', 'time', 'when a container last crashed', 'a container has crashed'],
    ['pods[].waitsFor', 'prose', 'what the pod waits for', 'it is not ready, and not in trouble'],
    ['pods[].restarts', 'number', 'the column RESTARTS of `kubectl get pods`'],
    ['pods[].scheduledMs', 'number', "time from the pod's creation until it was scheduled", ifKnown],
    [
      'pods[].startedMs',
      'number',
      "time from the pod's creation until all its containers were running",
      ifKnown,
    ],
    ['pods[].readyMs', 'number', "time from the pod's creation until it last became ready", ifKnown],
    [
      'pods[].leftSelection',
      'boolean',
      'true: the pod no longer matches the selectors or `--unhealthy`',
      'it has just left the selection',
    ],
    ['pods[].cause', 'prose', 'why the pod failed or is waiting', 'the pod is in trouble'],
    ['pods[].message', 'prose', "Kubernetes' message for `cause`, or an explanation", 'there is a message'],
    ['error', 'prose', 'why the stream broke', '`interrupted`'],
  ],
};
