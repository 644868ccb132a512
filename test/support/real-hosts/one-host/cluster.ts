/** A cluster whose members all run on one real host. etcdctl judges it, so no result depends on etcdscope. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventuallySucceeds } from '../../eventually.js';
import type { RealHost } from '../lab.js';

/** The commands are bash scripts for root. */
export interface Member {
  readonly name: string;
  /** Its container or unit. A plain process has none. */
  readonly owner?: string;
  /** The path on the host. A container without a volume has none. */
  readonly dataDirectory?: string;
  readonly commands: {
    /** Reaches only this member. */
    readonly etcdctl: string;
    /** Prints 0 if the member does not run. */
    readonly pid: string;
    /** Succeeds if its supervisor has seen it fail. */
    readonly hasFailed: string;
    readonly stop: string;
    readonly start: string;
    /** Starts the member again without its data, in the way that an operator would. */
    readonly wipe: string;
  };
}

export interface Cluster {
  readonly host: RealHost;
  /** Tells the keys of two clusters apart. */
  readonly name: string;
  readonly members: readonly Member[];
  readonly commands: {
    readonly create: string;
    /** Prints what etcdscope must never change: the containers, the volumes and the configuration files. */
    readonly inventory: string;
    readonly remove: string;
  };
}

const keyCount = 20;

export function findMember({ members }: Cluster, index: number): Member {
  const member = members.at(index);
  assert.ok(member !== undefined, `the cluster has no member ${index}`);
  return member;
}

export const runEtcdctl = ({ host }: Cluster, { commands }: Member, args: string): Promise<string> =>
  host.runAsRoot(`${commands.etcdctl} ${args}`);

/** Waits for a quorum, and writes through this member. */
export const putKey = (cluster: Cluster, member: Member, key: string): Promise<string> =>
  eventuallySucceeds(`${member.name} takes a write`, () => runEtcdctl(cluster, member, `put ${key} written`));

/** Creates the cluster with its keys, and removes it when the test ends. */
export async function startCluster(t: TestContext, cluster: Cluster): Promise<Cluster> {
  const { host, name, commands } = cluster;
  // etcdscope remembers the clusters that it has seen, and would report the next cluster as a loss of data.
  t.after(() => host.runAsRoot(`${commands.remove}; rm -rf /root/.local/state/etcdscope /root/backup.db`));
  await host.runAsRoot(commands.create);
  const puts = Array.from({ length: keyCount }, (_, index) => `put /data/${index} ${name}-${index}\\n`);
  await eventuallySucceeds(`${name} takes its keys`, () =>
    host.runAsRoot(`printf '\\n${puts.join('')}\\n\\n' | ${findMember(cluster, 0).commands.etcdctl} txn`),
  );
  await assertWhole(cluster);
  return cluster;
}

async function readKeys(cluster: Cluster, member: Member): Promise<Record<string, string>> {
  const output = await runEtcdctl(cluster, member, 'get --prefix /data/ -w json');
  const { kvs = [] } = JSON.parse(output) as { kvs?: { key: string; value: string }[] };
  return Object.fromEntries(kvs.map(({ key, value }) => [atob(key), atob(value)]));
}

/**
 * Asserts that the members vote in one cluster, and that each of them has exactly the keys of `startCluster`.
 * @param laterKeys the keys of `putKey` that must exist too
 */
export async function assertWhole(cluster: Cluster, laterKeys: readonly string[] = []): Promise<void> {
  const expected = Object.fromEntries([
    ...Array.from({ length: keyCount }, (_, index) => [`/data/${index}`, `${cluster.name}-${index}`]),
    ...laterKeys.map((key) => [key, 'written']),
  ]);
  const { members } = cluster;
  const found = await Promise.all(
    members.map((member) => eventuallySucceeds(`${member.name} serves`, () => readKeys(cluster, member))),
  );
  for (const [index, keys] of found.entries()) {
    assert.deepEqual(keys, expected, `the keys of ${members[index]?.name}`);
  }
  // A member serves only after it has published its name.
  const list = await runEtcdctl(cluster, findMember(cluster, -1), 'member list -w json');
  const listed = (JSON.parse(list) as { members: { name: string; isLearner?: boolean }[] }).members;
  assert.deepEqual(
    listed.map(({ name, isLearner }) => (isLearner ? `learner ${name}` : name)).sort(),
    members.map(({ name }) => name).sort(),
  );
}

export const readPids = ({ host }: Cluster, members: readonly Member[]): Promise<string> =>
  host.runAsRoot(members.map(({ commands }) => commands.pid).join('\n'));

export const waitForFailure = ({ host }: Cluster, { name, commands }: Member): Promise<string> =>
  eventuallySucceeds(`${name} has failed`, () => host.runAsRoot(commands.hasFailed));

export function findData({ name, dataDirectory }: Member): string {
  assert.ok(dataDirectory !== undefined, `${name} has no data on the host`);
  return dataDirectory;
}

/** Returns the paths and the sums of a stopped member's files. */
export const hashData = ({ host }: Cluster, member: Member): Promise<string> =>
  host.runAsRoot(`find ${findData(member)} -type f -exec cksum {} + | sort`);

/** Zeroes both meta pages of a stopped member's database, so that etcd cannot open it. */
export const damageData = ({ host }: Cluster, member: Member): Promise<string> =>
  host.runAsRoot(`dd if=/dev/zero of=${findData(member)}/member/snap/db bs=4096 count=2 conv=notrunc`);

/** Asserts that the directory which a repair has put aside still has a database with this key. */
export const assertOldDataKept = ({ host }: Cluster, member: Member, key: string): Promise<string> =>
  host.runAsRoot(`grep -rqa --include db ${key} ${findData(member)}/before-*`);
