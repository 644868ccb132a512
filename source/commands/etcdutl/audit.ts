import { resolve } from 'node:path';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { recordChange } from '../etcdctl/cluster/audit.js';
import type { Call } from '../etcdctl/command-line/command-table.js';
import { writeText } from '../etcdctl/printers/output.js';
import type { CommandIo } from '../shared/command.js';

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

/** Writes a line of etcdutl's log to stderr. Scripts wait for messages such as `restored snapshot`. */
export function writeLogLine(
  io: CommandIo,
  message: string,
  fields: Readonly<Record<string, unknown>>,
): Promise<void> {
  const time = new Date(io.now()).toISOString().replace(/\.\d+/u, '');
  const pairs = Object.entries(fields).map(([name, value]) => `"${name}": ${JSON.stringify(value)}`);
  return writeText(io.stderr, `${time}\tinfo\tetcdscope\t${message}\t{${pairs.join(', ')}}\n`);
}
