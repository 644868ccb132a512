/** With `--endpoints`, the commands about a cluster read the data of a local etcd only if it may be a member. */

import assert from 'node:assert/strict';
import { chmod, readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { tree } from '../../support/hosts/searching.js';
import { spawnProgram } from '../../support/program/run-program.js';

test("put and status probe the disk of this host's etcd only if it serves the endpoint", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const [endpoint = ''] = etcd.endpoints;
  const host = await tree(t);
  const log = `${host.root}/probes`;
  // Each read of a member's data begins with a probe by dd.
  await host.write({ '/bin/dd': `#!/bin/sh\necho "$@" >>${log}\n`, '/var/lib/etcd/member/snap/db': '' });
  await chmod(`${host.root}/bin/dd`, 0o755);
  const isProbed = async (clientUrl: string, ...words: readonly string[]): Promise<boolean> => {
    await host.write({
      '/probes': '',
      '/etc/etcd/etcd.yml': `data-dir: /var/lib/etcd\nlisten-client-urls: ${clientUrl}\nadvertise-client-urls: ${clientUrl}\n`,
    });
    const env = { ETCDSCOPE_ROOT: host.root, PATH: `${host.root}/bin` };
    const { code, stderr } = await spawnProgram([...words, `--endpoints=${endpoint}`], { env });
    assert.equal(code, 0, stderr);
    return (await readFile(log, 'utf8')) !== '';
  };
  const otherUrl = 'http://127.0.0.1:1';
  assert.equal(await isProbed(otherUrl, 'put', '/a', '1', '--yes'), false);
  assert.equal(await isProbed(otherUrl, 'status'), false);
  assert.equal(await isProbed(endpoint, 'put', '/a', '2', '--yes'), true);
  assert.equal(await isProbed(endpoint, 'status'), true);
});
