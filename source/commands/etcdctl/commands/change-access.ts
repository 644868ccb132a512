import type { AuditEntry } from '../../../actions/plans/audit.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { maskPassword } from '../../../base/credentials/arguments.js';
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
  // A name that etcd does not know may be NAME:PASSWORD, typed as for `user add`.
  const masked = Object.entries(details).map(([field, value]) => [
    field,
    field === 'name' || field === 'role' ? maskPassword(String(value)) : value,
  ]);
  const response = await (await context.connect()).change(
    details,
    send,
    'half-minute',
    Object.fromEntries(masked),
  );
  await context.print(context.printer.acknowledge(response, [sentence]));
}

/** Reads users or roles. */
export const readAccess = async <Response>(context: Context, send: Send<Response>): Promise<Response> =>
  (await context.connect()).request(send, 'half-minute');
