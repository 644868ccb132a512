import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { startAt } from '../../../../source/etcd/client/watch-start.js';
import { collect } from '../../../support/collect.js';
import {
  type CertificateAuthority,
  type CertificateFiles,
  createAuthority,
  loopbackHosts,
} from '../../../support/etcd/certificates.js';
import { connect } from '../../../support/etcd/connect.js';
import { listSegments } from '../../../support/etcd/damage/log-layout.js';
import { type EtcdVersion, findEtcd } from '../../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../../support/etcd/etcd-process.js';
import { type RunningEtcd, startEtcd } from '../../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../../support/eventually.js';
import { freePorts } from '../../../support/network/free-ports.js';
import { bytes, compareOf, putOp } from '../../../support/wire/requests.js';
import { logDirectoryOf } from '../judge/entries.js';
import type { Act } from '../judge/marks.js';
import { cleanupOf } from '../outcome.js';
import { allKeys, Truth } from '../truth.js';

const apiServerName = 'kube-apiserver-etcd-client';
export const operatorName = 'ann';

export interface Member {
  readonly name: string;
  readonly id: bigint;
  readonly directory: string;
  /** Uses the API server's certificate. */
  readonly client: EtcdClient;
  /** The last revision that the watch on this member has delivered. */
  watchedRevision: number;
}

type Certificates = Readonly<Record<'server' | 'apiServer' | 'operator', CertificateFiles>>;

/** Distributes over the union, unlike `Omit`. */
type Deed<A = Act> = A extends Act ? Omit<A, 'window'> : never;

/** Three real etcds with client certificates. Each has a watch, so the truth has no hole while one is down. */
export class Members {
  readonly truth = new Truth();
  readonly list: Member[] = [];
  readonly acts: Act[] = [];
  readonly etcd: RunningEtcd;
  readonly #authority: CertificateAuthority;
  readonly #certificates: Certificates;
  readonly #cleanup: AsyncDisposableStack;

  private constructor(
    etcd: RunningEtcd,
    authority: CertificateAuthority,
    certificates: Certificates,
    cleanup: AsyncDisposableStack,
  ) {
    this.etcd = etcd;
    this.#authority = authority;
    this.#certificates = certificates;
    this.#cleanup = cleanup;
  }

  static async start(version: EtcdVersion, cleanup: AsyncDisposableStack): Promise<Members> {
    const authority = cleanup.adopt(await createAuthority(), ({ remove }) => remove());
    const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
    const apiServer = await authority.issue({ commonName: apiServerName });
    const operator = await authority.issue({ commonName: operatorName });
    const tls = { server, client: operator, authorityFile: authority.certificateFile, requireClient: true };
    const fromMs = Date.now();
    const etcd = await startEtcd({ version, members: 3, tls, flags: flagsOf(version) });
    cleanup.defer(() => etcd.stop());
    const members = new Members(etcd, authority, { server, apiServer, operator }, cleanup);
    for (const endpoint of etcd.endpoints) {
      const { id } = await members.#watch(endpoint);
      const window = { fromMs, toMs: Date.now(), fromRevision: 1, toRevision: 1 };
      members.acts.push({ kind: 'founder', memberId: id, window });
    }
    return members;
  }

  get apiServerFlags(): readonly string[] {
    const { certificateFile, keyFile } = this.#certificates.apiServer;
    return [
      `--etcd-cafile=${this.#authority.certificateFile}`,
      `--etcd-certfile=${certificateFile}`,
      `--etcd-keyfile=${keyFile}`,
    ];
  }

  at(index: number): Member {
    const member = this.list[index];
    if (member === undefined) {
      throw new RangeError(`there is no member ${index}`);
    }
    return member;
  }

  /** Waits until the truth has all that was written before the call, and returns that revision. */
  async catchUp(): Promise<number> {
    const { header } = await eventuallySucceeds('a read', () =>
      this.at(0).client.kv.range({ key: bytes('a') }),
    );
    const revision = header?.revision ?? 0;
    await eventually(`the watch reaches revision ${revision}`, () => this.truth.revision >= revision);
    return revision;
  }

  findLeader(): Promise<number> {
    return eventually('a leader', async () => {
      const status = await this.at(0)
        .client.maintenance.status()
        .catch(() => undefined);
      const found = this.list.findIndex(({ id }) => id === status?.leader);
      return found >= 0 && found;
    });
  }

  /** Ends one of the first three members, and starts it again after `meanwhile`. */
  async restart(
    index: number,
    end: 'kill' | 'terminate',
    meanwhile: () => Promise<void>,
    flags: readonly string[] = [],
  ): Promise<void> {
    const revision = await this.catchUp();
    await eventually('each watch has caught up', () =>
      this.list.every((each) => each.watchedRevision >= revision),
    );
    await this.#act({ kind: 'start', memberId: this.at(index).id }, async () => {
      await this.etcd[end](index);
      await meanwhile();
      await this.etcd.restart([...flagsOf(this.etcd.version), ...flags]);
    });
  }

  async moveLeader(target: number): Promise<void> {
    await this.#act({ kind: 'move-leader' }, () =>
      eventuallySucceeds('the leader moves', async () => {
        const leader = await this.findLeader();
        if (leader !== target) {
          await this.at(leader).client.maintenance.moveLeader(this.at(target).id);
        }
      }),
    );
  }

  async setAlarm(isRaised: boolean): Promise<void> {
    const { id, client } = this.at(0);
    const action = isRaised ? AlarmRequest_AlarmAction.ACTIVATE : AlarmRequest_AlarmAction.DEACTIVATE;
    await this.#act({ kind: 'alarm', memberId: id, isRaised }, () =>
      eventuallySucceeds('the alarm', () =>
        client.maintenance.alarm({ action, memberID: id, alarm: AlarmType.NOSPACE }),
      ),
    );
  }

  /** Adds a learner, starts it, and promotes it. */
  async add(): Promise<void> {
    const { cluster } = this.at(0).client;
    const [clientPort, peerPort] = await freePorts(2);
    const [endpoint, peerUrl] = [`https://127.0.0.1:${clientPort}`, `http://127.0.0.1:${peerPort}`];
    const window = await this.#measure(async () => {
      const listed = await eventually('the learner is listed', async () => {
        await cluster.memberAdd({ peerURLs: [peerUrl], isLearner: true }).catch(() => undefined);
        const { members } = await cluster.memberList();
        return members.length > this.list.length && members;
      });
      const peers = listed.map(({ name, peerURLs }) => `${name || 'm4'}=${peerURLs[0]}`);
      await eventuallySucceeds('the learner starts', () => this.#spawnLearner(endpoint, peerUrl, peers));
      const id = listed.find(({ isLearner }) => isLearner)?.id ?? 0n;
      await eventually('the learner is promoted', async () => {
        await cluster.memberPromote(id).catch(() => undefined);
        return (await cluster.memberList()).members.every(({ isLearner }) => !isLearner);
      });
    });
    const { id: memberId } = await this.#watch(endpoint);
    this.acts.push(
      { kind: 'membership', change: 'learner-added', memberId, window },
      { kind: 'start', memberId, window },
      { kind: 'membership', change: 'promoted', memberId, window },
    );
  }

  async saveBackup(path: string): Promise<void> {
    const read = () => collect(this.at(0).client.maintenance.snapshot());
    await this.#act({ kind: 'backup' }, async () => {
      const chunks = await eventuallySucceeds('a backup', read);
      await writeFile(
        path,
        chunks.map(({ blob }) => blob),
      );
    });
  }

  /** Sends large transactions that fail, until the first member begins another file of its log. */
  async fillFile(): Promise<void> {
    const first = this.at(0);
    const before = listLogFiles(first).at(-1);
    const request = {
      compare: [compareOf('/filler', { target: 2, modRevision: 1 })],
      success: [putOp('/filler', 'x'.repeat(1_000_000))],
    };
    while (listLogFiles(first).at(-1) === before) {
      await eventuallySucceeds('a large transaction', () => first.client.kv.txn(request));
    }
  }

  async #spawnLearner(endpoint: string, peerUrl: string, peers: readonly string[]): Promise<void> {
    const { version, directory } = this.etcd;
    const { certificateFile, keyFile } = this.#certificates.server;
    const process = await spawnEtcd(findEtcd(version)?.etcd ?? '', [
      '--name=m4',
      `--data-dir=${join(directory, 'm4')}`,
      `--listen-client-urls=${endpoint}`,
      `--advertise-client-urls=${endpoint}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${peers.join(',')}`,
      '--initial-cluster-state=existing',
      `--cert-file=${certificateFile}`,
      `--key-file=${keyFile}`,
      `--trusted-ca-file=${this.#authority.certificateFile}`,
      '--client-cert-auth',
      ...flagsOf(version),
    ]);
    this.#cleanup.defer(() => process.end('SIGKILL'));
  }

  async #watch(endpoint: string): Promise<Member> {
    const { certificate, key } = this.#certificates.apiServer;
    const tls = {
      ca: Buffer.from(this.#authority.certificate),
      certificate: Buffer.from(certificate),
      key: Buffer.from(key),
      serverName: undefined,
      skipVerify: false,
    };
    const client = connect(cleanupOf(this.#cleanup), { endpoints: [endpoint], tls });
    const { header } = await eventuallySucceeds('a status', () => client.maintenance.status());
    const name = `m${this.list.length + 1}`;
    const directory = join(this.etcd.directory, name);
    const member = { name, id: header?.memberId ?? 0n, directory, client, watchedRevision: 1 };
    client.watch({ ...allKeys, startRevision: startAt(this.truth.revision + 1) }, (message) => {
      if (message.kind === 'events') {
        this.truth.take(message.events, message.receivedMs);
        member.watchedRevision = message.revision;
      }
    });
    this.list.push(member);
    return member;
  }

  async #act(deed: Deed, act: () => Promise<unknown>): Promise<void> {
    this.acts.push({ ...deed, window: await this.#measure(act) });
  }

  /** Runs `act` between two readings of clock and revision, and notes a new term. */
  async #measure(act: () => Promise<unknown>): Promise<Act['window']> {
    const readTerm = async () =>
      (await eventuallySucceeds('a status', () => this.at(0).client.maintenance.status())).raftTerm;
    const [fromMs, fromRevision, termBefore] = [Date.now(), await this.catchUp(), await readTerm()];
    await act();
    const toRevision = await this.catchUp();
    const window = { fromMs, toMs: Date.now(), fromRevision, toRevision };
    if ((await readTerm()) > termBefore) {
      this.acts.push({ kind: 'election', afterTerm: termBefore, window });
    }
    return window;
  }
}

export const listLogFiles = ({ directory }: Member): readonly string[] =>
  listSegments(logDirectoryOf(directory));

/** From 3.6 on, a member that joins or was down for long gets the leader's database, and its log has a gap. */
const flagsOf = (version: EtcdVersion): readonly string[] => [
  '--snapshot-count=50',
  '--strict-reconfig-check=false',
  ...(version >= '3.6' ? ['--snapshot-catchup-entries=400'] : []),
];
