import { statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdBinaries } from '../../../support/etcd/etcd-binaries.js';
import { eventually } from '../../../support/eventually.js';
import { createHost } from '../../game-day/cluster.js';
import type { Host } from '../../game-day/hosts/host.js';
import type { Supervisor } from '../../game-day/hosts/supervisor.js';
import { unitLayout } from '../../game-day/layouts/debian.js';
import { Client } from './client.js';

export const { dataDirectory } = unitLayout;
export const databasePath = `${dataDirectory}/member/snap/db`;
/** The operator's files. They share the disk /var with etcd. */
export const workDirectory = '/var/backups';

const retryMs = 100;

/** A host with Debian's etcd service. */
export class Member {
  readonly host: Host;
  readonly client: Client;
  readonly supervisor: Supervisor;
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** True from `start` to `stop`, also if etcd has exited by itself. */
  shouldRun = false;
  isPartitioned = false;

  private constructor(host: Host, supervisor: Supervisor) {
    this.host = host;
    this.supervisor = supervisor;
    this.client = new Client(host.address);
    this.clientUrl = `http://${host.address}:2379`;
    this.peerUrl = `http://${host.address}:2380`;
  }

  static async create(number: number, etcd: EtcdBinaries, program: string): Promise<Member> {
    const mounts = { ...unitLayout.listMounts(etcd), '/usr/local/bin/etcdctl': etcd.etcdctl };
    const host = await createHost(number, mounts, program);
    await host.run(`mount -t tmpfs -o size=4g,mode=755 var /var; mkdir /var/tmp ${workDirectory}`);
    const setup = { etcd, cluster: [host], first: host, takesSnapshots: false, isJoining: false };
    const member = new Member(host, await unitLayout.install(host, setup));
    // etcd's own check refuses all changes of members for 5 s after a start, and would hide a missing check of ours.
    member.configure({ STRICT_RECONFIG_CHECK: false, PRE_VOTE: true, BCRYPT_COST: 4 });
    return member;
  }

  get isRunning(): boolean {
    return this.supervisor.process?.hasExited === false;
  }

  /** Sets etcd's variables, named without `ETCD_`, for the next start. */
  configure(variables: Readonly<Record<string, string | number | boolean>>): void {
    let content = this.host.read(unitLayout.flagsPath);
    for (const [name, value] of Object.entries(variables)) {
      content = `${content.replace(new RegExp(`^ETCD_${name}=.*\n`, 'mu'), '')}ETCD_${name}="${value}"\n`;
    }
    this.host.write(unitLayout.flagsPath, content);
  }

  /** Waits until etcd serves clients, or has exited. */
  async start(): Promise<void> {
    this.shouldRun = true;
    this.supervisor.boot();
    await eventually(`etcd on ${this.host.name} is ready`, async () => {
      await pause(retryMs);
      const status = await this.client.call('maintenance/status').catch(() => undefined);
      return status?.leader !== undefined || !this.isRunning;
    });
  }

  async stop(): Promise<void> {
    this.shouldRun = false;
    await this.supervisor.stop();
  }

  /** The result changes when the database file is replaced. */
  identifyDatabase(): string | undefined {
    const file = statSync(this.host.locate(databasePath), { throwIfNoEntry: false });
    return file && `inode ${file.ino}`;
  }

  async eraseData(): Promise<void> {
    await this.host.run(`rm -r ${dataDirectory}/member`);
  }

  /** Blocks or allows the traffic between this member and its peers. Clients still reach it. */
  async setPartitioned(isPartitioned: boolean): Promise<void> {
    const rules = ['input', 'output'].map(
      (hook) => `add chain ip peers ${hook} { type filter hook ${hook} priority 0; }
        add rule ip peers ${hook} tcp dport 2380 tcp flags & rst == 0 reject with tcp reset
        add rule ip peers ${hook} tcp sport 2380 tcp flags & rst == 0 reject with tcp reset`,
    );
    await this.host.run(
      `nft '${isPartitioned ? ['add table ip peers', ...rules].join('\n') : 'delete table ip peers'}'`,
    );
    this.isPartitioned = isPartitioned;
  }
}
