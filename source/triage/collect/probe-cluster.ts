import type { ProbeResult } from '../../host/probe-result.js';
import { mayBeBlocked } from '../evidence/cluster/defragmentation.js';
import type { ClusterEvidence, QuorumRead } from '../evidence/cluster/evidence.js';
import { findDownMember } from '../evidence/host/down-member.js';
import { findLocal, listLocalViews } from '../evidence/host/own-member.js';
import { listSplitCandidates } from '../evidence/split-brain/sides.js';
import { collectEvidence } from './cluster/read-status.js';
import { addResults, probeEachInstallation } from './host/each-installation.js';
import { addHostReport, type ReadHost, settleHost } from './host/host-report.js';
import type { ProbePorts } from './requests.js';
import { addSplitEvidence } from './split-brain/add-split.js';
import { addStartEvidence } from './start/add-start.js';

export interface ObservePorts extends ProbePorts {
  /** Reads this host's files, which show its member, the quota and the disks. Without it only the cluster is probed. */
  readonly readHost?: ReadHost | undefined;
  /** Gets the responses of the cluster before this host is examined. */
  readonly onClusterProbed?: (evidence: ClusterEvidence) => void;
}

interface ProbeOptions {
  /** Finds out why this host's member does not serve. `thorough` reads all its data if nothing else shows a cause. */
  readonly start?: 'quick' | 'thorough';
  /** Searches for a second cluster. With `suspected`, only if `listSplitCandidates` finds a member. */
  readonly split?: 'suspected' | 'always';
  /** True to read certificates and this host's files again, even if `previous` has read them recently. */
  readonly isFresh?: boolean;
  /** A linearizable read that the caller has just sent. The probe then sends none. */
  readonly startedRead?: Promise<ProbeResult<QuorumRead>> | undefined;
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** Observes the cluster and this host once. Never rejects for what either of them does. */
export async function probeCluster(
  ports: ObservePorts,
  previous?: ClusterEvidence,
  { start, split, isFresh = false, startedRead, onProgress }: ProbeOptions = {},
): Promise<ClusterEvidence> {
  const { client, readHost, signal = new AbortController().signal } = ports;
  // The first probe always needs this host's files, so it reads them while it waits for the cluster.
  const report = previous === undefined ? readHost?.() : undefined;
  report?.catch(() => undefined);
  const collect = (read?: typeof startedRead) =>
    collectEvidence(
      client,
      previous,
      () => ports.nowMs(),
      ports.signal,
      isFresh,
      ports.silentEndpoints,
      read,
    );
  const probed = await collect(startedRead);
  const kept = isFresh ? undefined : previous;
  const readFirst = report === undefined ? readHost : () => report;
  ports.onClusterProbed?.(probed);
  const first = await addHostReport(probed, kept, readFirst);
  // A member that was just stopping may have applied more after the others were asked.
  const mayBeAhead =
    first.host !== kept?.host && listLocalViews(first).some((view) => findDownMember(view)?.data === 'ahead');
  const current = mayBeAhead ? await addHostReport(await collect(), first, readHost) : first;
  const files = await probeEachInstallation(current, undefined, (view) =>
    findDefragmentationFile(view, readFirst),
  );
  const withHost = addResults(current, [files]);
  // A scan of the data would delay the defragmentation.
  const isThorough =
    start === 'thorough' && !withHost.installations?.some((each) => each.defragmentationFile);
  const task = { isThorough, signal, onProgress };
  const examined = start === undefined ? withHost : await addStartEvidence(withHost, kept, readHost, task);
  const isSearched =
    split === 'always' || (split === 'suspected' && listSplitCandidates(examined).length > 0);
  return isSearched ? addSplitEvidence(examined, kept, readHost, signal) : examined;
}

async function findDefragmentationFile(view: ClusterEvidence, read: ReadHost | undefined) {
  const etcd = findLocal(view)?.etcd;
  if (etcd === undefined || read === undefined || !mayBeBlocked(view)) {
    return {};
  }
  const found = await settleHost(read().then((report) => report.findDefragmentationFile(etcd)));
  return found.known ? { defragmentationFile: found.value } : {};
}
