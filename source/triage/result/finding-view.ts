import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { findLocal, listLocalViews } from '../evidence/host/own-member.js';
import type { Finding } from './finding.js';

/** Returns the evidence in which "this host's member" is the local member that the finding is about. */
export const focusOnFinding = (evidence: ClusterEvidence, finding: Finding | undefined): ClusterEvidence =>
  listLocalViews(evidence).find((view) => findLocal(view)?.key === finding?.installation) ?? evidence;
