import type { Services } from '../../effects/services.js';
import type { RunEffect } from '../../state/step.js';
import type { OverviewEffect, OverviewEvent } from '../state.js';
import { measureFillers } from './fillers.js';

export const runOverviewEffect: RunEffect<OverviewEffect, OverviewEvent, Services> = (
  { root },
  services,
  dispatch,
) => {
  void measureFillers(root, services).then((usage) => {
    if (!services.signal.aborted) {
      dispatch({ type: 'usage-ended', usage });
    }
  });
};
