/** Finds Deployments, StatefulSets and DaemonSets with fewer ready pods than they want. */

import { isBeingDeleted } from '../../../kubernetes/codec/deletion.js';
import { messageAt } from '../../../kubernetes/codec/message.js';
import { type KubeMap, listAt, textAt } from '../../../kubernetes/codec/tree.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import { readEventTimes } from '../../../kubernetes/objects/tables/events.js';
import { numberAt } from '../../../kubernetes/objects/tables/read-fields.js';
import type { CreateFailure, WorkloadEvidence } from '../../evidence/kubernetes/evidence.js';
import { readConditions, timeAt } from './parse-objects.js';
import { type ObjectReader, rangeOf } from './read-objects.js';

export const workloadKinds = ['Deployment', 'StatefulSet', 'DaemonSet'] as const;

const workloadFields = [
  'metadata.deletionTimestamp',
  'metadata.generation',
  'metadata.managedFields.time',
  'spec.replicas',
  'status',
];

const workloadsMax = 10_000;

export const readWorkloads = (
  reader: ObjectReader,
  kind: WorkloadEvidence['kind'],
  namespace?: string,
  limit = workloadsMax,
) => reader.read(rangeOf(kind, workloadFields, limit, namespace), readUnreadyWorkload(kind));

/** Returns nothing for a workload that its controller has seen, and that has its pods ready. */
function readUnreadyWorkload(
  kind: WorkloadEvidence['kind'],
): (object: KubeMap, stored: StoredObject) => readonly (WorkloadEvidence & { readonly ready: number })[] {
  return (object, { namespace, name, revision }) => {
    const status = (field: string): number => numberAt(object, 'status', field);
    const [existing, ready, desired] =
      kind === 'DaemonSet'
        ? [status('currentNumberScheduled'), status('numberReady'), status('desiredNumberScheduled')]
        : [status('replicas'), status('readyReplicas'), numberAt(object, 'spec', 'replicas')];
    const condition = readConditions(object).find(
      (each) =>
        (each.type === 'ReplicaFailure' && each.status === 'True') || each.reason === 'ReplicaSetCreateError',
    );
    const isObserved =
      status('observedGeneration') >= Math.max(1, numberAt(object, 'metadata', 'generation'));
    const isUnobserved = !isObserved && condition === undefined;
    if ((Math.min(existing, ready) >= desired && !isUnobserved) || isBeingDeleted(object)) {
      return [];
    }
    const failure = condition && { reason: condition.reason, message: condition.message };
    const writes = listAt(object, 'metadata', 'managedFields').map((entry) => timeAt(entry, 'time'));
    const writtenMs = writes.filter(Number.isFinite).toSorted((a, b) => b - a)[0];
    const sinceMs = condition?.sinceMs ?? writtenMs ?? Number.NaN;
    const workload = { kind, namespace, name, existing, ready, desired, sinceMs, failure };
    const undated = writes.some(Number.isNaN) && { undatedRevision: revision };
    return [isUnobserved ? { ...workload, isUnobserved, ...undated } : workload];
  };
}

export const failedCreateFields = [
  'involvedObject',
  'reason',
  'message',
  'firstTimestamp',
  'lastTimestamp',
  'eventTime',
  'series',
];

interface FailedCreate extends CreateFailure {
  readonly kind: string;
  readonly name: string;
  readonly atMs: number;
}

export function readFailedCreate(event: KubeMap): readonly FailedCreate[] {
  const reason = textAt(event, 'reason');
  const [kind, name] = [textAt(event, 'involvedObject', 'kind'), textAt(event, 'involvedObject', 'name')];
  const message = messageAt(event).replace(
    /^(?:\(combined from similar events\): )?(?:Error creating: )?/u,
    '',
  );
  const atMs = Date.parse(readEventTimes(event).last);
  return reason === 'FailedCreate' ? [{ kind, name, reason, message, atMs }] : [];
}

/** A controller that keeps failing may record only one event in five minutes. */
const eventGapMs = 300_000;

/**
 * Adds the cause from the newest FailedCreate event, because only Deployments have a condition with the cause. Events
 * from before the pods were missing are ignored.
 */
export function addFailure(workload: WorkloadEvidence, events: readonly FailedCreate[]): WorkloadEvidence {
  const [latest] = events
    .filter(({ kind, name }) => kind === workload.kind && name === workload.name)
    .filter(({ atMs }) => atMs >= workload.sinceMs - eventGapMs)
    .toSorted((a, b) => b.atMs - a.atMs);
  return { ...workload, failure: latest };
}
