/** Decides when the recent past is read, and from where. */

import { findValue } from '../../host/probe-result.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findKeyCount, findRespondingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { findNewestLocal } from '../../triage/evidence/data-directories/local-data.js';
import { findLocal, findMemberOnHost } from '../../triage/evidence/host/own-member.js';
import type { KubernetesCheck } from '../../triage/result/kubernetes-check.js';
import type { Intent } from '../state/intent.js';
import { type Step, step } from '../state/step.js';
import type { WatchEffect, WatchState } from './state.js';

type WatchStep = Step<WatchState, WatchEffect>;

export function allowPast(next: WatchStep, knownKeys?: number): WatchStep {
  return next.state.isPastAllowed
    ? next
    : step({ ...next.state, isPastAllowed: true }, [...next.effects, { type: 'read-past', knownKeys }]);
}

/** The first verdicts and the failing pods are shown before the past takes any CPU time. */
export function takeKubernetes(next: WatchStep, check: KubernetesCheck): WatchStep {
  const isPending =
    check.kind === 'judged'
      ? check.pods === undefined
      : check.kind === 'searching' || check.kind === 'reading';
  return isPending ? next : allowPast(next, next.state.knownKeys);
}

/** The past waits for Kubernetes only until the second probe, and not while etcd is down. */
export function takeVerdict(
  state: WatchState,
  { chain, evidence }: Extract<Intent, { type: 'cluster-judged' }>,
): WatchStep {
  // The verdict on a SQL store has no chain.
  if (chain.length === 0 && evidence.sqlStore === undefined) {
    return step(state);
  }
  const knownKeys = findKeyCount(evidence);
  if (!state.isPastAllowed && evidence.history.probes < 2 && findRespondingMembers(evidence).length > 0) {
    return step({ ...state, knownKeys });
  }
  const next = allowPast(step(state), knownKeys);
  const dataDirectory = state.isStoppedPastRequested ? undefined : findStoppedData(evidence);
  return dataDirectory === undefined
    ? next
    : step({ ...next.state, isStoppedPastRequested: true }, [
        ...next.effects,
        { type: 'read-stopped', dataDirectory },
      ]);
}

/** Returns the data directory of this host's member if no member responds, and the disk does. */
function findStoppedData(evidence: ClusterEvidence): string | undefined {
  const { host } = evidence;
  const local = findLocal(findNewestLocal(evidence) ?? evidence);
  const isReadable = findValue(local?.stored) !== undefined && local?.hungDisk === undefined;
  const isOwn = host?.isSource === true || findMemberOnHost(evidence) !== undefined;
  return isReadable && isOwn && findRespondingMembers(evidence).length === 0
    ? local?.etcd?.dataDirectory
    : undefined;
}
