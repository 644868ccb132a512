import { resolve } from 'node:path';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { recordChange } from '../etcdctl/cluster/audit.js';
import type { Call } from '../etcdctl/command-line/command-table.js';

/** Changes a data directory, and records the outcome if the audit log can be written. */
export async function changeDirectory<T>(
  call: Call,
  directory: string,
  change: () => Promise<T>,
): Promise<T> {
  const entry = {
    atMs: call.io.now(),
    context: safeText(resolve(directory)),
    clusterId: 0n,
    endpoint: undefined,
  };
  try {
    const result = await change();
    await recordChange(call, { ...entry, outcome: 'done', details: {} }, 'etcdutl');
    return result;
  } catch (error) {
    await recordChange(
      call,
      { ...entry, outcome: 'failed', details: { error: explainError(error) } },
      'etcdutl',
    );
    throw error;
  }
}
