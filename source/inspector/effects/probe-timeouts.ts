/** A command repeats its examination with longer timeouts. The inspector gives them to its next probes. */

import { retryTimeoutScale } from '../../host/close-gaps.js';
import { collectGaps } from '../../host/probe-budget.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import { listUnexplainedGaps } from '../../triage/result/gaps.js';
import { isProblem } from '../../triage/result/severity.js';
import { perSession } from './per-session.js';
import type { Services } from './services.js';

const getTimeouts = perSession(() => ({ areLong: false }));

/** Long timeouts stay while there is a problem, because its cause may show only with them. */
export function adjustTimeouts(services: Services, examined: Examined): void {
  const timeouts = getTimeouts(services);
  const isKept = timeouts.areLong && isProblem(examined.headline?.severity ?? 'ok');
  timeouts.areLong = isKept || listUnexplainedGaps(examined).length > 0;
}

/** Runs a probe with the current timeouts, and lists its gaps. */
export const runProbe = <T>(services: Services, probe: () => Promise<T>) =>
  collectGaps(probe, getTimeouts(services).areLong ? retryTimeoutScale : undefined);
