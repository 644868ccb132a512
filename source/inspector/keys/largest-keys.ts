import type { ByteString } from '../../base/bytes/byte-string.js';
import type { KeySize, KeyUsage } from '../../keyspace/history/key-usage.js';
import type { KeyUsagePlan } from '../../keyspace/history/key-usage-plan.js';
import { followRow, moveInList } from '../components/list-cursor.js';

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
