// Reducer of the usage tables, which show keys and bytes by prefix, kind, namespace or key.

import type { ByteString } from '../../base/bytes/byte-string.js';
import type { UsageQuery } from '../../keyspace/search/usage-survey.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import { step } from '../state/step.js';
import type { KeysStep } from './cursor.js';
import type { KeysState, SoughtRow, UsageEvent } from './state.js';
import {
  findInnerQuestion,
  findKeysPrefix,
  findSelectedKey,
  findSelectedRow,
  findTablePrefix,
  type KeysUsage,
  keepSelectedRow,
  type LargestKeys,
  moveKeySelection,
  moveUsageSelection,
  newUsage,
  parseUsageQuery,
  withMeasuredRows,
  withRows,
  withStage,
} from './usage.js';

/** Handles all events of the table but `usage-entered`, which moves the tree's cursor. */
export function reduceUsage(
  state: KeysState,
  event: Exclude<UsageEvent, { type: 'usage-entered' }>,
): KeysStep {
  if (event.type === 'usage-wanted') {
    return event.argument === 'key'
      ? measureKeys({ ...state, usage: undefined }, '')
      : measureUsage(state, parseUsageQuery(event.argument, state.moment));
  }
  if (state.largestKeys !== undefined) {
    return reduceLargestKeys(state, state.largestKeys, event);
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
      const hasOnlyKeys = usage.outer !== undefined && rows.length === 1 && rows[0]?.group.name === '';
      const prefix = hasOnlyKeys ? findTablePrefix(usage) : undefined;
      if (prefix !== undefined) {
        return measureKeys({ ...state, usage: usage.outer }, prefix);
      }
      return step({ ...state, usage: withMeasuredRows({ ...usage, revision, isDone }, rows) });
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
      return inside === undefined
        ? measureKeys(state, findKeysPrefix(usage))
        : measureUsage(state, inside, usage);
    }
    case 'largest-keys-wanted':
      return measureKeys(state, findTablePrefix(usage));
    case 'largest-keys-accepted':
    case 'largest-keys-advanced':
      return step(state);
    case 'usage-left':
      return leaveUsage(state, usage.outer);
  }
}

function reduceLargestKeys(state: KeysState, table: LargestKeys, event: UsageEvent): KeysStep {
  const { prefix, stage } = table;
  switch (event.type) {
    case 'largest-keys-advanced':
      return step({ ...state, largestKeys: withStage(table, event.stage) });
    case 'largest-keys-accepted':
      return step(state, stage.kind === 'asking' ? [{ type: 'measure-keys', prefix, plan: stage.plan }] : []);
    case 'usage-moved':
      return step({ ...state, largestKeys: moveKeySelection(table, event.by) });
    case 'usage-retried':
      return measureKeys(state, prefix);
    case 'usage-left':
      return leaveUsage({ ...state, largestKeys: undefined }, state.usage);
    default:
      return step(state);
  }
}

function measureKeys(state: KeysState, prefix: ByteString | undefined): KeysStep {
  if (prefix === undefined) {
    return step(state);
  }
  const largestKeys = {
    prefix,
    selected: 0,
    gone: findSelectedKey(state.largestKeys),
    stage: { kind: 'planning' },
  } as const;
  return step({ ...state, largestKeys }, [{ type: 'measure-keys', prefix }]);
}

function measureUsage(state: KeysState, question: UsageQuery, outer?: KeysUsage): KeysStep {
  return step({ ...state, usage: newUsage(question, outer), largestKeys: undefined }, [
    { type: 'measure-usage', question },
  ]);
}

/** Measures the open table again. Outer tables are measured when the operator returns to them. */
export function repeatUsage(state: KeysState): KeysStep {
  const { moment: revision, largestKeys } = state;
  const clear = (table: KeysUsage | undefined): KeysUsage | undefined =>
    table &&
    keepSelectedRow(
      table,
      newUsage({ ...table.question, revision, isPast: revision !== undefined }, clear(table.outer)),
    );
  const usage = clear(state.usage);
  return largestKeys === undefined && usage !== undefined
    ? step({ ...state, usage }, [{ type: 'measure-usage', question: usage.question }])
    : measureKeys({ ...state, usage }, largestKeys?.prefix);
}

/** Returns to the outer table. If its measurement was not finished, it starts again. */
function leaveUsage(state: KeysState, outer: KeysUsage | undefined): KeysStep {
  if (outer === undefined || outer.isDone) {
    return step({ ...state, usage: outer }, [{ type: 'stop-usage' }]);
  }
  return measureUsage(state, outer.question, outer.outer);
}

interface UsagePlace extends SoughtRow {
  readonly above: readonly ByteString[];
}

/** The directory or key of the selected row, and the directories above it; undefined if the row is spread over several. */
export function findUsagePlace({ usage, largestKeys, tree }: KeysState): UsagePlace | undefined {
  const isDirectory = largestKeys === undefined;
  const path = isDirectory ? usage && findSelectedRow(usage)?.group.path : findSelectedKey(largestKeys)?.key;
  return path === undefined
    ? undefined
    : { path, isDirectory, above: directoriesAbove(path, tree.separator) };
}
