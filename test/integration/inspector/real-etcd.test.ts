import assert from 'node:assert/strict';
import { after, before, type TestContext, test } from 'node:test';
import {
  type CertificateAuthority,
  createAuthority,
  loopbackHosts,
} from '../../support/etcd/certificates.js';
import { type EtcdVersion, haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { openShell, type Shell } from '../../support/program/shell.js';

let authority: CertificateAuthority;

before(async () => {
  authority = await createAuthority();
});

after(() => authority.remove());

/** Starts an etcd that requires client certificates, and returns the flags to connect to it. */
async function guardedEtcd(
  t: TestContext,
  version: EtcdVersion,
): Promise<{ readonly etcd: RunningEtcd; readonly flags: readonly string[] }> {
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const client = await authority.issue({ commonName: 'etcdscope' });
  const tls = { server, authorityFile: authority.certificateFile, client, requireClient: true };
  const etcd = await startEtcd({ version, tls });
  t.after(etcd.stop);
  const flags = [
    ['--endpoints', etcd.endpoints[0] ?? ''],
    ['--cacert', authority.certificateFile],
    ['--cert', client.certificateFile],
    ['--key', client.keyFile],
  ];
  return { etcd, flags: flags.flat() };
}

const pod = (phase: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web-1', namespace: 'default' },
    status: { phase },
  });

const podKey = '/registry/pods/default/web-1';

async function quit(shell: Shell): Promise<void> {
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
}

for (const version of oldestAndNewest) {
  test(`etcd ${version} over TLS: a pod that is put appears in the log, the tree and the value`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, flags } = await guardedEtcd(t, version);
    await etcd.etcdctl('put', podKey, pod('Pending')); // revision 2
    const shell = await openShell(t, flags);
    await shell.see(/● healthy .* RO /u);
    await shell.see(/❯▾ \/registry\/[\s\S]* web-1 /u);
    shell.type('4');
    await shell.see(/certificate/u);
    shell.type('3');
    await shell.see('watching from rev 3 on');

    await etcd.etcdctl('put', podKey, pod('Running'));
    await shell.see(/~ pods default\/web-1 +status Pending→Running/u);

    shell.type('1');
    // Each directory is the only one, and has opened by itself.
    for (const name of ['registry', 'pods', 'default']) {
      await shell.see(new RegExp(`❯ *▾ /?${name}/`, 'u'));
      shell.type('l');
    }
    await shell.see(/❯ +web-1 +Running/u);
    shell.type('\r');
    await shell.see(/"phase": "Running"/u);
    await shell.see(/rev 3 · created 2 · version 2/u);

    await etcd.etcdctl('put', podKey, pod('Succeeded'));
    await shell.see(/"phase": "Succeeded"/u);
    shell.type('3');
    await shell.see(/~ pods default\/web-1 +status Running→Succeeded/u);
    await etcd.etcdctl('del', podKey);
    await shell.see(/− pods default\/web-1 +deleted · status Succeeded/u);
    await quit(shell);
  });

  test(`etcd ${version} over TLS: compaction and defragmentation report what they freed`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, flags } = await guardedEtcd(t, version);
    const filler = 'x'.repeat(100_000);
    for (let index = 0; index < 40; index++) {
      await etcd.etcdctl('put', podKey, `${index} ${filler}`); // revisions 2 to 41
    }
    const shell = await openShell(t, [...flags, '--write']);
    const name = (etcd.endpoints[0] ?? '').replace('https://127.0.0.1', 'm1');
    await shell.see(/● healthy .* RW /u);
    shell.type('6');
    await shell.see('keeps the last 4 revisions');
    shell.type('j\r');
    await shell.see('Compact: keep 4▏');
    shell.type('\x15');
    await shell.unsee('Compact: keep');
    shell.type('41\r');
    const plan = await shell.see(`Type ${name} to confirm:`);
    assert.match(plan, /Compact at revision 41/u);
    shell.type('\x0f');
    await shell.see(/etcdctl --endpoints=https:\S+ .*--key=\S+ .*compact 41 .*--physical/su);
    shell.type('\x0f');
    await shell.see(`Type ${name} to confirm:`);
    shell.type(`${name}\r`);
    await shell.see('Compact at revision 41 ─ done');
    shell.type('\r');
    await shell.unsee('─ done');
    await assert.rejects(etcd.etcdctl('get', podKey, '--rev=40'), /compacted/u);

    shell.type('j');
    await shell.see(/❯ ?Defragment/u);
    shell.type('\r');
    await shell.see(`Type ${name} to confirm:`);
    const sizeBefore = await dbSize(etcd);
    shell.type(`${name}\r`);
    const done = await shell.see(/Defragment .*─ done/u);
    const sizeAfter = await dbSize(etcd);
    assert.ok(sizeAfter < sizeBefore / 4, `${sizeBefore} bytes became ${sizeAfter}`);
    const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;
    assert.match(done, new RegExp(`m1 .* ${megabytes(sizeBefore)} → `, 'u'));
    assert.match(done, /m1 freed [\d.]+ MB/u);
    shell.type('\x1b');
    await shell.unsee('─ done');
    assert.match(shell.screen(), /This session/u);
    await quit(shell);
  });
}

test('without --write an action shows its plan, and says how to run it', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const { etcd, flags } = await guardedEtcd(t, '3.4');
  await etcd.etcdctl('put', 'a', '1');
  const shell = await openShell(t, flags);
  await shell.see(/● healthy .* RO /u);
  shell.type('6');
  await shell.see('read-only: plans only');
  shell.type(':defrag\r');
  assert.match(await shell.see('checks passed'), /─ plan only[\s\S]*:write/u);
  assert.doesNotMatch(shell.screen(), /to confirm/u);
  shell.type('\x1b');
  await shell.unsee('plan only');
  await quit(shell);
});

async function dbSize(etcd: RunningEtcd): Promise<number> {
  const status = JSON.parse(await etcd.etcdctl('endpoint', 'status', '-w', 'json')) as {
    readonly Status: { readonly dbSize: number };
  }[];
  return status[0]?.Status.dbSize ?? Number.NaN;
}
