import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';
import { openTerminal } from '../../support/program/terminal.js';

test('passwords and Secrets stay hidden', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const env = { XDG_STATE_HOME: etcd.directory, ETCDSCOPE_DEBUG: join(etcd.directory, 'debug.log') };
  const toArguments = (line: string) => [...line.split(' '), `--endpoints=${etcd.endpoints[0]}`];

  await t.test('a password in the wrong place is in no message and no log', async () => {
    const lines = [
      ...['passwd', 'get', 'delete'].map((action) => `user ${action} ann:HUSH`),
      ...['grant-role', 'revoke-role'].map((action) => `user ${action} ann:HUSH root`),
      ...['user ann:HUSH', 'user add ann -pHUSH', 'user add ann --no-password=HUSH', '--user ann HUSH get a'],
    ];
    for (const line of [...lines, ...lines.map((each) => `ctl ${each}`), 'status --user ann HUSH']) {
      const argv = toArguments(line.includes('passwd') ? `${line} --interactive=false` : line);
      const { stdout, stderr } = await runProgram(argv, { env, stdin: 'x\n' });
      assert.ok(stderr !== '' && !(stdout + stderr).includes('HUSH'), `${line}: ${stderr}`);
    }
    const audit = await readFile(join(etcd.directory, 'etcdscope/audit.log'), 'utf8');
    assert.match(audit, /user passwd.*ann:/u);
    assert.doesNotMatch(audit + (await readFile(env.ETCDSCOPE_DEBUG, 'utf8')), /HUSH/u);
  });

  await t.test("etcdctl's output has a Secret on a terminal only on request", async () => {
    const key = '/registry/secrets/default/db';
    await etcd.etcdctl('put', key, 'HUSH');
    await etcd.etcdctl('put', key, 'HUSH');
    const watch = `watch ${key} --rev 3 --prev-kv`;
    for (const [argv, isShown] of [
      [toArguments(`${watch} -w fields`), false],
      [toArguments(`${watch} -w protobuf`), false],
      [[...toArguments(watch), '--', 'true'], false],
      [toArguments('elect --listen /registry/secrets'), false],
      [toArguments(`${watch} -w fields --show-secrets`), true],
      [toArguments(`ctl ${watch}`), true],
    ] as const) {
      const terminal = openTerminal(argv, { env });
      await terminal.see(/masked|HUSH/u).finally(() => terminal.kill('SIGTERM'));
      await terminal.exited;
      assert.equal(terminal.written().includes('HUSH'), isShown, argv.join(' '));
    }
  });
});
