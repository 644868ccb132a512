/** A host whose unit starts a real etcd. Only the files below `/etc` are in a tree; all other paths are this machine's. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { findMember } from '../../../source/etcd/connect/discovery/discover.js';
import { type HostFiles, machineHostFiles } from '../../../source/host/host-files.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { commandText } from '../../../source/messages/command-text.js';
import { examineConfiguration } from '../../../source/triage/collect/configuration/examine-configuration.js';
import type { StartCause } from '../../../source/triage/evidence/start/cause.js';
import { adviseOnCause } from '../../../source/triage/rules/start/correction.js';
import { type EtcdVersion, findEtcd } from '../etcd/etcd-binaries.js';
import { freePorts } from '../network/free-ports.js';
import { fakeOtherHosts } from './fake-network.js';
import { tree } from './searching.js';

/** Undefined removes one of the usual flags. */
export type Flags = Readonly<Record<string, string | undefined>>;

interface Setup {
  readonly flags?: Flags;
  /** They follow the flags. */
  readonly args?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** Writes the flags into a `--config-file`. */
  readonly isInFile?: boolean;
  readonly uid?: number;
  readonly openFilesMax?: number;
}

interface Run {
  readonly pid: number;
  /** False when etcd has ended by itself. */
  readonly isServing: boolean;
  output(): string;
  stop(): Promise<void>;
}

export interface ServiceHost {
  /** It has the data directory, `data`. */
  readonly directory: string;
  /** The path of the unit on this machine. */
  readonly unit: string;
  readonly ports: Readonly<Record<'CLIENT' | 'PEER' | 'SPARE', number>>;
  configure(setup: Setup): Promise<void>;
  /** Starts etcd with the arguments that the unit has now. */
  start(): Promise<Run>;
  examine(): Promise<Examination>;
  listCauses(): Promise<readonly string[]>;
  listCommands(): Promise<readonly string[]>;
  type(lines: readonly string[]): void;
}

const unitPath = '/etc/systemd/system/etcd.service';

export async function createServiceHost(t: TestContext, version: EtcdVersion): Promise<ServiceHost> {
  fakeOtherHosts(t);
  const runs: Run[] = [];
  t.after(() => Promise.all(runs.map((run) => run.stop())));
  const { root, write } = await tree(t);
  const [CLIENT = 0, PEER = 0, SPARE = 0] = await freePorts(3);
  const ports = { CLIENT, PEER, SPARE };
  const program = findEtcd(version)?.etcd ?? '';
  let current: Setup = {};
  const examine = () => examineHost(openHost(root));
  const host: ServiceHost = {
    directory: root,
    unit: `${root}${unitPath}`,
    ports,
    configure: (setup) => {
      current = setup;
      const files = Object.entries(formatFiles(root, program, setup));
      const fill = (text: string) =>
        Object.entries(ports).reduce(
          (filled, [name, port]) => filled.replaceAll(`:${name}`, `:${port}`),
          text,
        );
      return write(Object.fromEntries(files.map(([path, text]) => [path, fill(text)])));
    },
    start: async () => {
      const words = readFileSync(host.unit, 'utf8').split(' \\\n').slice(1);
      const args = words.map((word) => word.trim().replaceAll('"', '')).filter((word) => word !== '');
      const run = await startProgram(program, args, current);
      runs.push(run);
      return run;
    },
    examine,
    listCauses: async () => (await examine()).causes.map(({ id }) => id),
    listCommands: async () => listCommandLines(await examine()),
    type: (lines) =>
      execFileSync('sh', [
        '-ec',
        ['systemctl() { :; }', ...lines].join('\n').replaceAll(' /etc/', ` ${root}/etc/`),
      ]),
  };
  await host.configure({});
  return host;
}

/** Each cause and remark also has the `advice` that the rules give for it. */
export async function examineHost(host: HostFiles, nowMs = Date.now()) {
  const etcd = await findMember(host);
  const { causes, remarks, unchecked } = await examineConfiguration(host, etcd, { nowMs });
  const advise = <T extends StartCause>(cause: T) => ({ ...cause, advice: adviseOnCause(cause, etcd) });
  return { causes: causes.map(advise), ...(remarks && { remarks: remarks.map(advise) }), unchecked };
}

type Examination = Awaited<ReturnType<typeof examineHost>>;

export const listCommandLines = ({ causes }: Examination): readonly string[] =>
  causes
    .flatMap(({ advice }) => advice.commands ?? [])
    .map((command) => commandText(command, noCommandFlags));

function openHost(root: string): HostFiles {
  const machine = machineHostFiles('/');
  const move = (path: string) =>
    /^\/(?:etc\/(?!passwd|group)|var\/lib\/(?!dpkg))/u.test(path) ? `${root}${path}` : path;
  return {
    read: (path) => machine.read(move(path)),
    readEnd: (path, bytes) => machine.readEnd(move(path), bytes),
    list: (path) => machine.list(move(path)),
    exists: (path) => machine.exists(move(path)),
    actualPath: (path) => machine.actualPath(move(path)),
  };
}

function formatFiles(root: string, program: string, setup: Setup): Readonly<Record<string, string>> {
  const flags = Object.entries({
    name: 'm1',
    'data-dir': `${root}/data`,
    'listen-client-urls': 'http://127.0.0.1:CLIENT',
    'advertise-client-urls': 'http://127.0.0.1:CLIENT',
    'listen-peer-urls': 'http://127.0.0.1:PEER',
    'initial-advertise-peer-urls': 'http://127.0.0.1:PEER',
    'initial-cluster': 'm1=http://127.0.0.1:PEER',
    'heartbeat-interval': '5',
    'election-timeout': '25',
    ...setup.flags,
  }).filter(([, value]) => value !== undefined);
  const args = setup.isInFile
    ? [`--config-file=${root}/etcd.yml`]
    : flags.map(([name, value]) => `--${name}=${value}`);
  const words = [...args, ...(setup.args ?? [])].map((word) => (word.includes(' ') ? `"${word}"` : word));
  const lines = [
    '[Service]',
    `User=${setup.uid ?? ''}`,
    ...Object.entries(setup.variables ?? {}).map(([name, value]) => `Environment=${name}=${value}`),
    `ExecStart=${[program, ...words].join(' \\\n  ')}\n`,
  ];
  return {
    [unitPath]: lines.join('\n'),
    '/etcd.yml': flags.map(([name, value]) => `${name}: ${value}\n`).join(''),
  };
}

async function startProgram(
  program: string,
  args: readonly string[],
  { variables = {}, uid, openFilesMax }: Setup,
): Promise<Run> {
  const limiter = openFilesMax ? ['/bin/sh', '-c', `ulimit -n ${openFilesMax} && exec "$0" "$@"`] : [];
  const [file = '', ...words] = [...limiter, program, ...args];
  const child = spawn(file, words, {
    env: variables,
    uid,
    gid: uid,
    cwd: '/',
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const ended = once(child, 'close');
  let output = '';
  const isServing = await new Promise<boolean>((resolve, reject) => {
    ended.then(() => resolve(false), reject);
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (/serving (?:insecure )?client (?:requests|traffic)/u.test(output)) {
        resolve(true);
      }
    });
  });
  const stop = async () => {
    child.kill('SIGKILL');
    await ended;
  };
  return { pid: child.pid ?? 0, isServing, output: () => output.slice(-600), stop };
}
