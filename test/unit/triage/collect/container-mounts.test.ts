/** The bind mounts of a stopped container, whose etcd does not run as their owner. */

import assert from 'node:assert/strict';
import { chmod, mkdir } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { listLocalMembers } from '../../../../source/etcd/connect/discovery/running/local-clusters.js';
import {
  describeMountCheck,
  findComposeCommand,
} from '../../../../source/etcd/distributions/compose-command.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { findValue } from '../../../../source/host/probe-result.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { checkCertificates } from '../../../../source/triage/collect/configuration/certificates/check-certificates.js';
import { checkOwner } from '../../../../source/triage/collect/configuration/files/permissions.js';
import { isResult, readMember } from '../../../../source/triage/collect/configuration/member.js';
import { surveyData } from '../../../../source/triage/collect/data-directories/newer-data.js';
import { listSteps } from '../../../../source/triage/result/finding.js';
import { describeCorrection } from '../../../../source/triage/rules/start/correction.js';
import { describeDocker } from '../../../support/hosts/instances.js';
import { writeDatabase } from '../../../support/hosts/mirror-pods.js';
import { tree } from '../../../support/hosts/searching.js';
import { test } from '../../../support/untimed-test.js';

async function createHost(t: TestContext, ...args: readonly string[]) {
  const { root, write } = await tree(t);
  const Labels = { 'com.docker.compose.project': 'app', 'com.docker.compose.service': 'etcd' };
  await write({
    ...describeDocker('etcd', ['--data-dir=/etcd/data', ...args], {
      Config: { Image: 'etcd', User: '61001', Labels },
      MountPoints: {
        '/etcd': { Source: '/srv/app/etcd_data' },
        '/etc/ssl/certs': { Source: '/srv/app/tls' },
      },
    }),
    '/srv/app/etcd_data/.keep': '',
    '/srv/app/tls/etcd.pem': '',
    '/proc/1/stat': '',
  });
  const host = machineHostFiles(root);
  const [etcd = assert.fail()] = await listLocalMembers(host);
  return { root, host, etcd };
}

test('the user of a container cannot create its data directory unless some group or everybody may write there', async (t) => {
  const { root, host, etcd } = await createHost(t);
  const check = async (mode: number) => {
    await chmod(`${root}/srv/app/etcd_data`, mode);
    const results = await checkOwner(await readMember(host, etcd, Date.now()));
    return results.filter(isResult).map((result) => (typeof result === 'string' ? result : result.details));
  };
  // The runtime mounts the directory as root, so the directories above it do not matter.
  await chmod(`${root}/srv/app`, 0o700);
  assert.deepEqual(await check(0o755), [
    { kind: 'denied-creation', user: '61001', path: '/srv/app/etcd_data/data' },
  ]);
  assert.deepEqual(await check(0o775), []);
});

test('data in an unused volume of the same Compose project is found', async (t) => {
  const { root, host, etcd } = await createHost(t);
  const locate = (volume: string) => `/var/lib/docker/volumes/${volume}/_data/data`;
  for (const volume of ['app_etcd_data', 'blog_etcd_data']) {
    await mkdir(`${root}${locate(volume)}/member/snap`, { recursive: true });
    const pair = { key: Buffer.from('k'), value: Buffer.from('v') };
    await writeDatabase(`${root}${locate(volume)}/member/snap/db`, [pair, pair]);
  }
  assert.deepEqual(
    findValue(await surveyData(host, etcd))?.newer.map(({ path }) => path),
    [locate('app_etcd_data')],
  );
});

test('a certificate that is mounted over the certificates of the image is checked for the user of the container', async (t) => {
  const files = ['--cert-file=/etc/ssl/certs/etcd.pem', '--key-file=/etc/ssl/certs/etcd.pem'];
  const { root, host, etcd } = await createHost(t, '--listen-client-urls=https://0.0.0.0:2379', ...files);
  await chmod(`${root}/srv/app/tls/etcd.pem`, 0o600);
  const [first] = (await checkCertificates(await readMember(host, etcd, Date.now()))).filter(isResult);
  assert.equal(typeof first === 'object' && first.title, '61001 may not read /srv/app/tls/etcd.pem');
});

test('each unreadable certificate file behind a start script is named once, with its path on the host', async (t) => {
  const { root, write } = await tree(t);
  const Env = ['ETCD_CERT_FILE=/tls/a.pem', 'ETCD_KEY_FILE=/tls/a.key', 'ETCD_TRUSTED_CA_FILE=/tls/a.pem'];
  const script = { Path: '/opt/bitnami/scripts/etcd/run.sh', Config: { Image: 'etcd', User: '61001', Env } };
  const paths = ['/srv/tls/a.pem', '/srv/tls/a.key'];
  await write({ ...describeDocker('etcd', [], script), '/proc/1/stat': '' });
  for (const path of paths) {
    await write({ [path]: '' });
    await chmod(`${root}${path}`, 0o700);
  }
  const host = machineHostFiles(root);
  const [etcd = assert.fail()] = await listLocalMembers(host);
  const results = await checkCertificates(await readMember(host, etcd, Date.now()));
  const causes = results.filter(isResult).filter((each) => typeof each === 'object');
  assert.deepEqual(
    causes.map((cause) =>
      listSteps(describeCorrection(cause, etcd).next).map(renderPlain).join().split(': ').at(-1),
    ),
    paths.map((path) => `chown 61001 ${path}`),
  );
  assert.ok(causes.every(({ needsWitness }) => needsWitness));
});

test('Compose creates a container at once only if no variable can choose another data directory', async (t) => {
  const advise = async (volume: string | undefined, labels = {}) => {
    const { root, write } = await tree(t);
    const Labels = {
      'com.docker.compose.project': 'app',
      'com.docker.compose.service': 'etcd',
      'com.docker.compose.project.config_files': '/srv/app/compose.yaml',
      'com.docker.compose.project.working_dir': '/srv/app',
      ...labels,
    };
    const MountPoints = { '/etcd': { Source: '/srv/disk/etcd' } };
    await write({
      ...describeDocker('etcd', ['--data-dir=/etcd'], { Config: { Image: 'etcd', Labels }, MountPoints }),
      ...(volume && { '/srv/app/compose.yaml': `services:\n  etcd:\n    volumes:\n      - ${volume}\n` }),
      '/srv/disk/etcd/.keep': '',
      '/proc/1/stat': '',
    });
    const [etcd = assert.fail()] = await listLocalMembers(machineHostFiles(root));
    return [findComposeCommand(etcd), describeMountCheck(etcd)].map((text) => text && renderPlain(text));
  };
  const compose = 'docker compose -p app -f /srv/app/compose.yaml';
  assert.deepEqual(await advise('/srv/disk/etcd:/etcd\n    # $OLD\n    command: echo $$HOME'), [
    `${compose} up -d --no-deps etcd`,
    undefined,
  ]);
  assert.deepEqual(await advise('./etcd:/etcd', { 'com.docker.compose.project.working_dir': '/srv/disk' }), [
    `${compose} --project-directory /srv/disk up -d --no-deps etcd`,
    undefined,
  ]);
  // The shell overrides the files of --env-file, and sudo changes the home directory.
  const environment = { 'com.docker.compose.project.environment_file': '/srv/a.env,/srv/b.env' };
  for (const volume of ['$DATA/etcd:/etcd', `\${DATA:-.}/etcd:/etcd`, '~/etcd:/etcd', undefined]) {
    const [command, check = ''] = await advise(volume, environment);
    assert.equal(command, undefined);
    const config = `${compose} --env-file /srv/a.env --env-file /srv/b.env config etcd`;
    assert.ok(check.includes(config) && check.includes('/srv/disk/etcd'), check);
  }
});
