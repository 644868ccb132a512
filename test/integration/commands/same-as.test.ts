import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';
import { typeCommand } from '../../support/program/type-command.js';

test('etcd 3.6 over TLS: the etcdctl lines of a plan do the same when they are typed', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const client = await authority.issue({ commonName: 'etcdscope' });
  const tls = { server, authorityFile: authority.certificateFile, client, requireClient: true };
  const etcd = await startEtcd({ version: '3.6', tls });
  t.after(etcd.stop);
  for (const value of ['1', '2', '3']) {
    await etcd.etcdctl('put', 'k', value);
  }
  const connection = [
    ...['--endpoints', etcd.endpoints.join(), '--cacert', authority.certificateFile],
    ...['--cert', client.certificateFile, '--key', client.keyFile],
  ];
  const typeSameAs = async (...words: readonly string[]): Promise<void> => {
    const { stdout } = await runProgram([...words, '--dry-run', '-w', 'json', ...connection]);
    const { sameAs } = JSON.parse(stdout) as { readonly sameAs: readonly string[] };
    assert.notEqual(sameAs.length, 0, stdout);
    for (const line of sameAs) {
      await typeCommand(line, '3.6');
    }
  };
  await typeSameAs('compact', '3');
  await assert.rejects(etcd.etcdctl('get', 'k', '--rev=2'), /compacted/u);
  await typeSameAs('put', 'k', `it's "new"`);
  assert.match(await etcd.etcdctl('get', 'k'), /it's "new"/u);
  await typeSameAs('del', 'k');
  assert.equal(await etcd.etcdctl('get', 'k'), '');
  await typeSameAs('defrag');
});
