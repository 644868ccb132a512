import { isUpgradeUnderWay } from '../../../triage/chain/consequences.js';
import { hasChoice } from '../choices.js';
import type { FindRemedy } from '../remedy.js';

/** The restarts of an upgrade need no remedy. A flag that makes a choice still gets its plan. */
export const refuseDuringUpgrade: FindRemedy = (finding, { choices }) =>
  finding?.link !== undefined &&
  (isUpgradeUnderWay(finding) || finding.followsUpgrade) &&
  !hasChoice(choices) &&
  choices.change === undefined
    ? { reason: 'an upgrade is under way, and a repair would disturb it', options: [] }
    : undefined;
