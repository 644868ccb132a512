import assert from 'node:assert/strict';
import { mkdir, symlink, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import {
  readBackups,
  readBackupUnits,
} from '../../../../source/triage/collect/backups/backup-directories.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { judgeBackups } from '../../../../source/triage/rules/backups/backups.js';
import { sampleDatabase, withHash } from '../../../support/etcd/snapshots.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { clusterOf } from '../../../support/triage/cluster-evidence.js';
import { etcdOf, installJournal } from '../../../support/triage/logs/host-logs.js';
import { test } from '../../../support/untimed-test.js';

const hourMs = 3_600_000;
/** Friday, 17:00. */
const lastMs = Date.parse('2027-01-08T17:00:00Z');

interface Setup {
  readonly files?: Readonly<Record<string, string>>;
  /** The hours between each backup and `lastMs`, by directory. */
  readonly backups: Readonly<Record<string, readonly number[]>>;
  /** The directory of `--backups`. */
  readonly named?: string;
  readonly kind?: 'k3s';
}

/** Returns the host, and a function that lists the problems some hours after `lastMs`. */
async function setUp(t: TestContext, { files = {}, backups, named, kind }: Setup) {
  const tree = await createHostTree();
  t.after(() => tree.remove());
  await tree.write({ ...files, '/etc/hostname': 'm1', '/usr/share/zoneinfo/UTC': '' });
  await symlink('/usr/share/zoneinfo/UTC', join(tree.root, 'etc/localtime'));
  const snapshot = withHash(await sampleDatabase());
  for (const [directory, ages] of Object.entries(backups)) {
    for (const [index, hours] of ages.entries()) {
      const [path, time] = [join(tree.root, directory, `${index}.db`), new Date(lastMs - hours * hourMs)];
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, snapshot);
      await utimes(path, time, time);
    }
  }
  const judge = async (hours: number): Promise<string> => {
    const [host, probedAtMs] = [machineHostFiles(tree.root), lastMs + hours * hourMs];
    const etcd = etcdOf(kind && { kind });
    const owner = { cluster: {}, rescues: [], client: undefined };
    const found = await readBackups(host, named ? [join(tree.root, named)] : [], etcd, owner, probedAtMs);
    const backupUnits = await readBackupUnits(host, etcd, found);
    return judgeBackups({ ...clusterOf([]), probedAtMs, backups: found, backupUnits })
      .filter(({ severity }) => severity !== 'ok')
      .map(({ code, title, evidence }) => `${code}: ${title}; ${formatFacts(evidence)}`)
      .join('\n');
  };
  return { tree, judge };
}

const save = 'etcdctl snapshot save /b/$(date +%s).db';
const cron = (...schedules: readonly string[]) => ({
  '/etc/cron.d/backup': schedules.map((schedule) => `${schedule} root ${save}\n`).join(''),
});
const timer = (calendar: string, script = save) => ({
  '/etc/systemd/system/backup.timer': `[Timer]\nOnCalendar=${calendar}\n`,
  '/etc/systemd/system/timers.target.wants/backup.timer': '',
  '/etc/systemd/system/backup.service': '[Service]\nExecStart=/bin/sh /opt/backup.sh\n',
  '/opt/backup.sh': script,
});
/** From Friday back to the Friday before, from 9:00 to 17:00. */
const officeHours = [0, 1, 2, 3, 4, 7].flatMap((day) => Array.from({ length: 9 }, (_, at) => 24 * day + at));

const limits: Readonly<Record<string, readonly [Setup, quietHours: number, lateHours: number]>> = {
  'an hourly timer with one backup': [{ files: timer('hourly'), backups: { b: [0] } }, 3, 3.25],
  'a timer for office hours': [
    { files: timer('Mon..Fri 09..17:00'), backups: { b: [0, 1, 2, 3] } },
    66,
    66.25,
  ],
  'cron for office hours, in a named directory': [
    { files: cron('0 9-17 * * 1-5'), backups: { b: [0, 1] }, named: 'b/' },
    66,
    66.25,
  ],
  'two lines of cron': [{ files: cron('0 5 * * *', '0 17 * * *'), backups: { b: [0] } }, 36, 36.25],
  'a monthly job': [{ files: cron('0 17 8 * *'), backups: { b: [0] } }, 90 * 24, 91 * 24],
  'an hourly script that saves once a day': [
    { files: cron('0 * * * *'), backups: { b: [0, 24, 48, 72] } },
    72,
    73,
  ],
  'a stopped job next to a newer backup': [
    { files: timer('hourly'), backups: { b: [0], other: [-2] }, named: 'other' },
    3,
    3.25,
  ],
  'a daily job next to backups by hand': [
    { files: timer('16:00'), backups: { b: [1], other: [0, 0.75] }, named: 'other' },
    71,
    72,
  ],
  'k3s after a snapshot on demand': [
    { backups: { 'var/lib/rancher/k3s/server/db/snapshots': [5, 6] }, kind: 'k3s' },
    31,
    32,
  ],
  'two backups without a schedule': [{ backups: { b: [0, 1] }, named: 'b' }, 3, 3.1],
  'two weekly backups': [{ backups: { b: [0, 168] }, named: 'b' }, 504, 505],
  'hourly backups after a backup of last year': [{ backups: { b: [0, 1, 9_000] }, named: 'b' }, 3, 3.1],
  'office hours without a schedule': [{ backups: { b: officeHours }, named: 'b' }, 66, 193],
  'two trials within minutes': [{ backups: { b: [0, 0.05] }, named: 'b' }, 192, 193],
};

for (const [name, [setup, quietHours, lateHours]] of Object.entries(limits)) {
  test(`${name}: the last backup is too old after ${quietHours} hours`, async (t) => {
    const { judge } = await setUp(t, setup);
    assert.equal(await judge(quietHours), '');
    assert.match(await judge(lateHours), /^backup-too-old: [^\n]*$/u);
  });
}

const ended = (code: number): readonly string[] =>
  code === 0
    ? ['systemd: backup.service: Deactivated successfully.']
    : [
        `systemd: backup.service: Main process exited, code=exited, status=${code}/FAILURE`,
        "systemd: backup.service: Failed with result 'exit-code'.",
      ];
const toS3 = 'etcdscope snapshot save --dir s3://bucket/etcd';
const upload = 'etcdctl snapshot save /tmp/a.db; aws s3 cp /tmp/a.db s3://bucket';
const denied = 'Error: open /pki/client.crt: permission denied';

const runs: Readonly<
  Record<string, readonly [script: string, lines: readonly string[], RegExp | undefined]>
> = {
  'etcdctl fails': [save, [denied, ...ended(1)], /saved nothing; its last line: Error: open .*code 1$/u],
  'etcdctl exits with 2': [save, [denied, ...ended(2)], /saved nothing/u],
  'a script hides the failure': [save, [denied, 'done', ...ended(0)], /saved nothing; .*denied.*line: done/u],
  'a script fails in silence': [save, ended(1), /saved nothing; the run started/u],
  'a password is in the last line': [
    save,
    ['https://ann:hunter2@h/x', ...ended(1)],
    /^(?!.*hunter2).*last line: https:/u,
  ],
  'a script skips the run': [save, ['a backup is running already', ...ended(0)], undefined],
  'the run continues': [save, [denied], undefined],
  'etcdscope saves with a warning': [toS3, ['etcdscope: no quorum', ...ended(2)], undefined],
  'a script turns that into 1': [
    toS3,
    ['Backup saved and checked: s3://bucket/a.db,', ...ended(1)],
    undefined,
  ],
  'etcdscope fails': [toS3, ['etcdscope: access denied', ...ended(1)], /saved nothing; .*access denied/u],
  'its script has a syntax error': [toS3, ['/opt/backup.sh: 3: Syntax error', ...ended(2)], /saved nothing/u],
  'the upload fails': [
    upload,
    ['Snapshot saved at /tmp/a.db', 'upload failed', ...ended(1)],
    /service failed;/u,
  ],
};

for (const [name, [script, lines, expected]] of Object.entries(runs)) {
  test(`the last run of a unit: ${name}`, async (t) => {
    const { tree, judge } = await setUp(t, { files: timer('hourly', script), backups: { b: [0] } });
    const starting = 'systemd: Starting backup.service...';
    await installJournal(t, tree, {
      backup: [
        { atMs: lastMs, lines: [starting, ...ended(0)] },
        { atMs: lastMs + hourMs, lines: [starting, ...lines] },
      ],
    });
    const problems = await judge(1.1);
    assert.match(problems, expected === undefined ? /^$/u : /^backup-job-failed: [^\n]*$/u);
    assert.match(problems, expected ?? /^$/u);
  });
}

test('a failed run is no finding if it has left a backup, or if its timer is disabled', async (t) => {
  const { '/etc/systemd/system/timers.target.wants/backup.timer': _link, ...disabled } = timer('hourly');
  for (const [files, hours] of [
    [timer('hourly'), 0],
    [disabled, 1],
  ] as const) {
    await t.test(async (inner) => {
      const { tree, judge } = await setUp(inner, { files, backups: { b: [hours] } });
      await installJournal(inner, tree, { backup: [{ atMs: lastMs, lines: ['rm: denied', ...ended(1)] }] });
      assert.equal(await judge(0.1), '');
    });
  }
});
