import assert from 'node:assert/strict';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { readSystemAuthorities } from '../../../../source/base/files/system-authorities.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { createAuthority, loopbackHosts } from '../../../support/etcd/certificates.js';
import { haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { runProgram } from '../../../support/program/run-program.js';

test('without --cacert the authorities of the system are trusted, as by etcdctl', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const authority = await createAuthority();
  t.after(authority.remove);
  const directory = await emptyFolder(t);
  const server = await authority.issue({ commonName: 'srv', hosts: loopbackHosts });
  const etcd = await startEtcd({ version: '3.6', tls: { server, authorityFile: authority.certificateFile } });
  t.after(etcd.stop);
  await mkdir(path.join(directory, 'certs'));
  await writeFile(path.join(directory, 'certs', 'our-ca.pem'), authority.certificate);
  const status = (env: Readonly<Record<string, string>>) =>
    runProgram(['status', '--endpoints', etcd.endpoints.join()], { env });

  const unknown = await status({});
  assert.equal(unknown.code, 1);
  assert.match(unknown.stdout + unknown.stderr, /unknown authority/u);
  for (const env of [
    { SSL_CERT_FILE: authority.certificateFile },
    { SSL_CERT_DIR: `/nowhere:${path.join(directory, 'certs')}` },
    { NODE_EXTRA_CA_CERTS: authority.certificateFile },
  ]) {
    const { code, stderr } = await status(env);
    assert.equal(code, 0, `${JSON.stringify(env)}: ${stderr}`);
  }
});

test('a directory of authorities: each certificate once, whatever links there are', async (t) => {
  const authority = await createAuthority();
  t.after(authority.remove);
  const directory = await emptyFolder(t);
  await writeFile(
    path.join(directory, 'ca.pem'),
    `# our own\r\n${authority.certificate}${authority.certificate}`,
  );
  await writeFile(path.join(directory, 'README'), 'no certificate');
  await symlink('ca.pem', path.join(directory, '0a1b2c3d.0'));
  const found = readSystemAuthorities({ SSL_CERT_FILE: '/nowhere', SSL_CERT_DIR: directory });
  assert.deepEqual(found, [authority.certificate.trim()]);
});
