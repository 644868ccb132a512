import { safeText } from '../../base/text/safe-text.js';
import { isBeingDeleted } from '../../kubernetes/codec/deletion.js';
import { mergeSelections, selectFields } from '../../kubernetes/codec/field-selection.js';
import { type KubeMap, listAt, textAt } from '../../kubernetes/codec/tree.js';
import type { StoredObject } from '../../kubernetes/objects/object-source.js';
import { judgePod, podHealthFields, podTable, summarizePod } from '../../kubernetes/objects/tables/pods.js';
import type { UnhealthyPod } from './check.js';
import type { ReadObjects } from './evidence.js';
import { timeAt } from './object-evidence.js';
import { type ObjectReader, rangeOf } from './read-objects.js';

/** About 100 MB at most. */
const podsMax = 10_000;

/** A pod that is unhealthy, or will be if it stays as it is, or that has succeeded. */
export interface Suspect {
  readonly object: KubeMap;
  readonly pod: UnhealthyPod;
  /** Lower is worse. */
  readonly rank: number;
}

export const phaseOf = (pod: KubeMap): string => textAt(pod, 'status', 'phase');

function readSuspect(object: KubeMap, { key, namespace, name }: StoredObject): readonly Suspect[] {
  if (phaseOf(object) !== 'Succeeded' && podTable.isHealthy(object, Number.POSITIVE_INFINITY)) {
    return [];
  }
  const { status, restarts } = summarizePod(object);
  const { severity } = judgePod(object);
  const stuck = isBeingDeleted(object) && status !== 'Terminating' ? ', terminating' : '';
  const pod = {
    key,
    namespace: safeText(namespace),
    name: safeText(name),
    status: `${safeText(status)}${status === 'Running' ? ', not ready' : stuck}`,
    severity,
    restarts,
  };
  // A pod that failed permanently is only a record.
  return [{ object, pod, rank: phaseOf(object) === 'Failed' ? 2 : severity === 'critical' ? 0 : 1 }];
}

const schedulingFields = [
  'spec.nodeName',
  'spec.schedulerName',
  'spec.schedulingGates',
  'spec.resourceClaims',
  'status.conditions',
];

const causeFields = [
  'metadata.labels.pod-template-hash',
  'status.message',
  'status.containerStatuses.state.waiting',
  'status.initContainerStatuses.state.waiting',
];

const podSelection = mergeSelections(podTable.narrowSelection, {
  ...selectFields(podHealthFields),
  more: {
    selection: selectFields(['metadata.ownerReferences', ...schedulingFields, ...causeFields]),
    isNeeded: (pod) => ['Pending', 'Succeeded', 'Failed'].includes(phaseOf(pod)),
  },
});

export const readAllPods = (reader: ObjectReader, limit = podsMax): Promise<ReadObjects<Suspect>> =>
  reader.read({ ...rangeOf('pods', [], limit), selection: podSelection }, readSuspect);

const findOwner = (pod: KubeMap, kind: string): string =>
  textAt(
    listAt(pod, 'metadata', 'ownerReferences').find((owner) => textAt(owner, 'kind') === kind),
    'name',
  );

/** The Jobs of a CronJob have its name, and the minute of their schedule. Empty for a pod without a Job. */
function identifyJob({ object, pod }: Suspect): string {
  const job = findOwner(object, 'Job');
  return job && `${pod.namespace}/${job.replace(/-\d{8}$/u, '')}`;
}

/** A ReplicaSet replaces a failed pod, or else its workload lacks pods. A Job's failure is over when a later pod succeeds. */
export function findSuperseded(suspects: readonly Suspect[]): ReadonlySet<Suspect> {
  const createdMs = ({ object }: Suspect): number => timeAt(object, 'metadata', 'creationTimestamp');
  const succeededMs = new Map<string, number>();
  for (const each of suspects.filter(({ object }) => phaseOf(object) === 'Succeeded')) {
    const job = identifyJob(each);
    succeededMs.set(job, Math.max(createdMs(each), succeededMs.get(job) ?? 0));
  }
  succeededMs.delete('');
  return new Set(
    suspects
      .filter(({ object }) => phaseOf(object) === 'Failed' && !isBeingDeleted(object))
      .filter(
        (each) =>
          findOwner(each.object, 'ReplicaSet') !== '' ||
          (succeededMs.get(identifyJob(each)) ?? 0) > createdMs(each),
      ),
  );
}
