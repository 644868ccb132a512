import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { collectGaps } from '../../../source/host/probe-budget.js';
import { haveEtcd, skip } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { bundle } from '../../support/program/bundle.js';
import { runProgram } from '../../support/program/run-program.js';
import { openCommand } from '../../support/program/terminal.js';

let home: string;
let environment: Record<string, string>;
let connections = 0;
/** The completion must not connect to this server. */
const listener = createServer((socket) => {
  connections += 1;
  socket.destroy();
});

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), 'etcdscope-completion-'));
  await mkdir(path.join(home, 'bin'));
  await mkdir(path.join(home, 'data'));
  await writeFile(path.join(home, 'ca file.crt'), '');
  const program = `#!/bin/sh\nexec '${process.execPath}' '${bundle}' "$@"\n`;
  await writeFile(path.join(home, 'bin', 'etcdscope'), program, { mode: 0o700 });
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const address = listener.address();
  environment = {
    HOME: home,
    XDG_CONFIG_HOME: path.join(home, '.config'),
    PATH: `${path.join(home, 'bin')}:${process.env['PATH']}`,
    ETCDCTL_ENDPOINTS: `127.0.0.1:${typeof address === 'object' ? address?.port : 0}`,
  };
  for (const name of ['prod', 'staging']) {
    const saved = await runProgram(['context', 'save', name], { env: environment });
    assert.equal(saved.code, 0, saved.stderr);
  }
});

after(async () => {
  listener.close();
  await rm(home, { recursive: true, force: true });
});

/** How to start each shell without this machine's settings, and how users load the script. */
const shells = {
  bash: { args: ['--norc', '--noprofile', '-i'], load: 'source <(etcdscope completion bash)' },
  zsh: {
    args: ['-f', '-i'],
    load: 'autoload -U compinit; compinit -u -D; source <(etcdscope completion zsh)',
  },
  fish: { args: ['--no-config', '-i'], load: 'etcdscope completion fish | source' },
};

/** The text typed before Tab, and the line after it. */
const lines = [
  ['etcdscope tria', 'etcdscope triage '],
  ['etcdscope snapshot res', 'etcdscope snapshot restore '],
  ['etcdscope get --print', 'etcdscope get --print-value-only '],
  ['etcdscope get --write-out=js', 'etcdscope get --write-out=json '],
  ['etcdscope context use sta', 'etcdscope context use staging '],
  ['etcdscope status --cacert ca', 'etcdscope status --cacert ca\\ file.crt '],
  ['etcdscope node --data-dir=da', 'etcdscope node --data-dir=data/'],
] as const;

for (const [shell, { args, load }] of Object.entries(shells)) {
  test(`Tab completes in ${shell}, and asks no cluster`, async (t) => {
    if (spawnSync(shell, ['--version']).error !== undefined) {
      skip(t, `${shell} is not installed`);
      return;
    }
    const terminal = openCommand(shell, args, { env: environment });
    t.after(() => terminal.kill('SIGKILL'));
    terminal.type(`cd ${home}; ${load}; echo load''ed\r`);
    await terminal.see(/^loaded/mu);
    for (const [typed, completed] of lines) {
      terminal.type(`${typed}\t`);
      await terminal.see(completed.trimEnd());
      // A complete word is followed by a space, which is visible after the next character.
      terminal.type('#');
      await terminal.see(`${completed}#`);
      terminal.type('\x15');
      await terminal.unsee(completed);
    }
    assert.equal(connections, 0);
  });
}

test('members are offered by their names, and nothing is printed where no etcd answers', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const endpoint = etcd.endpoints[0] ?? '';
  const { members } = JSON.parse(await etcd.etcdctl('member', 'list', '-w', 'json'));
  const complete = (line: string) =>
    runProgram(['completion', 'bash'], { env: { ...environment, ETCDSCOPE_TYPED_LINE: line } });
  // A busy machine needs longer than a Tab waits.
  const { value: found } = await collectGaps(
    () => complete(`etcdscope defrag --endpoints ${endpoint} `),
    Infinity,
  );
  assert.deepEqual(found, { code: 0, stdout: `${members[0].name}\n`, stderr: '' });
  const silent = await complete('etcdscope defrag ');
  assert.deepEqual(silent, { code: 0, stdout: '', stderr: '' }, 'what listens there is no etcd');
});
