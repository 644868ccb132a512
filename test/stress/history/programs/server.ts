import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ReadLive, ReadStatus } from '../../../../node-core/offline/history/log-history.js';
import {
  AlarmRequest_AlarmAction,
  AlarmType,
  AuthService,
  ClusterService,
  KVService,
  MaintenanceService,
  WatchCreateRequest,
  WatchService,
} from '../../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../../proto/wire.js';
import { type EtcdVersion, findEtcd } from '../../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../../support/etcd/start-etcd.js';
import { eventually } from '../../../support/eventually.js';
import { methods } from '../../../support/wire/methods.js';
import type { CallStep } from '../../../support/wire/random-program.js';
import { bytes } from '../../../support/wire/requests.js';
import { type Metadata, WireClient } from '../../../support/wire/wire-client.js';
import { allKeys, Truth } from '../truth.js';

const users = ['root', 'app'] as const;

const connect = ({ endpoints }: RunningEtcd) => new WireClient(new URL(endpoints[0] ?? '').host);

/** One real etcd with a watch on all keys, and the users `root` and `app`. */
export class Server {
  readonly truth = new Truth();
  readonly etcd: RunningEtcd;
  readonly #tokens = new Map<string, Metadata>();
  #client: WireClient;
  #readWatch: () => void;

  private constructor(etcd: RunningEtcd) {
    this.etcd = etcd;
    this.#client = connect(etcd);
    this.#readWatch = this.#watch();
  }

  /** Returns a function that passes the events so far to the truth. */
  #watch(): () => void {
    const watch = this.#client.stream(WatchService.watch);
    const startRevision = this.truth.revision + 1;
    watch.send({ createRequest: WatchCreateRequest.create({ ...allKeys, startRevision }) });
    let taken = 0;
    return () => {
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
    const server = new Server(etcd);
    cleanup.defer(() => server.#client.close());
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

  readonly isAuthOff = async (): Promise<boolean> => {
    const answer = await this.#client.call(AuthService.authenticate, {});
    return !('response' in answer) && answer.message.endsWith('authentication is not enabled');
  };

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

  /** Replaces the member's data with a backup. The cluster keeps its id. */
  async restore(path: string, bump: number): Promise<void> {
    const { etcd } = this;
    const binaries = findEtcd(etcd.version);
    const snapshot = (...args: string[]) =>
      promisify(execFile)(binaries?.etcdutl ?? binaries?.etcdctl ?? '', ['snapshot', ...args]);
    const peerUrl = (await this.#require(ClusterService.memberList, {})).members[0]?.peerURLs[0];
    this.#client.close();
    await etcd.kill();
    await etcd.removeData(0);
    await snapshot(
      'restore',
      path,
      '--name=m1',
      `--data-dir=${join(etcd.directory, 'm1')}`,
      `--initial-cluster=m1=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      ...(bump > 0 ? [`--bump-revision=${bump}`, '--mark-compacted'] : []),
    );
    this.truth.restore(JSON.parse((await snapshot('status', path, '-w', 'json')).stdout).revision, bump);
    await etcd.restart();
    this.#client = connect(etcd);
    this.#readWatch = this.#watch();
    await this.catchUp();
  }

  async #require<Request, Response>(
    method: MethodDefinition<Request, Response>,
    request: Partial<Request>,
  ): Promise<Response> {
    const answer = await this.#client.call(method, request, this.#tokens.get('root'));
    if (!('response' in answer)) {
      // The history asks for older values, and tells this refusal by the kind that the product's client gives it.
      const kind = answer.message.endsWith('has been compacted') ? 'compacted' : undefined;
      throw Object.assign(new Error(`${method.path}: ${answer.message}`), { kind });
    }
    return answer.response;
  }
}
