import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { EtcdVersion } from '../etcd/etcd-binaries.js';
import type { RunningEtcd } from '../etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../eventually.js';
import { makeDirectory, start, typeAdvice } from './advice.js';
import { waitForLeadership } from './endpoint-status.js';
import { joinMember } from './join-member.js';
import { problemsIn, type TriageFinding, triage } from './run-triage.js';

/**
 * Repairs broken clusters with nothing but the commands that triage recommends, exactly as they are written.
 */

const quotaBytes = 4 * 1024 ** 2;
export const quotaFlag = `--quota-backend-bytes=${quotaBytes}`;

/** Overwrites one key until the cluster is full. */
export async function fill(etcd: RunningEtcd): Promise<void> {
  const value = 'x'.repeat(100_000);
  await assert.rejects(async () => {
    for (let count = 0; count < 200; count += 1) {
      await etcd.etcdctl('put', 'k', `${count} ${value}`);
    }
  }, /database space exceeded/u);
}

async function findingOf(endpoints: readonly string[], rule: string): Promise<TriageFinding | undefined> {
  return (await triage(endpoints)).findings.find((finding) => finding.rule === rule);
}

/** Types the commands of the finding in their order, which ends a full quota. */
export async function repairFullQuota(t: TestContext, version: EtcdVersion): Promise<void> {
  const etcd = await start(t, version, 1, quotaFlag);
  await fill(etcd);
  const directory = await makeDirectory(t);
  const finding = await findingOf(etcd.endpoints, 'alarms');
  assert.deepEqual([finding?.code, finding?.subject], ['nospace-alarm', 'm1']);
  const lines = finding?.commands ?? [];
  assert.match(lines.at(-1) ?? '', /^etcdscope reclaim /u);
  for (const line of lines) {
    await typeAdvice(line, version, directory);
  }
  await etcd.etcdctl('put', 'k', 'there is room');
  assert.deepEqual(problemsIn(await triage(etcd.endpoints)), []);
}

/** A member that is full is removed. Its alarm stays, and the others have space. */
export async function disarmRemovedMember(t: TestContext, version: EtcdVersion): Promise<void> {
  const etcd = await start(t, version, 3);
  const others = etcd.endpoints.slice(0, 2);
  await etcd.terminate(2);
  await etcd.restart([quotaFlag]);
  await fill(etcd);
  const full = /^(\w+), started, m3,/mu.exec(await etcd.etcdctl('member', 'list'))?.[1];
  assert.ok(full);
  // etcd removes a member only some seconds after all have found each other.
  await eventuallySucceeds('etcd removes the member', async () => {
    // An attempt that failed may have removed it.
    if ((await etcd.etcdctl('member', 'list')).includes(full)) {
      await etcd.etcdctl('member', 'remove', full);
    }
  });
  await etcd.kill(2);
  const finding = await findingOf(others, 'alarms');
  assert.equal(finding?.code, 'stale-nospace-alarm');
  const [disarm = '', ...more] = finding?.commands ?? [];
  assert.deepEqual(more, []);
  const directory = await makeDirectory(t);
  await typeAdvice(disarm, version, directory);
  await typeAdvice(`etcdscope put k v --yes --endpoints=${others.join()}`, version, directory);
  assert.equal((await findingOf(others, 'alarms'))?.severity, 'ok');
}

/**
 * Runs a command that replaces a member, and starts the new one on the ports of the old once it is added.
 * @param flags for the new member
 */
export async function replaceMember(
  etcd: RunningEtcd,
  runCommand: () => Promise<unknown>,
  ...flags: readonly string[]
): Promise<void> {
  const replacing = runCommand();
  const added = eventually('the new member is added', async () =>
    (await etcd.etcdctl('member', 'list')).includes('unstarted'),
  );
  // A command that fails adds no member.
  await Promise.race([added, replacing]);
  await etcd.restart([...flags, '--initial-cluster-state=existing']);
  await replacing;
}

/** Replaces a member that is gone permanently, as triage says. */
export async function replaceLostMember(t: TestContext, version: EtcdVersion): Promise<void> {
  const etcd = await start(t, version, 3);
  await etcd.kill(2);
  await etcd.removeData(2);
  const lost = await findingOf(etcd.endpoints.slice(0, 2), 'member-answers');
  assert.deepEqual([lost?.code, lost?.subject], ['member-down', 'm3']);
  const [replace = '', ...others] = lost?.commands ?? [];
  assert.deepEqual(others, []);
  const directory = await makeDirectory(t);
  await replaceMember(etcd, () => typeAdvice(replace, version, directory));
  assert.match(await etcd.etcdctl('member', 'list'), /m3, .*false/u);
  assert.deepEqual(problemsIn(await triage(etcd.endpoints)), []);
}

/** A member is gone permanently, and its replacement has joined as a fourth: only the old one has to go. */
export async function removeReplacedMember(t: TestContext, version: EtcdVersion): Promise<void> {
  const etcd = await start(t, version, 3);
  const added = await joinMember(t, etcd, 'm4');
  await etcd.kill(0);
  const others = [...etcd.endpoints.slice(1), added.url];
  await waitForLeadership(t, others, 'leader');
  const found = await triage(others);
  assert.deepEqual(problemsIn(found), ['member-down m1']);
  const [remove = '', ...more] = found.findings[0]?.commands ?? [];
  assert.deepEqual(more, []);
  await typeAdvice(remove, version, await makeDirectory(t));
  const healed = await triage(others);
  assert.deepEqual([problemsIn(healed), healed.code], [[], 0]);
}

/** Kills members of five, and expects one finding for all that are down. */
export async function loseThreeOfFive(t: TestContext, version: EtcdVersion): Promise<void> {
  const etcd = await start(t, version, 5);
  const expectOne = async (problem: string, code: number): Promise<void> => {
    // A read without a quorum takes as long as it may.
    const result = await triage(etcd.endpoints, ['--command-timeout=10s']);
    assert.deepEqual([problemsIn(result), result.code], [[problem], code]);
  };
  await etcd.kill(3);
  await etcd.kill(4);
  await waitForLeadership(t, etcd.endpoints.slice(0, 3), 'leader');
  await expectOne('member-down m4 and m5', 1);
  await etcd.kill(2);
  await waitForLeadership(t, etcd.endpoints.slice(0, 2), 'no leader');
  await expectOne('quorum-lost cluster', 2);
}
