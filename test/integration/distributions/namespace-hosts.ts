/** Hosts with their own network, /etc, /run and /var/lib. Each has two networks, and the default route is in the other one. */

import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { findEtcd } from '../../support/etcd/etcd-binaries.js';
import { createLoginVariables, type LoginRun } from '../../support/etcd/logins.js';
import { goVariables } from '../../support/go-variables.js';
import { kubernetesBinary } from '../../support/kubernetes/api-server.js';
import { bundle } from '../../support/program/bundle.js';
import { longTimeoutVariables } from '../../support/timeouts.js';

interface Ended {
  readonly code: number | null;
  /** stdout and stderr. */
  readonly output: string;
  readonly stdout: string;
}

export interface Typed {
  /** stdout and stderr so far. */
  output(): string;
  readonly ended: Promise<Ended>;
  kill(): Promise<unknown>;
  /** Sends SIGINT, as Ctrl-C does. */
  interrupt(): void;
  freeze(): void;
}

export interface NamespaceHost {
  /** Its address in the network of the cluster. */
  readonly address: string;
  /** The directory that has its /etc and /var/lib. */
  readonly root: string;
  /** Types lines into a shell. A program that is to be killed needs `exec`. */
  start(lines: string): Typed;
  /** Returns the output. Rejects if the last line fails. */
  run(lines: string): Promise<string>;
}

/** Each shell has the etcd version of `setup`, and exports its login. */
export async function createHosts(
  t: TestContext,
  count: number,
  setup?: LoginRun,
): Promise<readonly NamespaceHost[]> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-hosts-'));
  const children: ChildProcess[] = [];
  t.after(async () => {
    await Promise.all(children.map(kill));
    await rm(directory, { recursive: true, force: true });
  });
  /** The namespaces last as long as this process, which ends with its stdin. */
  const unshare = async (setUp: string): Promise<string> => {
    const child = spawn('unshare', ['-n', '-m', 'sh', '-ec', `${setUp}\necho\nexec cat`], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    children.push(child);
    await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
    return String(child.pid);
  };
  const program = `#!/bin/sh\nexec '${process.execPath}' '${bundle}' "$@"\n`;
  await writeFile(join(directory, 'etcdscope'), program, { mode: 0o755 });
  const tools = [
    directory,
    dirname(findEtcd(setup?.version ?? '3.6')?.etcd ?? ''),
    dirname(kubernetesBinary('kubeadm')),
  ];
  const bridge = await unshare('ip link add br0 up type bridge');
  const createHost = async (n: number): Promise<NamespaceHost> => {
    const root = join(directory, `host-${n}`);
    await mkdir(join(root, 'etc'), { recursive: true });
    await mkdir(join(root, 'var/lib'), { recursive: true });
    const pid = await unshare(`
      ip link set lo up
      ip link add eth0 type veth peer name v${n} netns ${bridge}
      ip addr add 10.9.0.${n}/24 dev eth0; ip link set eth0 up
      ip link add eth1 type veth peer name outside; ip link set outside up
      ip addr add 192.168.50.${n}/24 dev eth1; ip link set eth1 up; ip route add default via 192.168.50.254
      cp /etc/passwd /etc/group ${root}/etc; mount --bind ${root}/etc /etc; mount --bind ${root}/var/lib /var/lib
      mount -t tmpfs none /run`);
    await promisify(execFile)('nsenter', [
      '-t',
      bridge,
      '-n',
      'ip',
      'link',
      'set',
      `v${n}`,
      'master',
      'br0',
      'up',
    ]);
    const env = {
      PATH: [...tools, process.env['PATH']].join(':'),
      HOME: root,
      ...longTimeoutVariables,
      ...goVariables,
      ...createLoginVariables(setup?.user),
    };
    const start = (lines: string): Typed => {
      const child = spawn('nsenter', ['-t', pid, '-n', '-m', 'bash', '-c', `cd ${root}\n${lines}`], { env });
      children.push(child);
      return watch(child);
    };
    const run = async (lines: string): Promise<string> => {
      const { code, output } = await start(lines).ended;
      return code === 0 ? output : Promise.reject(new Error(`${lines}\nended with ${code}:\n${output}`));
    };
    return { address: `10.9.0.${n}`, root, start, run };
  };
  return Promise.all(Array.from({ length: count }, (_, index) => createHost(index + 1)));
}

/** Turns authentication on, if the run has a user. */
export async function setUpLogin(host: NamespaceHost, { user }: LoginRun): Promise<void> {
  if (user !== undefined) {
    await host.run('etcdctl user add "$ETCDCTL_USER" && etcdctl auth enable');
  }
}

/** Parses stdout. If it is empty, the test fails with the exit code and stderr. */
export function parseJson({ code, output, stdout }: Ended) {
  assert.notEqual(stdout, '', `the command printed no JSON, and exited with code ${code}:\n${output}`);
  return JSON.parse(stdout);
}

function watch(child: ChildProcess): Typed {
  let [output, stdout] = ['', ''];
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (chunk) => {
      output += chunk;
      stdout += stream === child.stdout ? chunk : '';
    });
  }
  const ended = once(child, 'close').then(() => ({ code: child.exitCode, output, stdout }));
  return {
    output: () => output,
    ended,
    kill: () => kill(child),
    interrupt: () => child.kill('SIGINT'),
    freeze: () => child.kill('SIGSTOP'),
  };
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) {
    await once(child, 'exit');
  }
}
