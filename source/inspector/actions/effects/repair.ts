/** Connects a run of the command `repair` with the dialogs of Actions. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { canRun, type MaintenancePlan } from '../../../actions/plans/plan.js';
import type { RepairOutcome, RepairScreen } from '../../../actions/repair/screen.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { HangupError } from '../../../base/errors/hangup.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findOwnChoiceFlag } from '../../../triage/result/repair-advice.js';
import type { Services } from '../../effects/services.js';
import type { ActionsEvent, RepairEffect } from '../state.js';

type Dispatch = (event: ActionsEvent) => void;

/** The latest run of each session. */
const runs = new WeakMap<Services, { readonly stop: AbortController; answer(typed: string): void }>();

export function runRepairEffect(effect: RepairEffect, services: Services, dispatch: Dispatch): void {
  if (effect.type === 'confirm-repair') {
    runs.get(services)?.answer(effect.typed);
    return;
  }
  const isHangup = effect.type === 'stop-repair' && effect.isHangup === true;
  runs.get(services)?.stop.abort(isHangup ? new HangupError() : new ExpectedError('stopped as asked'));
  if (effect.type === 'plan-repair') {
    // An event starts other effects, which must not count as reads of the repair.
    void repair(effect, services, AsyncLocalStorage.bind(dispatch));
  }
}

async function repair(
  { flags, evidence }: Extract<RepairEffect, { type: 'plan-repair' }>,
  services: Services,
  dispatch: Dispatch,
): Promise<void> {
  const { runRepair, user, ownMembers } = services;
  const isDryRun = services.isWritable !== true;
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, services.signal]);
  const name = Promise.withResolvers<string>();
  signal.addEventListener('abort', () => name.resolve(''), { once: true });
  runs.set(services, { stop, answer: name.resolve });
  let shown: MaintenancePlan | undefined;
  let outcome: RepairOutcome | undefined;
  const screen: RepairScreen = {
    askPassword: (wanted) =>
      wanted === user?.name
        ? Promise.resolve(user.password)
        : Promise.reject(new ExpectedError(`this session is not logged in as ${safeText(wanted)}`)),
    showPlan(plan) {
      shown = plan;
      dispatch({ type: 'repair-planned', plan });
    },
    askName: () => name.promise.then((typed) => (signal.aborted ? Promise.reject(signal.reason) : typed)),
    showProgress: (event) => dispatch({ type: 'run-progressed', event }),
    showNote: (note) => dispatch({ type: 'repair-noted', note }),
    showOutcome(given) {
      outcome = given;
    },
  };
  try {
    // A cluster that this program has started is writable without being asked, but this host is not.
    if (runRepair === undefined || ownMembers !== undefined) {
      throw new ExpectedError('this session cannot repair the host that it runs on');
    }
    await runRepair([...flags, ...(isDryRun ? ['--dry-run'] : [])], screen, signal);
  } catch (error) {
    // A plan whose checks fail stays open, because it shows them.
    if (shown === undefined || canRun(shown)) {
      const message = safeText(explainError(error));
      outcome ??= { outcome: signal.aborted ? 'stopped' : 'failed', message, next: [] };
    }
  }
  if (outcome?.outcome === 'refused' && outcome.next.some(findOwnChoiceFlag)) {
    const { prepareWays } = await import('./ways.js');
    const list = await prepareWays(outcome, evidence, services, { signal, onProgress: screen.showNote });
    // The trial of a salvage takes long enough for the operator to start another repair.
    if (!signal.aborted) {
      dispatch({ type: 'ways-listed', list });
    }
  } else if (outcome !== undefined) {
    dispatch({ type: 'repair-ended', outcome });
  }
}
