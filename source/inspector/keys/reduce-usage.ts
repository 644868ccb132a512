// Reducer of the usage table, which shows keys and bytes by prefix, kind or namespace.

import type { UsageQuery } from '../../keyspace/search/usage-survey.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import { step } from '../state/step.js';
import type { KeysStep } from './cursor.js';
import type { KeysState, UsageEvent } from './state.js';
import {
  findInnerQuestion,
  type KeysUsage,
  moveUsageSelection,
  newUsage,
  parseUsageQuery,
  withRows,
} from './usage.js';

/** Handles all events of the table but `usage-entered`, which moves the tree's cursor. */
export function reduceUsage(
  state: KeysState,
  event: Exclude<UsageEvent, { type: 'usage-entered' }>,
): KeysStep {
  if (event.type === 'usage-wanted') {
    return measureUsage(state, parseUsageQuery(event.argument, state.moment));
  }
  const { usage } = state;
  if (usage === undefined) {
    return step(state);
  }
  switch (event.type) {
    case 'usage-progressed':
      return step({ ...state, usage: { ...usage, progress: event.progress } });
    case 'usage-measured': {
      const { rows, revision, isDone } = event;
      return step({ ...state, usage: withRows({ ...usage, revision, isDone }, rows) });
    }
    case 'usage-failed':
      return step({ ...state, usage: { ...usage, failure: event.reason } });
    case 'usage-moved':
      return step({ ...state, usage: moveUsageSelection(usage, event.by) });
    case 'usage-sorted': {
      const sortBy = usage.sortBy === 'keys' ? 'bytes' : 'keys';
      return step({ ...state, usage: withRows({ ...usage, sortBy }, usage.rows ?? []) });
    }
    case 'usage-retried':
      return usage.failure === undefined ? step(state) : measureUsage(state, usage.question, usage.outer);
    case 'usage-opened': {
      const inside = findInnerQuestion(usage);
      return inside === undefined ? step(state) : measureUsage(state, inside, usage);
    }
    case 'usage-left':
      return leaveUsage(state, usage.outer);
  }
}

function measureUsage(state: KeysState, question: UsageQuery, outer?: KeysUsage): KeysStep {
  return step({ ...state, usage: newUsage(question, outer) }, [{ type: 'measure-usage', question }]);
}

/** Returns to the outer table. If its measurement was not finished, it starts again. */
function leaveUsage(state: KeysState, outer: KeysUsage | undefined): KeysStep {
  if (outer === undefined || outer.isDone) {
    return step({ ...state, usage: outer }, [{ type: 'stop-usage' }]);
  }
  return measureUsage(state, outer.question, outer.outer);
}

/** The directory of the selected row and the directories above it; undefined if the row is spread over several. */
export function findUsagePlace({
  usage,
  tree,
}: KeysState): { readonly path: string; readonly above: readonly string[] } | undefined {
  const path = usage?.rows?.[usage.selected]?.group.path;
  return path === undefined ? undefined : { path, above: directoriesAbove(path, tree.separator) };
}
