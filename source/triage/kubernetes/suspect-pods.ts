import { safeText } from '../../base/text/safe-text.js';
import { isBeingDeleted } from '../../kubernetes/codec/deletion.js';
import { mergeSelections, selectFields } from '../../kubernetes/codec/field-selection.js';
import { type KubeMap, textAt } from '../../kubernetes/codec/tree.js';
import type { StoredObject } from '../../kubernetes/objects/object-source.js';
import { judgePod, podHealthFields, podTable, summarizePod } from '../../kubernetes/objects/tables/pods.js';
import type { UnhealthyPod } from './check.js';
import type { ReadObjects } from './evidence.js';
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

const podSelection = mergeSelections(podTable.narrowSelection, {
  ...selectFields(podHealthFields),
  more: {
    selection: selectFields(['metadata.ownerReferences', ...schedulingFields]),
    isNeeded: (pod) => ['Pending', 'Succeeded', 'Failed'].includes(phaseOf(pod)),
  },
});

export const readAllPods = (reader: ObjectReader, limit = podsMax): Promise<ReadObjects<Suspect>> =>
  reader.read({ ...rangeOf('pods', [], limit), selection: podSelection }, readSuspect);
