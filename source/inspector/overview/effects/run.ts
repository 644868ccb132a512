import { perSession } from '../../effects/per-session.js';
import { getReadableKeys } from '../../effects/readable-keys.js';
import type { Services } from '../../effects/services.js';
import type { RunEffect } from '../../state/step.js';
import type { OverviewEffect, OverviewEvent } from '../state.js';
import { FollowedUsage } from './followed-usage.js';

/** The pause doubles with each measurement that is outdated when it ends, so that they add little to a flood. */
const retryMs = { first: 1_000, max: 300_000 } as const;

const getMeasuring = perSession((): { ending?: AbortController; failures: number } => ({ failures: 0 }));

export const runOverviewEffect: RunEffect<OverviewEffect, OverviewEvent, Services> = (
  { root },
  services,
  dispatch,
) => {
  const [measuring, readable] = [getMeasuring(services), getReadableKeys(services)];
  const previous = measuring.ending;
  if (previous === undefined) {
    readable.onChange(() => services.after(0, () => dispatch({ type: 'usage-outdated' })));
  }
  measuring.ending = new AbortController();
  const { signal } = measuring.ending;
  const send = (event: OverviewEvent) => signal.aborted || services.signal.aborted || dispatch(event);
  const onLost = (wasExact: boolean): void => {
    measuring.failures = wasExact ? 0 : measuring.failures + 1;
    const delayMs = Math.min(retryMs.max, retryMs.first * 2 ** measuring.failures);
    services.after(delayMs, () => send({ type: 'usage-outdated' }));
  };
  // A user without readable keys gets the server's reason.
  const scope = { root, spans: readable.spans?.length ? readable.spans : undefined };
  void new FollowedUsage(services, scope, {
    signal,
    report: (usage) => send({ type: 'usage-changed', usage }),
    onLost,
  }).start();
  previous?.abort();
};
