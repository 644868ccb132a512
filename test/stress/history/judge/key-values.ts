import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { textOf } from '../truth.js';

export const quote = (key: Uint8Array): string => JSON.stringify(textOf(key));

export interface Demands {
  readonly hasValue: boolean;
  /** The fields that may be 0, because they are not known. */
  readonly optional: readonly ('createRevision' | 'version' | 'modRevision' | 'lease')[];
}

export const counters = ['createRevision', 'version'] as const;

/** Returns a text for each field that differs from the truth. */
export function compareKeyValues(said: KeyValue, real: KeyValue, { hasValue, optional }: Demands): string[] {
  const wrong = (['modRevision', 'lease', ...counters] as const)
    .filter(
      (field) => said[field] !== real[field] && !(optional.includes(field) && Number(said[field]) === 0),
    )
    .map((field) => `${field} ${said[field]} in place of ${real[field]}`);
  return [
    ...wrong,
    ...(Buffer.compare(said.key, real.key) === 0 ? [] : ['another key']),
    ...(hasValue && Buffer.compare(said.value, real.value) !== 0 ? ['another value'] : []),
  ];
}
