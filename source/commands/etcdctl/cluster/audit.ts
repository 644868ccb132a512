import { type AuditEntry, auditLine } from '../../../actions/plans/audit.js';
import { auditPath, machineActor, machineFiles, openAuditLog } from '../../../actions/plans/audit-file.js';
import { userHome } from '../../../base/files/user-home.js';
import type { Call } from '../command-line/command-table.js';

/** Appends a line to the audit log if that is possible: a cron job or a container may have no home. */
export async function recordChange(
  { path, io }: Call,
  entry: Pick<AuditEntry, 'atMs' | 'context' | 'clusterId' | 'endpoint' | 'outcome' | 'details'>,
  program: 'etcdctl' | 'etcdutl' = 'etcdctl',
): Promise<void> {
  const line = auditLine(machineActor(io.env), {
    ...entry,
    action: `${program} ${path.join(' ')}`,
    member: undefined,
  });
  await openAuditLog(auditPath(io.env, userHome()), machineFiles)
    .append(line)
    .catch(() => undefined);
}
