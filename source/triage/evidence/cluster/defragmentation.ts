import { duration, secondMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findValue } from '../../../host/probe-result.js';
import { findLocal, findMemberOnHost } from '../host/own-member.js';
import { isFrozenOrBlocked } from '../start/cause.js';
import type { ClusterEvidence } from './evidence.js';

/** True if this host's member may run, and leaves requests unanswered. Before 3.6, it may still return its status. */
export function mayBeBlocked(evidence: ClusterEvidence): boolean {
  const { hasReadTimeout, memberReads = [] } = evidence;
  const local = findLocal(evidence);
  const member = findMemberOnHost(evidence);
  if (member === undefined || local?.hungDisk !== undefined) {
    return false;
  }
  return member.status.known
    ? hasReadTimeout === true || memberReads.some(({ id, result }) => id === member.id && !result.known)
    : local?.isListening === true;
}

/** Lists the facts which show that a defragmentation blocks this host's member now. */
export function listDefragmentationSigns(evidence: ClusterEvidence): readonly string[] {
  // A frozen process keeps its files open, and waiting does not help.
  if (!mayBeBlocked(evidence) || findLocal(evidence)?.start?.causes.some(isFrozenOrBlocked)) {
    return [];
  }
  const { defragmentationFile: file, checks, log } = findLocal(evidence) ?? {};
  // A process that is killed during the check logs no end either.
  const hasEnded = findValue(checks?.services)?.inactiveUnit !== undefined;
  const sinceMs = hasEnded ? undefined : findValue(log)?.defragmentingSinceMs;
  const ageMs = evidence.probedAtMs + evidence.durationMs - (sinceMs ?? 0);
  const age = ageMs < secondMs ? 'just now' : `${duration(ageMs)} ago`;
  return [
    ...(file === undefined ? [] : [`etcd is writing the new database file ${safeText(file)}`]),
    ...(sinceMs === undefined ? [] : [`its log shows a start ${age}, and no end`]),
  ];
}

export const isDefragmenting = (evidence: ClusterEvidence): boolean =>
  listDefragmentationSigns(evidence).length > 0;

export const waitForDefragmentation =
  'wait until the defragmentation has finished, then run triage again. Do not restart etcd: a restart discards the work, and can take longer than the wait';
