import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import type { RunEffect } from '../../state/step.js';
import { areSameNamespaces, type TailEffect, type TailEvent } from '../state.js';
import { TailRun } from './tail-run.js';

const openTails = perSession(() => ({ run: undefined as TailRun | undefined }));

export const runTailEffect: RunEffect<TailEffect, TailEvent, Services> = (effect, services, dispatch) => {
  const open = openTails(services);
  switch (effect.type) {
    case 'show-tail':
      if (
        open.run === undefined ||
        open.run.hasFailed ||
        !areSameNamespaces(open.run.namespaces, effect.namespaces)
      ) {
        open.run?.stop();
        open.run = new TailRun(services, effect.namespaces, dispatch);
      }
      open.run.hasLogLines = effect.hasLogLines;
      open.run.setShown(true);
      break;
    case 'lay-out-tail':
      void open.run?.layOut(effect.request, effect.picture);
      break;
    case 'hide-tail':
      open.run?.setShown(false);
      break;
  }
};
