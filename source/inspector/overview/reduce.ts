/**
 * The overview keeps what other domains report. It only measures what fills the database. With no probes of its own, it
 * costs nothing at rest.
 */

import { type Reduce, type Step, step } from '../state/step.js';
import { differsMuch, readFullness } from './fullness.js';
import {
  isCutOff,
  type LatestChanges,
  type OverviewEffect,
  type OverviewEvent,
  type OverviewState,
  type WatchedLog,
} from './state.js';

type OverviewStep = Step<OverviewState, OverviewEffect>;

export const reduceOverview: Reduce<OverviewState, OverviewEvent, OverviewEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started':
      return step({
        ...state,
        file: event.facts.file,
        commandFlags: event.facts.commandFlags ?? state.commandFlags,
      });
    case 'file-changed':
      return step({ ...state, file: event.file });
    case 'history-reset':
    case 'second-passed':
      return step(state);
    case 'connection-changed':
      return step(updateConnection(state, event.state.kind === 'down' ? event.state.sinceMs : undefined));
    case 'moment-chosen':
      return step({ ...state, isPast: event.moment !== undefined });
    case 'cluster-judged': {
      const { judge, evidence, findings, chain, gaps } = event;
      return measureIfDue(dropOutdatedUsage({ ...state, judge, evidence, findings, chain, gaps }));
    }
    case 'kubernetes-judged':
      return measureIfDue({ ...state, kubernetes: event.check });
    case 'repair-advised':
      return step({ ...state, advice: event.advice, explained: event.explained });
    case 'past-judged':
      return step({ ...state, recent: event.past });
    case 'log-changed': {
      const changes = updateChanges(state.changes, event);
      const rates = event.isLive && event.prefix === '' ? event.rates : undefined;
      return step(changes === state.changes ? state : { ...state, changes, rates });
    }
    case 'usage-changed':
      return step(state.usage.kind === 'waiting' ? state : { ...state, usage: event.usage });
    case 'usage-outdated':
      return measureIfDue({ ...state, usage: waiting });
    case 'usage-needed':
      return measureIfDue({ ...state, isUsageNeeded: true });
    case 'overview-resized':
      return measureIfDue({ ...state, room: event.room });
    case 'item-selected':
      return step({ ...state, selected: { tile: event.tile, key: event.key, chosen: event.chosen } });
    case 'item-unfolded':
      return step({ ...state, unfolded: state.unfolded === event.key ? undefined : event.key });
    case 'link-followed':
      return step(state, [], event.intents);
    case 'refresh-wanted':
      return refresh(state);
  }
};

/** A measurement that failed is repeated when the cluster responds again. */
function updateConnection(state: OverviewState, downSinceMs: number | undefined): OverviewState {
  const isBack = state.downSinceMs !== undefined && downSinceMs === undefined;
  return { ...state, downSinceMs, usage: isBack && state.usage.kind === 'failed' ? waiting : state.usage };
}

const waiting = { kind: 'waiting' } as const;

const findRoot = ({ kubernetes }: OverviewState): string | undefined =>
  kubernetes.kind === 'judged' ? kubernetes.root : undefined;

/** Sizes are sampled again after a large change. Old fillers also lack the kinds of a Kubernetes that was found later. */
function dropOutdatedUsage(state: OverviewState): OverviewState {
  const { usage, measured, evidence } = state;
  const [before, now] = [measured?.fullness, readFullness(evidence)];
  if (usage.kind !== 'measured' || before === undefined || now === undefined) {
    return state;
  }
  const hasNewRoot = measured?.root === undefined && findRoot(state) !== undefined;
  return hasNewRoot || differsMuch(before, now) ? { ...state, usage: waiting } : state;
}

/** Measures only after a pane has shown the figures, and only after the verdicts, which it must not delay. */
function measureIfDue(state: OverviewState): OverviewStep {
  const { usage, room, kubernetes } = state;
  const isJudging =
    kubernetes.kind === 'judged'
      ? kubernetes.pods === undefined
      : ['searching', 'reading'].includes(kubernetes.kind);
  if (
    usage.kind !== 'waiting' ||
    (room === undefined && !state.isUsageNeeded) ||
    isJudging ||
    isCutOff(state)
  ) {
    return step(state);
  }
  const root = findRoot(state);
  const measured = { fullness: readFullness(state.evidence), root };
  return step({ ...state, usage: { kind: 'measuring' }, measured }, [{ type: 'measure-usage', root }]);
}

function refresh(state: OverviewState): OverviewStep {
  const isKept = state.usage.kind === 'measuring' || isCutOff(state);
  return {
    ...measureIfDue(isKept ? state : { ...state, usage: waiting }),
    intents: [{ type: 'check-again' }],
  };
}

/** More than the tallest terminal shows. */
const changesMax = 100;

/** Returns the same object if only noise came, so that the renewal of a lease draws no frame. */
function updateChanges(before: LatestChanges | undefined, watched: WatchedLog): LatestChanges {
  const { log, index, prefix, only, isLive, problem } = watched;
  const { routines } = index;
  const numbers = index.listUnfolded(changesMax);
  const isSame =
    before?.index === index &&
    before.routines === routines &&
    before.isLive === isLive &&
    before.problem === problem &&
    before.only === only &&
    before.numbers.length === numbers.length &&
    before.numbers.every((number, at) => number === numbers[at]);
  return isSame ? before : { log, index, prefix, only, isLive, problem, numbers, routines };
}
