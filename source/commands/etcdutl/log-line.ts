import { writeText } from '../etcdctl/printers/output.js';
import type { CommandIo } from '../shared/command.js';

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
