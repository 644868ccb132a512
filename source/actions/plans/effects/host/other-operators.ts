import { listOperatorProcesses } from '../../../../host/operator-processes.js';
import { findValue } from '../../../../host/probe-result.js';
import { explainUnreadData } from '../../../../triage/evidence/start/start-doubt.js';
import { surveyData } from '../../../../triage/probe-host.js';
import type { PlanCheck } from '../../plan.js';
import { doubtCheck, unreadCheck } from '../../plan-checks.js';
import type { HostContext } from './context.js';
import { judgeNewerData } from './start.js';

export async function checkOtherOperators(context: HostContext): Promise<readonly PlanCheck[]> {
  const { files, etcd, kubernetes } = context;
  // A data directory that `--data-dir` names has nothing to do with this host's control plane.
  const processes = etcd === undefined && kubernetes === undefined ? [] : await listOperatorProcesses(files);
  return [
    ...processes.map(({ command, pid }) =>
      doubtCheck(
        'other-operator',
        `somebody else is at work: ${command} runs as process ${pid}. Wait until it has ended`,
      ),
    ),
    ...(await checkNewerData(context)),
  ];
}

/** Any step may let Kubernetes write to data that a colleague is about to replace. A start has this check already. */
async function checkNewerData({ files, etcd, effects, nowMs }: HostContext): Promise<readonly PlanCheck[]> {
  const concernsData = effects.some(({ kind }) =>
    ['starts-member', 'starts-on-data', 'replaces-data'].includes(kind),
  );
  if (etcd?.dataDirectory === undefined || concernsData) {
    return [];
  }
  const newer = findValue(await surveyData(files, etcd))?.newer;
  if (newer === undefined) {
    return [unreadCheck('unread-data', explainUnreadData(etcd.dataDirectory))];
  }
  return judgeNewerData(newer, nowMs);
}
