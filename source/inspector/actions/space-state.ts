import type { SizeRange } from '../../actions/plans/space-estimate.js';
import type { CurrentKeys } from '../state/current-keys.js';

/** The compaction that Free space would make. */
interface Compaction {
  readonly keptRevisions: number;
  /** Undefined if it was not measured. */
  readonly kept: SizeRange | undefined;
  /** The bytes of current keys that the overview's sample has missed. Negative if the sample was too high. */
  readonly missedBytes?: number;
}

export type Forecast =
  | { readonly kind: 'compaction'; readonly compaction: Compaction }
  | { readonly kind: 'little-history' }
  | { readonly kind: 'unknown'; readonly reason: string };

export interface SpaceState {
  readonly isShown: boolean;
  readonly currentKeys: CurrentKeys;
  /** Undefined until it is measured, and after a change that it may not hold for. */
  readonly forecast: Forecast | undefined;
  /** The cluster when the last measurement began. Undefined if a measurement is due. */
  readonly measured: { readonly usedBytes: number; readonly revision: number } | undefined;
}

export const initialSpace: SpaceState = {
  isShown: false,
  currentKeys: { kind: 'measuring' },
  forecast: undefined,
  measured: undefined,
};

export const findCompaction = ({ forecast }: SpaceState): Compaction | undefined =>
  forecast?.kind === 'compaction' ? forecast.compaction : undefined;

export function correctCurrentKeys(space: SpaceState): CurrentKeys {
  const { currentKeys } = space;
  const missedBytes = findCompaction(space)?.missedBytes ?? 0;
  return currentKeys.kind === 'measured'
    ? { ...currentKeys, bytes: Math.max(0, currentKeys.bytes + missedBytes) }
    : currentKeys;
}
