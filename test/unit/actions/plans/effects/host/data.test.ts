/** The checks of steps that start a member, replace its data, or may get in the way of a colleague. */

import { mkdir, utimes } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { findMember } from '../../../../../../source/etcd/connect/discovery/discover.js';
import type { KeyCheck } from '../../../../../../source/etcd/distributions/key-check.js';
import type { HostEffect } from '../../../../../../source/etcd/distributions/steps/host-effect.js';
import { machineHostFiles } from '../../../../../../source/host/host-files.js';
import { collectGaps } from '../../../../../../source/host/probe-budget.js';
import { writeDatabase } from '../../../../../support/hosts/mirror-pods.js';
import { withData } from '../../../../../support/repair/diagnoses.js';
import { hostOf } from '../../../../../support/triage/cluster-evidence.js';
import { splitOf } from '../../../../../support/triage/split-evidence.js';
import { aloneAndDown } from '../../../../../support/triage/start-causes.js';
import { test } from '../../../../../support/untimed-test.js';
import { assertChecks, assertObjections, type Expected } from '../assert-checks.js';
import { checkOnHost, createHost, kubernetesWith } from './example-hosts.js';

const { etcd } = hostOf();
const change = { kind: 'changes-host' } as const;
const start = { kind: 'starts-member' } as const;
const replace = { kind: 'replaces-data' } as const;
const startOn = (directory: string, ...declined: readonly string[]): HostEffect => ({
  kind: 'starts-on-data',
  manifest: '/etc/kubernetes/manifests/etcd.yaml',
  directory,
  declined,
});

/** Later than the creation of any file of a test, so that only the revisions decide which data is newer. */
const writtenAt = new Date('2100-01-01T00:00:00Z');
const nowMs = writtenAt.getTime() + 120_000;

/** @param revisions the last revision in each data directory */
async function createData(t: TestContext, revisions: Readonly<Record<string, number>>, files = {}) {
  const host = await createHost(t, files);
  for (const [directory, revision] of Object.entries(revisions)) {
    const snap = `${host.root}${directory}/member/snap`;
    await mkdir(snap, { recursive: true });
    const pair = { key: Buffer.from('k'), value: Buffer.from('v') };
    await writeDatabase(
      `${snap}/db`,
      Array.from({ length: revision - 1 }, () => pair),
    );
    await utimes(`${snap}/db`, writtenAt, writtenAt);
  }
  return host;
}

const withNewer = { '/var/lib/etcd': 5, '/var/lib/etcd-restored': 6 };
const startsOnOwn: Expected = [
  'passed',
  /etcd starts on \/var\/lib\/etcd \(revision 5, last write 2m ago\)/u,
];
const newerData: Expected = [
  'doubt newer-data',
  /etcd-restored \(revision 6, last write 2m ago\) has a later revision/u,
];

test('newer data next to the data directory is a doubt of a start, and of any other step', async (t) => {
  const older = await createData(t, { '/var/lib/etcd': 5, '/var/lib/etcd-old': 5 });
  assertChecks(await older.check(start, { etcd, nowMs }), startsOnOwn);
  assertChecks(await older.check(change, { etcd, nowMs }));
  const { check } = await createData(t, withNewer);
  assertChecks(await check(start, { etcd, nowMs }), startsOnOwn, newerData);
  assertChecks(await check(change, { etcd, nowMs }), newerData);
  assertChecks(await check([change, start], { etcd, nowMs }), startsOnOwn, newerData);
});

test('a data directory that a unit names in vain, next to a configuration file, is not another etcd’s', async (t) => {
  const { check } = await createData(t, withNewer, {
    '/etc/systemd/system/etcd.service':
      '[Service]\nEnvironment=ETCD_DATA_DIR=/var/lib/etcd-restored\nExecStart=/usr/bin/etcd --config-file=/etc/etcd.yml\n',
    '/etc/etcd.yml': 'data-dir: /var/lib/etcd\n',
  });
  assertChecks(await check(start, { etcd, nowMs }), startsOnOwn, newerData);
});

test('a copy of the present data is only a caution, and a copy of earlier data is a doubt', async (t) => {
  for (const [revision, expected] of [
    [5, ['caution', /etcd-copy \(revision 5.* is a copy/u]],
    [4, ['doubt newer-data', /etcd-copy \(revision 4.* after the member’s last write/u]],
  ] as const) {
    const { root, check } = await createData(t, { '/var/lib/etcd': 5, '/var/lib/etcd-copy': revision });
    await utimes(`${root}/var/lib/etcd-copy/member/snap/db`, new Date(nowMs), new Date(nowMs));
    assertChecks(await check(start, { etcd, nowMs }), startsOnOwn, expected);
    assertChecks(await check(change, { etcd, nowMs }), expected);
  }
});

test('newer data is no doubt if the operator has declined it, or the plan replaces the data', async (t) => {
  const { check } = await createData(t, withNewer);
  assertChecks(
    await check([change, startOn('/var/lib/etcd', '/var/lib/etcd-restored')], { etcd, nowMs }),
    startsOnOwn,
  );
  assertChecks(
    await check(startOn('/var/lib/etcd', '/var/lib/other'), { etcd, nowMs }),
    startsOnOwn,
    newerData,
  );
  assertChecks(await check([change, replace], { etcd, nowMs }));
  assertChecks(await check([replace, start], { etcd, nowMs }));
});

test('a new manifest is judged by the directory that it names, also on a host without a member', async (t) => {
  const { check } = await createData(t, withNewer);
  for (const scene of [{ etcd }, {}]) {
    assertChecks(await check(startOn('/var/lib/etcd-restored'), scene), [
      'passed',
      /starts on \/var\/lib\/etcd-restored \(revision 6/u,
    ]);
  }
});

test('a start on unknown or missing data is a caution', async (t) => {
  const { check } = await createData(t, {});
  assertChecks(await check(start, { etcd }), [
    'caution',
    /starts on \/var\/lib\/etcd, which has no readable database/u,
  ]);
  for (const scene of [{}, { etcd: hostOf({ dataDirectory: undefined }).etcd }]) {
    assertChecks(await check([change, start], scene), ['caution', /do not say on which data directory/u]);
    assertChecks(await check(change, scene));
  }
});

const unmounted = { '/etc/fstab': '/dev/sdb /var/lib/etcd xfs nofail\n' };
const absentMount: Expected = [
  'doubt absent-mount',
  /plans \/dev\/sdb on \/var\/lib\/etcd, but it is not mounted/u,
];

test('a volume that is not mounted is a doubt of a start, and refuses new data', async (t) => {
  const { check } = await createData(t, { '/var/lib/etcd': 5 }, unmounted);
  assertChecks(await check(start, { etcd, nowMs }), startsOnOwn, absentMount);
  assertChecks(await check(replace, { etcd }), [
    'failed',
    /\/dev\/sdb on \/var\/lib\/etcd.* would hide the new data/u,
  ]);
  assertChecks(await check(replace));
});

test("a new manifest keeps the member's WAL directory, whose volume must be mounted", async (t) => {
  const { check } = await createData(t, { '/var/lib/etcd': 5 }, { '/etc/fstab': '/dev/sdc /wal xfs\n' });
  const scene = { etcd: hostOf({ walDirectory: '/wal/etcd' }).etcd };
  assertObjections(await check(startOn('/var/lib/etcd'), scene), [
    'doubt absent-mount',
    /\/dev\/sdc on \/wal/u,
  ]);
});

test('data that is not read in time is a doubt of a start, and of any other step', async (t) => {
  const { root, check } = await createData(t, { '/var/lib/etcd': 5 }, unmounted);
  const mounted = machineHostFiles(root);
  await mounted.actualPath('/var/lib/etcd/member/snap');
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const actualPath = (path: string): Promise<string> => {
    if (!path.endsWith('/snap/db')) {
      return mounted.actualPath(path);
    }
    setImmediate(() => t.mock.timers.tick(60_000));
    return Promise.withResolvers<string>().promise;
  };
  const checkHanging = async (effect: HostEffect) =>
    (await collectGaps(() => check(effect, { etcd, files: { ...mounted, actualPath } }), 1)).value;
  const unread: Expected = ['doubt unread-data', /^\/var\/lib\/etcd and .* not read in time/u];
  assertChecks(await checkHanging(start), absentMount, unread);
  assertChecks(await checkHanging(change), unread);
});

test('a kubeadm that runs is a doubt of a step on the control plane, but not on another data directory', async (t) => {
  const pid = process.pid + 1;
  const { check } = await createHost(t, {
    [`/proc/${pid}/stat`]: `${pid} (kubeadm) S 0 1`,
    [`/proc/${pid}/cmdline`]: 'kubeadm\0upgrade\0apply\0',
  });
  for (const scene of [{ etcd }, { kubernetes: kubernetesWith() }]) {
    assertChecks(await check(change, scene), [
      'doubt other-operator',
      new RegExp(`kubeadm upgrade runs as process ${pid}`, 'u'),
    ]);
  }
  assertChecks(await check(change));
});

const checkBackup = (result: KeyCheck['result'], more: Partial<KeyCheck> = {}) =>
  checkOnHost({ ...replace, keys: { result, details: ['3 values need key1'], ...more } });

test('a backup that the API server cannot decrypt is a doubt', async () => {
  const unreadable: Expected = [
    'doubt unreadable-values',
    /cannot decrypt .*: 3 values need key1\. .*EncryptionConfiguration/u,
  ];
  assertChecks(await checkBackup('unreadable'), unreadable);
  assertChecks(await checkBackup('unknown', { lacksConfiguration: true }), unreadable);
  assertChecks(await checkBackup('unknown'), ['caution', /not checked whether .*: 3 values need key1$/u]);
  assertChecks(await checkBackup('readable'), ['passed', /^3 values need key1 of the backup$/u]);
  assertChecks(await checkBackup('plain'));
  assertChecks(await checkBackup('unknown', { seemsPlain: true }));
});

test('such a backup is only a caution if nothing is started on it', async () => {
  const keys = { result: 'unreadable', details: ['3 values need key1'] } as const;
  assertChecks(await checkOnHost({ ...replace, keys }, { leavesStopped: true }), [
    'caution',
    /cannot decrypt/u,
  ]);
});

test('a check names at most four groups of values', async () => {
  assertChecks(await checkBackup('unknown', { details: [...'abcd'] }), ['caution', /: a; b; c; d$/u]);
  assertChecks(await checkBackup('unknown', { details: [...'abcdef'] }), [
    'caution',
    /: a; b; c; d; 2 more groups of values$/u,
  ]);
});

test('a plan that replaces data warns if a misspelt key hides the data from etcd', async (t) => {
  const checkWith = async (line: string) => {
    const { root, check } = await createData(
      t,
      { '/srv/etcd': 5 },
      {
        '/etc/systemd/system/etcd.service':
          '[Service]\nExecStart=/usr/bin/etcd --config-file=/etc/etcd.yml\n',
        '/etc/etcd.yml': `advertise-client-urls: http://192.0.2.1:2379\n${line}\n`,
      },
    );
    return check(replace, { etcd: await findMember(machineHostFiles(root)) });
  };
  assertObjections(await checkWith('data_dir: /srv/etcd'), ['caution', /data_dir in \/etc\/etcd.yml:2/u]);
  assertObjections(await checkWith('data-dir: /srv/etcd'));
  assertObjections(await checkWith('data_dir: /srv'));
});

test('a single voter does not start next to another quorum, except on other data', async (t) => {
  const { check } = await createData(t, { '/var/lib/etcd': 5, '/srv/etcd': 5 });
  const alone = withData(aloneAndDown, {
    clusterId: 5n,
    memberId: 6n,
    members: [{ id: 6n, peerUrls: [], clientUrls: [] }],
  });
  const cluster = { ...alone, split: { rivals: splitOf()?.rivals ?? [], readAtMs: 0 } };
  assertChecks(await check(start, { etcd, nowMs, cluster }), ['failed', /second cluster/u]);
  assertChecks(await check(start, { etcd, nowMs, cluster: alone }), startsOnOwn);
  assertObjections(await check(startOn('/srv/etcd', '/var/lib/etcd'), { etcd, nowMs, cluster }));
});
