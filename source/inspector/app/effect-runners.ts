/** The code that does the inspector's I/O. The first frame does not need it, so it is imported dynamically. */

import { accessSlots, runAccessEffect } from '../access/effects/run.js';
import { actionsSlots, runActionsEffect } from '../actions/effects/run.js';
import { contextsSlots, runContextsEffect } from '../contexts/effects/run.js';
import { keysSlots, runKeysEffect } from '../keys/effects/run.js';
import { runMembersEffect } from '../members/effects/run.js';
import { runObjectsEffect } from '../objects/effects/run.js';
import { runOverviewEffect } from '../overview/effects/run.js';
import { runTailEffect } from '../tail/effects/run.js';
import { runTimeEffect, timeSlots } from '../time/effects/run.js';
import { runTriageEffect, triageSlots } from '../triage/effects/run.js';
import { runUndeleteEffect } from '../undelete/effects/run.js';
import { runValueEffect, valueSlots } from '../value/effects/run.js';
import { runWatchEffect } from '../watch/effects/run.js';
import type { EffectRunners } from './runtime.js';

export const effectRunners: EffectRunners = {
  overview: { run: runOverviewEffect },
  keys: { run: runKeysEffect, slots: keysSlots },
  value: { run: runValueEffect, slots: valueSlots },
  watch: { run: runWatchEffect },
  members: { run: runMembersEffect },
  triage: { run: runTriageEffect, slots: triageSlots },
  actions: { run: runActionsEffect, slots: actionsSlots },
  objects: { run: runObjectsEffect },
  tail: { run: runTailEffect },
  undelete: { run: runUndeleteEffect },
  time: { run: runTimeEffect, slots: timeSlots },
  access: { run: runAccessEffect, slots: accessSlots },
  contexts: { run: runContextsEffect, slots: contextsSlots },
};
