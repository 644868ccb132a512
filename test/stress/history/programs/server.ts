import { writeFile } from 'node:fs/promises';
import type { ReadLive, ReadStatus } from '../../../../node-core/offline/history/log-history.js';
import {
  AlarmRequest_AlarmAction,
  AlarmType,
  AuthService,
  KVService,
  MaintenanceService,
  WatchCreateRequest,
  WatchService,
} from '../../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../../proto/wire.js';
import type { EtcdVersion } from '../../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../../support/etcd/start-etcd.js';
import { eventually } from '../../../support/eventually.js';
import { methods } from '../../../support/wire/methods.js';
import type { CallStep } from '../../../support/wire/random-program.js';
import { bytes } from '../../../support/wire/requests.js';
import { type Metadata, WireClient } from '../../../support/wire/wire-client.js';
import { allKeys, Truth } from '../truth.js';

const users = ['root', 'app'] as const;

/** One real etcd with a watch on all keys, and the users `root` and `app`. */
export class Server {
  readonly truth = new Truth();
  readonly etcd: RunningEtcd;
  readonly #client: WireClient;
  readonly #readWatch: () => void;
  readonly #tokens = new Map<string, Metadata>();

  private constructor(etcd: RunningEtcd, client: WireClient) {
    this.etcd = etcd;
    this.#client = client;
    const watch = client.stream(WatchService.watch);
    watch.send({ createRequest: WatchCreateRequest.create({ ...allKeys, startRevision: 2 }) });
    let taken = 0;
    this.#readWatch = () => {
      for (; taken < watch.received.length; taken += 1) {
        this.truth.take(watch.received[taken]?.events ?? [], Date.now());
      }
    };
  }

  static async start(
    version: EtcdVersion,
    flags: readonly string[],
    cleanup: AsyncDisposableStack,
  ): Promise<Server> {
    const etcd = await startEtcd({
      version,
      flags: ['--heartbeat-interval=10', '--election-timeout=50', ...flags],
    });
    cleanup.defer(() => etcd.stop());
    const client = cleanup.adopt(new WireClient(new URL(etcd.endpoints[0] ?? '').host), (open) =>
      open.close(),
    );
    const server = new Server(etcd, client);
    for (const name of users) {
      await server.#require(AuthService.roleAdd, { name });
      await server.#require(AuthService.userAdd, { name, password: name });
      await server.#require(AuthService.userGrantRole, { user: name, role: name });
    }
    // The watch must exist before a program enables authentication.
    await server.#require(KVService.put, { key: bytes('first'), value: bytes('first') });
    await server.catchUp();
    return server;
  }

  readonly readLive: ReadLive = (request) => this.#require(KVService.range, request);

  readonly readStatus: ReadStatus = () => this.#require(MaintenanceService.status, {});

  /** Sends a request, which etcd may refuse. A user without a login sends no token. */
  async send({ call, request, as = 'root' }: CallStep, baseRevision = 0): Promise<void> {
    const method = methods[call];
    if (method === undefined) {
      throw new Error(`there is no method ${call}`);
    }
    if (call === 'compact') {
      await this.catchUp();
    }
    await this.#client.callPath(
      method.path,
      method.encode(request, baseRevision),
      method.response,
      this.#tokens.get(as),
    );
    this.#readWatch();
  }

  /** Waits until the truth has all that was written before the call, and returns that revision. */
  async catchUp(): Promise<number> {
    const revision = (await this.readStatus()).header?.revision ?? 0;
    await eventually(`the watch reaches revision ${revision}`, () => {
      this.#readWatch();
      return this.truth.revision >= revision;
    });
    return revision;
  }

  async toggleAuth(): Promise<void> {
    if (this.#tokens.size > 0) {
      await this.#require(AuthService.authDisable, {});
      this.#tokens.clear();
      return;
    }
    await this.#require(AuthService.authEnable, {});
    for (const name of users) {
      const { token } = await this.#require(AuthService.authenticate, { name, password: name });
      this.#tokens.set(name, { token });
    }
  }

  /** Does what an operator does about NOSPACE. */
  async reclaim(): Promise<void> {
    await this.send({ call: 'compact', request: { revision: await this.catchUp(), physical: true } });
    await this.#require(MaintenanceService.defragment, {});
    const { alarms } = await this.#require(MaintenanceService.alarm, {});
    for (const { memberID } of alarms) {
      const action = AlarmRequest_AlarmAction.DEACTIVATE;
      await this.#require(MaintenanceService.alarm, { action, memberID, alarm: AlarmType.NOSPACE });
    }
  }

  /** Returns a revision that the backup has reached at most. */
  async saveBackup(path: string): Promise<number> {
    const answer = await this.#client.collect(MaintenanceService.snapshot, {}, this.#tokens.get('root'));
    if (!('response' in answer)) {
      throw new Error(`the snapshot failed: ${answer.message}`);
    }
    await writeFile(
      path,
      answer.response.map(({ blob }) => blob),
    );
    return this.catchUp();
  }

  async #require<Request, Response>(
    method: MethodDefinition<Request, Response>,
    request: Partial<Request>,
  ): Promise<Response> {
    const answer = await this.#client.call(method, request, this.#tokens.get('root'));
    if (!('response' in answer)) {
      throw new Error(`${method.path}: ${answer.message}`);
    }
    return answer.response;
  }
}
