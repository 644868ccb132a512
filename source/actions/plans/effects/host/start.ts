import { safeText } from '../../../../base/text/safe-text.js';
import { findAbsentMounts } from '../../../../host/absent-mounts.js';
import { message } from '../../../../messages/message.js';
import { onExamined } from '../../../../messages/typed-command.js';
import type { NewerData } from '../../../../triage/evidence/cluster/evidence.js';
import { startsSecondCluster } from '../../../../triage/evidence/split-brain/rival-quorum.js';
import {
  describeDirectory,
  explainMountDoubt,
  explainNewerData,
  explainUnreadData,
} from '../../../../triage/evidence/start/start-doubt.js';
import { surveyData } from '../../../../triage/probe-host.js';
import type { PlanCheck } from '../../plan.js';
import { cautionCheck, doubtCheck, failCheck, passCheck, unreadCheck } from '../../plan-checks.js';
import type { HostContext, HostEffectOf } from './context.js';

export function checkStartOn(
  { manifest, directory, declined }: HostEffectOf<'starts-on-data'>,
  context: HostContext,
): Promise<readonly PlanCheck[]> {
  const unknown = { name: undefined, peerUrls: [], clientUrls: [], metricsUrls: [], quotaBytes: undefined };
  const etcd = context.etcd ?? { ...unknown, installation: { kind: 'kubeadm', manifest } };
  return checkStart({ ...context, etcd: { ...etcd, dataDirectory: directory } }, declined);
}

/** @param declined directories that may be newer */
export async function checkStart(
  { files, etcd, effects, nowMs, cluster }: HostContext,
  declined: readonly string[] = [],
): Promise<readonly PlanCheck[]> {
  // The plan of the step that replaces the data shows the new data.
  if (effects.some(({ kind }) => kind === 'replaces-data')) {
    return [];
  }
  if (etcd?.dataDirectory === undefined) {
    return [cautionCheck('the files of this host do not say on which data directory etcd starts')];
  }
  const directory = safeText(etcd.dataDirectory);
  if (cluster !== undefined && startsSecondCluster(cluster, etcd.dataDirectory)) {
    return [
      failCheck(
        message`other members run another cluster, and etcd would start a second cluster on ${directory}: choose which continues with ${onExamined('recover')}`,
      ),
    ];
  }
  const [absent, survey] = await Promise.all([findAbsentMounts(files, etcd), surveyData(files, etcd)]);
  const mounts = absent.length === 0 ? [] : [doubtCheck('absent-mount', explainMountDoubt(absent))];
  if (!survey.known) {
    return [...mounts, unreadCheck('unread-data', explainUnreadData(etcd.dataDirectory))];
  }
  const { own } = survey.value;
  const newer = survey.value.newer.filter(({ path }) => !declined.includes(path));
  return [
    own === undefined
      ? cautionCheck(`etcd starts on ${directory}, which has no readable database`)
      : passCheck(`etcd starts on ${describeDirectory(own, nowMs)}`),
    ...mounts,
    ...judgeNewerData(newer, nowMs),
  ];
}

/** A copy is usually a precaution, and has no write that the member lacks. */
export function judgeNewerData(newer: readonly NewerData[], nowMs: number): readonly PlanCheck[] {
  if (newer.length === 0) {
    return [];
  }
  const text = explainNewerData(newer, nowMs);
  return [newer.every(({ sign }) => sign === 'copy') ? cautionCheck(text) : doubtCheck('newer-data', text)];
}
