/** Keeps a member from starting next to local members whose data has another history, even if their ids are equal. */

import { message } from '../../../../messages/message.js';
import { onExamined } from '../../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../../../triage/evidence/cluster/evidence.js';
import { hasQuorum } from '../../../../triage/evidence/cluster/quorum.js';
import { findVoters, quorumSize } from '../../../../triage/evidence/cluster/responding-members.js';
import {
  chooseDataSide,
  describeLocalData,
  listDataSides,
} from '../../../../triage/evidence/data-directories/local-data.js';
import { describeData, findDownMember } from '../../../../triage/evidence/host/down-member.js';
import { findLocal, hasSeveralLocal } from '../../../../triage/evidence/host/own-member.js';
import { nameLocals } from '../../../../triage/evidence/host/shared-host.js';
import { isActive } from '../../data-users.js';
import type { PlanCheck } from '../../plan.js';
import { failCheck } from '../../plan-checks.js';
import type { HostContext } from './context.js';

function mayRun(view: ClusterEvidence): boolean {
  const etcd = findLocal(view)?.etcd;
  return findDownMember(view)?.isRunning !== false || (etcd !== undefined && isActive(etcd));
}

/** Returns a clause that follows "because", if this host's member must not start. */
export function explainOtherHistory(view: ClusterEvidence): string | undefined {
  const down = findDownMember(view);
  if (down === undefined || !(hasSeveralLocal(view) || down.etcd.container)) {
    return undefined;
  }
  if (down.data === 'ahead' || down.data === 'other-cluster') {
    return describeData(view, down);
  }
  const sides = listDataSides(view);
  const own = sides.find(({ views }) => views.some((each) => findLocal(each) === findLocal(view)));
  // A member without data has no history. A quorum accepts the member's data, or replaces it with the leader's data.
  if (own === undefined || hasQuorum(view)) {
    return undefined;
  }
  const others = sides.filter((side) => side !== own);
  const running = others.flatMap(({ views }) => views.filter(mayRun));
  if (running.length > 0) {
    return `${nameLocals(running)} ${running.length === 1 ? 'runs' : 'run'} on data with another history`;
  }
  const describeRivals = (views: readonly ClusterEvidence[]) =>
    `the data of ${nameLocals(views)} has another history`;
  // All other histories are stopped. The member may start only if its data is proven to be the data to keep.
  if (chooseDataSide(sides) !== own) {
    return describeRivals(others.flatMap(({ views }) => views));
  }
  // Members with the same ids accept each other's messages, so a quorum of twins could later mix both histories.
  const clusterId = describeLocalData(view)?.clusterId;
  const twins = others.find(
    ({ newest, views }) =>
      describeLocalData(newest)?.clusterId === clusterId &&
      views.length >= quorumSize(findVoters(view).length),
  );
  return twins && describeRivals(twins.views);
}

export function checkHistory({ cluster, effects }: HostContext): readonly PlanCheck[] {
  // The member's present history does not matter if the plan replaces its data.
  if (cluster === undefined || effects.some(({ kind }) => kind === 'replaces-data')) {
    return [];
  }
  const reason = explainOtherHistory(cluster);
  if (reason === undefined) {
    return [];
  }
  return [
    failCheck(
      message`the member must not start, because ${reason}: compare the data with ${onExamined('recover')}`,
    ),
  ];
}
