import { describeValue } from '../../../kubernetes/codec/describe.js';
import { selectFields } from '../../../kubernetes/codec/field-selection.js';
import { listAt, textAt } from '../../../kubernetes/codec/tree.js';

const timeFields = selectFields([
  'metadata.creationTimestamp',
  'metadata.managedFields.time',
  'spec.renewTime',
]);

/**
 * Returns the newest time in a Kubernetes object: its creation, the last write of a field manager, or the renewal of a
 * Lease. The object was stored then or later, by its writer's clock. Undefined for other values.
 */
export function readWriteTime(value: Uint8Array): number | undefined {
  const described = describeValue(value, timeFields);
  if (described.kind !== 'object') {
    return undefined;
  }
  const { tree } = described;
  const times = [
    textAt(tree, 'metadata', 'creationTimestamp'),
    textAt(tree, 'spec', 'renewTime'),
    ...listAt(tree, 'metadata', 'managedFields').map((manager) => textAt(manager, 'time')),
  ]
    .map((text) => Date.parse(text))
    .filter((atMs) => !Number.isNaN(atMs));
  return times.length === 0 ? undefined : times.reduce((newest, atMs) => Math.max(newest, atMs));
}
