import { loadCrypto } from '../../base/lazy-builtins.js';
import { keyLine } from '../../base/text/safe-text.js';
import type { WriteStep } from './plan.js';
import type { WriteOutcome } from './write-step.js';

/** Details for the audit log: sizes, hashes and revisions identify a value without showing it. */
export function writeDetails(
  { key, value, before, isSecret }: WriteStep,
  outcome: WriteOutcome | undefined,
): Readonly<Record<string, string | number>> {
  const hashField = (name: string, bytes: Uint8Array | undefined) =>
    bytes === undefined || isSecret
      ? {}
      : { [name]: loadCrypto().createHash('sha256').update(bytes).digest('hex') };
  return {
    key: keyLine(key),
    expected_revision: before?.modRevision ?? 0,
    ...(outcome?.kind === 'written' ? { revision: outcome.revision } : {}),
    ...(outcome?.kind === 'conflict' ? { found_revision: outcome.found?.modRevision ?? 0 } : {}),
    ...(before === undefined ? {} : { size_before: before.value.length }),
    ...(value === undefined ? {} : { size: value.length }),
    ...hashField('sha256_before', before?.value),
    ...hashField('sha256', value),
  };
}
