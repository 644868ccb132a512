import { bytesNature } from '../../../keyspace/values/document.js';
import type { ValueEffect, ValueEvent } from '../state.js';

/** Analyses a large value on a thread. If that fails, the value is shown as bytes. */
export async function prepareLargeValue(
  { key, value }: Extract<ValueEffect, { type: 'prepare-value' }>,
  signal: AbortSignal,
  dispatch: (event: ValueEvent) => void,
): Promise<void> {
  if (value === undefined) {
    return;
  }
  // Loaded on demand, because most sessions see no large value.
  const { prepareValue } = await import('./thread.js');
  const nature = await prepareValue({ key, value }, signal).catch(() => bytesNature);
  if (!signal.aborted) {
    dispatch({ type: 'value-prepared', value, nature });
  }
}

/** Compares two large values on a thread. If that fails, the pane says so. */
export async function compareLargeValues(
  { key, pair }: Extract<ValueEffect, { type: 'compare-values' }>,
  signal: AbortSignal,
  dispatch: (event: ValueEvent) => void,
): Promise<void> {
  if (pair === undefined) {
    return;
  }
  const { compareValues } = await import('./thread.js');
  const unknown = { document: undefined, isSecret: true };
  const found = await compareValues(key, pair, signal).catch(() => unknown);
  if (!signal.aborted) {
    dispatch({ type: 'values-compared', comparison: { ...pair, ...found } });
  }
}
