/** Advice for a host with several members while no quorum responds. */

import { compareHostNames } from '../../../base/text/natural-order.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { describeRunner } from '../../../etcd/distributions/runner-name.js';
import { hasNoKeys } from '../../../etcd/identity/choose-side.js';
import { findFailure } from '../../../host/probe-result.js';
import { message, type Text } from '../../../messages/message.js';

import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findVoters, quorumSize } from '../../evidence/cluster/responding-members.js';
import {
  chooseDataSide,
  describeLocalData,
  listDataSides,
} from '../../evidence/data-directories/local-data.js';
import { hasNoWrites } from '../../evidence/data-directories/own-data.js';
import { nameOf } from '../../evidence/host/down-member.js';
import { type LocalDown, listLocalDown } from '../../evidence/host/local-down.js';
import { findLocal, listLocalViews } from '../../evidence/host/own-member.js';
import { nameLocal, nameLocals } from '../../evidence/host/shared-host.js';
import { listStartDoubts } from '../../evidence/start/start-doubt.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { suggestRecover } from '../steps/advised-commands.js';
import { commandsOf, describeFirstChecks, listSafeStartCommands } from '../steps/member-commands.js';

/** One fact for each local member that does not serve: its container, unit or process, and its data. */
export const describeLocalDown = (evidence: ClusterEvidence): readonly string[] =>
  listLocalDown(evidence).map(({ view }) => `${nameLocal(view)}: ${describeLocalState(view)}`);

/** One fact for each local member, sorted by name. */
export const describeLocalMembers = (evidence: ClusterEvidence): readonly string[] =>
  listLocalViews(evidence)
    .map((view) => `${nameLocal(view)}: ${describeLocalState(view)}`)
    .toSorted(compareHostNames);

/** For example `revision 21; the container app-etcd1-1 is stopped`. */
export function describeLocalState(view: ClusterEvidence): string {
  const { etcd, stored } = findLocal(view) ?? {};
  return [describeLocalRevision(view) ?? findFailure(stored), etcd && describeRunner(etcd)]
    .filter(Boolean)
    .join('; ');
}

function describeLocalRevision(view: ClusterEvidence): string | undefined {
  const data = describeLocalData(view);
  if (data === undefined) {
    return findLocal(view)?.stored?.known ? 'no data' : undefined;
  }
  if (hasNoKeys(data)) {
    return 'no keys';
  }
  const revision =
    data.revision === undefined ? 'unknown revision' : `revision ${formatNumber(data.revision)}`;
  return data.mayHaveMore ? `${revision}, damaged` : revision;
}

/**
 * True if local members with other data could outvote the data that is to be kept. A start of all members would then
 * overwrite that data, or mix two histories.
 */
export function hasRivalData(evidence: ClusterEvidence): boolean {
  const sides = listDataSides(evidence);
  const kept = chooseDataSide(sides);
  const rivals = sides.filter((side) => side !== kept).flatMap(({ views }) => views);
  return sides.length > 1 && (kept === undefined || rivals.length >= quorumSize(findVoters(evidence).length));
}

/** Lists the local members that can start on their data, the newest data first. */
export function listStartable(evidence: ClusterEvidence): readonly LocalDown[] {
  const kept = chooseDataSide(listDataSides(evidence))?.views.map((view) => view.focus) ?? [];
  const revisionOf = ({ view }: LocalDown): number => describeLocalData(view)?.revision ?? 0;
  return listLocalDown(evidence)
    .filter(
      ({ view, down }) =>
        kept.includes(view.focus) && !down.isRunning && listSafeStartCommands(down).length > 0,
    )
    .toSorted((one, other) => revisionOf(other) - revisionOf(one));
}

/** @param forOthers the advice about the members on other hosts */
export function suggestLocalStarts(evidence: ClusterEvidence, forOthers: Text): Advice {
  if (hasRivalData(evidence)) {
    return suggestRecover(
      'start no member: the members of this host have different data. The recover command shows which data to keep',
    );
  }
  const startable = listStartable(evidence);
  const rest = listLocalDown(evidence).filter(({ view }) =>
    startable.every((each) => each.view.focus !== view.focus),
  );
  const start = buildStep(
    `start ${nameLocals(startable.map(({ view }) => view))} on the existing data`,
    ...startable.flatMap(({ down }) => listSafeStartCommands(down)),
  );
  return joinAdvice(
    startable.flatMap(({ view, down }) => listStartDoubts(view, down)),
    startable.length === 0 ? undefined : start,
    rest.map(describeObstacle),
    forOthers,
    suggestRecover('if the quorum cannot come back, the recover command shows how to recover the cluster'),
  );
}

function describeObstacle({ view, down }: LocalDown): Text {
  const name = nameOf(down);
  if (down.causes.length > 0) {
    return `follow the steps for ${name}`;
  }
  if (down.isRunning) {
    return message`the member ${name} runs, and may be waiting for a quorum. Its log: ${commandsOf(view).log}`;
  }
  return down.data === 'empty' || hasNoWrites(view)
    ? `do not start ${name} without its data: it could bootstrap an empty cluster. Join it again once the others have a quorum`
    : message`leave ${name} stopped, and ${describeFirstChecks(view)}`;
}
