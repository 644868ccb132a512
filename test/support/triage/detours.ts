import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import type { TestContext } from 'node:test';
import { connect } from '../etcd/connect.js';
import { type EtcdVersion, findEtcd } from '../etcd/etcd-binaries.js';
import { eventuallySucceeds } from '../eventually.js';
import { freePorts } from '../network/free-ports.js';
import { start } from './advice.js';
import { readEndpointStatus, waitForLeadership } from './endpoint-status.js';
import { problemsIn, triage } from './run-triage.js';

/** Ways to a cluster that hide its members. */

/**
 * An SSH tunnel leads to one member, and the URLs of the others lead nowhere from here. They must not be taken
 * for lost: somebody would remove healthy members.
 */
export async function lookThroughTunnel(t: TestContext, version: EtcdVersion): Promise<void> {
  const etcd = await start(t, version, 3);
  for (const [index, port] of (await freePorts(3)).entries()) {
    await etcd.terminate(index);
    await etcd.restart([`--advertise-client-urls=http://127.0.0.1:${port}`]);
  }
  await waitForLeadership(t, etcd.endpoints, 'leader');
  const { leaderIndex } = await readEndpointStatus(etcd);
  const expect = async (index: number, reason: string): Promise<void> => {
    const others = ['m1', 'm2', 'm3'].filter((_, at) => at !== index).join(' and ');
    const title = `${others} do not respond here, but ${reason}`;
    const result = await triage([etcd.endpoints[index] ?? '']);
    assert.deepEqual(problemsIn(result), [title]);
    assert.deepEqual(result.findings[0]?.commands, []);
  };
  await expect(leaderIndex, `m${leaderIndex + 1} hears from them`);
  // A follower only hears from the leader.
  await expect((leaderIndex + 1) % 3, 'the cluster has a quorum');
}

/**
 * `etcd grpc-proxy` sends each request to another member, and lists itself as the only one. Triage must not judge
 * it as a member.
 */
export async function lookThroughProxy(t: TestContext, version: EtcdVersion): Promise<void> {
  const etcd = await start(t, version, 3);
  const [port] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  const flags = [`--listen-addr=${address}`, `--advertise-client-url=${address}`];
  const proxy = spawn(
    findEtcd(version)?.etcd ?? '',
    ['grpc-proxy', 'start', `--endpoints=${etcd.endpoints.join()}`, ...flags],
    { stdio: 'ignore' },
  );
  t.after(() => proxy.kill('SIGKILL'));
  const client = connect(t, { endpoints: [`http://${address}`] });
  await eventuallySucceeds('the proxy responds', () => client.kv.range({ key: Buffer.from('k') }));
  const result = await triage([`http://${address}`]);
  assert.equal(result.findings.find(({ rule }) => rule === 'leader')?.severity, 'ok');
  assert.deepEqual([problemsIn(result), result.code], [[], 3]);
  const margin = result.findings.find(({ rule }) => rule === 'quorum');
  assert.match(margin?.evidence ?? '', /a gRPC proxy responds, .* name their own URLs with --endpoints/u);
}
