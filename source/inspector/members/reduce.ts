import { cacheLast } from '../../base/cache-last.js';
import type { ConnectionState } from '../../etcd/client/api.js';
import type { ForeignCluster } from '../../etcd/identity/foreign-cluster.js';
import type { Gap } from '../../host/probe-budget.js';
import { findValue } from '../../host/probe-result.js';
import type {
  ClusterEvidence,
  ClusterHistory,
  DataCheck,
  HistoryBreak,
  LeaderChange,
  MemberEvidence,
  QuorumRead,
} from '../../triage/evidence/cluster/evidence.js';
import { isRunning, isUnprobed, stateOf } from '../../triage/evidence/cluster/member-state.js';
import { findLeader, labelOf, listStatuses } from '../../triage/evidence/cluster/responding-members.js';
import { findLocal, hasFailedStart } from '../../triage/evidence/host/own-member.js';
import { nameStore } from '../../triage/evidence/sql-store/store.js';
import type { Judge } from '../../triage/judge.js';
import type { Finding } from '../../triage/result/finding.js';
import type { RecentPast } from '../../triage/result/recent/recent-past.js';
import { countFindings, worstSeverity } from '../../triage/result/severity.js';
import { followRow, moveInList } from '../components/list-cursor.js';
import type { Intent, MemberAction } from '../state/intent.js';
import type { SessionEvent, SessionFacts, ShownFile } from '../state/session.js';
import { type Reduce, type Step, step } from '../state/step.js';
import { type ClusterSummary, revisionRates, unknownCluster } from '../state/summary.js';
import {
  adviseOwnMembers,
  isDisturbed,
  type OwnEffect,
  type OwnEvent,
  type OwnState,
  reduceOwn,
  watchDrill,
} from './own-cluster.js';

export interface MembersState {
  /** The latest evidence and the previous evidence, to mark what changed. */
  readonly evidence: ClusterEvidence | undefined;
  readonly previous: ClusterEvidence | undefined;
  readonly judge: Judge | undefined;
  readonly findings: readonly Finding[];
  readonly gaps: readonly Gap[];
  readonly ignoredFindings: readonly string[];
  readonly recent?: RecentPast;
  readonly lastBreak?: HistoryBreak;
  /** Another cluster that responds at the session's endpoints. */
  readonly foreign?: ForeignCluster | undefined;
  readonly isProbing: boolean;
  /** Wall time at which the next probe is due. */
  readonly nextProbeMs: number;
  /** Number of probes in a row that got no response. */
  readonly failedProbes: number;
  /** Wall time of the last probe that got a response. */
  readonly respondedAtMs: number | undefined;
  /** Wall time of the last probe that found a change. */
  readonly lastChangeMs: number;
  /** The last linearizable read, while the cluster is healthy and its next probe may be skipped. */
  readonly steadyRead?: QuorumRead | undefined;
  /** Index of the selected member. */
  readonly cursor: number;
  /** The selected member, if the evidence no longer has it. */
  readonly gone?: MemberEvidence | undefined;
  readonly showsDetails: boolean;
  /** While the pane has the focus, its graphs are live. */
  readonly hasFocus: boolean;
  /** The id of the member that an action of this session made the leader. */
  readonly ownLeader: bigint | undefined;
  /**
   * True if the next probe reads all certificates again, because the operator asked for it or the connection
   * is new.
   */
  readonly wantsCertificates: boolean;
  /** Set if a file is shown. Its server is not judged as a cluster. */
  readonly file: ShownFile | undefined;
  readonly isPast: boolean;
  /** Set if this program has started the members, and so can stop them. */
  readonly own: OwnState | undefined;
}

export type MembersEvent =
  | SessionEvent
  | Extract<
      Intent,
      { type: 'refresh-members' | 'leader-moved' | 'select-member' | 'data-compared' | 'past-judged' }
    >
  | {
      readonly type: 'probed';
      readonly judge: Judge;
      readonly evidence: ClusterEvidence;
      readonly gaps: readonly Gap[];
      readonly nowMs: number;
    }
  /** A linearizable read has replaced the probe. */
  | { readonly type: 'cluster-steady'; readonly read: QuorumRead; readonly nowMs: number }
  /** The members of the first probe, `of`, with their metrics. */
  | {
      readonly type: 'metrics-read';
      readonly of: ClusterEvidence['members'];
      readonly members: ClusterEvidence['members'];
    }
  | { readonly type: 'stores-read'; readonly stores: ClusterEvidence['stores'] }
  | { readonly type: 'cursor-moved'; readonly by: number }
  | { readonly type: 'cursor-placed'; readonly cursor: number }
  | { readonly type: 'details-toggled' }
  | { readonly type: 'focus-changed'; readonly hasFocus: boolean }
  | { readonly type: 'change-chosen'; readonly change: MemberAction }
  | OwnEvent;

export type MembersEffect = ProbeEffect | OwnEffect;

/** Collects evidence once, and cancels a probe that still runs. `previous` carries the history on. */
export interface ProbeEffect {
  readonly type: 'probe';
  readonly previous: ClusterEvidence | undefined;
  /**
   * True to read certificates again, from files and from members, even if they were read a short time ago.
   */
  readonly rereadsCertificates: boolean;
  /** True to read the metrics as often as the graphs need them. */
  readonly isLive: boolean;
  /** Set if the probe may be skipped, provided that a linearizable read shows new writes in the term of this read. */
  readonly steadyRead?: QuorumRead | undefined;
}

export const initialMembers: MembersState = {
  evidence: undefined,
  previous: undefined,
  judge: undefined,
  findings: [],
  gaps: [],
  ignoredFindings: [],
  isProbing: false,
  nextProbeMs: 0,
  failedProbes: 0,
  respondedAtMs: undefined,
  lastChangeMs: 0,
  cursor: 0,
  showsDetails: false,
  hasFocus: false,
  ownLeader: undefined,
  wantsCertificates: false,
  file: undefined,
  isPast: false,
  own: undefined,
};

type MembersStep = Step<MembersState, MembersEffect>;

/** The time from the end of a probe to the next probe. It is longer when nothing changed for a while. */
const refreshMs = 2_000;
/** The members on this host are cheap to ask, and an election among them is over soon. */
const ownRefreshMs = 1_000;
const quietRefreshMs = 5_000;
const quietAfterMs = 20_000;
/** A steady cluster gets a whole probe this often. With the probe's timeouts, a dead follower shows within 10 s. */
const steadyRefreshMs = 6_000;
const refreshMaxMs = 30_000;
/** Probes end between two full seconds. Without this slack the next probe would be a second late. */
const slackMs = 500;

export const reduceMembers: Reduce<MembersState, MembersEvent, MembersEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started':
      return beginSession(state, event.facts);
    case 'leader-moved':
      return step({ ...state, ownLeader: event.to });
    case 'refresh-members':
      return probeNow({ ...state, wantsCertificates: true });
    case 'history-reset':
      return probeNow({
        ...state,
        wantsCertificates: true,
        ...(event.discontinuity.kind === 'broken' && {
          lastBreak: { ...event.discontinuity, atMs: event.nowMs },
        }),
      });
    case 'connection-changed':
      return followConnection(state, event.state);
    case 'second-passed':
      return event.nowMs >= state.nextProbeMs
        ? probeNow(state, findSteadyRead(state, event.nowMs))
        : step(state);
    case 'file-changed':
      return step({ ...state, file: event.file });
    case 'moment-chosen':
      return step({ ...state, isPast: event.moment !== undefined });
    case 'probed':
      return applyProbe(
        { ...state, gaps: event.gaps, judge: event.judge },
        markBreak(
          keepDataCheck(markOwnLeaderChange(event.evidence, state), state.evidence?.dataCheck),
          state,
        ),
        event.nowMs,
      );
    case 'cluster-steady':
      return skipProbe(state, event.read, event.nowMs);
    case 'data-compared':
      return refineEvidence(state, { dataCheck: event.dataCheck });
    case 'past-judged':
      return step({ ...state, recent: event.past });
    case 'stores-read':
      return refineEvidence(state, { stores: event.stores });
    case 'metrics-read':
      return state.evidence?.members === event.of && state.file === undefined
        ? refineEvidence(state, { members: event.members })
        : step(state);
    case 'select-member': {
      const index = state.evidence?.members.findIndex(({ id }) => id === event.id) ?? -1;
      return step(index < 0 ? state : { ...state, cursor: index, gone: undefined });
    }
    case 'cursor-moved':
      return step({ ...state, ...moveInList(state, event.by, state.evidence?.members.length ?? 0) });
    case 'cursor-placed':
      return step({ ...state, cursor: event.cursor, gone: undefined });
    case 'details-toggled':
      return step({ ...state, showsDetails: !state.showsDetails });
    case 'focus-changed':
      return step({ ...state, hasFocus: event.hasFocus });
    case 'change-chosen':
      return step(
        state,
        [],
        [{ type: 'change-member', change: event.change, id: findSelectedMember(state)?.id }],
      );
    default: {
      if (state.own === undefined) {
        return step(state);
      }
      const next = reduceOwn(state.own, event, state.evidence, state.cursor);
      return step({ ...state, own: next.state }, next.effects, next.intents);
    }
  }
};

function beginSession(
  state: MembersState,
  { file, ownCluster, ignoredFindings = [] }: SessionFacts,
): MembersStep {
  const own = ownCluster && {
    ...ownCluster,
    dialog: undefined,
    drill: undefined,
    changedMs: Number.NEGATIVE_INFINITY,
  };
  const probing = probeNow({ ...state, file, own, ignoredFindings });
  const follow: readonly MembersEffect[] = own === undefined ? [] : [{ type: 'follow-processes' }];
  return step(probing.state, [...probing.effects, ...follow]);
}

function followConnection(state: MembersState, { kind, foreign }: ConnectionState): MembersStep {
  const judged: MembersStep =
    (foreign ?? state.foreign) === undefined ? step(state) : refineEvidence({ ...state, foreign }, {});
  return kind === 'ready' ? { ...probeNewConnection(judged.state), intents: judged.intents } : judged;
}

/**
 * Returns the cluster that has taken the place of the session's cluster. While the session still reads from members with a
 * leader, the other cluster is only one of their problems.
 */
export function findReplacingCluster({
  foreign,
  evidence,
}: Pick<MembersState, 'foreign' | 'evidence'>): ForeignCluster | undefined {
  if (foreign === undefined || evidence === undefined) {
    return undefined;
  }
  const hasLeader = listStatuses(evidence).some(({ leader }) => leader !== undefined);
  return foreign.isAlone || !hasLeader ? foreign : undefined;
}

/** Replaces a probe of the outage, because the examination of a stopped member can take minutes. */
function probeNewConnection(state: MembersState): MembersStep {
  const isProbing = state.isProbing && state.failedProbes === 0;
  return probeNow({ ...state, isProbing, failedProbes: 0, wantsCertificates: true });
}

/** Starts a probe. If a probe is running, the next probe follows at the next full second. */
function probeNow(state: MembersState, steadyRead?: QuorumRead): MembersStep {
  if (state.isProbing) {
    return step({ ...state, nextProbeMs: 0 });
  }
  const { evidence: previous, wantsCertificates: rereadsCertificates } = state;
  const probing = {
    ...state,
    isProbing: true,
    nextProbeMs: Number.POSITIVE_INFINITY,
    wantsCertificates: false,
  };
  return step(probing, [
    { type: 'probe', previous, rereadsCertificates, isLive: showsGraphs(state), steadyRead },
  ]);
}

/** Returns undefined if the probe that is due must run. */
function findSteadyRead(state: MembersState, nowMs: number): QuorumRead | undefined {
  const { evidence, findings, gaps, own, nextProbeMs, steadyRead } = state;
  const ageMs = nowMs - (evidence?.probedAtMs ?? -Infinity);
  // A negative age means that the clock was set back.
  const isRecent = ageMs >= 0 && ageMs < steadyRefreshMs - slackMs;
  const isWanted = nextProbeMs === 0 || own !== undefined || showsGraphs(state);
  const isHealthy = gaps.length === 0 && worstSeverity(findings) === 'ok';
  return isRecent && isHealthy && !isWanted ? steadyRead : undefined;
}

function skipProbe(state: MembersState, steadyRead: QuorumRead, nowMs: number): MembersStep {
  const nextProbeMs = state.nextProbeMs === 0 ? 0 : nowMs + refreshMs - slackMs;
  const next = { ...state, isProbing: false, nextProbeMs, steadyRead, lastChangeMs: nowMs };
  return step(next, [], [{ type: 'probe-skipped' }]);
}

const showsGraphs = ({ hasFocus, file, evidence }: MembersState): boolean =>
  hasFocus && file === undefined && evidence?.sqlStore === undefined && evidence?.isProxied !== true;

/** Adds a new break to the evidence. Earlier revisions, terms and sizes cannot be compared with later ones. */
function markBreak(evidence: ClusterEvidence, { lastBreak }: MembersState): ClusterEvidence {
  if (lastBreak === undefined || lastBreak === evidence.history.lastBreak) {
    return evidence;
  }
  const { dataCheck: _, history, ...kept } = evidence;
  return {
    ...kept,
    history: { ...history, lastBreak, leader: undefined, leaderChanges: [], samples: [], sizes: [] },
  };
}

/** Marks a change of leader that this session made, in the first evidence that shows it. */
function markOwnLeaderChange(evidence: ClusterEvidence, { ownLeader, own }: MembersState): ClusterEvidence {
  const { history } = evidence;
  const last = history.leaderChanges.at(-1);
  if (last === undefined || last.atMs !== evidence.probedAtMs) {
    return evidence;
  }
  if (last.to !== ownLeader && !isDisturbed(own, last.atMs)) {
    return evidence;
  }
  const leaderChanges = [...history.leaderChanges.slice(0, -1), { ...last, isOwn: true }];
  return { ...evidence, history: { ...history, leaderChanges } };
}

function judgeEvidence(
  { judge, file, own, ignoredFindings, gaps, foreign }: MembersState,
  probed: ClusterEvidence,
): Extract<Intent, { type: 'cluster-judged' }> {
  const replacedBy = findReplacingCluster({ foreign, evidence: probed });
  const evidence = replacedBy === undefined ? probed : { ...probed, replacedBy };
  const judgement =
    judge === undefined || file !== undefined
      ? { findings: [], chain: [] }
      : judge.buildEtcdJudgement(evidence, ignoredFindings, (findings) => adviseOwnMembers(findings, own));
  return { type: 'cluster-judged', judge, evidence, ...judgement, gaps };
}

function applyProbe(state: MembersState, evidence: ClusterEvidence, nowMs: number): MembersStep {
  const isSilent = listStatuses(evidence).length === 0 && !isShutOut(evidence);
  const failedProbes = isSilent ? state.failedProbes + 1 : 0;
  const asked = state.nextProbeMs === 0;
  const lastChangeMs = isUnchanged(evidence, state.evidence) ? state.lastChangeMs : nowMs;
  const busyRefreshMs = state.own === undefined ? refreshMs : ownRefreshMs;
  const isQuiet = nowMs - lastChangeMs >= quietAfterMs && !showsGraphs(state);
  const everyMs = isQuiet ? quietRefreshMs : busyRefreshMs;
  // The checks of this host run in the background, and only a later probe brings their results.
  const awaitsHost =
    evidence.host?.isSource === true && findLocal(evidence)?.checks === undefined && failedProbes <= 2;
  // The graphs get their samples from the probes, and are needed most while the members are slow.
  const backoff = awaitsHost || showsGraphs(state) ? 1 : 2 ** Math.min(failedProbes, 10);
  const delayMs = Math.min(refreshMaxMs, everyMs * backoff) - slackMs;
  const judged = judgeEvidence(state, evidence);
  const next: MembersState = {
    ...state,
    evidence,
    previous: state.evidence,
    findings: judged.findings,
    isProbing: false,
    nextProbeMs: asked ? 0 : nowMs + delayMs,
    failedProbes,
    respondedAtMs: isSilent ? state.respondedAtMs : evidence.probedAtMs,
    lastChangeMs,
    steadyRead: isQuiet ? undefined : findValue(evidence.quorumRead),
    own: state.own && watchDrill(state.own, evidence),
  };
  const notices =
    state.evidence === undefined
      ? chooseFirstScreen(evidence)
      : noticesOf(evidence, state.evidence.history, state);
  const shown = judged.evidence.replacedBy === undefined ? notices : [];
  return step({ ...next, ...followMember(state, evidence) }, [], [judged, ...shown]);
}

/** A probe may take this much longer than the probe before it, whose time counts up to `slowProbeMs`. */
const graceMs = 5_000;
const slowProbeMs = 15_000;

/** Returns the wall time of the last probe if the next probe is overdue, or the connection has been lost since. */
export function findOverdueProbe(
  { evidence, failedProbes }: MembersState,
  nowMs: number,
  downSinceMs: number | undefined,
): number | undefined {
  if (evidence === undefined) {
    return undefined;
  }
  const { probedAtMs, durationMs } = evidence;
  const pauseMs = failedProbes === 0 ? steadyRefreshMs : refreshMaxMs;
  const isLate = nowMs - probedAtMs > 2 * Math.min(durationMs, slowProbeMs) + pauseMs + graceMs;
  const isCut = failedProbes === 0 && probedAtMs <= (downSinceMs ?? -Infinity);
  return isLate || isCut ? probedAtMs : undefined;
}

/** The first screen is the triage if this host's member does not serve. */
const chooseFirstScreen = (evidence: ClusterEvidence): readonly Intent[] =>
  hasFailedStart(evidence) ? [{ type: 'focus', pane: 'triage', isUnasked: true }] : [];

function refineEvidence(state: MembersState, more: Partial<ClusterEvidence>): MembersStep {
  if (state.evidence === undefined) {
    return step(state);
  }
  const evidence = { ...state.evidence, ...more };
  const judged = judgeEvidence(state, evidence);
  return step({ ...state, evidence, findings: judged.findings }, [], [judged]);
}

/** Keeps the comparison of all data until one of its members is replaced. */
function keepDataCheck(evidence: ClusterEvidence, dataCheck: DataCheck | undefined): ClusterEvidence {
  const ids = new Set(evidence.members.map(({ id }) => id));
  return dataCheck?.members.every(({ id }) => ids.has(id)) === true ? { ...evidence, dataCheck } : evidence;
}

/**
 * True if all members respond as before and nothing was written. While a member is silent this is false, so
 * that its return is noticed soon.
 */
function isUnchanged(evidence: ClusterEvidence, before: ClusterEvidence | undefined): boolean {
  const now = summarizeStatuses(evidence);
  return now !== undefined && before !== undefined && now === summarizeStatuses(before);
}

/** True if the members refuse our requests. They may be healthy, and a refusal costs them little. */
function isShutOut({ members }: ClusterEvidence): boolean {
  return members.every(isUnprobed);
}

/**
 * Summarizes each member's leader, term and revision, or its refusal to respond; undefined unless every member
 * responds.
 */
function summarizeStatuses({ members }: ClusterEvidence): string | undefined {
  const signs = members.map((member) => {
    const { status } = member;
    if (!status.known) {
      return isUnprobed(member) ? stateOf(member) : undefined;
    }
    return [status.value.memberId, status.value.leader, status.value.term, status.value.revision].join(' ');
  });
  return signs.includes(undefined) ? undefined : signs.join();
}

/** Undefined if the selected member is gone. */
export const findSelectedMember = ({ evidence, cursor, gone }: MembersState): MemberEvidence | undefined =>
  gone === undefined ? evidence?.members[cursor] : undefined;

/** A row without an id is only an endpoint, which gives way to the members once they are known. */
function followMember(
  state: MembersState,
  { members }: ClusterEvidence,
): Pick<MembersState, 'cursor' | 'gone'> {
  const selected = state.gone ?? findSelectedMember(state);
  return followRow(selected?.id === undefined ? undefined : selected, state.cursor, members, ({ id }) => id);
}

/** Returns notices about changes that the operator should not miss in any pane. */
function noticesOf(
  evidence: ClusterEvidence,
  before: ClusterHistory,
  { ownLeader, own }: MembersState,
): readonly Intent[] {
  const { history } = evidence;
  const moved = history.leader !== before.leader ? history.leaderChanges.at(-1) : undefined;
  const leader: readonly Intent[] =
    moved === undefined || own?.isDrillJustOver === true
      ? []
      : [describeNewLeader(evidence, moved, ownLeader)];
  const members = history.memberChanges
    .filter(({ atMs }) => atMs === evidence.probedAtMs && !isDisturbed(own, atMs))
    .map(({ name, what }): Intent => {
      const lost = what === 'lost' || what === 'strayed';
      return {
        type: 'notify',
        tone: lost ? 'critical' : 'ok',
        text: `${name} ${changeTexts[what]}`,
        isFinding: lost,
      };
    });
  return [...leader, ...members];
}

/** A change that an action of this session made is no sign of trouble. */
function describeNewLeader(
  evidence: ClusterEvidence,
  { to, isOwn }: LeaderChange,
  ownLeader: bigint | undefined,
): Intent {
  const name = labelOf(evidence, to);
  return isOwn === true && to === ownLeader
    ? { type: 'notify', tone: 'ok', text: `${name} is the leader now, as planned` }
    : { type: 'notify', tone: isOwn === true ? 'ok' : 'warning', text: `${name} was elected leader` };
}

const changeTexts = {
  lost: 'no longer responds',
  strayed: 'now belongs to another cluster',
  back: 'responds again',
  added: 'joined the cluster',
  started: 'responds for the first time',
  removed: 'left the cluster',
} as const;

/** Summarizes the cluster for the top line of the screen. */
export const summarizeMembers = cacheLast(({ evidence, findings, foreign }: MembersState): ClusterSummary => {
  if (evidence === undefined) {
    return unknownCluster;
  }
  if (findReplacingCluster({ foreign, evidence }) !== undefined) {
    return { ...unknownCluster, health: 'critical', reason: 'another cluster responds' };
  }
  const statuses = listStatuses(evidence);
  const leader = findLeader(statuses);
  const health = worstSeverity(findings);
  const shutOut = isShutOut(evidence);
  return {
    health,
    storeName: nameStore(evidence),
    ...(shutOut ? { reason: 'permission denied, see Triage' } : reasonOf(findings, health)),
    membersResponding:
      shutOut || evidence.isProxied === true || evidence.sqlStore !== undefined
        ? undefined
        : evidence.members.filter(isRunning).length,
    membersAll: evidence.members.length,
    leaderName: leader === undefined ? undefined : labelOf(evidence, leader.id),
    term: leader?.term,
    revision: statuses.length === 0 ? undefined : Math.max(...statuses.map(({ revision }) => revision)),
    revisionRates: revisionRates(evidence.history),
    clusterId: evidence.clusterId,
  };
});

/** Returns the title of the first finding of a severity, and how many others have the same. */
function reasonOf(
  findings: readonly Finding[],
  severity: Finding['severity'],
): Pick<ClusterSummary, 'reason' | 'shortReason' | 'otherReasons'> {
  if (severity === 'ok') {
    const { ignored } = countFindings(findings);
    return ignored > 0 ? { reason: `healthy, ${ignored} ignored` } : {};
  }
  const [first, ...others] = findings.filter((finding) => finding.severity === severity);
  if (first === undefined) {
    return {};
  }
  const reason = severity === 'unknown' ? `${first.title} not known` : first.title;
  return { reason, shortReason: first.titleParts?.statement, otherReasons: others.length };
}
