import { renderPlain } from '../../../source/messages/render.js';
import { joinSteps, type Steps } from '../../../source/triage/result/finding.js';

/** Returns the steps as a root shell without connection flags shows them. */
export const stepsText = (...steps: readonly (Steps | undefined)[]): string =>
  renderPlain(joinSteps(...steps));
