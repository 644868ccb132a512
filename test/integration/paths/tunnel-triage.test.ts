/** A cluster whose advertised client URLs lead nowhere from here. etcdctl at the real ports is the judge. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { connect as connectClient } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import type { RunningEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { freePorts } from '../../support/network/free-ports.js';
import { runProgram } from '../../support/program/run-program.js';
import { makeDirectory, start } from '../../support/triage/advice.js';
import { readEndpointStatus, waitForLeadership } from '../../support/triage/endpoint-status.js';
import { problemsIn, triage, triageOnHost } from '../../support/triage/run-triage.js';

/** Listens until the test ends, and returns its URL. */
async function listen(t: TestContext, accept: (socket: Socket) => void, port = 0): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('error', () => {}));
    accept(socket);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) {
      socket.destroy();
    }
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Sends gRPC to one endpoint, and requests for metrics to another, or nowhere. */
const startBalancer = (t: TestContext, grpc: string, metrics: string | undefined): Promise<string> =>
  listen(t, (near) =>
    near.once('data', (first) => {
      const target = first.toString().startsWith('GET') ? metrics : grpc;
      if (target === undefined) {
        near.end('HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n');
        return;
      }
      const far = connect(Number(new URL(target).port), '127.0.0.1').on('error', () => near.destroy());
      far.write(first);
      near.on('close', () => far.destroy());
      near.pipe(far).pipe(near);
    }),
  );

async function advertise(t: TestContext, etcd: RunningEtcd, urls: readonly string[]): Promise<void> {
  for (const [index, url] of urls.entries()) {
    await etcd.terminate(index);
    await etcd.restart([`--advertise-client-urls=${url}`]);
  }
  await waitForLeadership(t, etcd.endpoints, 'leader');
}

const run = (endpoint: string, ...args: readonly string[]) => runProgram([...args, '--endpoints', endpoint]);

test('behind a tunnel or a balancer, the other members are judged by their peer connections', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await start(t, '3.6', 3);
  const urls = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  await advertise(t, etcd, urls);
  const { leaderIndex } = await readEndpointStatus(etcd);
  const [near = 0, far = 0] = [0, 1, 2].filter((index) => index !== leaderIndex);
  const [tunnel = '', leader = ''] = [etcd.endpoints[near], etcd.endpoints[leaderIndex]];
  const balancer = await startBalancer(t, tunnel, leader);
  const dead = `m${far + 1}`;

  await t.test('a healthy cluster is healthy', async () => {
    for (const endpoint of [tunnel, balancer]) {
      const result = await triage([endpoint]);
      assert.deepEqual([problemsIn(result), result.code], [[], 0]);
      assert.ok(result.findings.some(({ title }) => title.startsWith('quorum 3/3')));
    }
    const status = await run(tunnel, 'status');
    assert.equal(status.code, 0);
    assert.match(status.stdout, new RegExp(`^m${leaderIndex + 1} .* leader `, 'mu'));
  });

  await t.test('a plan that needs each member names the addresses', async () => {
    for (const command of [
      ['defrag', '--yes'],
      ['member', 'remove', `m${leaderIndex + 1}`, '--yes'],
      ['triage', '--data', '--yes'],
    ]) {
      const { code, stdout, stderr } = await run(tunnel, ...command);
      assert.match(stdout + stderr, new RegExp(`cannot reach .*${dead} at ${urls[far]}`, 'u'));
      assert.doesNotMatch(stdout + stderr, /start (?:it|them)/u);
      assert.equal(code, command[0] === 'triage' ? 0 : 1);
    }
  });

  await t.test('an address that never responds is the same as one that refuses', async (t) => {
    await listen(t, () => {}, Number(new URL(urls[far] ?? '').port));
    const result = await triage([tunnel], ['--command-timeout=10s']);
    assert.deepEqual([problemsIn(result), result.code], [[], 0]);
  });

  await t.test('on the host of a member, that is a fault', async (t) => {
    const root = await makeDirectory(t);
    await mkdir(join(root, 'etc/etcd'), { recursive: true });
    await writeFile(
      join(root, 'etc/etcd/etcd.conf.yml'),
      `name: m${near + 1}\nlisten-client-urls: ${tunnel}\n`,
    );
    const result = await triageOnHost(root);
    assert.match(problemsIn(result).join(), /^member-unreachable /u);
    assert.doesNotMatch(JSON.stringify(result), /tunnel/u);
  });

  await t.test('without metrics the others are unknown', async () => {
    const result = await triage([await startBalancer(t, tunnel, undefined)]);
    assert.deepEqual([problemsIn(result), result.code], [[], 3]);
    assert.match(
      result.findings.find(({ rule }) => rule === 'member-answers')?.evidence ?? '',
      /status 404/u,
    );
  });

  const findsDead = (endpoint: string) =>
    eventually(`${dead} is named`, async () => {
      const result = await triage([endpoint]);
      return problemsIn(result).join() === `member-down ${dead}` && result.code === 1;
    });

  await t.test('a member that hangs is named, although etcd keeps its connection', async () => {
    const pid = etcd.pids()[far] ?? assert.fail();
    process.kill(pid, 'SIGSTOP');
    try {
      await findsDead(tunnel);
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await eventually(`${dead} is back`, async () => (await triage([tunnel])).code === 0);
  });

  await t.test('a dead member is named, and is a change in the history', async () => {
    const client = connectClient(t, { endpoints: [tunnel] });
    let evidence: ClusterEvidence = await collectEvidence(client, undefined, Date.now);
    await etcd.kill(far);
    await findsDead(tunnel);
    await findsDead(balancer);
    assert.equal((await run(tunnel, 'status')).code, 1);
    await eventually('the loss is seen', async () => {
      evidence = await collectEvidence(client, evidence, Date.now);
      return evidence.history.memberChanges.length > 0;
    });
    assert.deepEqual(
      evidence.history.memberChanges.map(({ name, what }) => [name, what]),
      [[dead, 'lost']],
    );
  });

  await t.test('a member that was dead before the witness started is named', async () => {
    await etcd.terminate(near);
    await etcd.restartMember(near, [`--advertise-client-urls=${urls[near]}`]);
    await findsDead(tunnel);
  });

  await t.test('a lost quorum is only the view of the member that responds', async () => {
    await etcd.kill(leaderIndex);
    await eventually('the advice', async () =>
      (await triage([tunnel])).findings.some(({ next }) => next.includes('they may have a quorum without')),
    );
  });
});
