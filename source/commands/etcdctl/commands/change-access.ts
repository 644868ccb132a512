import type { AuditEntry } from '../../../actions/plans/audit.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import type { Send } from '../cluster/cluster.js';
import type { Context } from '../context.js';
import type { Acknowledgement } from '../printers/printer.js';

/** Changes a user or a role, and prints the response. `sentence` is the line of the simple format. */
export async function changeAccess(
  context: Context,
  details: AuditEntry['details'],
  sentence: ByteString,
  send: Send<Acknowledgement>,
): Promise<void> {
  const response = await (await context.connect()).change(details, send, 'patient');
  await context.print(context.printer.acknowledge(response, [sentence]));
}
