/** A master in trouble is slow. A diagnosis whose probes ran out of time is repeated with longer timeouts. */

import type { Gap } from './probe-budget.js';

interface Attempts<Result> {
  /** @param scale multiplies the timeouts of the probes */
  diagnose(scale: number): Promise<Result>;
  /** Selects the gaps that are worth another attempt. */
  listGaps(result: Result): readonly Gap[];
  report(text: string): void;
  nowMs(): number;
}

/** Multiplies the timeouts of the second attempt. */
export const retryTimeoutScale = 3;
/** No third attempt begins after this time, so that all end within about a minute. */
const retryMaxMs = 40_000;

/** Diagnoses up to three times, with longer timeouts each time. The result may still have gaps. */
export async function closeGaps<Result>({
  diagnose,
  listGaps,
  report,
  nowMs,
}: Attempts<Result>): Promise<Result> {
  const startMs = nowMs();
  const repeat = (scale: number): Promise<Result> => {
    report('some checks were slow or failed: checking again with more time …');
    return diagnose(scale);
  };
  const first = await diagnose(1);
  const second = listGaps(first).length === 0 ? first : await repeat(retryTimeoutScale);
  const isOpen = listGaps(second).some(({ isTentative }) => isTentative !== true);
  return isOpen && nowMs() - startMs < retryMaxMs ? repeat(6) : second;
}
