import { formatAge } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { findScheduledLimit } from '../../evidence/backups/backups.js';
import { type BackupCronJob, findRunFault } from '../../evidence/backups/runs.js';
import { listFacts, quoteLog } from '../../evidence/facts.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import { isHalted } from '../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { buildLastingTitle } from '../../evidence/title.js';
import { describeRun, lostWritesRisk } from '../backups/runs.js';
import { type Codes, defineRule, type Verdict } from '../rule.js';
import { showObjects } from '../steps/view-commands.js';

const codes = {
  'backup-cronjob-failed': {
    severities: ['warning'],
    when: 'The last Job of a CronJob that backs up etcd [has saved no backup](#backup-jobs).',
  },
  'backup-cronjob-overdue': {
    severities: ['warning'],
    when: 'The Jobs of such a CronJob do not start, or do not end.',
    threshold: 'No Job has ended 10 minutes after the third due time.',
  },
} satisfies Codes;
type CronJobVerdict = Verdict<keyof typeof codes>;

export const backupCronJobsRule = defineRule({
  id: 'backup-cronjobs',
  subject: 'objects',
  section: 'objects',
  codes,
  judge: judgeBackupCronJobs,
});

function judgeBackupCronJobs(evidence: KubernetesEvidence): readonly CronJobVerdict[] {
  const { judgedAtMs } = findClusterTime(evidence);
  return (isHalted(evidence) ? [] : (evidence.backupCronJobs ?? [])).flatMap(
    (cronJob) => judgeLastRun(cronJob, judgedAtMs) ?? judgeDueTimes(cronJob, judgedAtMs) ?? [],
  );
}

const formatName = ({ namespace, name }: BackupCronJob): string => safeText(`${namespace}/${name}`);

function judgeLastRun(cronJob: BackupCronJob, nowMs: number): CronJobVerdict | undefined {
  const { namespace, lastRun, lastingPaths } = cronJob;
  const isKept = lastingPaths.some((path) => lastRun?.output?.savedPath?.startsWith(`${path}/`));
  const fault = lastRun && findRunFault(cronJob, lastRun, isKept ? 'present' : 'unknown');
  if (lastRun === undefined || fault === undefined) {
    return undefined;
  }
  const { job, output, message } = lastRun;
  const reason = output === undefined && message !== '' ? quoteLog('the Job', safeText(message)) : '';
  return {
    severity: 'warning',
    code: 'backup-cronjob-failed',
    subject: formatName(cronJob),
    title: `the last run of the backup CronJob ${formatName(cronJob)} ${fault}`,
    why: lostWritesRisk,
    evidence: listFacts(describeRun(lastRun, nowMs), job === undefined ? 'its Job was deleted' : reason),
    next: 'find the cause, and correct it. The warning ends with the next run that saves a backup',
    commands: [
      job === undefined || lastRun.exitCode === undefined
        ? showObjects('events', { namespace })
        : hostCommand('kubectl', 'logs', '-n', namespace, `job/${job}`, '--all-containers', '--tail=20'),
    ],
  };
}

/** A Job whose pod cannot start never fails. */
function judgeDueTimes(cronJob: BackupCronJob, nowMs: number): CronJobVerdict | undefined {
  const { namespace, schedule, idleSinceMs } = cronJob;
  const limitMs = findScheduledLimit(schedule, idleSinceMs);
  if (limitMs === undefined || nowMs <= limitMs) {
    return undefined;
  }
  return {
    severity: 'warning',
    code: 'backup-cronjob-overdue',
    subject: formatName(cronJob),
    ...buildLastingTitle(
      `the backup CronJob ${formatName(cronJob)} has finished no run`,
      formatAge(nowMs - idleSinceMs),
    ),
    why: lostWritesRisk,
    evidence: 'it was due at least three times since then',
    next: 'find out why its Job does not start or does not end',
    commands: [showObjects('jobs', { namespace }), showObjects('events', { namespace, onlyUnhealthy: true })],
  };
}
