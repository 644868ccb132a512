import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { chmod, mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { ctlCommand } from '../../source/commands/etcdctl/command.js';
import { utlCommand } from '../../source/commands/etcdutl/command.js';
import { commandEntries } from '../../source/commands/registry.js';
import { emptyFolder } from '../support/empty-folder.js';
import { bytes, clientOf } from '../support/etcd/connect.js';
import { haveEtcd } from '../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../support/etcd/start-etcd.js';
import { eventually } from '../support/eventually.js';
import { field, stored } from '../support/kubernetes/wire-writer.js';
import { bundle } from '../support/program/bundle.js';
import { plainEnvironment } from '../support/program/terminal.js';

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface Place {
  readonly directory: string;
  readonly etcd: RunningEtcd;
}

/** True for commands that run until control-C. */
const follows = (line: string): boolean =>
  /^etcdscope (watch|kube watch|tail|top|copy)\b/u.test(line) && !/--once|--dry-run|top --since/u.test(line);

/** `copy` shows its plan first, and an interruption would end it before it follows. */
const followsFrom = (line: string): string => (line.startsWith('etcdscope copy') ? 'following ' : '');

/**
 * Runs a line as if pasted into a shell. A command that follows changes is interrupted after it has shown
 * some.
 */
async function paste(line: string, { directory, etcd }: Place): Promise<Ended> {
  const environment = plainEnvironment();
  const child = spawn('/bin/sh', ['-c', line], {
    cwd: directory,
    stdio: ['ignore', 'pipe', 'pipe'],
    // Creates a process group, so that control-C reaches all its processes.
    detached: true,
    env: {
      ...environment,
      PATH: `${directory}/bin:${environment['PATH']}`,
      HOME: directory,
      XDG_STATE_HOME: directory,
      XDG_CONFIG_HOME: directory,
      ETCDCTL_API: '3',
      ETCDCTL_ENDPOINTS: etcd.endpoints[0] ?? '',
    },
  });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    stdout += chunk;
  });
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    stderr += chunk;
  });
  const ended = new Promise<Ended>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code, signal) => resolve({ code: signal === 'SIGINT' ? 130 : code, stdout, stderr }));
  });
  if (follows(line)) {
    const file = / >(\S+)$/u.exec(line)?.[1];
    const hasShown = (): boolean =>
      file === undefined
        ? stdout !== '' && stdout.includes(followsFrom(line))
        : (statSync(path.join(directory, file), { throwIfNoEntry: false })?.size ?? 0) > 0;
    // The objects that `kube watch` names need not exist.
    const isFollowing = (): boolean =>
      line.startsWith('etcdscope kube') && /^read |^following from/mu.test(stderr + stdout);
    try {
      await changeUntil(etcd, () => child.exitCode !== null || hasShown() || isFollowing());
    } finally {
      if (child.exitCode === null) {
        process.kill(-(child.pid ?? 0), 'SIGINT');
      }
    }
  }
  return ended;
}

/** Updates a pod again and again, like a kubelet, until the condition is true. */
async function changeUntil(etcd: RunningEtcd, isDone: () => boolean): Promise<void> {
  const client = clientOf(etcd.endpoints[0] ?? '');
  let writtenMs = Date.now();
  try {
    await eventually('the changes are shown', async () => {
      writtenMs += 1_000;
      const time = `${new Date(writtenMs).toISOString().slice(0, 19)}Z`;
      const metadata = { name: 'web-1', managedFields: [{ manager: 'kubelet', operation: 'Update', time }] };
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata, status: { phase: time } };
      await client.kv.put({ key: bytes('/registry/pods/default/web-1'), value: bytes(JSON.stringify(pod)) });
      await pause(changeEveryMs);
      return isDone();
    });
  } finally {
    client.close();
  }
}

const changeEveryMs = 100;

const keys = [
  '/config/limits',
  '/registry/configmaps/kube-system/coredns',
  '/registry/configmaps/shop/settings',
  '/registry/deployments/shop/web',
  '/registry/pods/default/web-1',
  '/registry/pods/shop/cart-1',
  '/registry/pods/shop/web-1',
  '/registry/events/shop/cart-1.17f',
  '/registry/services/specs/shop/web',
  '/app/one/two',
];

const kinds: Readonly<Record<string, string>> = {
  pods: 'Pod',
  events: 'Event',
  services: 'Service',
  deployments: 'Deployment',
};

async function prepare(t: TestContext, etcd: RunningEtcd): Promise<string> {
  const directory = await emptyFolder(t);
  await mkdir(path.join(directory, 'bin'));
  await mkdir(path.join(directory, '.config', 'fish', 'completions'), { recursive: true });
  const program = path.join(directory, 'bin', 'etcdscope');
  await writeFile(program, `#!/bin/sh\nexec '${process.execPath}' '${bundle}' "$@"\n`);
  await chmod(program, 0o700);
  const object = (kind: string) => stored('v1', kind, field(1, field(1, 'web'), field(3, 'default')));
  await writeFile(path.join(directory, 'limits.json'), '{"rate":300}\n');
  await writeFile(path.join(directory, 'swap.txt'), 'mod("k") = "7"\n\nput k v\n\n\n');
  await writeFile(path.join(directory, 'pod.bin'), object('Pod'));
  await writeFile(path.join(directory, 'service.bin'), object('Service'));
  for (const host of ['10.96.0.10', '10.96.0.11', '10.96.0.10']) {
    for (const key of keys) {
      const kind = kinds[key.split('/')[2] ?? ''] ?? 'ConfigMap';
      const apiVersion = kind === 'Deployment' ? 'apps/v1' : 'v1';
      await etcd.etcdctl('put', key, JSON.stringify({ apiVersion, kind, data: { host } }));
    }
  }
  await etcd.etcdctl('user', 'add', 'root:secret');
  const client = clientOf(etcd.endpoints[0] ?? '');
  await client.lease.grant({ id: 0x694d8e1f2a3b4c05n, ttl: 3_600 }).finally(() => client.close());
  for (const name of ['backup.db', 'old.db', 'new.db']) {
    await etcd.etcdctl('snapshot', 'save', path.join(directory, name));
  }
  return directory;
}

async function revisions(etcd: RunningEtcd): Promise<{ newest: number; ofLimits: number }> {
  const { header, kvs } = JSON.parse(await etcd.etcdctl('get', '/config/limits', '-w', 'json')) as {
    header: { revision: number };
    kvs?: readonly { mod_revision: number }[];
  };
  return { newest: header.revision, ofLimits: kvs?.[0]?.mod_revision ?? 0 };
}

/**
 * Adapts an example to this cluster: it replaces the revisions, and confirms changes with a flag.
 * @param target the URL of the cluster that `copy` writes to
 */
function adaptExample(
  line: string,
  { newest, ofLimits }: { newest: number; ofLimits: number },
  target: string,
): string {
  const here = line
    .replaceAll(/\b(?:29253440|28900112|29253000|120)\b/gu, String(newest - 2))
    .replaceAll(/\b340\b/gu, String(newest))
    .replaceAll('--proof=2.512.341', '--proof=0.0.')
    .replaceAll(/--if-revision 41\b/gu, `--if-revision ${ofLimits}`)
    .replaceAll('--at 10m', '--at now')
    .replaceAll(/--at (?:02:58|10:30)/gu, `--rev ${newest - 1}`)
    .replaceAll('-n shop --from 2h', `-n shop --from ${newest - 1}`)
    .replaceAll('--keep 10000', '--keep 2')
    .replaceAll('--keep 1h', '--keep 3')
    .replaceAll('--duration 10s', '--duration 1s')
    .replace(/^(etcdscope top\b(?! --since).*?)(?: --interval \d+s|$)/u, '$1 --interval 1s')
    .replaceAll('https://10.0.0.9:2379', target)
    .replaceAll('--user root', '--user root:secret')
    .replaceAll('page-somebody', 'true');
  const asks =
    /^etcdscope (?:lease (?:grant|keep-alive)|user (?:add|grant-role|passwd|delete)|role (?:add|grant-permission)|put|del|cp|mv|undo|undelete|copy|reclaim|compact|defrag|search|check|triage --data)\b/u.test(
      here,
    ) && !/--yes|--dry-run/u.test(here);
  const confirmed = asks ? `${here} --yes` : here;
  return /^etcdscope user (?:add|passwd) /u.test(here) ? `echo secret | ${confirmed}` : confirmed;
}

/** Examples that run until they are stopped, or that need a member's host or another cluster, such as one of Kubernetes. */
const isElsewhere = (line: string): boolean =>
  line.includes('| kubectl') ||
  /^etcdscope (?:local|node|member(?! list)|downgrade|elect .* --listen|check upgrade|repair|rescue|rejoin|move-leader|context save|context use prod|kube (?:serve|triage|logs)|tail pods|(?:triage|top .*) --kubernetes)\b|^etcdscope open (?!backup)|--file (?:\/var\/lib|\.\/etcd-data)|^etcdscope$|^etcdscope --/u.test(
    line,
  );

/** `diff` ends with 1 if there are differences, `triage` for warnings about a single member, `check` on a busy machine. */
const mayEndWithOne = /^etcdscope (?:(?:kube )?diff|triage|check)\b/u;

const examplesOf = (help: string): readonly string[] =>
  Array.from(help.split(/^Examples\n/mu)[1]?.matchAll(/^ {2}(etcd\S.*)$/gmu) ?? [], ([, line = '']) => line);

/** Starts the cluster that `copy` writes to. */
async function startTarget(t: TestContext): Promise<string> {
  const target = await startEtcd({ version: '3.4' });
  t.after(target.stop);
  return target.endpoints[0] ?? '';
}

async function undoEarlierExamples(example: string, { directory, etcd }: Place): Promise<void> {
  if (/^etcdscope (?:del|copy) /u.test(example)) {
    await etcd.etcdctl('put', '/config/limits', '{}');
  }
  const [, saved] = /^etcdscope snapshot save (\w+\.db)(?: --at \S+)?$/u.exec(example) ?? [];
  if (saved !== undefined) {
    await rm(path.join(directory, saved), { force: true });
  }
}

test('the examples in every --help work when they are pasted', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const directory = await prepare(t, etcd);
  const targetUrl = await startTarget(t);
  const run = (line: string) => paste(line, { directory, etcd });
  assert.equal((await run(`etcdscope context save new --endpoints ${targetUrl}`)).code, 0);
  // Later examples use what earlier ones have made, so the order does not follow the groups of the help.
  for (const { name } of commandEntries) {
    const help = (await run(`etcdscope ${name} --help`)).stdout;
    // The help of a drop-in has the sections of etcdctl's, and so its examples are only in the manual.
    const dropIn = [ctlCommand, utlCommand].find((command) => command.name === name);
    const examples = dropIn === undefined ? examplesOf(help) : Object.keys(dropIn.examples);
    assert.notEqual(examples.length, 0, `${name} has no example`);
    for (const example of examples.filter((line) => !isElsewhere(line))) {
      await undoEarlierExamples(example, { directory, etcd });
      const line = adaptExample(example, await revisions(etcd), targetUrl);
      const { code, stdout, stderr } = await run(line);
      const allowed = mayEndWithOne.test(line) ? [0, 1] : [0];
      const told = `${line}\nended with ${code}\n${stdout.slice(-1_500)}\n${stderr}`;
      assert.ok(allowed.includes(code ?? -1) || (code === 130 && follows(line)), told);
      assert.doesNotMatch(stderr, /^\s+at |^etcdscope: /mu, told);
      if (
        /(?:-w|-o) json\b[^|]*$/u.test(line) &&
        !/^etcdscope (?:watch|kube watch|tail|top|decode)/u.test(line)
      ) {
        JSON.parse(stdout);
      }
    }
  }
});
