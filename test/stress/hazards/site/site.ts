/** The clusters of one cell: production on m1 to m4, and staging on m9. */

import { copyFileSync } from 'node:fs';
import type { EtcdBinaries } from '../../../support/etcd/etcd-binaries.js';
import { eventually } from '../../../support/eventually.js';
import { createBridge } from '../../game-day/hosts/network.js';
import { type Client, secret } from './client.js';
import { Member, workDirectory } from './member.js';

/** Long enough that a busy machine causes no election. */
const electionTimeoutMs = 4_000;

export const backupPath = `${workDirectory}/night.db`;
export const stagingUrl = 'http://10.77.0.9:2379';
/** It is the first key below /app/, so every preview has it. */
export const secretKey = '/app/0/secrets/db';

/** These keys take three batches. A value of just over half a page takes twice its size in the database. */
export const createAppKeys = (label: string): Record<string, string> => ({
  [secretKey]: `${secret}-${label}`,
  ...Object.fromEntries(
    Array.from({ length: 250 }, (_, index) => [
      `/app/${index + 1}`,
      `${label}-${index + 1}-`.padEnd(2_050, 'x'),
    ]),
  ),
});

export async function writeKeys(client: Client, label: string): Promise<void> {
  // `/app0` is the end of the prefix `/app/`.
  await client.put({ '/app': label, '/app0': label, '/other/job': label, '/new/1': label, '/new/db': label });
  await client.put(createAppKeys(label));
}

export class Site {
  /** Production's hosts. */
  readonly members: Member[] = [];
  staging: Member | undefined;
  readonly #etcd: EtcdBinaries;
  readonly #program: string;

  constructor(etcd: EtcdBinaries, program: string) {
    this.#etcd = etcd;
    this.#program = program;
  }

  /** The operator's host. */
  get home(): Member {
    return this.getMember('m1');
  }

  /** The members that clients count on. */
  get serving(): readonly Member[] {
    return this.members.filter(({ shouldRun, isPartitioned }) => shouldRun && !isPartitioned);
  }

  /** The member from which the state is read. m2 comes first, because m1 may have become a learner. */
  get witness(): Member {
    return this.serving.find(({ host }) => host.name === 'm2') ?? this.serving[0] ?? this.home;
  }

  /** Another client of production. */
  get client(): Client {
    return this.witness.client;
  }

  getMember(name: string): Member {
    const member = this.members.find(({ host }) => host.name === name);
    if (member === undefined) {
      throw new Error(`this cell has no ${name}`);
    }
    return member;
  }

  async startProduction(size: number): Promise<void> {
    await createBridge();
    this.members.push(
      ...(await Promise.all(Array.from({ length: size }, (_, index) => this.#create(index + 1)))),
    );
    const cluster = this.members.map(({ host, peerUrl }) => `${host.name}=${peerUrl}`).join();
    for (const member of size > 1 ? this.members : []) {
      member.configure({ INITIAL_CLUSTER: cluster, ELECTION_TIMEOUT: electionTimeoutMs });
    }
    await this.startAll();
    await this.moveLeader(this.home);
  }

  async startAll(): Promise<void> {
    await Promise.all(this.members.map((member) => member.start()));
  }

  /** All members stop with the same keys. */
  async stopAll(): Promise<void> {
    await Promise.all(this.serving.map(({ client }) => client.readHeader()));
    await Promise.all(this.serving.map((member) => member.stop()));
  }

  /** Starts staging unless it runs. A twin has m1's name and peer URL, and so the ids of a production of one. */
  async startStaging({ isTwin = false } = {}): Promise<Member> {
    if (this.staging === undefined) {
      const staging = await this.#create(9);
      const { peerUrl } = this.home;
      staging.configure(
        isTwin ? { NAME: 'm1', INITIAL_ADVERTISE_PEER_URLS: peerUrl, INITIAL_CLUSTER: `m1=${peerUrl}` } : {},
      );
      this.staging = staging;
      await staging.start();
      await writeKeys(staging.client, 'staging');
    }
    return this.staging;
  }

  /** Adds the host m4, which is configured to join production. */
  async addHost(): Promise<Member> {
    const member = await this.#create(4);
    const others = (await this.client.listMembers()).filter(({ name }) => name !== undefined);
    const cluster = [...others.map(({ name, peerURLs }) => `${name}=${peerURLs}`), `m4=${member.peerUrl}`];
    member.configure({
      INITIAL_CLUSTER: cluster.join(),
      INITIAL_CLUSTER_STATE: 'existing',
      ELECTION_TIMEOUT: electionTimeoutMs,
    });
    this.members.push(member);
    return member;
  }

  /** Starts m4, which the member list must have. */
  async startNewMember(): Promise<void> {
    // The start fails if it asks a member that has not applied the addition yet.
    await Promise.all(this.serving.map(({ client }) => client.readHeader()));
    await (await this.addHost()).start();
  }

  async moveLeader({ client, host }: Member): Promise<void> {
    await eventually(`${host.name} leads`, async () => {
      const { leader, header } = await client.call('maintenance/status');
      if (leader !== header.member_id) {
        // Only the leader accepts it.
        const request = { targetID: header.member_id };
        await Promise.allSettled(
          this.serving.map((each) => each.client.call('maintenance/transfer-leadership', request)),
        );
      }
      return leader === header.member_id;
    });
  }

  /** Saves a snapshot with etcdctl, and puts it on each host of production. */
  async saveBackup({ client, clientUrl } = this.witness): Promise<void> {
    await client.readHeader();
    await this.home.host.run(
      `etcdctl --endpoints ${clientUrl} --dial-timeout 60s snapshot save ${backupPath}`,
    );
    for (const { host } of this.members.slice(1)) {
      copyFileSync(this.home.host.locate(backupPath), host.locate(backupPath));
    }
  }

  /** Saves a snapshot under the name that `snapshot save --dir` gave it some hours ago, and returns its path. */
  async saveOldBackup(directory: string, hours: number, member = this.witness): Promise<string> {
    const { cluster_id: id, revision } = await member.client.readHeader();
    const time = new Date(Date.now() - hours * 3_600_000).toISOString();
    const path = `${directory}etcdscope-${BigInt(id).toString(16)}-${time.replace(/[-:]|\.\d+/gu, '')}-rev${revision}.db`;
    await this.saveBackup(member);
    await this.home.host.run(`mkdir -p ${directory}; mv ${backupPath} ${path}; touch -d ${time} ${path}`);
    return path;
  }

  #create(number: number): Promise<Member> {
    return Member.create(number, this.#etcd, this.#program);
  }
}
