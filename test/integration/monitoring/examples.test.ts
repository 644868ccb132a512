import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { typeCommand } from '../../support/program/type-command.js';

/** Returns the first code block that contains the word, from a page in docs/. */
function findBlock(file: string, word: string): string {
  const page = readFileSync(path.join(import.meta.dirname, '../../../docs', file), 'utf8');
  const block = [...page.matchAll(/```\w+\n([\s\S]*?)```/gu)].find(([, text = '']) => text.includes(word));
  assert.ok(block?.[1], `docs/${file} has no example with ${word}`);
  return block[1];
}

test('the manual’s cron job and Prometheus script report a problem only when there is one', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', flags: ['--quota-backend-bytes=200000'] });
  t.after(etcd.stop);
  const directory = await emptyFolder(t);
  const connect = `export ETCDCTL_ENDPOINTS=${etcd.endpoints[0]}`;
  const cronLine = /^\*\/10 \* \* \* \* root (.*)$/mu.exec(findBlock('triage.md', 'MAILTO'))?.[1];
  const script = findBlock('triage.md', 'etcdscope_triage_exit_code').replace(/^#!.*\n/u, '');
  const runCron = () => typeCommand(`${connect}\n${cronLine}`, '3.6');
  const runScript = async (): Promise<string> => {
    await typeCommand(`${connect}\nset -- '${directory}'\n${script}`, '3.6').catch(() => undefined);
    return readFile(path.join(directory, 'etcdscope.prom'), 'utf8');
  };
  assert.equal(await runCron(), '');
  assert.match(await runScript(), /^etcdscope_triage_exit_code 0\netcdscope_triage_time_seconds \d{10}\n$/u);

  const value = 'x'.repeat(100_000);
  // etcd counts what it has committed, so it takes some more writes on a fast host.
  await eventually('the quota is full', () =>
    etcd.etcdctlWithInput(value, 'put', 'a').then(
      () => false,
      () => true,
    ),
  );
  assert.match(await runCron(), /writes are refused/u);
  assert.match(await runScript(), /^etcdscope_triage_exit_code 2\n/u);
});
