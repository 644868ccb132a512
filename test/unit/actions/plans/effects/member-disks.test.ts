import assert from 'node:assert/strict';
import { mkdir, rm, symlink } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { createWal } from '../../../../../node-core/formats/wal/open.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { Metadata } from '../../../../../proto/generated/etcdserverpb.js';
import {
  listProbedDisks,
  locateMemberDisks,
  type MemberDisks,
} from '../../../../../source/actions/plans/effects/member-disks.js';
import { collectGaps } from '../../../../../source/host/probe-budget.js';
import { createHostTree } from '../../../../support/hosts/host-tree.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  memberId,
  membersOf,
  notRead,
  observed,
  silentMember,
} from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';
import { assertObjections } from './assert-checks.js';
import { checkAsPlan, diskOf, healthy, reportOf, stepWith, withDisks, writeOf } from './example-plans.js';

const onHost = withDisks(membersOf(3), diskOf(1e9));

test("the probed disks belong to this host's member, if both are known", () => {
  assert.deepEqual(listProbedDisks(onHost), new Map([[memberId(1), [diskOf(1e9)]]]));
  for (const evidence of [
    healthy,
    withDisks(membersOf(3)),
    withDisks([silentMember(2), silentMember(3)], diskOf(1e9)),
    clusterOf(membersOf(3), { host: hostOf() }),
    clusterOf(membersOf(3), { host: { ...hostOf(), disks: notRead('late') } }),
  ]) {
    assert.equal(listProbedDisks(evidence).size, 0);
  }
});

test('from 10 kB, a write measures the disk again, because the probe may be minutes old', async () => {
  const readHost = async () => reportOf({ readDisks: async () => observed([diskOf(7)]) });
  const check = (storedBytes: number) =>
    checkAsPlan(stepWith(writeOf({ storedBytes })), { evidence: onHost, readHost });
  assertObjections(await check(9_999));
  assertObjections(await check(10_000), ['failed', /\/var\/lib\/etcd has 7 B free/u]);
});

test('the probed disks still count if the host cannot be read again', async () => {
  const readDisks = await locateMemberDisks(onHost, { readHost: () => Promise.reject(new Error('gone')) });
  assert.deepEqual(await readDisks(), listProbedDisks(onHost));
});

/** A machine without configuration files, on which m2 and the member of another cluster run. */
async function createMachine(t: TestContext) {
  const { root, write, remove } = await createHostTree();
  t.after(remove);
  const runEtcd = async (pid: number, name: string, ids?: Partial<Metadata>) => {
    await write({
      [`/proc/${pid}/comm`]: 'etcd\n',
      [`/proc/${pid}/cmdline`]: `etcd\0--data-dir=${root}/${name}\0`,
    });
    await mkdir(`${root}/${name}/member/snap`, { recursive: true });
    if (ids !== undefined) {
      const metadata = Metadata.encode(Metadata.create(ids));
      await (
        await createWal(realDisk, `${root}/${name}/member/wal`, metadata, { segmentBytes: 4_096 })
      ).close();
    }
  };
  await runEtcd(11, 'm2', { clusterID: clusterId, nodeID: memberId(2) });
  await runEtcd(12, 'other', { clusterID: clusterId + 1n, nodeID: memberId(3) });
  await runEtcd(13, 'new');
  const list = (disks: MemberDisks) =>
    [...disks].map(([id, each]) => [id, ...each.map(({ directory }) => directory.replace(root, ''))]);
  return { root, proc: `${root}/proc`, list };
}

test('without probed disks, the members are found among the processes by the ids in their WAL', async (t) => {
  const { proc, list } = await createMachine(t);
  for (const evidence of [healthy, withDisks(membersOf(3))]) {
    const readDisks = await locateMemberDisks(evidence, { proc });
    assert.deepEqual(list(await readDisks()), [[memberId(2), '/m2/member/snap']]);
  }
  const unknown = await locateMemberDisks({ ...healthy, clusterId: undefined }, { proc });
  assert.deepEqual(list(await unknown()), []);
});

test('a member that has only its WAL open is measured next to the WAL', async (t) => {
  const { root, proc, list } = await createMachine(t);
  await symlink('/usr/bin/etcd', `${proc}/11/exe`);
  await mkdir(`${proc}/11/fd`);
  await symlink(`${root}/m2/member/wal/0000000000000000-0000000000000000.wal`, `${proc}/11/fd/7`);
  const readDisks = await locateMemberDisks(healthy, { proc });
  assert.deepEqual(list(await readDisks()), [[memberId(2), '/m2/member']]);
});

test('a member whose directory is gone or cannot be read has no known disk', async (t) => {
  const { root, proc, list } = await createMachine(t);
  const readDisks = await locateMemberDisks(healthy, { proc });
  await rm(`${root}/m2/member/snap`, { recursive: true });
  assert.deepEqual(list(await readDisks()), []);
  await symlink('snap', `${root}/m2/member/snap`);
  assert.deepEqual(list(await readDisks()), []);
});

test('a search of the processes that does not end in time finds no disk', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const locating = collectGaps(() => locateMemberDisks(healthy, { proc: '/nonexistent' }), 1);
  t.mock.timers.tick(60_000);
  assert.equal((await (await locating).value()).size, 0);
});
