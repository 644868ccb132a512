/**
 * Chooses the past changes with which a list of many pods opens: creations, failures and deletions. Each step of each
 * pod would fill the few rows with the last seconds.
 */

import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { listAt, valueAt } from '../../kubernetes/codec/tree.js';
import { summarizePod } from '../../kubernetes/objects/tables/pods.js';
import { isConditionTrue, isSet, numberAt } from '../../kubernetes/objects/tables/read-fields.js';
import { findChangeCause } from '../../kubernetes/tail/change-cause.js';
import { podFields } from '../../kubernetes/tail/pod-facts.js';
import { readWriteTime } from '../history/log/write-time.js';
import { findChangedObject, readTree } from './changed-object.js';
import type { LogEntry, LoggedChange } from './log-entry.js';
import type { PodScope } from './pod-scope.js';

const podSelection = selectFields(['metadata.deletionTimestamp', ...podFields]);
const workloadSelection = selectFields([
  'metadata.generation',
  'status.observedGeneration',
  'status.conditions',
]);

function isPodFailure({ before, after }: LoggedChange): boolean {
  const pod = readTree(after, podSelection);
  const cause = pod && findChangeCause(readTree(before, podSelection), pod, after && readWriteTime(after));
  return cause === undefined || cause.crash !== '' || cause.message !== '';
}

/** True for a new spec, as of a rollout or a scaling, and for the failure of a Job. */
function isWorkloadNews({ before, after }: LoggedChange): boolean {
  const [old, now] = [readTree(before, workloadSelection), readTree(after, workloadSelection)];
  if (now === undefined) {
    return true;
  }
  const known = old ? numberAt(old, 'metadata', 'generation') : numberAt(now, 'status', 'observedGeneration');
  const hasFailed = isConditionTrue(now, 'Failed') && !(old && isConditionTrue(old, 'Failed'));
  return hasFailed || (known > 0 && numberAt(now, 'metadata', 'generation') !== known);
}

/** An update that cannot be read may be news. ReplicaSets only repeat what their Deployment and their pods say. */
function isNews(change: LoggedChange): boolean {
  const resource = findChangedObject(change)?.resource;
  if (resource === 'replicasets' || resource === 'controllerrevisions') {
    return false;
  }
  if (change.type !== 'updated' || change.notes.isBypass === true) {
    return true;
  }
  return resource === 'pods' ? isPodFailure(change) : isWorkloadNews(change);
}

/** The list of one workload, one pod or a filter has each past change. */
export const isSummarized = ({ workload, podKey, filter }: PodScope): boolean =>
  (workload ?? podKey ?? filter) === undefined;

export const isPastChange = (entry: {
  readonly kind: string;
}): entry is LoggedChange & { readonly isReplayed: true } =>
  'isReplayed' in entry && entry.isReplayed === true;

const identify = ({ type, key }: LoggedChange): string => `${type} ${key}`;

/**
 * Returns a test for entries that come from the newest to the oldest. Of the past, it passes the last news of each type
 * for each object. It passes all live changes, and the marks that are not about folded keys.
 * @param newer the entries that are listed already
 */
export function createNewsTest(newer: readonly LogEntry[]): (entry: LogEntry) => boolean {
  const listed = new Set(newer.filter(isPastChange).map(identify));
  return (entry) => {
    if (entry.kind !== 'change' || entry.isReplayed !== true) {
      return entry.kind !== 'history' || entry.noise === undefined;
    }
    const isListed = !listed.has(identify(entry)) && isNews(entry);
    if (isListed) {
      listed.add(identify(entry));
    }
    return isListed;
  };
}

/** A list is thinned out for every frame. */
const repeating = new WeakMap<LoggedChange, boolean>();

/** True for a pod that crashes again and again, or whose container cannot start. */
function isRepeating(change: LoggedChange): boolean {
  if (!repeating.has(change)) {
    const pod = readTree(change.after, podSelection);
    const isWaiting = listAt(pod, 'status', 'containerStatuses').some((each) =>
      isSet(valueAt(each, 'state', 'waiting')),
    );
    repeating.set(change, pod !== undefined && (isWaiting || summarizePod(pod).restarts > 1));
  }
  return repeating.get(change) === true;
}

/**
 * Makes room for what the workloads above the list do not show. It leaves out the past creation of an object that has
 * later news, and all but the last `loopsMax` failures that repeat, which are always the newest.
 */
export function thinOutNews<Entry extends { readonly kind: string }>(
  entries: readonly Entry[],
  loopsMax: number,
): readonly Entry[] {
  const keys = new Set<string>();
  let loops = 0;
  const isKept = (change: LoggedChange): boolean => {
    const hasLaterNews = keys.has(change.key);
    keys.add(change.key);
    if (change.type === 'updated' && isRepeating(change)) {
      loops += 1;
      return loops <= loopsMax;
    }
    return change.type !== 'created' || !hasLaterNews;
  };
  return entries
    .toReversed()
    .filter((entry) => !isPastChange(entry) || isKept(entry))
    .reverse();
}
