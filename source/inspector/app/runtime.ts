/** The loop of the inspector: events change the state, and effects do the I/O. */

import type { MaintenancePlan } from '../../actions/plans/plan.js';
import { restWhenUnused } from '../../base/heap-bounds.js';
import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { readerTopMax } from '../components/reader.js';
import { paneRoom } from '../components/screen-room.js';
import type { Services } from '../effects/services.js';
import { sharedTicks } from '../effects/shared-ticks.js';
import type { PaneId } from '../state/intent.js';
import type { SessionFacts } from '../state/session.js';
import { findAge } from '../state/staleness.js';
import type { EffectSlots, RunEffect } from '../state/step.js';
import type { UiState } from '../ui/reduce.js';
import { readerPage } from './input/reader.js';
import { findDialogExtent, findOpenPlan } from './layout/dialogs.js';
import { type Placement, placementsFor } from './layout/layout.js';
import { type PaneOf, panes } from './layout/panes.js';
import {
  type AppEffect,
  type AppEvent,
  type AppState,
  type DomainEffects,
  type DomainEvents,
  type DomainId,
  domainEvent,
  initialApp,
  reduceApp,
  resetApp,
} from './reduce.js';
import { hasProblem, hidesLeases, isUnseenChange } from './unseen-change.js';

export type EffectRunners = {
  readonly [Id in DomainId]: {
    readonly run: RunEffect<DomainEffects[Id], DomainEvents[Id], Services>;
    /** Absent if no effect of the domain replaces another. */
    readonly slots?: EffectSlots<DomainEffects[Id]>;
  };
};

/** One run of an effect. Once another effect has taken its slot, its events are dropped. */
interface EffectRun {
  isReplaced: boolean;
}

interface WaitingEvent {
  readonly event: AppEvent;
  /** The run that sent the event; undefined if it comes from elsewhere. */
  readonly run?: EffectRun;
}

const secondMs = 1_000;

/** The inspector is idle after this time without input. */
const idleAfterMs = 20_000;

/**
 * Holds the state, applies events in the order they come, and runs their effects. It is synchronous: when
 * `dispatch` returns, the state is up to date and the listeners have been called. An event that is dispatched
 * while another one is applied waits for its turn.
 */
export class Runtime {
  #services: Services;
  readonly #onDefect: ((error: unknown) => void) | undefined;
  readonly #listeners = new Set<() => void>();
  readonly #waiting: WaitingEvent[] = [];
  readonly #pendingEffects: AppEffect[] = [];
  #runners: Partial<EffectRunners> = {};
  /** The latest run in each slot. */
  readonly #latestRuns = new Map<string, EffectRun>();
  readonly #sentRooms = new Map<PaneId, string>();
  #state: AppState = initialApp;
  #measured: UiState | undefined;
  #drawnPlan: MaintenancePlan | undefined;
  #inputMs = 0;
  #notifiedMs = 0;
  #idleFrame: NodeJS.Immediate | undefined;
  #isDispatching = false;
  #isStopped = false;
  #stopFollowingConnection: () => void = () => {};

  /**
   * @param onDefect gets what a reducer or the start of an effect throws. Without it `dispatch` throws, and an
   * effect that dispatches would take that for its own failure.
   */
  constructor(services: Services, onDefect?: (error: unknown) => void) {
    this.#services = services;
    this.#onDefect = onDefect;
  }

  readonly getState = (): AppState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /**
   * Begins a session: sends the session's facts to every domain, then the state of the connection, and from
   * then on the time.
   */
  start(facts: SessionFacts): void {
    const { client } = this.#services;
    this.dispatch({ to: 'all', event: { type: 'session-started', facts, nowMs: this.#services.nowMs() } });
    this.#connectionChanged();
    const stopConnection = client.onConnection(() => this.#connectionChanged());
    const stopHistory = client.onDiscontinuity((found) => this.#resetHistory(found));
    this.#stopFollowingConnection = () => {
      stopConnection();
      stopHistory();
    };
    this.#waitForSecond();
  }

  /** Runs the effects of these domains: first the waiting effects in their order, and later effects at once. */
  startEffects(runners: Partial<EffectRunners>): void {
    this.#runners = runners;
    this.#update(() => this.#isStarting);
  }

  /** Switches to another cluster. The state of the old cluster is dropped, and so are its late responses. */
  switchTo(services: Services, facts: SessionFacts): void {
    this.#stopFollowingConnection();
    this.#state = resetApp(this.#state, this.#services.client.listSeenWrites());
    this.#services = services;
    this.#waiting.length = 0;
    this.#sentRooms.clear();
    this.#measured = undefined;
    this.start(facts);
  }

  /** Ignores all later events and calls no listener any more. */
  stop(): void {
    this.#isStopped = true;
    this.#stopFollowingConnection();
    this.#listeners.clear();
  }

  readonly dispatch = (event: AppEvent): void => {
    this.#inputMs = this.#services.nowMs();
    this.#paceTicks(this.#inputMs);
    this.#receive({ event });
  };

  /** Called after the frame that shows the result of an input. */
  readonly noteInputDrawn = (): void => sharedTicks(this.#services).runBetweenKeys();

  /** Called after each frame that was written to the terminal. */
  readonly noteFrameDrawn = (): void => {
    this.#drawnPlan = findOpenPlan(this.#state);
  };

  /** True from the moment that a plan opens until a frame shows it. */
  get hasUnseenPlan(): boolean {
    const plan = findOpenPlan(this.#state);
    return plan !== undefined && plan !== this.#drawnPlan;
  }

  #receive(next: WaitingEvent, isSilent = false): void {
    if (this.#isStopped || next.run?.isReplaced === true) {
      return;
    }
    this.#waiting.push(next);
    const before = this.#state;
    this.#update(
      () =>
        isSilent ||
        (this.#canSkipFrame(this.#services.nowMs()) && isUnseenChange(before, this.#state, next.event)),
    );
  }

  /** @param isSilent is asked after the events were applied */
  #update(isSilent: () => boolean): void {
    if (this.#isDispatching || this.#isStopped) {
      return;
    }
    this.#isDispatching = true;
    try {
      this.#drain();
    } catch (error) {
      if (this.#onDefect === undefined) {
        throw error;
      }
      this.#onDefect(error);
    } finally {
      this.#isDispatching = false;
    }
    if (isSilent()) {
      return;
    }
    if (this.#isIdle(this.#services.nowMs())) {
      // The pod tail reports a moment after the other panes, and would get a frame of its own.
      this.#idleFrame ??= setImmediate(() => this.#notify());
    } else {
      this.#notify();
    }
  }

  #notify(): void {
    clearImmediate(this.#idleFrame);
    this.#idleFrame = undefined;
    this.#notifiedMs = this.#services.nowMs();
    for (const listener of this.#listeners) {
      listener();
    }
  }

  #drain(): void {
    this.#runPendingEffects();
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      if (next.run?.isReplaced === true) {
        continue;
      }
      const { state, effects } = reduceApp(this.#state, next.event);
      this.#state = state;
      this.#measure();
      if (next.event.to === 'objects') {
        this.#measureReader();
      }
      this.#measureDialog();
      this.#pendingEffects.push(...effects);
      this.#runPendingEffects();
    }
  }

  #runPendingEffects(): void {
    for (const pending of this.#pendingEffects.splice(0)) {
      const runner = this.#runners[pending.from];
      if (runner === undefined) {
        this.#pendingEffects.push(pending);
      } else {
        this.#run(runner, pending.from, pending.effect);
      }
    }
  }

  #run<Id extends DomainId>(runner: EffectRunners[Id], id: Id, effect: AppEffect['effect']): void {
    const runEffect = runner.run as RunEffect<AppEffect['effect'], DomainEvents[Id], Services>;
    const slots: Readonly<Record<string, string | undefined>> = runner.slots ?? {};
    const services = this.#services;
    const run = this.#beginRun(id, slots[effect.type]);
    runEffect(effect, services, (event) => {
      if (services === this.#services) {
        this.#receive({ event: domainEvent(id, event), run });
      }
    });
  }

  /** Gives the effect its slot, if its type has one, and replaces the run that had it. */
  #beginRun(id: DomainId, slot: string | undefined): EffectRun {
    const run = { isReplaced: false };
    if (slot !== undefined) {
      const name = `${id} ${slot}`;
      const earlier = this.#latestRuns.get(name);
      if (earlier !== undefined) {
        earlier.isReplaced = true;
      }
      this.#latestRuns.set(name, run);
    }
    return run;
  }

  /** Sends panes the size of their content when it changes, because they page by it. */
  #measure(): void {
    if (this.#state.ui === this.#measured) {
      return;
    }
    this.#measured = this.#state.ui;
    for (const placement of placementsFor(this.#state.ui)) {
      this.#sendRoom(placement.pane, placement);
    }
    this.#measureReader();
  }

  #measureReader(): void {
    const { reader } = this.#state.ui;
    if (reader === undefined) {
      return;
    }
    const topMax = readerTopMax(readerPage(this.#state, reader), this.#state.ui);
    if (topMax !== reader.topMax) {
      this.#waiting.push({ event: { to: 'ui', event: { type: 'reader-measured', topMax } } });
    }
  }

  /** Runs after every event, because each of them may open, change or close a dialog. */
  #measureDialog(): void {
    const { title, topMax } = findDialogExtent(this.#state);
    const { dialog } = this.#state.ui;
    if (title === dialog.title && topMax === dialog.topMax) {
      return;
    }
    this.#waiting.push({ event: { to: 'ui', event: { type: 'dialog-measured', title, topMax } } });
  }

  #sendRoom<Id extends PaneId>(id: Id, placement: Placement): void {
    const pane: PaneOf<Id> = panes[id];
    const room = paneRoom(placement);
    const size = `${room.columns}×${room.rows}`;
    if (pane.createResizeEvent === undefined || this.#sentRooms.get(id) === size) {
      return;
    }
    this.#sentRooms.set(id, size);
    this.#waiting.push({ event: domainEvent(id, pane.createResizeEvent(room, this.getState().ui)) });
  }

  /** True while the first probe runs alone. Frames about its progress would only delay its result. */
  get #isStarting(): boolean {
    return this.#runners.members !== undefined && this.#runners.triage === undefined;
  }

  #connectionChanged(): void {
    const { connection: state } = this.#services.client;
    const nowMs = this.#services.nowMs();
    this.#inputMs = nowMs;
    this.#receive(
      { event: { to: 'all', event: { type: 'connection-changed', state, nowMs } } },
      this.#isStarting && state.kind !== 'down',
    );
  }

  #resetHistory(discontinuity: Discontinuity): void {
    const nowMs = this.#services.nowMs();
    this.dispatch({ to: 'all', event: { type: 'history-reset', discontinuity, nowMs } });
  }

  /** Sends the time on the full second, so that the clock on the screen does not skip. */
  #waitForSecond(): void {
    const delayMs = secondMs - (this.#services.nowMs() % secondMs);
    this.#services.after(delayMs, () => {
      const nowMs = this.#services.nowMs();
      this.#paceTicks(nowMs);
      this.#receive(
        { event: { to: 'all', event: { type: 'second-passed', nowMs } } },
        this.#isStarting || this.#canSkipFrame(nowMs),
      );
      this.#waitForSecond();
    });
  }

  /**
   * Ink draws the whole screen for any change, and one frame a second costs over 1 % of a core. So while the
   * inspector is idle, the time alone causes no frame: clock and ages advance with the next change.
   */
  #canSkipFrame(nowMs: number): boolean {
    return this.#isIdle(nowMs) && nowMs - this.#notifiedMs < sharedTicks(this.#services).redrawMs;
  }

  #paceTicks(nowMs: number): void {
    const ticks = sharedTicks(this.#services);
    ticks.isIdle = this.#isIdle(nowMs);
    ticks.isAtRest = ticks.isIdle && !hasProblem(this.#state);
    restWhenUnused(ticks.isIdle);
    ticks.hidesRenewals = ticks.isIdle && hidesLeases(this.#state);
    if (!ticks.hidesRenewals || nowMs % ticks.redrawMs < secondMs) {
      ticks.runDeferred();
    }
  }

  #isIdle(nowMs: number): boolean {
    const { connection, dialog, toast } = this.#state.ui;
    return (
      findAge(this.#state.staleness, ['probe', 'watch']) === undefined &&
      nowMs - this.#inputMs >= idleAfterMs &&
      connection.kind === 'ready' &&
      dialog.title === undefined &&
      toast === undefined
    );
  }
}
