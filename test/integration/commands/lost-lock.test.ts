/** `lock` and `elect` on a real etcd, while they lose their place. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { startProgram } from '../../support/program/run-program.js';

test('a lost lock ends its command', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const env = { ETCDCTL_ENDPOINTS: etcd.endpoints.join(), XDG_STATE_HOME: etcd.directory };
  const start = async (...words: readonly string[]) => {
    const program = startProgram(words, { env });
    await program.see('\n');
    return { program, printed: program.stdout().trim().split(/\s/u) };
  };
  /** The work runs in a grandchild, as in most scripts. */
  const startJob = async (ttl: number, prelude = '') => {
    const script = `${prelude} sleep 600 & echo "$ETCD_LOCK_KEY $!"; wait`;
    const { program, printed } = await start(
      'lock',
      '/job',
      `--ttl=${ttl}`,
      '--yes',
      '--',
      'sh',
      '-c',
      script,
    );
    const [key = '', pid] = printed;
    const assertStopped = async () => {
      const { code, stderr } = await program.finished;
      assert.equal(code, 1);
      assert.match(stderr, /the lock \/job is lost/u);
      assert.match(await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => ') Z '), /\) Z /u);
    };
    return { key, assertStopped };
  };

  await t.test('its lease is revoked', async () => {
    const { key, assertStopped } = await startJob(3_600);
    await etcd.etcdctl('lease', 'revoke', key.replace('/job/', ''));
    await assertStopped();
  });

  await t.test('its key is deleted, and the command ignores SIGTERM', async () => {
    const { key, assertStopped } = await startJob(3_600, "trap '' TERM;");
    await etcd.etcdctl('del', key);
    await assertStopped();
  });

  await t.test('a command that succeeds after SIGTERM has still lost the lock', async () => {
    const { key, assertStopped } = await startJob(3_600, "trap 'exit 0' TERM;");
    await etcd.etcdctl('del', key);
    await assertStopped();
  });

  await t.test('a leader and a holder without a command exit', async () => {
    for (const words of [
      ['elect', '/e', 'me'],
      ['lock', '/l'],
    ]) {
      const { program, printed } = await start(...words, '--yes');
      await etcd.etcdctl('del', printed[0] ?? '');
      assert.equal((await program.finished).code, 1);
    }
  });

  await t.test('the drop-in lets the command finish, as etcdctl does', async () => {
    const gate = `${etcd.directory}/gate`;
    const script = `echo "$ETCD_LOCK_KEY"; until [ -e ${gate} ]; do sleep 0.1; done; rm ${gate}`;
    const { program, printed } = await start('ctl', 'lock', '/job', '--', 'sh', '-c', script);
    await etcd.etcdctl('del', printed[0] ?? '');
    await writeFile(gate, '');
    assert.deepEqual([(await program.finished).code, existsSync(gate)], [0, false]);
  });

  await t.test('etcd is out of reach for the TTL', async () => {
    const { assertStopped } = await startJob(5);
    await etcd.terminate();
    await assertStopped();
  });
});
