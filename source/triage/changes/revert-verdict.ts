import type { ManifestChange } from './evidence.js';

/**
 * Sums up the questions before a revert, for the wording of a finding and for `repair`.
 * - `clear`: no question is open.
 * - `doubted`: a question is open, so going back is offered only with `--revert`.
 * - `outranked` and `upgraded`: going back is not offered.
 */
export function judgeRevert({ doubt, isOutranked, isUpgraded }: ManifestChange) {
  if (isUpgraded) {
    return 'upgraded';
  }
  return isOutranked ? 'outranked' : doubt === undefined ? 'clear' : 'doubted';
}
