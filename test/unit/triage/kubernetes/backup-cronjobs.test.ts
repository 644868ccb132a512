import assert from 'node:assert/strict';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import {
  backupCronJob,
  backupRun,
  type CronJobChanges,
} from '../../../support/kubernetes/backup-cronjobs.js';
import { type FakeObject, judgeFake } from '../../../support/kubernetes/fake-kubernetes.js';
import { kubernetesWith, minuteMs, nowMs, timeBefore } from '../../../support/kubernetes/objects.js';
import { criFile } from '../../../support/triage/logs/host-logs.js';
import { test } from '../../../support/untimed-test.js';

/** @param log the output of the run that began 35 minutes ago, if it ran on this host */
async function judge(changes: CronJobChanges, runs: readonly FakeObject[], ...log: readonly string[]) {
  const pod = 'hourly-28999965-x7k2p';
  const path = `/var/log/pods/kube-system_${pod}_${pod}/backup/0.log`;
  const files = log.length === 0 ? {} : { [path]: criFile(log, nowMs) };
  return (await judgeFake(kubernetesWith([backupCronJob(changes), ...runs], { files }), nowMs))
    .filter(({ severity }) => severity === 'warning' || severity === 'critical')
    .map(({ code, title, evidence }) => `${code}: ${title}; ${formatFacts(evidence)}`)
    .join('\n');
}

const failed = backupRun(35, 1);
const ago = (minutes: number): string => timeBefore(minutes * minuteMs);

test('a run that saved nothing is a finding with its masked last line, even if its script exits with 0', async () => {
  const error = 'Error: dial https://root:hunter2@10.0.0.1:2379';
  for (const runs of [[...backupRun(95, 0), ...failed], backupRun(35, 0)]) {
    const problems = await judge({}, runs, 'starting', error);
    assert.match(
      problems,
      /^backup-cronjob-failed: .*kube-system\/hourly saved nothing; its last line: Error: dial/u,
    );
    assert.doesNotMatch(problems, /hunter2/u);
  }
});

test('without the log, the finding has what Kubernetes has recorded', async () => {
  assert.match(await judge({}, failed), /hourly failed; .*code 1; the Job: Job has reached the limit$/u);
  assert.match(await judge({}, backupRun(35, 1, 'a\nError: denied\n')), /its last line: Error: denied/u);
  const status = { lastScheduleTime: ago(35), lastSuccessfulTime: ago(94) };
  assert.match(await judge({ status }, backupRun(95, 0)), /hourly failed; .*its Job was deleted$/u);
});

test('a later success ends the finding, even if its Job is deleted', async () => {
  assert.equal(await judge({}, [...failed, ...backupRun(5, 0)]), '');
  assert.equal(await judge({ status: { lastScheduleTime: ago(5), lastSuccessfulTime: ago(4) } }, failed), '');
});

test('a failed run is no finding if its snapshot is kept', async () => {
  const etcdscope = { container: { image: 'etcdscope:1', command: [], args: ['snapshot', 'save', 'a.db'] } };
  assert.equal(await judge(etcdscope, backupRun(35, 2)), '');
  assert.match(await judge({}, backupRun(35, 2)), /^backup-cronjob-failed/u);

  const log = ['Snapshot saved at /backup/etcd.db', 'the next step has failed'];
  assert.equal(await judge({}, failed, ...log), '');
  const pod = { volumes: [{ name: 'backup', emptyDir: {} }] };
  assert.match(await judge({ pod }, failed, ...log), /hourly failed; its last line: the next step/u);
});

test('only a CronJob that backs up the etcd of the control plane changes the verdict', async () => {
  const script = { command: ['/scripts/run.sh'] };
  assert.match(
    await judge({ metadata: { name: 'etcd-backup' }, container: script }, failed),
    /cronjob-failed/u,
  );
  for (const changes of [
    { container: script },
    { metadata: { name: 'etcd-backup-cleanup' }, container: script },
    { container: { command: ['vault', 'operator', 'raft', 'snapshot', 'save', '/backup/a'] } },
    { metadata: { namespace: 'shop' } },
    { spec: { suspend: true } },
  ]) {
    assert.equal(await judge(changes, failed), '', JSON.stringify(changes));
  }
});

test('a CronJob whose Job hangs is overdue after three due times', async () => {
  const hanging = (minutes: number) => ({
    status: {
      active: [{ name: 'hourly-1' }],
      lastScheduleTime: ago(minutes - 60),
      lastSuccessfulTime: ago(minutes),
    },
  });
  assert.equal(await judge(hanging(115), []), '');
  assert.match(await judge(hanging(250), []), /^backup-cronjob-overdue/u);
  assert.equal(await judge({ ...hanging(250), spec: { schedule: '@daily' } }, []), '');
  assert.equal(await judge({ metadata: { creationTimestamp: ago(30) } }, []), '');
});

test('failed system pods change no verdict, and are not counted as healthy', async () => {
  const findTitle = async (objects: readonly FakeObject[]) =>
    (await judgeFake(kubernetesWith(objects), nowMs)).find(({ code }) => code === 'system-pods-ok')?.title;
  assert.equal(await findTitle(failed), `${await findTitle([])}, 1 failed earlier`);
});
