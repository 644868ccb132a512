import { formatAge, secondMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import type { BackupRun } from '../../../host/jobs/last-run.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { type BackupUnit, findRunFault } from '../../evidence/backups/runs.js';
import type { BackupDirectory, ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { type Fact, listFacts, quoteLog } from '../../evidence/facts.js';
import { buildStep, joinAdvice } from '../advice.js';
import type { Verdict } from '../rule.js';

export const lostWritesRisk = 'until the job works again, new writes are in no backup of this job';

export function describeRun({ startedAtMs, exitCode, output }: BackupRun, nowMs: number): readonly Fact[] {
  const { lastLine, errorLine } = output ?? {};
  const end = exitCode === undefined ? '' : `, and exited with code ${exitCode}`;
  return listFacts(
    errorLine === undefined || errorLine === lastLine ? '' : quoteLog('its last error', errorLine),
    lastLine && quoteLog('its last line', lastLine),
    `the run started ${formatAge(Math.max(0, nowMs - startedAtMs))} ago${end}`,
  );
}

/** A backup's name has only whole seconds. */
const toleranceMs = secondMs;

function findFile({ directories, lastRun }: BackupUnit, backups: readonly BackupDirectory[]) {
  const own = directories.flatMap(({ path, expectsBackup }) =>
    backups.filter((each) => each.path === path).map((each) => ({ ...each, expectsBackup })),
  );
  if (own.some(({ newest }) => (newest?.savedAtMs ?? 0) > lastRun.startedAtMs - toleranceMs)) {
    return 'present';
  }
  return own.some(({ expectsBackup, problem }) => expectsBackup && problem === undefined)
    ? 'missing'
    : 'unknown';
}

export function judgeBackupUnits(evidence: ClusterEvidence): readonly Verdict<'backup-job-failed'>[] {
  const { backupUnits = [], backups = [], probedAtMs } = evidence;
  return backupUnits.flatMap((unit) => {
    const { name, lastRun } = unit;
    const fault = findRunFault(unit, lastRun, findFile(unit, backups));
    if (fault === undefined) {
      return [];
    }
    return {
      severity: 'warning',
      code: 'backup-job-failed',
      subject: safeText(name),
      title: `the last run of the backup job ${safeText(name)} ${fault}`,
      why: lostWritesRisk,
      evidence: describeRun(lastRun, probedAtMs),
      ...joinAdvice(
        buildStep(
          'read the log of the job, and correct the cause',
          hostCommand('journalctl', '-u', name, '-n', '20'),
        ),
        buildStep('run the job again', controlUnits('start', [name])),
      ),
    };
  });
}
