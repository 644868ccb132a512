import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { clientOf } from '../../etcd/connect.js';
import { eventuallySucceeds } from '../../eventually.js';
import { freePorts } from '../../network/free-ports.js';
import { startProxy, type TcpProxy } from '../../network/tcp-proxy.js';
import type { RunningMember, Server } from './servers.js';

interface Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly proxy: TcpProxy;
  running?: (RunningMember & { client?: EtcdClient }) | undefined;
}

/** Members that advertise proxies. The inspector knows only the proxies, and the test goes around them. */
export class Cluster {
  readonly directory = mkdtempSync(join(tmpdir(), 'etcdscope-model-'));
  readonly #server: Server;
  readonly #members: Member[] = [];

  constructor(server: Server) {
    this.#server = server;
  }

  async found(size: number): Promise<void> {
    while (this.#members.length < size) {
      const [clientUrl = '', peerUrl = ''] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
      const name = `m${this.#members.length + 1}`;
      this.#members.push({ name, clientUrl, peerUrl, proxy: await startProxy(clientUrl) });
    }
    await this.startMissing();
  }

  get endpoints(): readonly string[] {
    return this.#members.map(({ proxy }) => proxy.endpoint);
  }

  /** Repeats the request if it fails, because a busy machine causes elections. */
  send<T>(request: (client: EtcdClient) => Promise<T>): Promise<T> {
    const { running, clientUrl = '' } = this.#members.find((member) => member.running) ?? {};
    assert.ok(running, 'no member runs');
    running.client ??= clientOf(clientUrl);
    const { client } = running;
    return eventuallySucceeds('a request of the test', () => request(client));
  }

  async cut(): Promise<void> {
    await Promise.all(this.#members.map(({ proxy }) => proxy.cut()));
  }

  async reconnect(): Promise<void> {
    await Promise.all(this.#members.map(({ proxy }) => proxy.restore()));
  }

  async startMissing(): Promise<void> {
    const heartbeatMs = this.#members.length === 1 ? 10 : 100;
    for (const member of this.#members) {
      member.running ??= this.#server.start([
        ...this.#listIdentityFlags(member),
        `--listen-client-urls=${member.clientUrl}`,
        `--advertise-client-urls=${member.proxy.endpoint}`,
        `--listen-peer-urls=${member.peerUrl}`,
        `--heartbeat-interval=${heartbeatMs}`,
        `--election-timeout=${5 * heartbeatMs}`,
      ]);
    }
    await Promise.all(this.#members.map(({ running }) => running?.ready));
  }

  /** Ends the member at this endpoint, or all members. */
  async kill(endpoint?: string): Promise<void> {
    const chosen = this.#members.filter(({ proxy }) => proxy.endpoint === (endpoint ?? proxy.endpoint));
    await Promise.all(
      chosen.map(async (member) => {
        member.running?.client?.close();
        await member.running?.end();
        member.running = undefined;
      }),
    );
  }

  /** Starts all members on a snapshot, or empty. Their flags stay, and so does the cluster id. */
  async replaceData(snapshot?: Uint8Array): Promise<void> {
    await this.kill();
    const file = join(this.directory, 'snapshot.db');
    for (const member of this.#members) {
      await rm(join(this.directory, member.name), { recursive: true });
      if (snapshot !== undefined) {
        await writeFile(file, snapshot);
        await this.#server.restore(file, this.#listIdentityFlags(member));
      }
    }
    await this.startMissing();
  }

  async stop(): Promise<void> {
    await this.cut();
    await this.kill();
    await rm(this.directory, { recursive: true, force: true, maxRetries: 3 });
  }

  #listIdentityFlags({ name, peerUrl }: Member): readonly string[] {
    return [
      `--name=${name}`,
      `--data-dir=${join(this.directory, name)}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${this.#members.map((each) => `${each.name}=${each.peerUrl}`).join()}`,
    ];
  }
}
