import { fit, fitMiddle, fitRight } from '../../../../base/text/cells.js';
import { byteSize, formatCount, formatNumber, shortDuration } from '../../../../base/text/quantities.js';
import type { Row } from '../../../../base/text/row.js';
import { span } from '../../../../base/text/rows.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { severitySign } from '../../../../base/text/severity-sign.js';
import { findFailure } from '../../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../triage/evidence/cluster/evidence.js';
import { isLost, isRunning } from '../../../../triage/evidence/cluster/member-state.js';
import {
  describeResponding,
  findLeader,
  findRespondingMembers,
  findVoters,
  listStatuses,
  memberLabel,
  newestRevision,
  quorumSize,
} from '../../../../triage/evidence/cluster/responding-members.js';
import { memberSeverity } from '../../../../triage/result/member-severity.js';
import { isProblem, severityOrder } from '../../../../triage/result/severity.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { columnWidth } from '../../../components/table.js';
import type { ShownFile } from '../../../state/session.js';
import type { OverviewState } from '../../state.js';
import { graphRows } from '../graph.js';
import { linkToMember } from '../links.js';
import { type Item, type Statement, type Tile, textItem, unknownTile } from '../tile.js';

export function membersTile(state: OverviewState, room: ScreenRoom): Tile {
  const { evidence, file } = state;
  const tile = { name: 'Members', link: linkToMember() };
  const explain = (text: string, reason: string) =>
    unknownTile(tile, text, textItem(reason, tile.link, room));
  if (file !== undefined || evidence === undefined) {
    return file === undefined
      ? unknownTile(tile, 'checking')
      : explain('not contacted', describeStored(file));
  }
  if (evidence.sqlStore !== undefined) {
    return explain('none', `${evidence.sqlStore.name} keeps its keys in a database, and has no members`);
  }
  const responding = findRespondingMembers(evidence);
  if (evidence.isProxied === true && responding.length > 0) {
    return explain('hidden by a gRPC proxy', 'name their own URLs with --endpoints');
  }
  const versions = new Set(responding.map(({ status }) => safeText(status.version)));
  return {
    ...tile,
    summary: summarizeMembers(evidence, state),
    note: versions.size === 0 ? undefined : `etcd ${[...versions].join(', ')}`,
    items: [
      ...memberItems(evidence, state, room),
      ...raftItems(evidence, room.rows - evidence.members.length),
    ],
  };
}

/** Fills a spare row with the state of Raft. */
function raftItems(evidence: ClusterEvidence, rows: number): readonly Item[] {
  const leader = findLeader(listStatuses(evidence));
  if (rows < 2 || leader === undefined || !evidence.membership.known) {
    return [];
  }
  const quorum = quorumSize(findVoters(evidence).length);
  const text = `quorum is ${quorum} · term ${formatNumber(leader.term)} · rev ${formatNumber(newestRevision(evidence))}`;
  return [{ key: 'raft', rows: [[], [span(text, 'dim')]], cursorRow: 1, link: linkToMember(leader.id) }];
}

function describeStored({ members }: ShownFile): string {
  const names = members.map(({ name }) => safeText(name)).join(', ');
  return members.length === 0 ? 'none found in the file' : `listed in the file: ${names}`;
}

function summarizeMembers(evidence: ClusterEvidence, { findings }: OverviewState): Required<Statement> {
  const { members, membership, knownFrom } = evidence;
  const statuses = findRespondingMembers(evidence).map(({ status }) => status);
  const isSilent = members.some(isLost);
  if (statuses.length === 0 && !isSilent) {
    return { severity: 'unknown', text: 'unknown: none could be asked' };
  }
  const count =
    membership.known || knownFrom.length > 0 ? `${members.length}` : formatCount(members.length, 'endpoint');
  const responding = describeResponding(evidence, count);
  const leader = findLeader(statuses);
  if (leader === undefined) {
    return { severity: 'critical', text: statuses.length === 0 ? responding : `no leader, ${responding}` };
  }
  const severity = isSilent ? 'warning' : members.every(isRunning) ? 'ok' : 'unknown';
  const unhealthy = members.filter((member) => isProblem(memberSeverity(member, findings))).length;
  return severity === 'ok' && unhealthy > 0
    ? { severity: 'warning', text: `${unhealthy} of ${count} unhealthy` }
    : { severity, text: responding };
}

/** The cells of the sign and the size. */
const statusWidth = 11;
/** A narrower tile names no followers. */
const followerColumnsMin = 56;
const fsyncWidth = 13;

function memberItems(
  evidence: ClusterEvidence,
  { findings }: OverviewState,
  room: ScreenRoom,
): readonly Item[] {
  const { members } = evidence;
  const hasLearner = members.some(({ isLearner }) => isLearner);
  const roleWidth = (hasLearner || room.columns >= followerColumnsMin ? 'follower' : 'leader').length;
  const free = room.columns - statusWidth - roleWidth;
  const nameWidth = columnWidth(members.map(memberLabel), 2, Math.min(24, free));
  const rank = (member: MemberEvidence): number =>
    members.length > room.rows ? severityOrder.indexOf(memberSeverity(member, findings)) : 0;
  return members
    .toSorted((a, b) => rank(a) - rank(b))
    .map((member) => {
      const { text, tone } = severitySign(memberSeverity(member, findings));
      const row = [
        span(`${text} `, tone),
        span(`${fitMiddle(memberLabel(member), nameWidth)} `, 'plain', true),
        ...statusRow(member, roleWidth),
        ...fsyncRow(member, free - nameWidth),
      ];
      return {
        key: `member ${member.id ?? members.indexOf(member)}`,
        rows: [row],
        subject: { member: members.indexOf(member) },
        link: linkToMember(member.id),
      };
    });
}

function statusRow({ status, isLearner }: MemberEvidence, roleWidth: number): Row {
  if (!status.known) {
    return [span(findFailure(status) ?? '')];
  }
  const { leader, memberId, dbSize } = status.value;
  const role = leader === memberId ? 'leader' : isLearner ? 'learner' : 'follower';
  return [
    span(fit(role.length > roleWidth ? '' : role, roleWidth), role === 'leader' ? 'accent' : 'dim'),
    span(fitRight(byteSize(dbSize), 8)),
  ];
}

function fsyncRow(member: MemberEvidence, width: number): Row {
  const nowMs = member.loadSamples?.at(-1)?.figures?.fsyncMs;
  if (nowMs === undefined || !member.status.known || width < fsyncWidth) {
    return [];
  }
  const figure = [span(' fsync', 'dim'), span(fitRight(nowMs === 0 ? 'idle' : shortDuration(nowMs), 7))];
  const columns = width - fsyncWidth - 2;
  const values = (member.loadSamples ?? [])
    .slice(-width)
    .map(({ figures }) => figures?.fsyncMs ?? Number.NaN);
  return columns < 3
    ? figure
    : [span(' '), ...figure, span(' '), ...graphRows(values, 10, { columns, rows: 1 }).flat()];
}
