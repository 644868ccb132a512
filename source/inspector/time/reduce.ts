// Time travel: which revision belongs to which time, and the past revision that all panes show.

import type { LogProgress } from '../../../node-core/offline/history/log-history.js';
import { formatNumber } from '../../base/text/quantities.js';
import { describeCandidates } from '../../keyspace/history/describe-candidates.js';
import type { Candidates, LoggedMoment, Moment } from '../../keyspace/history/moment.js';
import { parseMoment, type RequestedMoment } from '../../keyspace/history/parse-moment.js';
import { addSample, type RevisionClock } from '../../keyspace/history/revision-clock.js';
import { logLimits } from '../../keyspace/watch/log-limits.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../triage/evidence/cluster/responding-members.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent } from '../state/session.js';
import { type Reduce, type Step, step } from '../state/step.js';
import { type BarEvent, openBar, reduceBar, type TimeBar } from './bar.js';

export interface TimeState {
  readonly moment: Moment | undefined;
  /** Set once a part of the moment has come from the write-ahead log. */
  readonly logged: LoggedMoment | undefined;
  /** Set while the write-ahead log is being read. */
  readonly logProgress: LogProgress | undefined;
  /** The last warning about a backup. The notice of a moment would cover it at once, and so repeats it. */
  readonly logWarning?: string;
  readonly clock: RevisionClock;
  /** Wall time of the last break of the history. The clock takes no sample from an earlier probe. */
  readonly brokenMs?: number;
  /** The oldest revision that can be read; undefined while it is not known. */
  readonly oldest: number | undefined;
  /** The search for a moment: the text that the user typed, and the use for the result. */
  readonly search: { readonly text: string; readonly use: MomentUse } | undefined;
  readonly isConnected: boolean;
  readonly nowMs: number;
  readonly oldestAskedMs: number;
  /** Undefined while the time bar is closed. */
  readonly bar: TimeBar | undefined;
  readonly closedBar: TimeBar | undefined;
}

/** The use of a moment: show all keys at it, or start the change log there. */
export type MomentUse = 'past' | 'log';

export type TimeEvent =
  | SessionEvent
  | BarEvent
  | { readonly type: 'bar-opened'; readonly needsKeys: boolean }
  | { readonly type: 'bar-closed' }
  | { readonly type: 'bar-entered'; readonly text: string; readonly use: MomentUse }
  | Extract<Intent, { type: 'cluster-judged' | 'moment-lost' | 'moment-previewed' }>
  /** `text` is what the user typed. Empty or `now` returns to the present. */
  | { readonly type: 'moment-wanted'; readonly text: string; readonly use: MomentUse }
  | {
      readonly type: 'moment-found';
      readonly moment: Moment;
      /** The newest revision at the time of the search. */
      readonly newest: number;
    }
  | { readonly type: 'candidates-found'; readonly candidates: Candidates; readonly newest: number }
  | {
      readonly type: 'moment-refused';
      readonly reason: string;
      /** The revisions of the write-ahead log, if it begins after the wanted time. */
      readonly reach?: { readonly oldest: number; readonly newest: number };
    }
  | { readonly type: 'moment-logged'; readonly logged: LoggedMoment }
  | { readonly type: 'log-warned'; readonly text: string }
  | { readonly type: 'log-progressed'; readonly progress: LogProgress | undefined }
  /** Undefined if it could not be read. */
  | { readonly type: 'oldest-found'; readonly oldest: number | undefined };

export type TimeEffect =
  | { readonly type: 'read-timeline' }
  | { readonly type: 'stop-timeline' }
  | {
      readonly type: 'find-moment';
      readonly wanted: Exclude<RequestedMoment, { kind: 'now' }>;
      readonly clock: RevisionClock;
      readonly knownOldest: number | undefined;
    }
  /** Ends the search for a moment, and lets the panes read this revision from the write-ahead log. */
  | { readonly type: 'show-revision'; readonly revision: number | undefined }
  /** `known` is the last answer, which is tried first. */
  | { readonly type: 'find-oldest'; readonly known: number | undefined };

export const initialTime: TimeState = {
  moment: undefined,
  logged: undefined,
  logProgress: undefined,
  clock: [],
  oldest: undefined,
  search: undefined,
  isConnected: false,
  nowMs: 0,
  oldestAskedMs: Number.NEGATIVE_INFINITY,
  bar: undefined,
  closedBar: undefined,
};

type TimeStep = Step<TimeState, TimeEffect>;

/**
 * Time between two reads of the oldest revision, in milliseconds. Kubernetes compacts every five minutes, and
 * a check costs one request for one key.
 */
const oldestAgeMs = 60_000;

const createWarning = (text: string): Intent => ({ type: 'notify', tone: 'warning', text });

function askOldest(state: TimeState): TimeStep {
  const asked = { ...state, oldestAskedMs: state.nowMs };
  return step(asked, [{ type: 'find-oldest', known: state.oldest }]);
}

function sampleRevision(state: TimeState, evidence: ClusterEvidence): TimeState {
  const statuses = findRespondingMembers(evidence).map(({ status }) => status);
  const [first, ...others] = statuses;
  if (first === undefined || evidence.probedAtMs < (state.brokenMs ?? 0)) {
    return state;
  }
  const newest = others.reduce((best, each) => (each.revision > best.revision ? each : best), first);
  const sample = { revision: newest.revision, atMs: newest.respondedAtMs };
  return { ...state, clock: addSample(state.clock, sample) };
}

function startMomentSearch(state: TimeState, text: string, use: MomentUse): TimeStep {
  const parsed = parseMoment(text, state.nowMs);
  if (parsed.kind === 'refused') {
    return step(state, [], [createWarning(parsed.reason)]);
  }
  if (parsed.wanted.kind === 'now') {
    if (use === 'log') {
      return step(state, [], [createWarning('The Watch pane already shows all new changes.')]);
    }
    return step({ ...state, search: undefined }, [], [{ type: 'choose-moment', moment: undefined }]);
  }
  return step({ ...state, search: { text, use } }, [
    { type: 'find-moment', wanted: parsed.wanted, clock: state.clock, knownOldest: state.oldest },
  ]);
}

/** Starts the Watch pane at a moment, or as far back as the pane can hold. */
function watchSince({ revision }: Moment, newest: number): readonly Intent[] {
  const oldest = newest - logLimits.entries;
  if (revision >= oldest) {
    return [{ type: 'watch-since', revision, newest }];
  }
  const kept = `The Watch pane keeps ${formatNumber(logLimits.entries)} changes, so it begins at rev ${formatNumber(oldest)}`;
  return [
    { type: 'watch-since', revision: oldest, newest },
    createWarning(
      `${kept}. Run ${renderForCaller(onExamined('watch', '--rev', String(revision)))} to see all of them.`,
    ),
  ];
}

/** The panes show no guessed revision, because a key could be restored from it. */
function applyCandidates(
  state: TimeState,
  { candidates, newest }: Extract<TimeEvent, { type: 'candidates-found' }>,
): TimeStep {
  const { earliest } = candidates;
  const doubt = describeCandidates(candidates);
  return finishMomentSearch(
    state,
    state.search?.use === 'log'
      ? [createWarning(`${doubt}. The changes begin after the earliest.`), ...watchSince(earliest, newest)]
      : [createWarning(`${doubt}. Type :at ${earliest.revision} for the earliest, or press t to choose.`)],
  );
}

function applyRefusal(
  state: TimeState,
  { reason, reach }: Extract<TimeEvent, { type: 'moment-refused' }>,
): TimeStep {
  if (reach === undefined || state.search?.use !== 'log') {
    return finishMomentSearch(state, [createWarning(reason)]);
  }
  return finishMomentSearch(state, [
    createWarning('The WAL has no time that early, so all of it is shown.'),
    ...watchSince({ revision: reach.oldest + 1, time: undefined }, reach.newest),
  ]);
}

/** Ends a search with intents. If the user has chosen a moment meanwhile, the result is dropped. */
function finishMomentSearch(state: TimeState, intents: readonly Intent[]): TimeStep {
  return state.search === undefined ? step(state) : step({ ...state, search: undefined }, [], intents);
}

function leaveLostMoment(state: TimeState, revision: number): TimeStep {
  if (state.moment?.revision !== revision) {
    return step(state);
  }
  const text = `Revision ${formatNumber(revision)} was compacted and cannot be read any more. The current data is shown instead.`;
  const { state: next, effects } = askOldest({ ...state, oldest: undefined });
  return step(next, effects, [{ type: 'choose-moment', moment: undefined }, createWarning(text)]);
}

/** Notices name the source once, and the gaps whenever there are more. */
function showLogged(state: TimeState, logged: LoggedMoment): TimeStep {
  const isFirst = state.logged === undefined;
  if (logged.revision !== state.moment?.revision || !(isFirst || logged.newGaps.length > 0)) {
    return step(state);
  }
  const source = `Compacted in etcd: ${logged.origin?.text ?? 'this comes from the WAL'}.`;
  const warnings = state.logWarning === undefined ? [] : [state.logWarning];
  const text = [...(isFirst ? [source, ...warnings] : []), ...logged.newGaps].join(' ');
  const notice: Intent = {
    type: 'notify',
    tone: logged.hasGaps || warnings.length > 0 ? 'warning' : 'ok',
    text,
  };
  return step({ ...state, logged }, [], logged.hasGaps ? [notice, { type: 'moment-incomplete' }] : [notice]);
}

function refreshOldest(state: TimeState, nowMs: number): TimeStep {
  const next = { ...state, nowMs };
  return state.isConnected && nowMs - state.oldestAskedMs >= oldestAgeMs ? askOldest(next) : step(next);
}

const closeBar = (state: TimeState): TimeStep =>
  step({ ...state, bar: undefined, closedBar: state.bar }, [{ type: 'stop-timeline' }]);

/** A text that is no moment leaves the bar open, so that it can be corrected. */
function enterBar(state: TimeState, text: string, use: MomentUse): TimeStep {
  if (parseMoment(text, state.nowMs).kind === 'refused') {
    return startMomentSearch(state, text, use);
  }
  const closed = closeBar(state);
  const started = startMomentSearch(closed.state, text, use);
  const pane = use === 'log' ? 'watch' : state.bar?.needsKeys === true ? 'keys' : undefined;
  const focus: readonly Intent[] = pane === undefined ? [] : [{ type: 'focus', pane }];
  return step(started.state, [...closed.effects, ...started.effects], [...started.intents, ...focus]);
}

/** After a break, revisions and their times mean something else, so the panes return to the present. */
function readAgain(state: TimeState, isBroken: boolean): TimeStep {
  const bar = state.bar && openBar(state.bar.needsKeys, undefined);
  const asked = askOldest({
    ...state,
    ...(isBroken && { clock: [], brokenMs: state.nowMs }),
    oldest: undefined,
    bar,
    closedBar: undefined,
  });
  const leavesPast = isBroken && (state.moment ?? state.search) !== undefined;
  return step(
    asked.state,
    [...asked.effects, ...(bar === undefined ? [] : [{ type: 'read-timeline' } as const])],
    leavesPast ? [{ type: 'choose-moment', moment: undefined }] : [],
  );
}

export const reduceTime: Reduce<TimeState, TimeEvent, TimeEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started':
      return step({ ...state, nowMs: event.nowMs });
    case 'history-reset':
      return readAgain({ ...state, nowMs: event.nowMs }, event.discontinuity.kind === 'broken');
    case 'connection-changed': {
      const isConnected = event.state.kind === 'ready';
      const next = { ...state, isConnected, nowMs: event.nowMs };
      return isConnected && !state.isConnected ? askOldest(next) : step(next);
    }
    case 'file-changed':
      return step(state);
    case 'second-passed':
      return refreshOldest(state, event.nowMs);
    case 'moment-chosen':
      return step({ ...state, moment: event.moment, logged: undefined, search: undefined }, [
        { type: 'show-revision', revision: event.moment?.revision },
      ]);
    case 'moment-logged':
      return showLogged(state, event.logged);
    case 'moment-previewed':
      return step(state, [], [event]);
    case 'log-warned':
      return step({ ...state, logWarning: event.text }, [], [createWarning(event.text)]);
    case 'log-progressed':
      return step({ ...state, logProgress: event.progress });
    case 'cluster-judged':
      return step(sampleRevision(state, event.evidence));
    case 'moment-wanted':
      return startMomentSearch(state, event.text, event.use);
    case 'moment-found':
      return state.search?.use === 'log'
        ? finishMomentSearch(state, watchSince(event.moment, event.newest))
        : finishMomentSearch(state, [{ type: 'choose-moment', moment: event.moment }]);
    case 'candidates-found':
      return applyCandidates(state, event);
    case 'moment-refused':
      return applyRefusal(state, event);
    case 'moment-lost':
      return leaveLostMoment(state, event.revision);
    case 'bar-opened':
      return step({ ...state, bar: openBar(event.needsKeys, state.closedBar) }, [{ type: 'read-timeline' }]);
    case 'bar-closed':
      return closeBar(state);
    case 'bar-entered':
      return enterBar(state, event.text, event.use);
    case 'bar-typed':
    case 'bar-moved':
    case 'bar-zoomed':
    case 'timeline-progressed':
    case 'timeline-read':
    case 'timeline-failed':
      return step({ ...state, bar: state.bar && reduceBar(state.bar, event) });
    case 'oldest-found':
      return step(
        { ...state, oldest: event.oldest },
        [],
        [{ type: 'oldest-revision-read', oldest: event.oldest }],
      );
  }
};
