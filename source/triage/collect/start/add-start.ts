import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';
import { type ExaminationTask, type ReadHost, settleHost } from '../host/host-report.js';

/**
 * Examines this host and its paths to the peers if its member does not serve. The result in `previous` is reused until
 * this host's files are read again. Never rejects.
 */
export async function addStartEvidence(
  evidence: ClusterEvidence,
  previous: ClusterEvidence | undefined,
  read: ReadHost | undefined,
  task: ExaminationTask,
): Promise<ClusterEvidence> {
  const { host } = evidence;
  const etcd = findHostEtcd(evidence);
  // `host.stored` is set exactly while the member does not serve. `etcd` is undefined if the manifest cannot be parsed.
  const isDown =
    etcd === undefined
      ? host?.isSource === true && findRespondingMembers(evidence).length === 0
      : host?.stored !== undefined;
  if (host === undefined || !isDown || read === undefined || evidence.sqlStore !== undefined) {
    return evidence;
  }
  if (host.hungDisk !== undefined) {
    const start = { causes: [host.hungDisk], unchecked: [], lastRun: undefined };
    return { ...evidence, start: { ...start, isThorough: true, examinedAtMs: host.readAtMs } };
  }
  const before = previous?.start;
  if (before?.examinedAtMs === host.readAtMs && (before.isThorough || !task.isThorough)) {
    return { ...evidence, start: before };
  }
  const report = await settleHost(read());
  if (!report.known) {
    return { ...evidence, hostFiles: report };
  }
  const [examined, paths] = await Promise.all([
    report.value.examineStart(etcd, task),
    etcd && report.value.probePeerPaths(etcd, evidence, before?.paths?.broken ?? []),
  ]);
  return {
    ...evidence,
    start: { ...examined, paths, isThorough: task.isThorough, examinedAtMs: host.readAtMs },
  };
}
