import { toBytes } from '../../base/bytes/byte-string.js';
import { nameScope } from '../../keyspace/watch/pod-scope.js';
import type { TailArrangement } from '../../kubernetes/tail/filter-views.js';
import { findNextSort } from '../../kubernetes/tail/pod-order.js';
import { isKubernetesFound } from '../../triage/result/kubernetes-check.js';
import type { Intent } from '../state/intent.js';
import { openValue } from '../state/open-value.js';
import type { SharedLog } from '../state/shared-log.js';
import { type Reduce, type Step, step } from '../state/step.js';
import { findScopes, needsSearch, searchChanges } from './changes.js';
import { createRequest, findSelectedLine, layOutTail, placeCursor } from './layout.js';
import { areSameNamespaces, type TailEffect, type TailEvent, type TailState, topCursor } from './state.js';

type TailStep = Step<TailState, TailEffect>;

/** Asks for pictures if the pane is shown and not paused, and stops them otherwise. */
function updatePictures(state: TailState, intents: readonly Intent[] = []): TailStep {
  const { isShown, isPaused, namespaces, hasLogLines } = state;
  if (!isShown || isPaused) {
    return step(state, [{ type: 'hide-tail' }], intents);
  }
  return step(
    { ...state, problem: undefined, request: undefined },
    [{ type: 'show-tail', namespaces, hasLogLines }],
    intents,
  );
}

/** A tail whose first read has failed does not run, so it cannot notice that etcd responds again. */
const retryTail = (state: TailState): TailStep =>
  state.isShown && state.problem !== undefined ? updatePictures({ ...state, isPaused: false }) : step(state);

/** On the return to the tail, Watch no longer lists only the changes that the tail has asked for. */
const changeFocus = (state: TailState, isShown: boolean): TailStep =>
  isShown === state.isShown
    ? step(state)
    : updatePictures({ ...state, isShown }, isShown ? [{ type: 'scope-changes', scope: undefined }] : []);

function followNamespaces(
  state: TailState,
  wanted: readonly string[],
  arrangement: TailArrangement,
): TailState {
  const namespaces = [...new Set(wanted)];
  const picture = areSameNamespaces(namespaces, state.namespaces) ? state.picture : undefined;
  return {
    ...state,
    ...{ namespaces, picture, arrangement, layout: undefined, changes: undefined, outer: undefined },
    ...{ cursor: topCursor, linesMax: 0, isPaused: false, isTyping: false },
  };
}

/** Shows only the namespace of the selected line, or all namespaces again. */
function toggleNamespace(state: TailState): TailStep {
  const selected = state.namespaces.length === 0 ? findSelectedLine(state)?.workload?.namespace : undefined;
  const namespaces = selected === undefined ? [] : [selected];
  return updatePictures(followNamespaces(state, namespaces, leaveWorkload(state).arrangement));
}

const arrange = (state: TailState, change: TailArrangement): TailState => ({
  ...state,
  arrangement: { ...state.arrangement, ...change },
  cursor: topCursor,
});

function adoptLayout(state: TailState): TailState {
  const { pinned, lines } = layOutTail(state);
  const linesMax = Math.max(state.linesMax, pinned.length + lines.length);
  return { ...state, cursor: placeCursor(state), linesMax };
}

function enterLine(state: TailState): TailStep {
  const { workload, objectKey } = findSelectedLine(state) ?? {};
  const { opened, filter = '' } = state.arrangement;
  if (opened === undefined && workload !== undefined) {
    const name = nameScope({ namespaces: [workload.namespace], workload: workload.workload ?? 'none' });
    return step({
      ...arrange(state, { opened: workload.id }),
      outer: { name, cursor: state.cursor, filter },
    });
  }
  if (objectKey === undefined) {
    return step(state);
  }
  return step(state, [], openValue(toBytes(objectKey)));
}

function leaveWorkload(state: TailState): TailState {
  const { outer } = state;
  return outer === undefined
    ? state
    : {
        ...arrange(state, { opened: undefined, filter: outer.filter }),
        cursor: outer.cursor,
        outer: undefined,
      };
}

/** Watch makes a new index of routines for a new log, and for a log that has got earlier entries. */
function takeLog(state: TailState, shared: SharedLog): TailState {
  const isSame = shared.log === state.shared.log && shared.routines === state.shared.routines;
  return { ...state, shared, changes: isSame ? state.changes : undefined };
}

function reduceEvent(state: TailState, event: TailEvent): TailStep {
  const { onlyUnhealthy, sort } = state.arrangement;
  switch (event.type) {
    case 'session-started':
      return step({ ...state, isFile: event.facts.file !== undefined });
    case 'history-reset':
      return retryTail(state);
    case 'connection-changed':
      return event.state.kind === 'ready' ? retryTail(state) : step(state);
    case 'kubernetes-judged': {
      const hasKubernetes = isKubernetesFound(event.check);
      return hasKubernetes === state.hasKubernetes ? step(state) : retryTail({ ...state, hasKubernetes });
    }
    case 'file-changed':
    case 'moment-chosen':
    case 'second-passed':
      return step(state);
    case 'focus-changed':
      return changeFocus(state, event.hasFocus);
    case 'tail-resized':
      return step({ ...state, rows: Math.max(1, event.rows), columns: event.columns });
    case 'tail-pods': {
      const arrangement = { filter: event.filter, onlyUnhealthy: event.onlyUnhealthy };
      return updatePictures(followNamespaces(state, event.namespaces, arrangement), [
        { type: 'focus', pane: 'tail' },
      ]);
    }
    case 'log-shared':
      return step(takeLog(state, event.shared));
    case 'log-ticked': {
      const next = takeLog(state, event.shared);
      return step({ ...next, changes: searchChanges(next, event.nowMs) });
    }
    case 'tail-ticked':
      return step(
        state.isPaused ? state : adoptLayout({ ...state, picture: event.picture, layout: event.layout }),
      );
    case 'tail-laid-out':
      return step(event.picture === state.picture ? adoptLayout({ ...state, layout: event.layout }) : state);
    case 'tail-failed':
      return step({ ...state, picture: undefined, problem: event.problem });
    case 'tail-moved':
      return step({ ...state, cursor: placeCursor(state, event.by) });
    case 'tail-pause-toggled':
      return updatePictures({ ...state, isPaused: !state.isPaused });
    case 'tail-log-lines-toggled':
      return updatePictures({ ...state, hasLogLines: !state.hasLogLines, isPaused: false });
    case 'tail-entered':
      return enterLine(state);
    case 'workload-left':
      return step(leaveWorkload(state));
    case 'cursor-released':
      return step({ ...state, cursor: topCursor });
    case 'tail-filter-typed':
      return step({ ...arrange(state, { filter: event.text }), isTyping: event.isTyping });
    case 'unwell-toggled':
      return step(arrange(state, { onlyUnhealthy: !onlyUnhealthy }));
    case 'namespace-toggled':
      return toggleNamespace(state);
    case 'column-sorted':
      return step(arrange(state, { sort: findNextSort(sort) }));
    case 'sort-reversed':
      return step(arrange(state, { sort: sort && { ...sort, isReversed: !sort.isReversed } }));
    case 'sort-cleared':
      return step(arrange(state, { sort: undefined }));
    case 'export-asked':
      return step(state, [], [{ ...event, scope: findScopes(state).whole }]);
    case 'intents-sent':
      return step(state, [], event.intents);
  }
}

/** Asks for a new layout if the room or the arrangement has changed. */
function requestLayout(next: TailStep): TailStep {
  const { state } = next;
  const request = createRequest(state);
  if (JSON.stringify(request) === JSON.stringify(state.request)) {
    return next;
  }
  const isSameList = request.arrangement.opened === (state.request ?? request).arrangement.opened;
  return step(
    { ...state, request, layout: isSameList ? state.layout : undefined },
    [...next.effects, { type: 'lay-out-tail', request, picture: state.picture }],
    next.intents,
  );
}

export const reduceTail: Reduce<TailState, TailEvent, TailEffect> = (state, event) => {
  const reduced = reduceEvent(state, event);
  if (!reduced.state.isShown) {
    return reduced;
  }
  const next = requestLayout(reduced);
  const mayLag = event.type === 'log-ticked' || state.isPaused || !state.isShown;
  return needsSearch(next.state, mayLag)
    ? { ...next, intents: [...next.intents, { type: 'tick-log' }] }
    : next;
};
