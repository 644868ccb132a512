import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { findCommand } from '../../../source/commands/registry.js';
import { UsageError } from '../../../source/commands/shared/command.js';
import { runCommandLine } from '../../../source/startup/cli.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';
import { longTimeoutVariables } from '../../support/timeouts.js';

interface Options {
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  readonly isTerminal?: boolean;
}

async function run(argv: readonly string[], { env = {}, input = '', isTerminal = false }: Options = {}) {
  const [stdout, stderr] = [0, 1].map(() => Object.assign(new PassThrough(), { isTTY: isTerminal }));
  assert.ok(stdout && stderr);
  const [printed, said] = [stdout.toArray(), stderr.toArray()];
  const io = {
    stdin: new PassThrough().end(input),
    stdout,
    stderr,
    env,
    signal: new AbortController().signal,
    now: Date.now,
  };
  const code = await runCommandLine(argv, io).finally(() => [stdout.end(), stderr.end()]);
  return {
    code,
    stdout: Buffer.concat(await printed).toString(),
    stderr: Buffer.concat(await said).toString(),
  };
}

/** A value for each flag that checks it while the line is parsed. */
const values: Readonly<Record<string, string>> = {
  'write-out': 'fields',
  consistency: 's',
  order: 'descend',
  'sort-by': 'modify',
  load: 'xLarge',
};

/** Returns each spelling of each flag in a help text, with a value. `--debug` is read before the parser runs. */
function listFlags(help: string): readonly (readonly [name: string, argv: readonly string[]])[] {
  return [...help.matchAll(/^ +(?:(-\w), )?--(\w[\w-]*)(=| (?:string|u?int)\b)?/gmu)]
    .filter(([, , name]) => name !== 'debug')
    .flatMap(([, short, name = '', takesValue]) =>
      [`--${name}`, short ?? []]
        .flat()
        .map((flag) => [name, takesValue ? [flag, values[name] ?? '1'] : [flag]] as const),
    );
}

test('--debug does not take the command after it for its file', async () => {
  for (const name of ['version', 'manual', 'ls']) {
    const { code, stderr } = await runProgram(['--debug', name]);
    assert.equal(code, name === 'version' ? 0 : 64, stderr);
    assert.ok(!existsSync(name), name);
  }
});

test('each command and flag of etcdctl and etcdutl is accepted, before and after the command', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcdctl = '', etcdutl = '' } = findEtcd('3.6') ?? {};
  const readHelp = (program: string, ...path: string[]) =>
    execFileSync(program, [...path, '--help'], { encoding: 'utf8' });
  const listed = [...readHelp(etcdctl).matchAll(/^ {2}([a-z][a-z -]+)\t/gmu)].map(([, path = '']) => path);
  assert.ok(listed.length > 45, listed.join());
  const commands = [
    ...listed.filter((path) => path !== 'help').map((path) => [etcdctl, path]),
    ...['defrag', 'hashkv', 'snapshot restore', 'snapshot status', 'version'].map((path) => [etcdutl, path]),
  ];
  for (const [program = '', words = ''] of commands) {
    const path = words.split(' ');
    const [name = '', action] = path;
    const command = await findCommand(name)?.load();
    assert.ok(command, words);
    assert.ok(action === undefined || command.operands.split(' ').includes(action), words);
    const flags = listFlags(readHelp(program, ...path));
    assert.ok(flags.length > 2, words);
    for (const [flag] of flags) {
      assert.notEqual(
        command.flags.find((each) => each.name === flag)?.actions?.includes(action ?? ''),
        false,
        `${words} --${flag}`,
      );
    }
    // The line is parsed before the help is shown. One line has the short spellings, and one the long ones.
    const [short = [], long = []] = [flags, flags.toReversed()].map((each) =>
      [...new Map(each).values()].flat(),
    );
    for (const argv of [
      [...short, ...path],
      [...path, ...long],
    ]) {
      const printed = await run(argv).then(({ stdout }) => stdout, String);
      assert.match(
        printed,
        new RegExp(`^ {2}etcdscope ${command.name} `, 'mu'),
        `${argv.join(' ')}: ${printed}`,
      );
    }
  }
  await assert.rejects(run(['migrate', '--data-dir=x']), /etcdutl migrate/u);
});

test("etcdctl's lines work as our own commands", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const env = {
    ...longTimeoutVariables,
    XDG_STATE_HOME: etcd.directory,
    ETCDCTL_ENDPOINTS: etcd.endpoints.join(),
  };
  const ours = (line: string, options?: Options) => run(line.split(' '), { env, ...options });
  const real = (line: string) => etcd.etcdctl(...line.split(' '));
  const auditLog = join(etcd.directory, 'etcdscope', 'audit.log');
  const lastAudited = () => JSON.parse(readFileSync(auditLog, 'utf8').trimEnd().split('\n').at(-1) ?? '');
  const { kv, lease } = connect(t, { endpoints: etcd.endpoints });
  for (const key of ['/a/3', '/a/1', '/a/2', '/a/3']) {
    await kv.put({ key: bytes(key), value: bytes(`value of ${key}`) });
  }

  await t.test('reads print what etcdctl prints', async () => {
    for (const line of [
      '-w table member list',
      'endpoint status --cluster -w json',
      '-w fields endpoint hashkv --rev 3',
      'alarm list',
      'downgrade validate 3.5',
      '--limit 2 get /a --prefix --sort-by=modify --order=descend',
      'get /a --prefix --min-mod-rev 4 --max-create-rev 4 --limit 1',
      '-w fields get /a --prefix --limit 2',
      '-w fields get /a --prefix --count-only',
      'get /a --prefix -w protobuf',
    ]) {
      const withoutSizes = (text: string) => text.replaceAll(/"dbSize\w*":\d+/gu, '');
      assert.equal(withoutSizes((await ours(line)).stdout), withoutSizes(await real(line)), line);
    }
  });

  await t.test('no change is made without a confirmation', async () => {
    const before = await real('get / --prefix -w json');
    for (const line of [
      'lock /l',
      'elect /e me',
      'downgrade enable 3.5',
      'compaction 3 --physical',
      'check datascale',
      'txn',
    ]) {
      await assert.rejects(ours(line, { input: '\nput /a/1 x\n\n\n' }), /add --yes/u, line);
    }
    assert.equal(await real('get / --prefix -w json'), before);
    assert.ok(!existsSync(auditLog));
  });

  await t.test('a downgrade to 3.4 is refused, with the way that etcd documents', async () => {
    for (const line of [
      'downgrade enable 3.4 --yes',
      'downgrade enable 3.4.32 --yes',
      'downgrade validate 3.4',
    ]) {
      await assert.rejects(ours(line), /--next-cluster-version-compatible/u, line);
    }
  });

  await t.test("put takes its value from stdin, and keeps the key's value or lease", async () => {
    const { id } = await lease.grant({ ttl: 600 });
    const read = async () =>
      (await kv.range({ key: bytes('/p') })).kvs.map((each) => [String(each.value), each.lease]);
    await assert.rejects(ours('put /p --yes'), UsageError);
    await assert.rejects(ours('put /p x --ignore-lease --yes'), /does not exist/u);
    await ours('put /p --yes', { input: 'piped\n' });
    await ours(`put /p --ignore-value --lease ${id.toString(16)} --yes`);
    assert.deepEqual(await read(), [['piped\n', id]]);
    const { stdout } = await ours('put /p new --ignore-lease --yes -w fields');
    assert.deepEqual(await read(), [['new', id]]);
    assert.ok((await real('get /p -w fields')).startsWith(stdout) && stdout.includes('"Revision"'), stdout);
    assert.match(
      (await ours('del /p --prefix --prev-kv --yes -w fields')).stdout,
      /"Deleted" : 1\n"PrevKey" : "\/p"\n/u,
    );
  });

  await t.test('a transaction has a plan without values, and prints what etcdctl prints', async () => {
    const input =
      'val("/t") = "hidden"\nver("/t") > "0"\n\nget /t\ndel /t --prev-kv\n\nput /t hidden\nput "/t \\xff" \'a b\'\n\n';
    const { stdout, stderr } = await ours('txn --yes', { input });
    assert.equal(lastAudited().action, 'txn');
    assert.doesNotMatch(stderr + readFileSync(auditLog, 'utf8'), /hidden/u);
    const outputs = [stdout, (await ours('txn --yes', { input })).stdout, await real('get /t --prefix')];
    await real('del /t --prefix');
    assert.deepEqual(outputs, [
      await etcd.etcdctlWithInput(input, 'txn'),
      await etcd.etcdctlWithInput(input, 'txn'),
      await real('get /t --prefix'),
    ]);
  });

  await t.test("a transaction does not touch Kubernetes' keys, and masks Secrets on a terminal", async () => {
    const secret = JSON.stringify({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 's' },
      data: { a: 'aGlkZGVu' },
    });
    await kv.put({ key: bytes('/registry/secrets/default/s'), value: bytes(secret) });
    for (const request of ['put /registry/secrets/default/s x', 'del "" --prefix']) {
      await assert.rejects(
        ours('txn --all-keys --yes', { input: `\n\n${request}\n\n` }),
        /--bypass-kubernetes/u,
      );
    }
    const options = { input: '\nget /registry --prefix\n\n\n', isTerminal: true };
    for (const line of ['txn', 'get /registry --prefix -w fields']) {
      assert.match((await ours(line, options)).stdout, /\(masked\)/u);
    }
  });

  await t.test("lock ends with its command's exit code", async () => {
    const argv = ['--debug=false', 'lock', '/l', '--yes', '--', 'sh', '-c', 'echo $ETCD_LOCK_KEY; exit 7'];
    const { code, stdout } = await runProgram(argv, { env });
    assert.deepEqual([code, /^\/l\/[\da-f]+\n$/u.test(stdout), lastAudited().action], [7, true, 'lock']);
    assert.equal(await real('get /l --prefix'), '');
  });

  await t.test('a difference is noted once, and only on a terminal', async () => {
    const isNoted = async (isTerminal: boolean) =>
      (await ours('get /a/1 -w json', { isTerminal })).stderr.includes('unlike in etcdctl');
    assert.deepEqual([await isNoted(false), await isNoted(true), await isNoted(true)], [false, true, false]);
  });

  await t.test('members, mirrors and watches take the flags of etcdctl', async () => {
    assert.match(
      (await ours('member add m4 --peer-urls=http://127.0.0.1:1 --learner --dry-run')).stdout,
      /^Add m4 at /u,
    );
    const urls = ['http://127.0.0.1:1', 'http://127.0.0.2:1'];
    const added = await ours(`member add m4 --peer-urls=${urls.join()} --yes`);
    assert.ok(added.stdout.includes(`m4=${urls[0]},m4=${urls[1]}`), added.stdout);
    const [, id] =
      new RegExp(`^(\\w+), unstarted, , ${urls.join()},`, 'mu').exec(await real('member list')) ?? [];
    await assert.rejects(
      ours(`member add m5 --peer-urls=http://127.0.0.3:1,${urls[1]} --yes`),
      /has the peer URL/u,
    );
    await ours(`member update ${id} --peer-urls=${urls[1]},http://127.0.0.3:1 --yes`);
    assert.ok((await real('member list')).includes(`, ${urls[1]},http://127.0.0.3:1, `));
    await real(`member remove ${id}`);
    const target = await startEtcd({ version: '3.6' });
    t.after(target.stop);
    const mirror = `make-mirror --prefix /a/ --dest-prefix /b/ --once --yes ${target.endpoints[0]}`;
    assert.equal((await ours(mirror)).code, 0);
    assert.equal(
      await target.etcdctl('get', '/b/', '--prefix', '--print-value-only'),
      await real('get /a/ --prefix --print-value-only'),
    );
    const { stdout } = await ours('watch /a/2 /a/4 --rev 2 --prev-kv --max-events 3');
    assert.match(stdout, /^.* \/a\/3 .*\n.* \/a\/2 .*\n.* \/a\/3 .* was .*\n$/u);
  });
});
