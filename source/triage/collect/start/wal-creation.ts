import { findLogLine } from '../../evidence/facts.js';
import type { StartCause } from '../../evidence/start/cause.js';

/** Corrects a logged denial that concerns the parent of the wal-dir, and not the data directory (etcd: wal.Create). */
export function explainWalCreation(logged: StartCause): StartCause {
  const wal = /mkdir (\/[^:]+)\.tmp: permission denied/u.exec(findLogLine(logged.evidence))?.[1];
  return wal === undefined || wal.endsWith('/member/wal') || logged.concerns !== 'host'
    ? logged
    : {
        ...logged,
        title: 'it may not write to the parent of its wal-dir',
        details: { kind: 'wal-parent', wal },
      };
}
