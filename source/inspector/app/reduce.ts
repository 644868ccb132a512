// The inspector's whole state, and the reducer that passes events and intents to the domains.

import { toBytes } from '../../base/bytes/byte-string.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import type { SeenWrite } from '../../etcd/client/continuity/seen-history.js';
import { reduceAccess } from '../access/reduce.js';
import { type AccessState, initialAccess } from '../access/state.js';
import { carryLog } from '../actions/earlier-changes.js';
import { reduceActions } from '../actions/reduce.js';
import { type ActionsState, initialActions } from '../actions/state.js';
import { areShallowEqual } from '../components/equality.js';
import { type CaretPlaced, isCaretPlaced } from '../components/text-field.js';
import { reduceContexts } from '../contexts/reduce.js';
import { type ContextsState, initialContexts } from '../contexts/state.js';
import { initialKeys, type KeysState, reduceKeys } from '../keys/reduce.js';
import { initialMembers, type MembersState, reduceMembers } from '../members/reduce.js';
import { reduceObjects } from '../objects/reduce.js';
import { initialObjects, type ObjectsState } from '../objects/state.js';
import { sumCurrentKeys } from '../overview/current-keys.js';
import { reduceOverview } from '../overview/reduce.js';
import { initialOverview, type OverviewState } from '../overview/state.js';
import { type Intent, paneIds } from '../state/intent.js';
import type { SessionEvent } from '../state/session.js';
import { allCurrent, type Staleness } from '../state/staleness.js';
import { type Reduce, type Step, step } from '../state/step.js';
import { reduceTail } from '../tail/reduce.js';
import { initialTail, type TailState } from '../tail/state.js';
import { initialTime, reduceTime, type TimeState } from '../time/reduce.js';
import { initialTriage, reduceTriage, type TriageState } from '../triage/reduce.js';
import { placeOf, recordJump } from '../ui/places.js';
import { isPreviewVisible } from '../ui/preview.js';
import { initialUi, reduceUi, resetUi, type UiEvent, type UiState } from '../ui/reduce.js';
import { initialUndelete, reduceUndelete, type UndeleteState } from '../undelete/reduce.js';
import { reduceValue } from '../value/reduce.js';
import { initialValue, type ValueState } from '../value/state.js';
import { reduceWatch } from '../watch/reduce.js';
import { initialWatch, shareLog, type WatchState } from '../watch/state.js';
import { findStaleness } from './find-staleness.js';

/** The state of each domain. Panes have their id as the name. */
export interface DomainStates {
  readonly overview: OverviewState;
  readonly keys: KeysState;
  readonly value: ValueState;
  readonly watch: WatchState;
  readonly members: MembersState;
  readonly triage: TriageState;
  readonly actions: ActionsState;
  readonly objects: ObjectsState;
  readonly tail: TailState;
  readonly time: TimeState;
  readonly access: AccessState;
  readonly contexts: ContextsState;
  readonly undelete: UndeleteState;
}

const reducers = {
  overview: reduceOverview,
  keys: reduceKeys,
  value: reduceValue,
  watch: reduceWatch,
  members: reduceMembers,
  triage: reduceTriage,
  actions: reduceActions,
  objects: reduceObjects,
  tail: reduceTail,
  time: reduceTime,
  access: reduceAccess,
  contexts: reduceContexts,
  undelete: reduceUndelete,
};

export type DomainEvents = { readonly [Id in DomainId]: Parameters<(typeof reducers)[Id]>[1] };

export type DomainEffects = {
  readonly [Id in DomainId]: ReturnType<(typeof reducers)[Id]>['effects'][number];
};

export type DomainId = keyof DomainStates;

/** The order in which domains receive session events. */
const domainIds: readonly DomainId[] = [...paneIds, 'time', 'access', 'contexts', 'undelete'];

export interface AppState extends DomainStates {
  readonly ui: UiState;
  readonly staleness: Staleness;
}

/** An event and its domain. `all` sends it to every domain, the UI first. */
export type AppEvent =
  | { [Id in DomainId]: { readonly to: Id; readonly event: DomainEvents[Id] } }[DomainId]
  | { readonly to: 'ui'; readonly event: UiEvent }
  | { readonly to: 'all'; readonly event: SessionEvent };

/** An effect and the domain that receives its results. */
export type AppEffect = {
  [Id in DomainId]: { readonly from: Id; readonly effect: DomainEffects[Id] };
}[DomainId];

/**
 * Addresses an event to a domain. The cast is needed because TypeScript cannot match the two uses of `Id` in
 * the union.
 */
export function domainEvent<Id extends DomainId>(to: Id, event: DomainEvents[Id]): AppEvent {
  return { to, event } as AppEvent;
}

export const createNotice = (tone: 'ok' | 'warning', text: string): AppEvent => ({
  to: 'ui',
  event: { type: 'notify', tone, text },
});

/** Addresses the events of a text field: its cursor belongs to the UI. */
export const fieldEvents = <Event extends object>(
  events: readonly (Event | CaretPlaced)[],
  address: (event: Event) => AppEvent,
): readonly AppEvent[] =>
  events.map((event) => (isCaretPlaced(event) ? { to: 'ui', event } : address(event)));

function domainEffect<Id extends DomainId>(from: Id, effect: DomainEffects[Id]): AppEffect {
  return { from, effect } as AppEffect;
}

type Reducers = { readonly [Id in DomainId]: Reduce<DomainStates[Id], DomainEvents[Id], DomainEffects[Id]> };

export const initialApp: AppState = {
  overview: initialOverview,
  keys: initialKeys,
  value: initialValue,
  watch: initialWatch,
  members: initialMembers,
  triage: initialTriage,
  actions: initialActions,
  objects: initialObjects,
  tail: initialTail,
  time: initialTime,
  access: initialAccess,
  contexts: initialContexts,
  undelete: initialUndelete,
  ui: initialUi,
  staleness: allCurrent,
};

/** State for the next session. Only settings, notices, layout and the list of changes stay. */
export function resetApp({ ui, actions }: AppState, seenWrites: readonly SeenWrite[] = []): AppState {
  return { ...initialApp, actions: carryLog(actions, seenWrites), ui: resetUi(ui) };
}

type AppStep = Step<AppState, AppEffect>;

/** The receivers of an intent. They get it unchanged, as an event. */
function routeIntent(intent: Intent): readonly AppEvent[] {
  switch (intent.type) {
    case 'focus':
      return [{ to: 'ui', event: { isOpened: intent.isUnasked !== true, ...intent } }];
    case 'notify':
    case 'copy':
    case 'reader-opened':
      return [{ to: 'ui', event: intent }];
    case 'write-ended':
      return [
        { to: 'value', event: intent },
        { to: 'keys', event: intent },
      ];
    case 'write-wanted':
    case 'repair-proposed':
    case 'repair-closed':
      return [{ to: 'contexts', event: intent }];
    case 'write-allowed':
    case 'write-revoked':
      return [
        { to: 'ui', event: intent },
        { to: 'actions', event: intent },
        { to: 'value', event: intent },
      ];
    case 'show-key':
    case 'write-left':
    case 'access-regained':
      return [{ to: 'value', event: intent }];
    case 'change-keys':
    case 'confirm-plan':
    case 'change-member':
    case 'show-recovery':
    case 'snapshot-wanted':
    case 'suggest-action':
      return [{ to: 'actions', event: intent }];
    case 'undelete-wanted':
    case 'incident-wanted':
      return [{ to: 'undelete', event: intent }];
    case 'keys-placed':
    case 'marks-cleared':
    case 'reveal-key':
    case 'row-wanted':
    case 'usage-wanted':
    case 'oldest-revision-read':
    case 'moment-previewed':
      return [{ to: 'keys', event: intent }];
    case 'kind-entered':
    case 'table-wanted':
    case 'show-objects':
    case 'pod-logs-wanted':
    case 'host-log-wanted':
    case 'moment-incomplete':
      return [{ to: 'objects', event: intent }];
    case 'watch-prefix':
    case 'watch-since':
    case 'scope-changes':
    case 'tick-log':
    case 'marker-added':
    case 'list-cleared':
    case 'list-restored':
    case 'watch-widened':
    case 'top-opened':
    case 'export-asked':
    case 'select-change':
      return [{ to: 'watch', event: intent }];
    case 'tail-pods':
      return [{ to: 'tail', event: intent }];
    case 'leader-moved':
    case 'select-member':
    case 'refresh-members':
    case 'data-compared':
      return [{ to: 'members', event: intent }];
    case 'cluster-judged':
      return [
        { to: 'overview', event: intent },
        { to: 'triage', event: intent },
        { to: 'actions', event: intent },
        { to: 'time', event: intent },
        { to: 'contexts', event: intent },
        { to: 'watch', event: intent },
      ];
    case 'repair-advised':
      return [
        { to: 'overview', event: intent },
        { to: 'actions', event: intent },
      ];
    case 'kubernetes-judged':
      return [
        { to: 'overview', event: intent },
        { to: 'actions', event: intent },
        { to: 'watch', event: intent },
        { to: 'tail', event: intent },
      ];
    case 'past-judged':
      return [
        { to: 'overview', event: intent },
        { to: 'members', event: intent },
      ];
    case 'probe-skipped':
    case 'recent-timeline-read':
    case 'select-finding':
    case 'check-again':
      return [{ to: 'triage', event: intent }];
    case 'choose-moment':
      return [{ to: 'all', event: { type: 'moment-chosen', moment: intent.moment } }];
    case 'moment-lost':
      return [{ to: 'time', event: intent }];
  }
}

/** Tells the UI that an action has ended, because quitting may wait for that. An open list of leases or users is read again. */
function reportRunEnd(event: AppEvent): readonly AppEvent[] {
  const isOver = event.to === 'actions' && ['run-ended', 'repair-ended'].includes(event.event.type);
  return isOver
    ? [
        { to: 'ui', event: { type: 'run-over' } },
        { to: 'access', event: { type: 'reload-wanted' } },
      ]
    : [];
}

/** Passes the Watch pane's log to the overview, so that the overview needs no watch of its own. */
function reportLog(
  { to, event }: AppEvent,
  { watch: { log, routines, rates, prefix, stream } }: AppState,
): readonly AppEvent[] {
  if (to !== 'watch' || event.type !== 'watch-ticked' || log === undefined || routines === undefined) {
    return [];
  }
  const problem = 'reason' in stream ? stream.reason : undefined;
  return [
    {
      to: 'overview',
      event: {
        type: 'log-changed',
        log,
        index: routines,
        rates,
        prefix,
        only: stream.only,
        isLive: stream.kind === 'live',
        problem,
      },
    },
  ];
}

/**
 * Several lists share the Value pane. It shows the selection of the list that the user returns to. The first rows
 * of a table change it only if the user is still there.
 */
function followFocus({ event }: AppEvent, { ui, keys: { shown }, objects }: AppState): readonly AppEvent[] {
  const pane = event.type === 'focus' ? event.pane : undefined;
  if (pane === 'keys' && ui.focus !== 'keys') {
    return [
      { to: 'value', event: { type: 'show-key', key: shown === undefined ? undefined : toBytes(shown) } },
    ];
  }
  const hasFirstRows =
    event.type === 'objects-read' && ui.focus === 'objects' && objects.open?.rows.length === 0;
  return pane === 'objects' || hasFirstRows ? [{ to: 'objects', event: { type: 'objects-focused' } }] : [];
}

/** Compares the states, because many events move the focus, and a new session begins with the old focus. */
function reportMembersFocus({ ui, members }: AppState): readonly AppEvent[] {
  const hasFocus = ui.focus === 'members';
  return hasFocus === members.hasFocus ? [] : [{ to: 'members', event: { type: 'focus-changed', hasFocus } }];
}

/** The pod tail works only while it is shown. It then gets each tick of Watch's log, and each other change of that log. */
function reportToTail(
  { to, event }: AppEvent,
  { ui, watch, tail }: AppState,
  isSettled: boolean,
): readonly AppEvent[] {
  const hasFocus = ui.focus === 'tail';
  if (hasFocus !== tail.isShown) {
    return isSettled ? [{ to: 'tail', event: { type: 'focus-changed', hasFocus } }] : [];
  }
  if (!hasFocus) {
    return [];
  }
  const shared = shareLog(watch);
  if (to === 'watch' && event.type === 'watch-ticked') {
    return [{ to: 'tail', event: { type: 'log-ticked', shared, nowMs: watch.nowMs } }];
  }
  return isSettled && !areShallowEqual(shared, tail.shared)
    ? [{ to: 'tail', event: { type: 'log-shared', shared } }]
    : [];
}

function reportValueOpening({ ui, value }: AppState): readonly AppEvent[] {
  const isPreview = !ui.isValueOpened;
  return isPreview === value.isPreview
    ? []
    : [{ to: 'value', event: { type: 'preview-changed', isPreview } }];
}

/** Keys reads values, and a directory for the preview, only while they are on the screen. */
function reportKeysVisibility({ ui, keys }: AppState): readonly AppEvent[] {
  const shown = { isVisible: ui.focus === 'keys', isPreviewVisible: isPreviewVisible(ui) };
  return shown.isVisible === keys.isVisible && shown.isPreviewVisible === keys.isPreviewVisible
    ? []
    : [{ to: 'keys', event: { type: 'visibility-changed', ...shown } }];
}

/** Actions draws the overview's size of the keys, and measures the rest only while it is shown. */
function reportSpace({ ui, overview, actions: { space, dialog } }: AppState): readonly AppEvent[] {
  const isShown = ui.focus === 'actions';
  if (isShown && !overview.isUsageNeeded) {
    return [{ to: 'overview', event: { type: 'usage-needed' } }];
  }
  // The dialog of a run has the bars too, above any pane.
  const currentKeys = isShown || dialog !== undefined ? sumCurrentKeys(overview.usage) : space.currentKeys;
  return isShown === space.isShown && currentKeys === space.currentKeys
    ? []
    : [{ to: 'actions', event: { type: 'space-shown', isShown, currentKeys } }];
}

function reduceDomain<Id extends DomainId>(state: AppState, id: Id, event: DomainEvents[Id]): AppStep {
  const byDomain: Reducers = reducers;
  const reduce: Reducers[Id] = byDomain[id];
  const next = reduce(state[id], event);
  const changed = next.state === state[id] ? state : { ...state, [id]: next.state };
  return step(
    changed,
    next.effects.map((effect) => domainEffect(id, effect)),
    next.intents,
  );
}

function reduceUiEvent(state: AppState, event: UiEvent | SessionEvent): AppStep {
  const next = reduceUi(state.ui, event);
  return step(next.state === state.ui ? state : { ...state, ui: next.state }, [], next.intents);
}

function reduceAll(state: AppState, event: SessionEvent): AppStep {
  let all = reduceUiEvent(state, event);
  for (const id of domainIds) {
    const next = reduceDomain(all.state, id, event);
    all = step(next.state, [...all.effects, ...next.effects], [...all.intents, ...next.intents]);
  }
  return all;
}

function reduceOne(state: AppState, event: AppEvent): AppStep {
  switch (event.to) {
    case 'all':
      return reduceAll(state, event.event);
    case 'ui':
      return reduceUiEvent(state, event.event);
    default:
      return reduceDomain(state, event.to, event.event);
  }
}

/** The maximum number of intents that one event may cause. More means that two domains keep answering each other. */
const intentsMax = 100;

/** Events that jump to another place. Moving the cursor is not a jump. */
const jumps: ReadonlySet<string> = new Set([
  'focus',
  'link-followed',
  'row-wanted',
  'row-entered',
  'looked-up',
  'search-entered',
  'change-revealed',
  'intents-sent',
  'moment-found',
  'moment-wanted',
  'bar-entered',
  'objects-opened',
]);

/** Remembers the place that a jump left, so that the user can go back. */
function recordPlace(before: AppState, after: AppState, { event }: AppEvent): AppState {
  if (!jumps.has(event.type) || (event.type === 'objects-opened' && event.isReturn)) {
    return after;
  }
  const { ui } = after;
  const places = recordJump(ui.places, placeOf(before), placeOf(after));
  return places === ui.places ? after : { ...after, ui: { ...ui, places } };
}

/** The overview gets a copy, because its tiles are made from its own state. */
function updateStaleness(state: AppState): AppState {
  const staleness = findStaleness(state);
  return staleness === state.staleness
    ? state
    : { ...state, staleness, overview: { ...state.overview, staleness } };
}

/** Applies an event and every intent that it causes, in order. The result has no intents. */
export const reduceApp: Reduce<AppState, AppEvent, AppEffect> = (state, event) => {
  const waiting: AppEvent[] = [event];
  const effects: AppEffect[] = [];
  let current = state;
  for (let handled = 0; ; handled += 1) {
    const next = waiting.shift();
    if (next === undefined) {
      return step(updateStaleness(recordPlace(state, current, event)), effects);
    }
    if (handled > intentsMax) {
      throw new InvariantError(`intents go in circles: ${next.to} ${next.event.type}`);
    }
    const before = current;
    const done = reduceOne(before, next);
    current = done.state;
    effects.push(...done.effects);
    waiting.push(
      ...done.intents.flatMap(routeIntent),
      ...reportRunEnd(next),
      ...reportLog(next, current),
      ...followFocus(next, before),
      ...reportMembersFocus(current),
      ...reportValueOpening(current),
      ...reportKeysVisibility(current),
      ...reportToTail(next, current, waiting.length === 0),
      ...(waiting.length === 0 ? reportSpace(current) : []),
    );
  }
};
