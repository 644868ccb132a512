import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdirSync, renameSync, symlinkSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import type { UserCredentials } from '../../../source/etcd/connect/options.js';
import { createAuthority, loopbackHosts } from '../etcd/certificates.js';
import { type EtcdVersion, findEtcd } from '../etcd/etcd-binaries.js';
import { createLoginFlags, createLoginVariables, type LoginRun } from '../etcd/logins.js';
import { type RunningEtcd, startEtcd } from '../etcd/start-etcd.js';
import { eventually } from '../eventually.js';
import { goVariables } from '../go-variables.js';
import { freePorts } from '../network/free-ports.js';
import { bundle } from '../program/bundle.js';
import { longTimeoutVariables } from '../timeouts.js';
import { createHostTree } from './host-tree.js';

/**
 * A cluster of three members, each with etcd as a service of its own host. All hosts are on this machine. The
 * files of the first one are in a directory, as etcdscope would find them there.
 */
export interface MemberHosts {
  readonly etcd: RunningEtcd;
  readonly version: EtcdVersion;
  /** The variables with which etcdscope finds the cluster by itself, as on the first host. */
  readonly environment: Readonly<Record<string, string>>;
  /** The certificates for a connection that names its endpoints. */
  readonly certificates: readonly string[];
  /** An empty directory, in which lines are typed. */
  readonly directory: string;
  /** Types lines in a shell, exactly as they are. They continue until they end or the test does. */
  type(lines: string): TypedLines;
  /** The actions in the audit log, which is written before the program continues. */
  readActions(): Promise<readonly string[]>;
}

export interface TypedLines {
  /** The output of the programs so far. */
  output(): string;
  /** Resolves with the exit code. */
  readonly ended: Promise<number | null>;
}

const serviceManager = (directory: string, settings: string): string => `#!/bin/sh
cd '${directory}'
stop() {
  kill "$(cat pid)" 2>/dev/null
  while kill -0 "$(cat pid)" 2>/dev/null; do sleep 0.05; done
}
case "$1" in
  stop) stop ;;
  start | restart) [ "$1" = start ] || stop
    (set -a; . '${settings}'; exec etcd --logger=zap >>log 2>&1 </dev/null) &
    echo $! >pid ;;
  *) exit 1 ;;
esac
`;

export async function startMemberHosts(
  t: TestContext,
  version: EtcdVersion,
  flags: readonly string[] = [],
  user?: UserCredentials,
): Promise<MemberHosts> {
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const client = await authority.issue({ commonName: 'etcdscope' });
  const tls = { server, authorityFile: authority.certificateFile, client, requireClient: true };
  const etcd = await startEtcd({
    version,
    members: 3,
    tls,
    flags,
    ...(user && { auth: { rootPassword: user.password } }),
  });
  t.after(etcd.stop);
  await skipPorts();
  const host = await createHostTree();
  t.after(host.remove);
  const directory = await mkdtemp(path.join(tmpdir(), 'etcdscope-members-'));
  const tools = path.join(directory, 'tools');
  t.after(async () => {
    endProcess(Number(await readFile(path.join(tools, 'pid'), 'utf8')));
    await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  });
  const peerUrls = await readPeerUrls(etcd);
  const [clientUrl = ''] = etcd.endpoints;
  const settings = [
    'ETCD_NAME=m1',
    `ETCD_DATA_DIR=${path.join(etcd.directory, 'm1')}`,
    `ETCD_LISTEN_CLIENT_URLS=${clientUrl}`,
    `ETCD_ADVERTISE_CLIENT_URLS=${clientUrl}`,
    `ETCD_LISTEN_PEER_URLS=${peerUrls[0]}`,
    `ETCD_INITIAL_ADVERTISE_PEER_URLS=${peerUrls[0]}`,
    `ETCD_INITIAL_CLUSTER=${peerUrls.map((url, index) => `m${index + 1}=${url}`).join()}`,
    `ETCD_CERT_FILE=${server.certificateFile}`,
    `ETCD_KEY_FILE=${server.keyFile}`,
    `ETCD_TRUSTED_CA_FILE=${authority.certificateFile}`,
    'ETCD_CLIENT_CERT_AUTH=true',
  ];
  await host.write({
    '/lib/systemd/system/etcd.service': '[Service]\nExecStart=/usr/local/bin/start-member\n',
    '/etc/default/etcd': `${settings.join('\n')}\n`,
    [authority.certificateFile]: authority.certificate,
    [server.certificateFile]: server.certificate,
    [server.keyFile]: server.key,
  });
  showOnHost(path.join(etcd.directory, 'm1'), host.root);
  await mkdir(tools);
  const manager = path.join(tools, 'systemctl');
  await writeFile(manager, serviceManager(tools, path.join(host.root, 'etc/default/etcd')));
  await chmod(manager, 0o755);
  await writeFile(path.join(tools, 'pid'), `${etcd.pids()[0]}\n`);
  const environment = { ETCDSCOPE_ROOT: host.root, XDG_STATE_HOME: directory, XDG_CONFIG_HOME: directory };
  const binaries = path.dirname(findEtcd(version)?.etcd ?? '');
  const work = path.join(directory, 'work');
  await mkdir(work);
  return {
    etcd,
    version,
    environment,
    directory: work,
    certificates: [
      ...['--cacert', authority.certificateFile],
      ...['--cert', client.certificateFile, '--key', client.keyFile],
    ],
    type: (lines) =>
      typeLines(t, lines, work, {
        ...environment,
        ...longTimeoutVariables,
        ...goVariables,
        HOME: work,
        PATH: `${tools}:${binaries}:${process.env['PATH']}`,
      }),
    readActions: async () => {
      const log = await readFile(path.join(directory, 'etcdscope', 'audit.log'), 'utf8').catch(() => '');
      return [...log.matchAll(/"action":"([^"]+)"/gu)].map(([, action = '']) => action);
    },
  };
}

/** Starts the hosts for an operator who has exported the login. `certificates` also has the login's flags. */
export async function startLoggedInHosts(
  t: TestContext,
  { version, user }: LoginRun,
  flags: readonly string[] = [],
): Promise<MemberHosts> {
  const hosts = await startMemberHosts(t, version, flags, user);
  const login = createLoginVariables(user);
  const exported = Object.entries(login).map(([name, value]) => `export ${name}=${value}\n`);
  return {
    ...hosts,
    environment: { ...hosts.environment, ...login },
    certificates: [...hosts.certificates, ...(await createLoginFlags(hosts.directory, user))],
    type: (lines) => hosts.type(exported.join('') + lines),
  };
}

/** Moves a directory below the host's root. A link leads there, so that etcd and typed lines keep their path. */
function showOnHost(directory: string, root: string): void {
  const moved = path.join(root, directory);
  mkdirSync(path.dirname(moved), { recursive: true });
  renameSync(directory, moved);
  symlinkSync(moved, directory);
}

/**
 * Has the next cluster begin with a new block of ports. Then each client port is next to its peer port, as
 * etcdscope expects of members on one host.
 */
async function skipPorts(): Promise<void> {
  await freePorts(portsOfBlock - 6);
}

const portsOfBlock = 15;

async function readPeerUrls(etcd: RunningEtcd): Promise<readonly string[]> {
  const list = await etcd.etcdctl('member', 'list');
  return [1, 2, 3].map((ordinal) => new RegExp(`, m${ordinal}, ([^,]+),`, 'u').exec(list)?.[1] ?? '');
}

function endProcess(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has ended already.
  }
}

/** The shell and all that it starts are one group of processes, which ends with the test. */
function typeLines(
  t: TestContext,
  lines: string,
  directory: string,
  env: Readonly<Record<string, string>>,
): TypedLines {
  const etcdscope = `etcdscope() { '${process.execPath}' '${bundle}' "$@"; }`;
  const shell = spawn('/bin/sh', ['-e', '-c', `${etcdscope}\n${lines}`], {
    cwd: directory,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [shell.stdout, shell.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  t.after(() => endProcess(-(shell.pid ?? 0)));
  return {
    output: () => output,
    ended: new Promise((resolve, reject) => {
      shell.on('error', reject);
      shell.on('exit', resolve);
    }),
  };
}

/** Types what a command prints for the new host, exactly as it stands, and waits until the command succeeds. */
export async function startNewHost(hosts: MemberHosts, command: TypedLines): Promise<void> {
  const lines = await Promise.race([seeStart(command), failAfter(command)]);
  const member = hosts.type(lines);
  assert.equal(await Promise.race([command.ended, failAfter(member)]), 0, command.output());
}

/** Waits until a command has printed what to start on the new host, and returns these lines. */
export function seeStart({ output }: TypedLines): Promise<string> {
  return eventually(
    'the lines for the new host are printed',
    () => /^# On the host of .*?\n(?=\n)/msu.exec(output())?.[0],
  );
}

/** Fails when lines end that should continue. */
function failAfter({ ended, output }: TypedLines): Promise<never> {
  const failing = ended.then((code) => assert.fail(`ended with ${code}:\n${output()}`));
  // The lines also end with the test, when nobody waits for this any more.
  failing.catch(() => {});
  return failing;
}
