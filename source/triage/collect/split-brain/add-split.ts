import { collectGaps, describeGaps } from '../../../host/probe-budget.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findHostEtcd, findLocal } from '../../evidence/host/own-member.js';
import { isClusterResponding, listSplitCandidates } from '../../evidence/split-brain/sides.js';
import { type ReadHost, settleHost } from '../host/host-report.js';

const ageMaxMs = 60_000;

/** Looks for a second cluster once a minute, and whenever the members have changed. */
export async function addSplitEvidence(
  evidence: ClusterEvidence,
  previous: ClusterEvidence | undefined,
  read: ReadHost | undefined,
  signal: AbortSignal,
): Promise<ClusterEvidence> {
  const hasCandidates = findHostEtcd(evidence) !== undefined || listSplitCandidates(evidence).length > 0;
  // The search reads the data of this host's member.
  if (read === undefined || !hasCandidates || findLocal(evidence)?.hungDisk !== undefined) {
    return evidence;
  }
  const { probedAtMs } = evidence;
  if (
    previous?.split !== undefined &&
    probedAtMs - previous.split.readAtMs < ageMaxMs &&
    fingerprint(previous) === fingerprint(evidence)
  ) {
    return { ...evidence, split: previous.split };
  }
  const report = await settleHost(read());
  if (!report.known) {
    return { ...evidence, hostFiles: report };
  }
  const { value: split, gaps } = await collectGaps(() =>
    report.value
      .findSplit(evidence, signal)
      .catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error))),
  );
  return {
    ...evidence,
    split: split && {
      ...split,
      ...(gaps.length > 0 && { unfinished: describeGaps(gaps.slice(0, 1)) }),
      readAtMs: probedAtMs,
    },
  };
}

const fingerprint = (evidence: ClusterEvidence): string =>
  [...evidence.members, ...listSplitCandidates(evidence)].map(({ id }) => id).join() +
  evidence.quorumRead.known +
  isClusterResponding(evidence);
