import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { type EtcdVersion, haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { bundle } from '../../support/program/bundle.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';
import { openTerminal, plainEnvironment } from '../../support/program/terminal.js';

const onWatch = { ETCDSCOPE_FIRST_PANE: 'watch' };
const home = mkdtempSync(join(tmpdir(), 'etcdscope-debug-'));
after(() => rmSync(home, { recursive: true }));
const env = { HOME: home };

let fileCount = 0;
function newPath(): string {
  fileCount += 1;
  return join(home, `${fileCount}.log`);
}

const read = (path: string): string => readFileSync(path, 'utf8');
const password = 'CANARY-password';

/** Starts an etcd that requires a client certificate and a login. */
async function startGuardedEtcd(t: TestContext, version: EtcdVersion) {
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const client = await authority.issue({ commonName: 'etcdscope' });
  const tls = { server, authorityFile: authority.certificateFile, client, requireClient: true };
  const etcd = await startEtcd({ version, tls, auth: { rootPassword: password } });
  t.after(etcd.stop);
  const tlsFlags = [
    `--cacert=${tls.authorityFile}`,
    `--cert=${client.certificateFile}`,
    `--key=${client.keyFile}`,
  ];
  const flags = [`--endpoints=${etcd.endpoints[0]}`, ...tlsFlags];
  const assertNoSecret = (log: string): void => {
    assert.doesNotMatch(log, /CANARY|PRIVATE KEY|[^\n\P{C}]/u);
    assert.doesNotMatch(log, /\b[A-Za-z]{16}\.\d+\b/u, "etcd's simple token");
    assert.ok(!log.includes(client.key.split('\n')[1] ?? ''));
  };
  return { etcd, flags, tlsFlags, assertNoSecret };
}

for (const version of oldestAndNewest) {
  test(`etcd ${version} with TLS and a login: commands log their requests, and no secret`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, flags, tlsFlags, assertNoSecret } = await startGuardedEtcd(t, version);
    const path = newPath();
    const asRoot = [...flags, '--user', `root:${password}`];
    const withUserInfo = etcd.endpoints[0]?.replace('//', `//root:${password}@`);
    for (const [code, ...line] of [
      [0, 'put', '/CANARY-key', 'CANARY-value', '--yes', ...asRoot],
      [0, 'get', '/CANARY-key', '-w', 'json', ...flags, '--user=root', '--password', password],
      [0, 'snapshot', 'save', `${path}.db`, ...asRoot],
      [0, 'status', ...asRoot],
      [1, 'get', '/a', ...flags, '--user=root:CANARY-wrong'],
      [64, 'put', '/a', 'b', 'CANARY-extra', ...asRoot],
      [1, 'get', '/a', `--endpoints=${withUserInfo}`, ...tlsFlags],
      [1, 'get', '/a', `--endpoints=${etcd.endpoints[0]}`],
      [0, 'get', '/CANARY-key', `--file=${path}.db`],
    ] as const) {
      const ended = await runProgram(['--debug', path, ...line], { env });
      assert.equal(ended.code, code, `${line.join(' ')}: ${ended.stderr}`);
      assert.doesNotMatch(ended.stderr, /internal error/u);
    }
    const log = read(path);
    assertNoSecret(log);
    assert.equal(statSync(path).mode & 0o777, 0o600);
    for (const line of [
      /\] start version=\d\S+ node=\d/u,
      /\] command name=put operands=2 flags="--yes --endpoints --cacert --cert --key --user"\n/u,
      /\] command name=snapshot action=save /u,
      /\] client endpoints=https:\S+ tls=ca,client-certificate login=password /u,
      /\] connected endpoint=https:\S+\n/u,
      /\] dial-failed endpoint=https:\S+ kind=tls reason=\S+\n/u,
      /\] response id=\d+ method=KV\/Txn endpoint=https:\S+ ms=[\d.]+ sent=\d\d+ received=\d+ status=OK\n/u,
      /method=Auth\/Authenticate \S+ ms=\S+ received=0 status=INVALID_ARGUMENT detail="etcdserver: authentication failed/u,
      /\] stream-open id=\d+ method=Maintenance\/Snapshot /u,
      /\] stream-end id=\d+ method=Maintenance\/Snapshot .* received=\d{5,} messages=\d+ status=OK\n/u,
      /\] http url=https:\S+\/metrics ms=\S+ received=\d+ outcome=ok\n/u,
      /\] error name=EtcdError kind=unauthenticated\n {4}at /u,
      /\] error name=UsageError\n(?: {4}at .*\n)+.*\] exit code=64\n/u,
      // The server of the file is a process of its own.
      /\] command name=open /u,
    ]) {
      assert.match(log, line);
    }
  });

  test(`etcd ${version} with TLS and a login: the inspector's log survives SIGKILL`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, flags, assertNoSecret } = await startGuardedEtcd(t, version);
    const path = newPath();
    const variables = { ...env, ETCDSCOPE_DEBUG: path, ETCDCTL_USER: `root:${password}` };
    const terminal = openTerminal(flags, { env: { ...variables, ...onWatch } });
    t.after(() => terminal.kill('SIGKILL'));
    await terminal.see('watching from rev');
    await etcd.etcdctl('put', 'CANARY-key', 'CANARY-value');
    await terminal.see('CANARY-value');
    // A restart breaks the watch, and makes etcd forget the token.
    await etcd.kill();
    await eventually('a failed dial', () => /\] dial-failed .* reason=refused\n/u.test(read(path)));
    await etcd.restart();
    await etcd.etcdctl('put', 'CANARY-key', 'CANARY-later');
    await terminal.see('CANARY-later');
    terminal.kill('SIGKILL');
    await terminal.exited;

    const log = read(path);
    assertNoSecret(log);
    assert.match(log, /\] command name=inspector /u);
    assert.match(log, /\] disconnected endpoint=/u);
    assert.match(
      log,
      /stream-end \S+ method=Watch\/Watch .* status=UNAVAILABLE.*stream-open \S+ method=Watch\/Watch/su,
    );
  });
}

test('a retry is logged with its reason', async (t) => {
  const [version] = oldestAndNewest;
  if (version === undefined || !haveEtcd(t, version)) {
    return;
  }
  const etcd = await startEtcd({ version, auth: { rootPassword: password } });
  t.after(etcd.stop);
  const path = newPath();
  const flags = [`--endpoints=${etcd.endpoints[0]}`, `--user=root:${password}`];
  const terminal = openTerminal([...flags, `--debug=${path}`], { env: { ...env, ...onWatch } });
  t.after(() => terminal.kill('SIGKILL'));
  await terminal.see('watching from rev');
  // Setting a password revokes the user's tokens.
  await etcd.etcdctlWithInput(`${password}\n`, 'user', 'passwd', 'root', '--interactive=false');
  await eventually('a retry', () =>
    /\] retry call=.* attempt=1 endpoint=\S+ kind=unauthenticated\n/u.test(read(path)),
  );
});

test('a path that cannot be written gives one sentence, and other data is left alone', async () => {
  const backup = newPath();
  writeFileSync(backup, 'a backup', { mode: 0o640 });
  for (const [path, reason] of [
    [join(home, 'none', 'log'), 'its directory does not exist'],
    [home, 'it is a directory'],
    [backup, 'it holds other data'],
    ['true', 'it is not a file name'],
  ] as const) {
    const sentence = `etcdscope: the debug log ${path} cannot be written (${reason})`;
    assert.deepEqual(await runProgram(['--version', '--debug', path], { env }), {
      code: 64,
      stdout: '',
      stderr: `${sentence}; give --debug another file\n`,
    });
    const byVariable = await runProgram(['--version'], { env: { ...env, ETCDSCOPE_DEBUG: path } });
    assert.equal(byVariable.code, 0);
    assert.equal(
      byVariable.stderr,
      `${sentence}; continuing without it, set ETCDSCOPE_DEBUG to another file\n`,
    );
  }
  assert.equal(read(backup), 'a backup');
  assert.equal(statSync(backup).mode & 0o777, 0o640);
});

test('a log that cannot grow any more does not end the command', async (t) => {
  const [version] = oldestAndNewest;
  if (version === undefined || !haveEtcd(t, version)) {
    return;
  }
  const etcd = await startEtcd({ version });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/a', 'b');
  const path = newPath();
  const line = [process.execPath, bundle, 'get', '/a', `--endpoints=${etcd.endpoints[0]}`, '--debug', path];
  const output = await promisify(execFile)('sh', ['-c', 'ulimit -f 1; exec "$@"', 'sh', ...line], {
    env: { ...plainEnvironment(), ...env },
  });
  assert.deepEqual(output, { stdout: '/a\nb\n', stderr: '' });
  assert.doesNotMatch(read(path), /\] exit /u, 'the limit was reached');
});

test("node takes the flag among etcd's own", async () => {
  const path = newPath();
  const ended = await runProgram(['node', '--name=a', '--debug', path, '--CANARY'], { env });
  assert.equal(ended.code, 1);
  assert.match(read(path), /\] command name=node arguments=2\n.*\] error name=ConfigError\n {4}at /u);
  assert.doesNotMatch(read(path), /CANARY/u);
  assert.match((await runProgram(['node', '--debug'], { env })).stderr, /--log-level=debug/u);
});

/** Makes the program run a statement at SIGUSR2, as a defect in a callback would. */
function withDefect(statement: string): Record<string, string> {
  const file = `${newPath()}.cjs`;
  writeFileSync(file, `process.on('SIGUSR2', () => { ${statement} });`);
  return { ...env, NODE_OPTIONS: `--require=${file}` };
}

for (const [statement, what, logged] of [
  [
    "throw new RangeError('CANARY')",
    /RangeError: CANARY, at \S+:\d+/u,
    /\] defect name=RangeError\n {4}at /u,
  ],
  ["Promise.reject('CANARY')", /thrown: CANARY/u, /\] defect thrown=string\n/u],
] as const) {
  test(`${statement}: a command ends with one sentence, and its log has the trace`, async (t) => {
    const [version] = oldestAndNewest;
    if (version === undefined || !haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    await etcd.etcdctl('put', '/a', 'b');
    const path = newPath();
    for (const [flags, next] of [
      [[], 'run again with --debug FILE, and send FILE'],
      [['--debug', path], `send ${path}`],
    ] as const) {
      const line = ['watch', '/a', '--rev=1', `--endpoints=${etcd.endpoints[0]}`, ...flags];
      const program = startProgram(line, { env: withDefect(statement) });
      await program.see('/a');
      program.signal('SIGUSR2');
      const { code, stderr } = await program.finished;
      assert.equal(code, 1);
      assert.equal(
        stderr.replace(/^following .*\n/u, '').replace(what, 'WHAT'),
        `etcdscope: internal error (WHAT); ${next} with this message to the maintainers of etcdscope\n`,
      );
    }
    assert.match(read(path), logged);
    assert.doesNotMatch(read(path), /CANARY/u);
  });
}

for (const [place, statement] of [
  ['a callback', "throw new RangeError('CANARY')"],
  [
    'drawing',
    "String.prototype.repeat = () => { throw new RangeError('CANARY'); }; process.stdout.emit('resize')",
  ],
] as const) {
  test(`a defect in ${place} ends the inspector with one sentence on the restored terminal`, async (t) => {
    const path = newPath();
    const terminal = openTerminal(['local', '--demo', '--debug', path], {
      env: { ...withDefect(statement), ...onWatch },
      columns: 300,
    });
    t.after(() => terminal.kill('SIGKILL'));
    await terminal.see('watching from rev');
    terminal.kill('SIGUSR2');
    assert.equal(await terminal.exited, 70);
    const screen = await terminal.see('maintainers of etcdscope.');
    assert.equal(terminal.emulator.buffer.active.type, 'normal');
    assert.match(
      screen.trim(),
      /^etcdscope: internal error \(RangeError: CANARY, at \S+\); send \S+ with this [^\n]+$/u,
    );
    assert.match(
      read(path),
      /\] command name=node .*\] defect name=RangeError\n {4}at .*\] exit code=70\n/su,
    );
    assert.doesNotMatch(read(path), /CANARY/u);
  });
}
