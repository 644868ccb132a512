import { auditPath } from '../../actions/plans/audit-file.js';
import { userHome } from '../../base/files/user-home.js';
import type { Services } from './services.js';

export function findAuditLog({ environment }: Services): string {
  return auditPath(environment, environment['HOME'] ?? userHome());
}
