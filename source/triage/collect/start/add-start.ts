import type { ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { findHostEtcd, findLocal } from '../../evidence/host/own-member.js';
import { addResults, probeEachInstallation } from '../host/each-installation.js';
import { type ExaminationTask, type HostReport, type ReadHost, settleHost } from '../host/host-report.js';

/**
 * Examines each installation whose member does not serve, and its paths to the peers. The result in `previous` is reused
 * until this host's files are read again. Never rejects.
 */
export async function addStartEvidence(
  evidence: ClusterEvidence,
  previous: ClusterEvidence | undefined,
  read: ReadHost | undefined,
  task: ExaminationTask,
): Promise<ClusterEvidence> {
  const { host } = evidence;
  if (host === undefined || read === undefined || evidence.sqlStore !== undefined) {
    return evidence;
  }
  const examinedAtMs = host.readAtMs;
  let reading: Promise<ProbeResult<HostReport>> | undefined;
  const starts = await probeEachInstallation(evidence, previous, async (view, earlier) => {
    if (!isDown(view)) {
      return {};
    }
    const hungDisk = findLocal(view)?.hungDisk;
    if (hungDisk !== undefined) {
      return {
        start: { causes: [hungDisk], unchecked: [], lastRun: undefined, isThorough: true, examinedAtMs },
      };
    }
    const before = findLocal(earlier)?.start;
    if (before?.examinedAtMs === examinedAtMs && (before.isThorough || !task.isThorough)) {
      return { start: before };
    }
    reading ??= settleHost(read());
    const report = await reading;
    if (!report.known) {
      return {};
    }
    const etcd = findHostEtcd(view);
    const [examined, peers] = await Promise.all([
      report.value.examineStart(etcd, task),
      etcd && report.value.probePeers(etcd, view, before?.peers),
    ]);
    return { start: { ...examined, peers, isThorough: task.isThorough, examinedAtMs } };
  });
  const report = await reading;
  return addResults(evidence, [starts, report?.known === false ? { hostFiles: report } : {}]);
}

/** `stored` is set exactly while the member does not serve. There is no `HostEtcd` if the manifest cannot be parsed. */
const isDown = (view: ClusterEvidence): boolean =>
  findHostEtcd(view) === undefined
    ? view.host?.isSource === true && findRespondingMembers(view).length === 0
    : findLocal(view)?.stored !== undefined;
