import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { failedChecks } from '../../../source/actions/plans/plan.js';
import { prepareDefragment } from '../../../source/actions/prepare/prepare-plan.js';
import { renderPlain } from '../../../source/messages/render.js';
import { connect } from '../etcd/connect.js';
import type { EtcdVersion } from '../etcd/etcd-binaries.js';
import { eventually } from '../eventually.js';
import { start } from './advice.js';
import { readEndpointStatus } from './endpoint-status.js';
import { problemsIn, triage } from './run-triage.js';

interface Stall {
  readonly stoppedMs: number;
  readonly runningMs: number;
}

/** Stops and continues a process in turn, while `use` runs. etcd's election timeout is a second. */
async function whileStalling(pid: number | undefined, stall: Stall, use: () => Promise<void>): Promise<void> {
  assert.ok(pid !== undefined);
  const ended = new AbortController();
  const slowing = (async () => {
    while (!ended.signal.aborted) {
      process.kill(pid, 'SIGSTOP');
      await pause(stall.stoppedMs);
      process.kill(pid, 'SIGCONT');
      await pause(stall.runningMs);
    }
  })();
  try {
    await use();
  } finally {
    ended.abort();
    await slowing;
  }
}

/** A slow member still votes, and a slow leader still leads. Triage finds them by their response times. */
export async function findSlowMember(
  t: TestContext,
  version: EtcdVersion,
  who: 'leader' | 'follower',
  stall: Stall,
): Promise<void> {
  const etcd = await start(t, version, 3);
  const { leaderIndex } = await readEndpointStatus(etcd);
  const index = who === 'leader' ? leaderIndex : (leaderIndex + 1) % 3;
  const expected = `slow-member m${index + 1}`;
  await whileStalling(etcd.pids()[index], stall, async () => {
    const problems = problemsIn(await triage(etcd.endpoints));
    assert.ok(problems.includes(expected), problems.join('; '));
  });
}

/** The member responds before any probe has timed out. */
export async function findStall(t: TestContext, version: EtcdVersion): Promise<void> {
  const etcd = await start(t, version, 1);
  const [pid] = etcd.pids();
  assert.ok(pid !== undefined);
  process.kill(pid, 'SIGSTOP');
  const [{ findings, code }] = await Promise.all([
    triage(etcd.endpoints, ['--command-timeout', '300s', '--dial-timeout', '60s']),
    pause(10_000).then(() => process.kill(pid, 'SIGCONT')),
  ]);
  const stall = findings.find((each) => each.code === 'member-stalled');
  // From another host, the network may be the cause.
  assert.deepEqual([stall?.subject, stall?.severity, code], ['m1', 'ok', 0]);
}

/**
 * Before 3.4.38, a member that receives data while it is defragmented can be corrupted. So defragmentation
 * does not begin while one is behind.
 */
export async function waitBeforeDefragmenting(t: TestContext): Promise<void> {
  const etcd = await start(t, '3.4', 3);
  const { findings, code } = await triage(etcd.endpoints);
  const remark = findings.find(({ code }) => code === 'release-with-data-bug');
  assert.deepEqual([remark?.severity, code], ['ok', 0], 'nothing is wrong with the cluster');
  const client = connect(t, { endpoints: etcd.endpoints });
  const { leaderIndex } = await readEndpointStatus(etcd);
  const index = (leaderIndex + 1) % 3;
  const pid = etcd.pids()[index] ?? 0;
  const endpoint = etcd.endpoints[leaderIndex] ?? '';
  const write = () => client.kv.put({ key: Buffer.from('k') }, { endpoint });
  await eventually('defragmentation waits for the member that is behind', async () => {
    process.kill(pid, 'SIGSTOP');
    await Promise.all(Array.from({ length: 2_000 }, write));
    const planning = prepareDefragment({ client, nowMs: Date.now }, 'test');
    // The member responds at once, and receives the entries a little later.
    await pause(200);
    process.kill(pid, 'SIGCONT');
    const planned = await planning;
    const reasons = planned.kind === 'plan' ? failedChecks(planned.plan.checks) : [];
    return reasons.some(({ text }) =>
      new RegExp(`^m${index + 1} .* behind the leader`, 'u').test(renderPlain(text)),
    );
  });
}
