import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { goVariables } from '../go-variables.js';
import { freePorts } from '../network/free-ports.js';
import { longTimeoutVariables } from '../timeouts.js';
import type { CertificateFiles } from './certificates.js';
import { type EtcdBinaries, type EtcdVersion, findEtcd } from './etcd-binaries.js';
import { type EtcdProcess, spawnEtcd } from './etcd-process.js';

const run = promisify(execFile);

export interface EtcdTls {
  readonly server: CertificateFiles;
  /** PEM file of the authority that has signed both certificates. */
  readonly authorityFile: string;
  /** The certificate that `etcdctl` uses. Members require one if `requireClient` is set. */
  readonly client?: CertificateFiles;
  readonly requireClient?: boolean;
}

export interface EtcdOptions {
  readonly version: EtcdVersion;
  readonly members?: number;
  readonly tls?: EtcdTls;
  /** Enables authentication, with the user `root` and this password. */
  readonly auth?: { readonly rootPassword: string };
  /** Waits for the disk, as a production member does. Tests are faster without, and cut no power. */
  readonly syncs?: boolean;
  /** Additional flags for every member, such as `--quota-backend-bytes=2097152`. */
  readonly flags?: readonly string[];
  /**
   * Returns the peer URL that a member advertises, such as that of a proxy. Called for each member in order.
   * @param url the URL at which it listens
   */
  readonly advertisePeer?: (url: string) => Promise<string>;
}

/** A cluster of real etcd processes on loopback ports. Its data is in a temporary directory. */
export interface RunningEtcd {
  readonly version: EtcdVersion;
  /** Client URLs by member. */
  readonly endpoints: readonly string[];
  /** The URLs at which the members listen for their peers. */
  readonly peerUrls: readonly string[];
  readonly directory: string;
  /** Process ids by member. Undefined for a member that does not run. */
  pids(): readonly (number | undefined)[];
  /** Sends SIGKILL to one member (by index), or to all. */
  kill(member?: number): Promise<void>;
  /** Sends SIGTERM to one member, or to all. The data stays. */
  terminate(member?: number): Promise<void>;
  /**
   * Starts all members that do not run, on their old ports and data.
   * @param flags replace the additional flags
   * @param version runs another version of etcd
   */
  restart(flags?: readonly string[], version?: EtcdVersion): Promise<void>;
  /** Starts one member that does not run, with its old flags and `flags`. */
  restartMember(member: number, flags?: readonly string[]): Promise<void>;
  /** Deletes the data of a member that does not run. */
  removeData(member: number): Promise<void>;
  /** Kills all members, and starts them on a snapshot with their old flags, so that the cluster keeps its id. */
  restore(snapshot: string, restoreFlags?: readonly string[]): Promise<void>;
  /** Deletes a member's data, and starts it again as a separate cluster. */
  secede(member: number): Promise<void>;
  /** Runs etcdctl of the same version against all endpoints, and returns its stdout. */
  etcdctl(...args: readonly string[]): Promise<string>;
  /** The same with text on stdin. */
  etcdctlWithInput(input: string, ...args: readonly string[]): Promise<string>;
  /** Ends all processes and removes the data. */
  stop(): Promise<void>;
}

interface Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly advertisedPeerUrl: string;
  process: EtcdProcess | undefined;
}

const startAttempts = 4;

/** Starts a cluster, and waits until every member is ready. Call `haveEtcd` before. */
export async function startEtcd(options: EtcdOptions): Promise<RunningEtcd> {
  const binaries = findEtcd(options.version);
  if (binaries === undefined) {
    throw new Error(`etcd ${options.version} is not here: ask haveEtcd() before startEtcd()`);
  }
  for (let attempt = 1; ; attempt++) {
    try {
      return await startOnce(options, binaries);
    } catch (error) {
      const portTaken = error instanceof Error && error.message.includes('address already in use');
      if (!portTaken || attempt === startAttempts) {
        throw error;
      }
    }
  }
}

async function startOnce(options: EtcdOptions, binaries: EtcdBinaries): Promise<RunningEtcd> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-etcd-'));
  const members = await planMembers(options);
  const start = (flags: readonly string[], version = options.version) => {
    const binary = findEtcd(version)?.etcd ?? '';
    return startMissing(members, binary, directory, { ...options, version }, flags);
  };
  const end = (signal: 'SIGTERM' | 'SIGKILL', index?: number) => endMembers(members, signal, index);
  const stop = async () => {
    await end('SIGKILL');
    await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  };
  const removeData = (index: number) =>
    rm(join(directory, `m${index + 1}`), { recursive: true, force: true });
  const etcdctl = etcdctlOf(binaries.etcdctl, members, options);
  const credentials = options.auth === undefined ? undefined : `root:${options.auth.rootPassword}`;
  try {
    await start(options.flags ?? []);
    if (options.auth !== undefined) {
      await enableAuth(etcdctl, options.auth.rootPassword);
    }
    if (members.length > 1) {
      // A member is ready once it has applied its own URL. This linearizable read makes each one apply the rest too.
      await etcdctl(['endpoint', 'health'], credentials);
    }
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    version: options.version,
    endpoints: members.map((member) => member.clientUrl),
    peerUrls: members.map((member) => member.peerUrl),
    directory,
    pids: () => members.map((member) => member.process?.pid),
    kill: (index) => end('SIGKILL', index),
    terminate: (index) => end('SIGTERM', index),
    restart: (flags, version) => start(flags ?? options.flags ?? [], version),
    restartMember: async (index, flags = []) => {
      for (const member of members.slice(index, index + 1)) {
        member.process = await spawnEtcd(binaries.etcd, [
          ...memberFlags(member, members, directory, options),
          ...flags,
        ]);
      }
    },
    removeData,
    restore: async (snapshot, restoreFlags = []) => {
      await end('SIGKILL');
      for (const [index, member] of members.entries()) {
        await removeData(index);
        const flags = memberFlags(member, members, directory, options).filter((flag) =>
          /^--(name|data-dir|initial-)/u.test(flag),
        );
        await run(binaries.etcdutl ?? binaries.etcdctl, [
          'snapshot',
          'restore',
          snapshot,
          ...flags,
          ...restoreFlags,
        ]);
      }
      await start(options.flags ?? []);
    },
    secede: async (index) => {
      const member = members[index];
      if (member === undefined) {
        throw new Error(`there is no member ${index}`);
      }
      await end('SIGKILL', index);
      await removeData(index);
      const args = [...memberFlags(member, [member], directory, options), ...(options.flags ?? [])];
      member.process = await spawnEtcd(binaries.etcd, args);
    },
    etcdctl: (...args) => etcdctl(args, credentials),
    etcdctlWithInput: (input, ...args) => etcdctl(args, credentials, input),
    stop,
  };
}

async function planMembers(options: EtcdOptions): Promise<readonly Member[]> {
  const count = options.members ?? 1;
  const ports = await freePorts(2 * count);
  const scheme = options.tls === undefined ? 'http' : 'https';
  const members: Member[] = [];
  for (let index = 0; index < count; index += 1) {
    const peerUrl = `http://127.0.0.1:${ports[2 * index + 1]}`;
    members.push({
      name: `m${index + 1}`,
      clientUrl: `${scheme}://127.0.0.1:${ports[2 * index]}`,
      peerUrl,
      advertisedPeerUrl: (await options.advertisePeer?.(peerUrl)) ?? peerUrl,
      process: undefined,
    });
  }
  return members;
}

async function startMissing(
  members: readonly Member[],
  binary: string,
  directory: string,
  options: EtcdOptions,
  flags: readonly string[],
): Promise<void> {
  const starts = members
    .filter((member) => member.process === undefined)
    .map(async (member) => {
      const args = [...memberFlags(member, members, directory, options), ...flags];
      member.process = await spawnEtcd(binary, args);
    });
  const failed = (await Promise.allSettled(starts)).find((result) => result.status === 'rejected');
  if (failed !== undefined) {
    throw failed.reason;
  }
}

function memberFlags(
  member: Member,
  members: readonly Member[],
  directory: string,
  options: EtcdOptions,
): readonly string[] {
  return [
    `--name=${member.name}`,
    `--data-dir=${join(directory, member.name)}`,
    `--listen-client-urls=${member.clientUrl}`,
    `--advertise-client-urls=${member.clientUrl}`,
    `--listen-peer-urls=${member.peerUrl}`,
    `--initial-advertise-peer-urls=${member.advertisedPeerUrl}`,
    `--initial-cluster=${members.map((each) => `${each.name}=${each.advertisedPeerUrl}`).join(',')}`,
    '--bcrypt-cost=4',
    ...(options.syncs === true || options.version === '3.4' ? [] : ['--unsafe-no-fsync']),
    ...tlsFlags(options.tls),
  ];
}

function tlsFlags(tls: EtcdTls | undefined): readonly string[] {
  if (tls === undefined) {
    return [];
  }
  const flags = [`--cert-file=${tls.server.certificateFile}`, `--key-file=${tls.server.keyFile}`];
  return tls.requireClient === true
    ? [...flags, `--trusted-ca-file=${tls.authorityFile}`, '--client-cert-auth']
    : flags;
}

async function endMembers(
  members: readonly Member[],
  signal: 'SIGTERM' | 'SIGKILL',
  index: number | undefined,
): Promise<void> {
  const ending = members.filter((_, at) => index === undefined || at === index);
  await Promise.all(
    ending.map(async (member) => {
      await member.process?.end(signal);
      member.process = undefined;
    }),
  );
}

type Etcdctl = (args: readonly string[], credentials?: string, input?: string) => Promise<string>;

function etcdctlOf(binary: string, members: readonly Member[], options: EtcdOptions): Etcdctl {
  const endpoints = members.map((member) => member.clientUrl).join(',');
  return async (args, credentials, input) => {
    const environment = {
      PATH: process.env['PATH'],
      ETCDCTL_API: '3',
      ...longTimeoutVariables,
      ...goVariables,
      ETCDCTL_ENDPOINTS: endpoints,
      ...(credentials === undefined ? {} : { ETCDCTL_USER: credentials }),
      ...etcdctlTls(options.tls),
    };
    const running = run(binary, args, { env: environment, maxBuffer: 64 * 1024 * 1024 });
    if (input !== undefined) {
      running.child.stdin?.end(input);
    }
    return (await running).stdout;
  };
}

function etcdctlTls(tls: EtcdTls | undefined): Record<string, string> {
  if (tls === undefined) {
    return {};
  }
  const client =
    tls.client === undefined
      ? {}
      : { ETCDCTL_CERT: tls.client.certificateFile, ETCDCTL_KEY: tls.client.keyFile };
  return { ETCDCTL_CACERT: tls.authorityFile, ...client };
}

async function enableAuth(etcdctl: Etcdctl, rootPassword: string): Promise<void> {
  await etcdctl(['user', 'add', `root:${rootPassword}`]);
  await etcdctl(['user', 'grant-role', 'root', 'root']);
  await etcdctl(['auth', 'enable'], `root:${rootPassword}`);
}
