import { collectGaps, describeGaps } from '../../../host/probe-budget.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findNewestLocal } from '../../evidence/data-directories/local-data.js';
import {
  findHostEtcd,
  findLocal,
  findServingOnHost,
  listLocalViews,
} from '../../evidence/host/own-member.js';
import { isClusterResponding, listSplitCandidates } from '../../evidence/split-brain/sides.js';
import { type ReadHost, settleHost } from '../host/host-report.js';

/** Looks for a second cluster after `ageMaxMs`, and whenever the members have changed. */
export async function addSplitEvidence(
  evidence: ClusterEvidence,
  previous: ClusterEvidence | undefined,
  read: ReadHost | undefined,
  signal: AbortSignal,
  ageMaxMs = 60_000,
): Promise<ClusterEvidence> {
  const view = chooseView(evidence);
  const hasCandidates = findHostEtcd(evidence) !== undefined || listSplitCandidates(evidence).length > 0;
  // The search reads the data of this host's member.
  if (read === undefined || !hasCandidates || findLocal(view)?.hungDisk !== undefined) {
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
      .findSplit(view, signal)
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

/** The own side is the side of a local member that serves, or else of the newest local data. */
const chooseView = (evidence: ClusterEvidence): ClusterEvidence =>
  listLocalViews(evidence).find((view) => findServingOnHost(view) && !findLocal(view)?.hungDisk) ??
  findNewestLocal(evidence) ??
  evidence;
