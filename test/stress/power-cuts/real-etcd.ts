/** Runs and reads a real etcd, through its JSON gateway and its etcdctl. No code of etcdscope takes part. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type EtcdVersion, findEtcd } from '../../support/etcd/etcd-binaries.js';
import { type EtcdProcess, spawnEtcd } from '../../support/etcd/etcd-process.js';
import { goVariables } from '../../support/go-variables.js';
import { freePorts } from '../../support/network/free-ports.js';
import { longTimeoutVariables } from '../../support/timeouts.js';

export const run = promisify(execFile);

export const memberName = 'm1';

export interface Member {
  readonly version: EtcdVersion;
  /** Nothing listens there: a single member needs no peer port. */
  readonly peerUrl: string;
}

/** As the gateway sends it: bytes in base64, numbers as text, and zeros left out. */
export interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly create_revision?: string;
  readonly mod_revision: string;
  readonly version?: string;
  readonly lease?: string;
}

/** A put, or a deletion. */
export interface Change {
  readonly type?: 'DELETE';
  readonly kv: KeyValue;
}

export interface Contents {
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
  /** HashKV, with the revision of the last compaction. */
  readonly hash: string;
  /** Users, roles and leases, as JSON. */
  readonly accounts: string;
  readonly leases: string;
}

interface Response {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly KeyValue[];
  readonly ID?: string;
  readonly users?: readonly string[];
  readonly roles?: readonly string[];
  readonly perm?: unknown;
  readonly leases?: readonly { readonly ID: string }[];
}

export const base64 = (text: string): string => Buffer.from(text).toString('base64');
const allKeys = { key: base64('\0'), range_end: base64('\0') };

export class RealEtcd {
  readonly url: string;
  readonly process: EtcdProcess;
  readonly #etcdctl: string;

  private constructor(url: string, process: EtcdProcess, etcdctl: string) {
    this.url = url;
    this.process = process;
    this.#etcdctl = etcdctl;
  }

  /** @throws Error with the end of etcd's output if it does not become ready */
  static async start({ version, peerUrl }: Member, directory: string, clientUrl?: string): Promise<RealEtcd> {
    const binaries = findEtcd(version);
    if (binaries === undefined) {
      throw new Error(`etcd ${version} is not installed: run scripts/build-etcd.sh`);
    }
    const [client, peer] = await freePorts(2);
    const url = clientUrl ?? `http://127.0.0.1:${client}`;
    const process = await spawnEtcd(binaries.etcd, [
      `--name=${memberName}`,
      `--data-dir=${directory}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${memberName}=${peerUrl}`,
      '--snapshot-count=100',
      '--heartbeat-interval=10',
      '--election-timeout=50',
      '--bcrypt-cost=4',
    ]);
    return new RealEtcd(url, process, binaries.etcdctl);
  }

  /** Runs an etcd on a directory, and kills it after `use`. */
  static async with<T>(member: Member, directory: string, use: (etcd: RealEtcd) => Promise<T>): Promise<T> {
    const etcd = await RealEtcd.start(member, directory);
    try {
      return await use(etcd);
    } finally {
      await etcd.process.end('SIGKILL');
    }
  }

  async call(path: string, request: object = {}): Promise<Response> {
    const response = await fetch(`${this.url}/v3/${path}`, { method: 'POST', body: JSON.stringify(request) });
    if (!response.ok) {
      throw new Error(`${path}: ${await response.text()}`);
    }
    return (await response.json()) as Response;
  }

  async etcdctl(...args: readonly string[]): Promise<string> {
    const env = { ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: this.url, ...longTimeoutVariables, ...goVariables };
    return (await run(this.#etcdctl, args, { env })).stdout;
  }

  async readContents(): Promise<Contents> {
    const { header, kvs = [] } = await this.call('kv/range', allKeys);
    const [{ HashKV }] = JSON.parse(await this.etcdctl('endpoint', 'hashkv', '-w', 'json'));
    const { leases = [] } = await this.call('lease/leases');
    const accounts = [];
    for (const name of (await this.call('auth/user/list')).users ?? []) {
      accounts.push([name, (await this.call('auth/user/get', { name })).roles]);
    }
    for (const role of (await this.call('auth/role/list')).roles ?? []) {
      accounts.push([role, (await this.call('auth/role/get', { role })).perm]);
    }
    return {
      revision: Number(header.revision),
      kvs,
      hash: `${HashKV.hash} after the compaction at ${HashKV.compact_revision}`,
      accounts: JSON.stringify(accounts),
      leases: JSON.stringify(leases.map(({ ID }) => ID).sort()),
    };
  }

  /** Watches the changes after those in `history`, and appends them. @returns the revision that it reached */
  async extendHistory(history: Change[]): Promise<number> {
    const reached = () => Number(history.at(-1)?.kv.mod_revision ?? 1);
    const revision = Number((await this.call('kv/range', { key: base64('\0') })).header.revision);
    if (reached() >= revision) {
      return revision;
    }
    const body = JSON.stringify({ create_request: { ...allKeys, start_revision: reached() + 1 } });
    const response = await fetch(`${this.url}/v3/watch`, { method: 'POST', body });
    let rest = '';
    for await (const text of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      history.push(...lines.flatMap((line) => JSON.parse(line).result.events ?? []));
      if (reached() >= revision) {
        return revision;
      }
    }
    throw new Error(`the watch ended at revision ${reached()} of ${revision}`);
  }
}
