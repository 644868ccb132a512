import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../network/free-ports.js';
import { bundle } from '../program/bundle.js';
import { type EtcdProcess, launchEtcd } from './etcd-process.js';

/** A member of a cluster of `etcdscope node` processes. */
export interface NodeClusterMember {
  readonly name: string;
  /** Host and port for clients. */
  readonly address: string;
  readonly peerUrl: string;
  readonly dataDirectory: string;
  readonly isRunning: boolean;
  /** Undefined while the member does not run. */
  readonly pid: number | undefined;
  log(): string;
  /** Starts the member again, on its data. The flags count for this time. */
  start(...flags: readonly string[]): Promise<void>;
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void>;
  /** Stops or continues the process, which keeps its connections. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void;
}

export interface NodeCluster {
  readonly members: readonly NodeClusterMember[];
  /** Prepares a member that joins. `initialCluster` names all members, this one too. */
  prepareMember(name: string): Promise<JoiningMember>;
  /** Ends all processes and removes the data. */
  stop(): Promise<void>;
}

export interface JoiningMember {
  readonly peerUrl: string;
  join(initialCluster: string): Promise<NodeClusterMember>;
}

interface Place {
  readonly name: string;
  readonly address: string;
  /** The URL that the member advertises. */
  readonly peerUrl: string;
  readonly listenPeerUrl: string;
}

export interface NodeClusterOptions {
  /** Another program that takes the same flags, such as a real etcd, with its first arguments. */
  readonly command?: readonly [program: string, ...args: string[]];
  /** Additional flags for every member. */
  readonly flags?: readonly string[];
  /** Additional flags for single members, by name. */
  readonly memberFlags?: Readonly<Record<string, readonly string[]>>;
  /** Returns the peer URL that a member advertises, such as that of a proxy. */
  readonly advertisePeer?: (listenUrl: string) => Promise<string>;
}

/** The program of `startNodeCluster`, unless it gets another one. */
export const nodeCoreCommand = [process.execPath, bundle, 'node'] as const;

/** Starts a new cluster, and waits until every member serves. */
export async function startNodeCluster(
  size: number,
  {
    command = nodeCoreCommand,
    flags = [],
    memberFlags = {},
    advertisePeer = async (url) => url,
  }: NodeClusterOptions = {},
): Promise<NodeCluster> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-cluster-'));
  const scheme = flags.some((flag) => flag.startsWith('--peer-cert-file')) ? 'https' : 'http';
  const findPlace = async (name: string): Promise<Place> => {
    const [clientPort, peerPort] = await freePorts(2);
    const listenPeerUrl = `${scheme}://127.0.0.1:${peerPort}`;
    const peerUrl = await advertisePeer(listenPeerUrl);
    return { name, address: `127.0.0.1:${clientPort}`, peerUrl, listenPeerUrl };
  };
  const places: Place[] = [];
  for (let position = 0; position < size; position += 1) {
    places.push(await findPlace(`m${position + 1}`));
  }
  const initialCluster = places.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  const members: MemberProcess[] = [];
  const startMember = async (place: Place, founding: readonly string[]) => {
    const member = new MemberProcess(command, place, join(directory, place.name), [
      ...founding,
      ...flags,
      ...(memberFlags[place.name] ?? []),
    ]);
    members.push(member);
    await member.start();
    return member;
  };
  const stop = async () => {
    await Promise.all(members.map((member) => member.end('SIGKILL')));
    await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  };
  try {
    await Promise.all(places.map((place) => startMember(place, [`--initial-cluster=${initialCluster}`])));
  } catch (error) {
    await stop();
    throw error;
  }
  members.sort((a, b) => a.name.localeCompare(b.name));
  return {
    members,
    stop,
    prepareMember: async (name) => {
      const place = await findPlace(name);
      return {
        peerUrl: place.peerUrl,
        join: (cluster) =>
          startMember(place, [`--initial-cluster=${cluster}`, '--initial-cluster-state=existing']),
      };
    },
  };
}

class MemberProcess implements NodeClusterMember {
  readonly name: string;
  readonly address: string;
  readonly peerUrl: string;
  readonly dataDirectory: string;
  readonly #program: string;
  readonly #args: readonly string[];
  #process: EtcdProcess | undefined;
  #log = '';

  constructor(
    [program, ...firstArgs]: readonly [string, ...string[]],
    { name, address, peerUrl, listenPeerUrl }: Place,
    dataDirectory: string,
    flags: readonly string[],
  ) {
    this.name = name;
    this.address = address;
    this.peerUrl = peerUrl;
    this.dataDirectory = dataDirectory;
    this.#program = program;
    this.#args = [
      ...firstArgs,
      `--name=${name}`,
      `--data-dir=${dataDirectory}`,
      `--listen-client-urls=http://${address}`,
      `--advertise-client-urls=http://${address}`,
      `--listen-peer-urls=${listenPeerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      ...flags,
    ];
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  log(): string {
    return this.#log + (this.#process?.log() ?? '');
  }

  async start(...flags: readonly string[]): Promise<void> {
    const starting = launchEtcd(this.#program, [...this.#args, ...flags]);
    this.#process = starting;
    try {
      await starting.ready;
    } catch (error) {
      this.#process = this.#process === starting ? undefined : this.#process;
      throw error;
    }
  }

  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const ending = this.#process;
    this.#process = undefined;
    await ending?.end(signal);
    this.#log += ending?.log() ?? '';
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    if (this.#process !== undefined) {
      process.kill(this.#process.pid, signal);
    }
  }
}
