import type { Json } from '../../../base/text/json-output.js';
import type { Trouble } from '../../../kubernetes/tail/pod-trouble.js';
import type { PodView } from '../../../kubernetes/tail/pod-view.js';
import { isAutoscaler } from '../../../kubernetes/tail/scaling.js';
import { listPodTimes, type WorkloadView } from '../../../kubernetes/tail/workload-view.js';
import type { JsonFields } from '../../shared/output/printer.js';

const troubleJson = (trouble: Trouble | undefined): JsonFields => ({
  cause: trouble?.cause,
  message: trouble?.detail || undefined,
});

const formatTime = (ms: number | undefined): string | undefined =>
  ms === undefined ? undefined : new Date(ms).toISOString();

export function workloadJson(view: WorkloadView): JsonFields {
  const { namespace, workload, state, replicas, newReady, images, rollout, scaling, trouble, blocker } = view;
  return {
    ...{ namespace, ...workload, state, ...replicas, newReady },
    podCount: view.pods.filter(({ stage, hasLeft }) => stage !== 'gone' && !hasLeft).length,
    images: [...images.values()],
    previousImages: rollout?.previous && [...rollout.previous.values()],
    writer: rollout?.writer,
    changed: formatTime(rollout?.atMs),
    scaledFrom: scaling?.change?.from,
    scaledAt: formatTime(scaling?.change?.atMs),
    scaledBy: scaling?.scaler?.name,
    autoscaled: (scaling?.scaler && isAutoscaler(scaling.scaler)) || undefined,
    leftSelection: view.hasLeft || undefined,
    ...troubleJson(trouble ?? blocker),
  };
}

export function podJson({ facts, stage, trouble, wait, hasLeft }: PodView): Json {
  return {
    ...{ name: facts.name, stage, node: facts.node || undefined },
    status: facts.status,
    since: formatTime(facts.sinceMs),
    lastCrash: formatTime(facts.crashMs),
    waitsFor: wait && (wait.brief ?? wait.cause),
    restarts: facts.restarts,
    ...Object.fromEntries(listPodTimes(facts).map(({ milestone, ms }) => [`${milestone}Ms`, ms])),
    leftSelection: hasLeft || undefined,
    ...troubleJson(trouble),
  };
}
