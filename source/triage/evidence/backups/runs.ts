import type { Schedule } from '../../../host/jobs/calendar.js';
import type { BackupRun } from '../../../host/jobs/last-run.js';

interface BackupJob {
  /** True if etcdscope takes the snapshot, whose exit code 2 means that it was saved. */
  readonly usesEtcdscope: boolean;
}

/** The service of an enabled timer that saves snapshots. */
export interface BackupUnit extends BackupJob {
  readonly name: string;
  readonly lastRun: BackupRun;
  /** The entries of `backups` that the service saves into. */
  readonly directories: readonly { readonly path: string; readonly expectsBackup: boolean }[];
}

export interface BackupCronJob extends BackupJob {
  readonly namespace: string;
  readonly name: string;
  readonly schedule: Schedule;
  /** The last time at which a run has ended, or else the creation of the CronJob. */
  readonly idleSinceMs: number;
  /** The directories of its containers that outlast a pod. */
  readonly lastingPaths: readonly string[];
  readonly lastRun:
    | (BackupRun & {
        /** Undefined if the Job was deleted. */
        readonly job: string | undefined;
        /** The Job's reason for its failure. */
        readonly message: string;
      })
    | undefined;
}

/** `failed`: the run may have taken a snapshot, but nothing shows that it was kept. */
type RunFault = 'saved nothing' | 'failed';

const savedWithWarningCode = 2;

/**
 * An exit code alone decides nothing: a job can fail after it has saved its backup, and a script can hide a failure.
 * @param file whether the run has left a backup, as far as this host can see
 */
export function findRunFault(
  { usesEtcdscope }: BackupJob,
  { hasFailed, exitCode, output }: BackupRun,
  file: 'present' | 'missing' | 'unknown',
): RunFault | undefined {
  const { savedPath, errorLine = '' } = output ?? {};
  if (file === 'present' || savedPath?.startsWith('s3://')) {
    return undefined;
  }
  if (!hasFailed) {
    // A script may skip a run on purpose, and etcdscope's warnings look like its errors.
    const hasError = file === 'missing' ? errorLine !== '' : errorLine.startsWith('Error: ');
    return hasError && savedPath === undefined ? 'saved nothing' : undefined;
  }
  // A shell exits with 2 as well, for example after a syntax error.
  const hasOtherError = errorLine !== '' && !errorLine.startsWith('etcdscope: ');
  const mayHaveSaved = savedPath !== undefined || (file === 'unknown' && !hasOtherError);
  if (usesEtcdscope && exitCode === savedWithWarningCode && mayHaveSaved) {
    return undefined;
  }
  const isProven = savedPath === undefined && (file === 'missing' || errorLine !== '');
  return isProven ? 'saved nothing' : 'failed';
}
