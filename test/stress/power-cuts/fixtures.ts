/** Makes the files of members that were killed under a real API server, and records the truth about them. */

import { randomInt } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listSegments } from '../../support/etcd/damage/log-layout.js';
import type { EtcdVersion } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { startApiServer } from '../../support/kubernetes/api-server.js';
import { freePorts } from '../../support/network/free-ports.js';
import { base64, type Change, type Contents, type Member, RealEtcd, run } from './real-etcd.js';
import { compact, failingPut, Workload } from './workload.js';

export interface Fixture extends Member {
  readonly name: string;
  readonly dataDirectory: string;
  /** The log has the changes after this revision. 0: it reaches back to the cluster's beginning. */
  readonly logStartRevision: number;
  /** Oldest first. */
  readonly earlierDatabases: readonly string[];
  readonly backups: readonly string[];
  /** The data that real etcd serves from an undamaged copy. */
  readonly truth: Contents;
  /** Every change, from watches. */
  readonly history: readonly Change[];
}

/** The API server's own lease has 15 s, and would expire while a slow machine compares the keys. */
export const apiServerFlags = ['--endpoint-reconciler-type=none', '--etcd-compaction-interval=0'];

/** Most of a segment is zeros, which a sparse copy leaves out. */
export const copyFiles = (from: string, to: string): Promise<unknown> =>
  run('cp', ['-a', '--sparse=always', from, to]);

/** Returns the fixtures of a version in `parent`, and makes them unless an earlier run has left them there. */
export async function provideFixtures(version: EtcdVersion, parent: string): Promise<readonly Fixture[]> {
  const directory = join(parent, version);
  const list = join(directory, 'fixtures.json');
  if (!existsSync(list)) {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    // A later run has not reserved this port. At an address of its own, it meets no other test's server.
    const peerUrl = `http://127.24.${randomInt(256)}.${randomInt(1, 255)}:${(await freePorts(1))[0]}`;
    const member = { version, peerUrl };
    const etcd = await RealEtcd.start(member, join(directory, 'live'));
    writeFileSync(list, JSON.stringify(await new Recording(member, directory, etcd).record()));
  }
  return JSON.parse(readFileSync(list, 'utf8'));
}

/** The life of one member, with two power cuts. */
class Recording {
  readonly #member: Member;
  readonly #directory: string;
  readonly #live: string;
  readonly #history: Change[] = [];
  readonly #earlierDatabases: string[] = [];
  readonly #backups: string[] = [];
  #etcd: RealEtcd;

  constructor(member: Member, directory: string, etcd: RealEtcd) {
    this.#member = member;
    this.#directory = directory;
    this.#live = join(directory, 'live');
    this.#etcd = etcd;
  }

  async record(): Promise<readonly Fixture[]> {
    const apiServer = await startApiServer(this.#etcd.url, apiServerFlags);
    const workload = new Workload(apiServer);
    try {
      await workload.createNamespaces();
      const young = await this.#workUntilPowerCut(workload, 'one segment');
      this.#etcd = await RealEtcd.start(this.#member, this.#live, this.#etcd.url);
      await eventually('the API server has reconnected', () =>
        apiServer.kubectl(['get', '--raw', '/readyz']).catch(() => undefined),
      );
      const logStartRevision = await this.#fillSegment();
      const old = await this.#workUntilPowerCut(workload, 'two segments');
      return [young, old, await this.#purge(old, logStartRevision)];
    } finally {
      workload.close();
      await apiServer.stop();
      await this.#etcd.process.end('SIGKILL');
      rmSync(this.#live, { recursive: true, force: true });
    }
  }

  async #workUntilPowerCut(workload: Workload, name: string): Promise<Fixture> {
    const etcd = this.#etcd;
    for (let round = 0; round < 3; round += 1) {
      await workload.changeObjects(45);
      await workload.writeDirectly(etcd);
      const revision = await etcd.extendHistory(this.#history);
      await this.#copyDatabase();
      await workload.changeObjects(25);
      if (round === 0) {
        this.#backups.push(join(this.#directory, `backup-${this.#backups.length}.db`));
        await etcd.etcdctl('snapshot', 'save', this.#backups.at(-1) ?? '');
      }
      await compact(etcd, revision);
    }
    await this.#copyDatabase();
    // The database follows the log by up to 100 ms, so only the log has the last of these.
    await workload.changeObjects(20);
    await etcd.process.end('SIGKILL');
    return this.#keep(name);
  }

  async #copyDatabase(): Promise<void> {
    const { pid } = this.#etcd.process;
    const copy = join(this.#directory, `earlier-${this.#earlierDatabases.length}.db`);
    process.kill(pid, 'SIGSTOP');
    await copyFiles(join(this.#live, 'member', 'snap', 'db'), copy);
    process.kill(pid, 'SIGCONT');
    this.#earlierDatabases.push(copy);
  }

  async #keep(name: string): Promise<Fixture> {
    const dataDirectory = join(this.#directory, name.replaceAll(' ', '-'));
    const trial = join(this.#directory, 'trial');
    await copyFiles(this.#live, dataDirectory);
    await copyFiles(this.#live, trial);
    const truth = await RealEtcd.with(this.#member, trial, async (etcd) => {
      await etcd.extendHistory(this.#history);
      return etcd.readContents();
    });
    rmSync(trial, { recursive: true });
    return {
      ...this.#member,
      name,
      dataDirectory,
      logStartRevision: 0,
      earlierDatabases: this.#earlierDatabases.slice(-6),
      backups: [...this.#backups],
      truth,
      history: [...this.#history],
    };
  }

  /** Makes etcd begin a second segment. @returns a revision after which all changes are in that one */
  async #fillSegment(): Promise<number> {
    const filler = failingPut(base64('/filler'), base64('filler '.repeat(180_000)));
    while (listSegments(join(this.#live, 'member', 'wal')).length < 2) {
      await this.#etcd.call('kv/txn', filler);
    }
    return this.#etcd.extendHistory(this.#history);
  }

  /** Removes the older segment, as etcd does once it has more than `--max-wals`. */
  async #purge(fixture: Fixture, logStartRevision: number): Promise<Fixture> {
    const dataDirectory = join(this.#directory, 'purged');
    await copyFiles(fixture.dataDirectory, dataDirectory);
    rmSync(listSegments(join(dataDirectory, 'member', 'wal'))[0] ?? '');
    return { ...fixture, name: 'purged', dataDirectory, logStartRevision };
  }
}
