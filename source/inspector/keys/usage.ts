import type { ByteString } from '../../base/bytes/byte-string.js';
import { parseKeyOrLiteral } from '../../base/text/parse-key-text.js';
import type { KeySize, KeyUsage } from '../../keyspace/history/key-usage.js';
import type { KeyUsagePlan } from '../../keyspace/history/key-usage-plan.js';
import type { UsageProgress, UsageRow } from '../../keyspace/search/usage.js';
import type { UsageBy } from '../../keyspace/search/usage-groups.js';
import type { UsageQuery } from '../../keyspace/search/usage-survey.js';
import {
  followRow,
  isChoosingMove,
  moveInList,
  type Settling,
  settlingTicks,
} from '../components/list-cursor.js';

/** The table that shows what fills the database: keys and bytes by prefix, kind or namespace. */
export interface KeysUsage extends Settling {
  readonly question: UsageQuery;
  /** Sorted; undefined until the keys are counted. */
  readonly rows: readonly UsageRow[] | undefined;
  readonly revision: number;
  readonly sortBy: 'bytes' | 'keys';
  readonly progress: UsageProgress | undefined;
  readonly isDone: boolean;
  /** Why the measurement failed, as a sentence. */
  readonly failure: string | undefined;
  readonly selected: number;
  /** The selected row, while a new measurement does not have it. */
  readonly gone?: UsageRow | undefined;
  /** Otherwise the cursor stays with the largest row. */
  readonly isRowChosen?: boolean;
  /** The table that this one was opened from; esc goes back to it. */
  readonly outer: KeysUsage | undefined;
}

export function newUsage(question: UsageQuery, outer?: KeysUsage): KeysUsage {
  return {
    question,
    rows: undefined,
    revision: 0,
    sortBy: 'bytes',
    progress: undefined,
    isDone: false,
    failure: undefined,
    selected: 0,
    outer,
  };
}

export const findSelectedRow = ({ gone, rows, selected }: KeysUsage): UsageRow | undefined =>
  gone ?? rows?.[selected];

/** True while the measurement can still put another row under the cursor, or has just done so. */
export const followsLargestRow = ({ isRowChosen, ticksLeft = 0, isDone, failure }: KeysUsage): boolean =>
  isRowChosen !== true && (ticksLeft > 0 || (!isDone && failure === undefined));

/** Carries the selected row over to the same table when it is measured again. */
export function keepSelectedRow(before: KeysUsage, usage: KeysUsage): KeysUsage {
  return followsLargestRow(before)
    ? usage
    : { ...usage, selected: before.selected, gone: findSelectedRow(before), isRowChosen: true };
}

export function withRows(usage: KeysUsage, unsorted: readonly UsageRow[]): KeysUsage {
  const rows = unsorted.toSorted((one, other) => weight(other, usage) - weight(one, usage));
  const chosen = usage.isRowChosen === true ? findSelectedRow(usage) : undefined;
  const { cursor, gone } = followRow(chosen, usage.selected, rows, ({ group }) => group.name);
  return { ...usage, rows, selected: cursor, gone };
}

export function withMeasuredRows(usage: KeysUsage, rows: readonly UsageRow[]): KeysUsage {
  const next = withRows(usage, rows);
  const before = findSelectedRow(usage)?.group.name;
  return before === undefined || before === findSelectedRow(next)?.group.name
    ? next
    : { ...next, ticksLeft: settlingTicks };
}

/** Sorts by keys while the bytes are not known. */
function weight({ group, estimate }: UsageRow, { sortBy }: KeysUsage): number {
  return sortBy === 'keys' ? group.keys : (estimate?.bytes ?? group.keys);
}

export function moveUsageSelection(usage: KeysUsage, by: number): KeysUsage {
  const { cursor, gone } = moveInList(
    { cursor: usage.selected, gone: usage.gone },
    by,
    usage.rows?.length ?? 0,
  );
  return {
    ...usage,
    selected: cursor,
    gone,
    ticksLeft: 0,
    isRowChosen: isChoosingMove(usage.selected, cursor, by),
  };
}

/**
 * The question for a finer table of the selected row: a kind by namespace, a namespace by kind, or the
 * prefixes below a prefix. Undefined if there is none.
 */
export function findInnerQuestion(usage: KeysUsage): UsageQuery | undefined {
  const { question } = usage;
  const group = findSelectedRow(usage)?.group;
  if (group === undefined || group.name === '') {
    return undefined;
  }
  const { by, kind, namespace } = question;
  if (by === 'prefix') {
    return group.path === undefined ? undefined : { ...question, prefix: group.path };
  }
  if (kind !== undefined || namespace !== undefined) {
    return undefined;
  }
  return by === 'kind'
    ? { ...question, by: 'namespace', kind: group.name }
    : { ...question, by: 'kind', namespace: group.name };
}

/**
 * The prefix of all keys in the table. Undefined if they are in several directories, and in the past, because the table
 * of the largest keys shows the database as it is now.
 */
export function findTablePrefix({ question, outer }: KeysUsage): ByteString | undefined {
  const { prefix, kind, namespace, isPast } = question;
  if (isPast === true || namespace !== undefined) {
    return undefined;
  }
  return kind === undefined ? prefix : outer && findSelectedRow(outer)?.group.path;
}

/** The prefix for the largest keys of the selected row. */
export function findKeysPrefix(usage: KeysUsage): ByteString | undefined {
  const group = findSelectedRow(usage)?.group;
  return group === undefined || usage.question.isPast === true
    ? undefined
    : (group.path ?? findTablePrefix(usage));
}

/** @param argument `kind`, `namespace`, or a prefix. */
export function parseUsageQuery(argument: string, moment: number | undefined): UsageQuery {
  const by: UsageBy = argument === 'kind' || argument === 'namespace' ? argument : 'prefix';
  const past = moment === undefined ? {} : { revision: moment, isPast: true };
  return {
    by,
    prefix: by === 'prefix' ? parseKeyOrLiteral(argument) : '',
    separator: '/',
    depth: 1,
    ...past,
  };
}

/** The table of the keys that take the most space. It covers the usage table that it was opened from. */
export interface LargestKeys {
  readonly prefix: ByteString;
  readonly selected: number;
  /** The selected key, while a new measurement does not have it. */
  readonly gone?: KeySize | undefined;
  readonly stage: LargestKeysStage;
}

export type LargestKeysStage =
  | { readonly kind: 'planning' }
  | { readonly kind: 'asking'; readonly plan: KeyUsagePlan }
  | { readonly kind: 'reading'; readonly plan: KeyUsagePlan; readonly progress: string }
  | { readonly kind: 'done'; readonly usage: KeyUsage }
  | { readonly kind: 'failed'; readonly reason: string };

const listKeys = ({ stage }: LargestKeys): readonly KeySize[] =>
  stage.kind === 'done' ? stage.usage.largest : [];

export const findSelectedKey = (table: LargestKeys | undefined): KeySize | undefined =>
  table && (table.gone ?? listKeys(table)[table.selected]);

export function withStage(table: LargestKeys, stage: LargestKeysStage): LargestKeys {
  const next = { ...table, stage };
  const { cursor, gone } = followRow(
    findSelectedKey(table),
    table.selected,
    listKeys(next),
    ({ key }) => key,
  );
  return { ...next, selected: cursor, gone };
}

export const moveKeySelection = (table: LargestKeys, by: number): LargestKeys => ({
  ...table,
  selected: moveInList({ cursor: table.selected, gone: table.gone }, by, listKeys(table).length).cursor,
  gone: undefined,
});
