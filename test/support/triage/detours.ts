import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import type { TestContext } from 'node:test';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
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
  for (const index of [leaderIndex, (leaderIndex + 1) % 3]) {
    const result = await triage([etcd.endpoints[index] ?? '']);
    assert.deepEqual([problemsIn(result), result.code], [[], 0]);
  }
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
  let evidence = await collectEvidence(client, undefined, Date.now);
  for (let probes = 0; probes < 6; probes++) {
    evidence = await collectEvidence(client, evidence, Date.now);
  }
  assert.deepEqual([evidence.history.memberChanges, evidence.history.leaderChanges], [[], []]);
  const margin = result.findings.find(({ rule }) => rule === 'quorum');
  assert.match(margin?.evidence ?? '', /a gRPC proxy responds, .* name their own URLs with --endpoints/u);
}
