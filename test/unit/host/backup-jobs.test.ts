import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HostFiles } from '../../../source/host/host-files.js';
import { findJobDirectories } from '../../../source/host/jobs/backup-jobs.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';

type Files = Readonly<Record<string, string>>;

/** A directory in which a working job may leave no backup ends with `?`. */
async function find(files: Files): Promise<string> {
  const read = async (path: string) => Buffer.from(files[path] ?? assert.fail('no such file'));
  const host: HostFiles = {
    read,
    readEnd: read,
    list: async (directory) =>
      Object.keys(files).flatMap((path) =>
        path.startsWith(`${directory}/`) ? path.slice(directory.length + 1).split('/', 1) : [],
      ),
    exists: async (path) => path in files,
    actualPath: async (path) => path,
  };
  return (await findJobDirectories(host))
    .map(({ path, expectsBackup }) => path + (expectsBackup ? '' : '?'))
    .join(' ');
}

const save = 'etcdctl snapshot save';
const findInScript = (script: string) =>
  find({
    '/etc/cron.d/job': '0 2 * * * root /opt/job.sh /given >/var/log/job.log 2>&1\n',
    '/opt/job.sh': `#!/bin/bash -e\n${script}\n`,
    '/etc/job.conf': 'DIR=/sourced\r\n',
  });

const scripts: Files = {
  [`DIR="/data/b"\nmkdir -p $DIR\n${save} $DIR/s-$(date +%Y%m%d).db \\\n --cacert /ca.pem`]: '/data/b',
  [`# don't\nexport D='/my b'; F="\${D}/s-$(date +"%F %T").db"\nif ! ${save} "$F"; then exit 1; fi`]: '/my b',
  [`ETCDCTL_API=3 timeout 60 /usr/bin/${save} --cert /c.pem --debug /b/\`date +%F\`.db`]: '/b',
  [`C="etcdctl --key /k"; D=/b\nrun() {\n $C snapshot save $D"/a.db"\n}`]: '/b',
  [`R=/r; D="\${D:-\${R}/b}"; out=$(${save} $D/$(date +%F)/a.db 2>&1)`]: '/r/b',
  [`${save} \${1:-/default}/a.db`]: '/given',
  [`. /etc/job.conf; cd $DIR && ${save} a.db`]: '/sourced',
  [`${save} ~/b/a.db; find ~/b -mtime +7 -delete`]: '/root/b',
  [`${save} /b/a.db; find /b -mtime +7 -exec rm {} \\;`]: '/b',
  'etcdscope snapshot save --keep 7 --dir=/b/': '/b',
  [`${save} /tmp/a.db; gzip /tmp/a.db; mv /tmp/a.db.gz /nfs/etcd`]: '/nfs/etcd?',
  [`${save} /b/a.db; aws s3 cp /b/a.db s3://x/; rm /b/a.db`]: '/b?',
  [`is_leader || exit; ${save} /b/a.db`]: '/b?',
  [`docker run -v /outside:/in etcd ${save} /in/a.db`]: '/outside?',
  [`${save} $UNKNOWN/b/a.db; ${save} $(mktemp -d)/b/a.db`]: '',
  [`# ${save} /b/a.db\necho ${save} /b/a.db; ssh m2 ${save} /b/a.db; consul snapshot save /b/a`]: '',
  [`if [ $1 = h ]; then D=/h; else D=/d; fi; ${save} $D/a.db`]: '/d /h',
  [`case $1 in\n--h) D=/h;;\nd) D=/d;;\n*) D=/w;;\nesac\nD=$D/e; F=$D/a.db; ${save} $F`]: '/w/e /d/e /h/e',
  [`R=/a; S=x; test -d /b && R=/b; true || S=y; ${save} $R/$S/a.db`]: '/b/y /a/y /b/x /a/x',
  [`h() { D=/h; }\nfunction d {\nD=/d\n}\n$1; ${save} $D/a.db`]: '/d /h',
  [`if true; then cd /h; else cd /d; fi; ${save} a.db`]: '/d /h',
  [`D=/default; case $o in d) D=$OPTARG;; esac; ${save} $D/a.db`]: '/default?',
  [`if true; then D=/old; fi; D=/new; ${save} $D/a.db`]: '/new',
  'etcdscope snapshot save --dir s3://bucket/b': '',
  [`A=x\n${'A=$A$A$A$A\n'.repeat(99)}/opt/job.sh; . /opt/job.sh`]: '',
};

test('a script is read for the directory that it saves snapshots in', async () => {
  for (const [script, expected] of Object.entries(scripts)) {
    assert.equal(await findInScript(script), expected, script);
  }
});

test('cron jobs are found where cron looks for them, but not the jobs of ordinary users', async () => {
  for (const [path, text, expected] of [
    ['/etc/crontab', `D = /b\n*/5 * * * * etcd ${save} $D/$(date +\\%F).db`, '/b'],
    ['/var/spool/cron/root', '@daily flock -n /run/lock bash -e /usr/local/bin/backup', '/b'],
    ['/var/spool/cron/crontabs/root', '0 1 * * 0 nice -n 5 sudo -u etcd backup', '/b'],
    ['/etc/cron.daily/job', `${save} /b/a.db`, '/b'],
    ['/etc/cron.d/job', '0 0 1 * * root backup', '/b?'],
    ['/etc/cron.d/job', '0 0 2-30/2 * * root backup', '/b'],
    ['/etc/cron.d/job', '0 0 1 * sun root backup', '/b'],
    ['/etc/cron.d/job', '0 0 */10 * * root backup', '/b?'],
    ['/etc/cron.d/job', '#@daily root backup', ''],
    ['/etc/cron.d/job.dpkg-old', '@daily root backup', ''],
    ['/var/spool/cron/crontabs/guest', '@daily backup', ''],
  ] as const) {
    assert.equal(await find({ [path]: text, '/usr/local/bin/backup': `${save} /b/a.db` }), expected, text);
  }
});

test('a timer leads to each command of its service', async () => {
  const files = {
    '/etc/systemd/system/nightly.timer': '[Timer]\nOnCalendar=*-*-* 02:00\nUnit=job.service\n',
    '/etc/systemd/system/job.service': `[Service]\nEnvironmentFile=/etc/job\nExecStart=/bin/true\nExecStart=-/bin/sh -c '${save} $$D/$$(date +%%F).db'\n`,
    '/etc/job': 'D=/b\n',
  };
  assert.equal(await find(files), '/b?');
  assert.equal(await find({ ...files, '/etc/systemd/system/timers.target.wants/nightly.timer': '' }), '/b');
});

test('a timer must leave a recent backup only if it fires at least once a week', async () => {
  for (const [timer, dropIn, expected] of [
    ['OnUnitActiveSec=30d', '', '/b?'],
    ['OnUnitActiveSec=1M', '', '/b?'],
    ['OnUnitInactiveSec=1w 2days', '', '/b?'],
    ['OnBootSec=5min', '', '/b?'],
    ['OnCalendar=*-*-1/2 02:00', '', '/b'],
    ['OnCalendar=*-01..12-01,08,15,22,29', '', '/b'],
    ['OnCalendar=*-*-1..15', 'OnCalendar=*-16..31', '/b'],
    ['OnCalendar=02:00 Etc/GMT-3', '', '/b'],
    ['OnCalendar=*-*-1+new', '', '/b'],
    ['OnCalendar=*-*-1/8', '', '/b?'],
    ['OnCalendar=*-1/2-*', '', '/b?'],
    ['OnCalendar=Sun *-*-1..7', '', '/b?'],
    ['OnCalendar=Mon *-*~07/1', '', '/b?'],
    ['OnCalendar=*-*~1', '', '/b?'],
    ['OnCalendar=daily', 'OnCalendar=\nOnCalendar=monthly', '/b?'],
    ['OnCalendar=monthly', 'OnCalendar=Sun 02:00', '/b'],
    ['OnBootSec=5min\nOnUnitActiveSec=1h30m', '', '/b'],
    ['OnUnitActiveSec=604800', '', '/b'],
  ]) {
    const found = await find({
      '/etc/systemd/system/job.timer': `[Timer]\n${timer}\n`,
      '/etc/systemd/system/job.timer.d/override.conf': `[Timer]\n${dropIn}\n`,
      '/etc/systemd/system/job.service': `[Service]\nExecStart=${save} /b/a.db\n`,
      '/etc/systemd/system/timers.target.wants/job.timer': '',
    });
    assert.equal(found, expected, timer);
  }
});

test('a garbled script gives absolute paths or none', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const cut = () => random.pick(Object.keys(scripts)).slice(random.below(20), random.below(120));
  for (let round = 0; round < 300; round += 1) {
    const found = await findInScript(cut() + cut() + cut());
    assert.ok((found === '' || found.startsWith('/')) && !found.includes('\0'), `TEST_SEED=${seed}`);
  }
});
