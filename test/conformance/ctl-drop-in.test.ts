import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, symlink } from 'node:fs/promises';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { discoverOnHost } from '../../source/commands/etcdctl/cluster/discover.js';
import { ctlCommand } from '../../source/commands/etcdctl/command.js';
import { splitLine } from '../../source/etcd/txn-text/split-line.js';
import { createAuthority, loopbackHosts } from '../support/etcd/certificates.js';
import { findEtcd, haveEtcd } from '../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../support/etcd/start-etcd.js';
import { tree } from '../support/hosts/searching.js';
import { field, stored } from '../support/kubernetes/wire-writer.js';
import { bundle } from '../support/program/bundle.js';
import { longTimeoutVariables } from '../support/timeouts.js';

interface Run {
  readonly argv: readonly string[];
  /** One character for each byte, as are the outputs. */
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Stops a command that follows changes. */
  readonly until?: RegExp | undefined;
  readonly isTerminal?: boolean;
}

interface Ended {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const variablesOf = (etcd: RunningEtcd, { env }: Run) => ({
  ...longTimeoutVariables,
  PATH: `${path.dirname(process.execPath)}:${process.env['PATH']}`,
  XDG_STATE_HOME: etcd.directory,
  ETCDCTL_ENDPOINTS: etcd.endpoints.join(),
  ...env,
});

function collect(
  streams: Record<'stdout' | 'stderr', NodeJS.ReadableStream>,
  { until }: Run,
  stop: () => void,
) {
  const texts = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    streams[name].setEncoding('latin1').on('data', (text: string) => {
      texts[name] += text;
      if (until?.test(texts.stdout)) {
        stop();
      }
    });
  }
  return texts;
}

async function runProcess(program: string, etcd: RunningEtcd, run: Run): Promise<Ended> {
  const child = spawn(program, run.argv, { env: variablesOf(etcd, run) });
  const texts = collect(child, run, () => child.kill('SIGKILL'));
  child.stdin.on('error', () => undefined).end(run.input ?? '', 'latin1');
  const [code] = await once(child, 'close');
  return { code, ...texts };
}

async function runOurs(etcd: RunningEtcd, run: Run): Promise<Ended> {
  const createStream = () => Object.assign(new PassThrough(), { isTTY: run.isTerminal === true });
  const streams = { stdin: createStream(), stdout: createStream(), stderr: createStream() };
  const stop = new AbortController();
  const texts = collect(streams, run, () => stop.abort());
  streams.stdin.end(run.input ?? '', 'latin1');
  const io = { ...streams, env: variablesOf(etcd, run), signal: stop.signal, now: Date.now };
  return { code: await ctlCommand.run({ operands: [], flags: new Map(), rest: run.argv, io }), ...texts };
}

/** Members with the same peer URL have the same ids. A single member never connects to that URL. */
async function startMember(t: TestContext): Promise<RunningEtcd> {
  const flags = ['--bcrypt-cost=4', '--initial-cluster-token=twin'];
  const etcd = await startEtcd({ version: '3.6', flags, advertisePeer: async () => 'http://127.0.0.1:1' });
  t.after(() => etcd.stop());
  return etcd;
}

const inAllFormats = (...lines: readonly string[]) =>
  lines.flatMap((line) =>
    ['', '-w json', '-w fields', '-w table', '-w protobuf', '--hex', '--hex -w fields'].map(
      (format) => `${format} ${line}`,
    ),
  );

const nasty = String.raw`"\x00\xff\x1b[2J é\u202e\"<&>\n"`;

/** After `<` comes stdin, and after `~` the output that ends the command. `LEASE` is the lease that was granted last. */
const lines = [
  `put a < ${nasty}`,
  ...inAllFormats(
    'put b 2 --prev-kv',
    'get "" --prefix',
    'del none',
    'member list',
    'alarm list',
    'alarm disarm -w json',
  ),
  ...inAllFormats(
    'endpoint hashkv',
    'endpoint health --cluster',
    'lease list',
    'lease timetolive 1 --keys',
    'auth status',
  ),
  ...inAllFormats(
    String.raw`txn < "mod(\"a\") > \"0\"\n\nget a\nput c \"x y\" --prev-kv\ndel c --prev-kv\n\nget b\n\n"`,
  ),
  // With `-w fields`, etcdctl writes one more line after the value.
  ...inAllFormats('watch a --rev 1 --prev-kv').map(
    (line) => `${line} ~ ${line.includes('fields') ? '"Lease" : 0' : '2J|x32|AP8b'}`,
  ),
  'member list -w json --hex',
  '--consistency s get a z --order=descend --sort-by modify --limit 0x1 --keys-only',
  '-wjson get --from-key b --min-mod-rev 2',
  'get a --print-value-only --prefix=false',
  'get "" --prefix --count-only -w=fields',
  'get a --count-only',
  'get a --rev 999',
  'get a --min-mod-rev 5 --max-mod-rev 2',
  'get a --limit x',
  'get a --consistency=x',
  'get a --consistency=S',
  'get a --max-recv-bytes 10',
  'put a 0123456789 --max-request-bytes 10',
  'get a --order sideways',
  'get a b --prefix',
  'get a -w yaml',
  'get a --nonsense',
  'get a -x',
  'get',
  'get ""',
  'nonsense',
  'put -- -k -v',
  'put empty',
  'put a b --lease zz',
  'put a b --lease 1',
  'put b --ignore-value --ignore-lease',
  'del -- -k',
  'del b c --range --prev-kv',
  String.raw`txn -i < "\nput t 1\n\n\n"`,
  String.raw`txn < "nonsense\n"`,
  'txn',
  'lease grant 600 -w protobuf',
  'lease grant 600',
  'put leased x --lease LEASE',
  'lease keep-alive --once LEASE',
  'lease keep-alive LEASE ~ keepalived',
  'lease timetolive LEASE --keys',
  'lease revoke LEASE',
  'lease revoke LEASE',
  'lease keep-alive LEASE',
  'lease keep-alive LEASE --once',
  'lease grant soon',
  'lock job -- sh -c "exit 7"',
  'lock job no-such-program',
  'elect post',
  'watch',
  'watch a --',
  'watch a --rev 1 -- false',
  'watch z a',
  'compact 5',
  'compaction 5',
  'watch a --rev 1',
  'watch a --rev 1 -w json',
  'defrag',
  ...['simple', 'json', 'fields', 'table'].map((format) => `endpoint status -w ${format}`),
  'member remove 1',
  'member add x http://127.0.0.1:2',
  'move-leader xyz',
  'downgrade validate 3.5',
  'downgrade cancel',
  'check perf --load tiny',
  'check perf --prefix a',
  'version',
  ...inAllFormats('role list', 'user list'),
  'role add r',
  'role add r',
  'role grant-permission r read a',
  'role grant r readwrite /p/ --prefix -w fields',
  'role grant-permission r write "" --from-key -w json',
  'role grant-permission r WRITE c d',
  'role grant-permission r all c',
  'role grant-permission r read c d --prefix',
  'user add u:pw',
  'user add root --interactive=false < "secret\\n"',
  'user add v < "one\\ntwo\\n"',
  'user grant-role u r',
  ...inAllFormats('role get r', 'user get u', 'user get u --detail'),
  'role revoke-permission r "" --from-key',
  'role revoke-permission r c d',
  'auth enable',
  'get a',
  'get a --user u:wrong',
  'get a --user u --password pw',
  'put z z --user u:pw',
  'snapshot save SNAPSHOT',
  'snapshot save SNAPSHOT --user u:pw',
  'watch z --user u:pw',
  'endpoint health --user u:pw',
  '--user root:secret role get root',
  '--user root:secret user passwd u --interactive=false < "new\\n"',
  '--user root:secret user revoke-role u r',
  '--user root:secret auth disable',
  'user delete u',
  'role delete r',
  'member add second --learner --peer-urls http://127.0.0.1:2 -w table',
];

function parseLine(line: string, lease: string): Run {
  const [command = '', until] = line.replace('LEASE', lease).split(' ~ ');
  const [words = '', input = ''] = command.split(' < ');
  const [bytes = ''] = splitLine(Buffer.from(input).toString('latin1'));
  return {
    argv: [...splitLine(words)],
    input: bytes,
    until: until === undefined ? undefined : new RegExp(until, 'u'),
  };
}

/** Keeps stdout, the exit code and the error's first line, without addresses, durations and what a clock decides. */
function describeEnd({ code, stdout, stderr }: Ended, etcd: RunningEtcd, lease: string, run: Run): string {
  const error = /(?<=^Error: ).*|^command .*/mu.exec(stderr)?.[0] ?? '';
  // etcdctl prints its help after a wrong flag.
  const text =
    `${stdout.replace(/^NAME:.*/su, '')}\n${run.until === undefined || code === 4 ? `${code} ${error}` : ''}`
      .replaceAll(etcd.endpoints[0] ?? '', 'ENDPOINT')
      .replaceAll(lease, 'LEASE')
      .replace(/[\d.]+(?:Âµs|ms)|remaining\(\d+s\)/gu, 'TIME');
  return run.argv.includes('health') ? text.replace(/([ -])+/gu, '$1') : text;
}

test('ctl has the output, the errors and the exit codes of etcdctl 3.6', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcdctl = findEtcd('3.6')?.etcdctl ?? '';
  const runners = [(etcd: RunningEtcd, run: Run) => runProcess(etcdctl, etcd, run), runOurs];
  const [theirs = [], ours = []] = await Promise.all(
    runners.map(async (runner) => {
      const etcd = await startMember(t);
      const ends: string[] = [];
      let lease = 'no lease';
      for (const line of lines) {
        const run = parseLine(line.replace('SNAPSHOT', path.join(etcd.directory, 'snapshot.db')), lease);
        const ended = await runner(etcd, run);
        lease = /^lease (\w+) granted/u.exec(ended.stdout)?.[1] ?? lease;
        ends.push(`${line}\n${describeEnd(ended, etcd, lease, run)}`);
      }
      return ends;
    }),
  );
  const differs = (_: string, index: number) => ours[index] !== theirs[index];
  assert.deepEqual(ours.filter(differs), theirs.filter(differs));
});

test('ctl adds to etcdctl', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startMember(t);

  await t.test('a link named etcdctl writes arguments that are not UTF-8, also without a home', async () => {
    const link = path.join(etcd.directory, 'etcdctl');
    await symlink(bundle, link);
    const argv = ['-c', String.raw`"$0" put "$(printf '\377')" "$(printf '\376é')"`, link];
    const ended = await runProcess('sh', etcd, { argv, env: { XDG_STATE_HOME: '/dev/null' } });
    assert.deepEqual(ended, { code: 0, stdout: 'OK\n', stderr: '' });
    assert.equal(await etcd.etcdctl('get', '', '--prefix', '--hex'), '\\xff\n\\xfe\\xc3\\xa9\n');
  });

  await t.test('a terminal gets no control character of a value', async () => {
    await etcd.etcdctl('put', 'hostile', 'a\u001b[2J\u202e\tb\nc');
    const { stdout } = await runOurs(etcd, { argv: ['get', 'hostile'], isTerminal: true });
    assert.equal(stdout, 'hostile\na\\x1b[2J\\u{202e}\tb\nc\n');
  });

  await t.test('only a terminal is asked before a write to a Kubernetes registry', async () => {
    const key = '/registry/namespaces/default';
    const input = Buffer.from(stored('v1', 'Namespace', field(1, field(1, 'default')))).toString('latin1');
    assert.equal((await runOurs(etcd, { argv: ['put', key], input })).stdout, 'OK\n');
    for (const argv of [
      ['del', key],
      ['del', '', '--prefix'],
      ['put', '/registry/pods/a/b', 'x'],
    ]) {
      const { code, stderr } = await runOurs(etcd, { argv, input: 'no\n', isTerminal: true });
      assert.match(`${code} ${stderr}`, /^1 .*Kubernetes manages.*nothing was written/su);
    }
    assert.equal((await runOurs(etcd, { argv: ['put', 'own', 'x'], isTerminal: true })).stdout, 'OK\n');
    assert.equal(
      (await runOurs(etcd, { argv: ['del', key], input: 'yes\n', isTerminal: true })).stdout,
      '1\n',
    );
  });

  await t.test('the audit log names each change, and no value or password', async () => {
    await runOurs(etcd, { argv: ['put', 'audited', 'hush'] });
    await runOurs(etcd, { argv: ['user', 'add', 'ann:hush'] });
    await runOurs(etcd, { argv: ['user', 'add', 'ann', '--new-user-password', 'hush'] });
    const log = await readFile(path.join(etcd.directory, 'etcdscope/audit.log'), 'utf8');
    const entries = log
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    assert.deepEqual(
      entries.slice(-3).map(({ action, key, name, outcome }) => [action, key ?? name, outcome]),
      [
        ['etcdctl put', 'audited', 'done'],
        ['etcdctl user add', 'ann', 'done'],
        ['etcdctl user add', 'ann', 'failed'],
      ],
    );
    assert.doesNotMatch(log, /hush/u);
  });

  await t.test('a command waits for a member that starts, until its timeout', async () => {
    await etcd.terminate();
    const { code, stderr } = await runOurs(etcd, {
      argv: ['get', 'audited'],
      env: { ETCDCTL_COMMAND_TIMEOUT: '1s' },
    });
    assert.match(`${code} ${stderr}`, /^1 .*Error: context deadline exceeded\n$/su);
    const [waiting] = await Promise.all([runOurs(etcd, { argv: ['put', 'late', 'x'] }), etcd.restart()]);
    assert.equal(waiting.stdout, 'OK\n');
  });
});

test('ctl get logs in once and reads once, and fails as etcdctl does', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword: 'secret' } });
  t.after(etcd.stop);
  await etcd.etcdctl('put', 'a', '1');
  const listRequests = async () => {
    const page = await (await fetch(`${etcd.endpoints[0]}/metrics`)).text();
    return [...page.matchAll(/^grpc_server_started_total\{grpc_method="(\w+)".* (\d+)$/gmu)];
  };
  const observe = async (start: () => Promise<Ended>) => {
    const before = await listRequests();
    const { code, stdout } = await start();
    const requests = (await listRequests()).flatMap(([, method, count], index) =>
      Array(Number(count) - Number(before[index]?.[2])).fill(method),
    );
    // Our client also asks each new connection for its status, which names the cluster.
    return { code, stdout, requests: requests.filter((method) => method !== 'Status') };
  };
  const etcdctl = findEtcd('3.6')?.etcdctl ?? '';
  const run = { argv: ['get', 'a', '--user', 'root:secret'] };
  const expected = await observe(() => runProcess(etcdctl, etcd, run));
  assert.deepEqual(expected.requests, ['Authenticate', 'Range']);
  assert.deepEqual(await observe(() => runOurs(etcd, run)), expected);

  process.kill(etcd.pids()[0] ?? 0, 'SIGSTOP');
  const brief = { ...run, env: { ETCDCTL_DIAL_TIMEOUT: '1s', ETCDCTL_COMMAND_TIMEOUT: '1s' } };
  const theirs = describeEnd(await runProcess(etcdctl, etcd, brief), etcd, 'no lease', brief);
  assert.equal(describeEnd(await runOurs(etcd, brief), etcd, 'no lease', brief), theirs);
});

test('without endpoints, ctl takes the address and the certificates of this host’s member, and of no other', async (t) => {
  const authority = await createAuthority();
  t.after(authority.remove);
  const { certificate, key } = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const flags = [
    '--name=m1 --listen-client-urls=https://127.0.0.1:2379 --advertise-client-urls=https://10.0.0.1:2379',
    '--initial-cluster=m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380',
    '--client-cert-auth --trusted-ca-file=/ca.crt --cert-file=/m1.crt --key-file=/m1.key',
  ];
  const { root } = await tree(t, {
    '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd ${flags.join(' ')}\n`,
    '/ca.crt': authority.certificate,
    '/m1.crt': certificate,
    '/m1.key': key,
  });
  const found = await discoverOnHost(new Map(), { env: { ETCDSCOPE_ROOT: root }, now: Date.now });
  assert.deepEqual(Object.fromEntries(found?.defaults.values ?? []), {
    endpoints: 'https://127.0.0.1:2379',
    cacert: path.join(root, 'ca.crt'),
    cert: path.join(root, 'm1.crt'),
    key: path.join(root, 'm1.key'),
  });
});
