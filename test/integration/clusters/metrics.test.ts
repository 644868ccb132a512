import assert from 'node:assert/strict';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import type { TlsOptions } from '../../../source/etcd/connect/options.js';
import type { MemberMetrics } from '../../../source/etcd/metrics/member-metrics.js';
import { MetricsReader } from '../../../source/triage/collect/cluster/metrics-reader.js';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import type { ClusterEvidence, MemberEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { connect, failure } from '../../support/etcd/connect.js';
import { etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startPartitionedEtcd } from '../../support/etcd/partitioned-etcd.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { freePorts } from '../../support/network/free-ports.js';
import { runProgram } from '../../support/program/run-program.js';
import { type MemberHost, withLocal } from '../../support/triage/local.js';
import { startNodeCore } from '../../support/wire/subjects.js';

const readAll = async (
  client: EtcdClient,
  host?: MemberHost,
  reader = new MetricsReader({ client, nowMs: Date.now }),
): Promise<ClusterEvidence> =>
  reader.addMetrics(withLocal({ ...(await collectEvidence(client, undefined, Date.now)), host }), {
    isNow: true,
  });

function metricsOf(member: MemberEvidence | undefined): MemberMetrics {
  assert.ok(member !== undefined);
  assert.ok(member.metrics.known, member.metrics.known ? '' : member.metrics.why.message);
  return member.metrics.value;
}

for (const version of [...etcdVersions, '3.7'] as const) {
  test(`etcd ${version}: three members`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const quota = 67_108_864;
    const etcd = await startEtcd({ version, members: 3, flags: [`--quota-backend-bytes=${quota}`] });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const reader = new MetricsReader({ client, nowMs: Date.now });
    const first = await readAll(client, undefined, reader);
    for (const member of first.members) {
      const metrics = metricsOf(member);
      assert.equal(metrics.recentMs, undefined);
      assert.ok((metrics.backendCommit?.sinceStart?.count ?? 0) > 0);
      assert.ok((metrics.residentBytes ?? 0) > 1e6 && (metrics.openFiles ?? 0) > 3);
      assert.ok((metrics.openFilesMax ?? 0) >= (metrics.openFiles ?? 0));
      assert.equal(metrics.quota, quota);
      assert.ok(member.status.known);
      assert.deepEqual(member.status.value.quota, { kind: 'reported', bytes: quota });
      assert.ok((member.status.value.dbSizeInUse ?? 0) > 0);
      assert.ok((metrics.leaderChanges?.sinceStart ?? 0) >= 1);
      assert.ok((metrics.uptimeMs ?? -1) >= 0);
    }
    await client.kv.put({ key: Buffer.from('a'), value: Buffer.from('b') });
    await etcd.etcdctl('defrag');
    const second = await eventually('the commit of the new key is counted', async () => {
      const evidence = await readAll(client, undefined, reader);
      const counts = evidence.members.map((each) => metricsOf(each).backendCommit?.recent?.count ?? 0);
      return counts.every((count) => count > 0) ? evidence : undefined;
    });
    assert.deepEqual(
      second.members.map((each) => metricsOf(each).defragmentations?.recent),
      [1, 1, 1],
    );
    const problems = judgeCluster(second).filter(({ severity }) => severity !== 'ok');
    assert.deepEqual(
      problems.filter(({ severity }) => severity !== 'unknown'),
      [],
    );
  });
}

test('followers without a connection to each other are found, although all is healthy for everybody else', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startPartitionedEtcd('3.6');
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  // Members that have just started are not judged. The clock passes that time, not the test.
  const reader = new MetricsReader({ client, nowMs: () => Date.now() + 60_000 });
  const problems = async () => {
    const findings = judgeCluster(await readAll(client, undefined, reader));
    return findings.filter(({ severity }) => severity === 'warning' || severity === 'critical');
  };
  const whole = await eventually('all members are connected', async () => {
    const evidence = await readAll(client, undefined, reader);
    const isWhole = evidence.members.every((member) =>
      metricsOf(member).peers.every(({ isConnected }) => isConnected === true),
    );
    return isWhole && (await problems()).length === 0 && evidence;
  });
  const followers = whole.members.filter(
    ({ id, status }) => status.known && status.value.leader !== undefined && status.value.leader !== id,
  );
  const [one = 0n, other = 0n] = followers.map(({ id }) => id);
  etcd.cut(one.toString(16), other.toString(16));
  const [found, ...others] = await eventually('triage finds the cut', async () => {
    const all = await problems();
    return all.length > 0 && all;
  });
  assert.deepEqual(others, []);
  assert.deepEqual(
    [found?.code, found?.subject],
    ['peers-disconnected', followers.map(({ name }) => name).join(' and ')],
  );
  etcd.heal();
  await eventually('all is healthy again', async () => (await problems()).length === 0);
});

test('the bundled server', async (t) => {
  const member = await startNodeCore(['--quota-backend-bytes=50000000']);
  t.after(() => member.stop());
  const client = connect(t, { endpoints: [member.url] });
  await client.kv.put({ key: Buffer.from('a'), value: Buffer.from('b') });
  const evidence = await eventually('the write reaches the database', async () => {
    const read = await readAll(client);
    return metricsOf(read.members[0]).backendCommit?.sinceStart !== undefined && read;
  });
  const metrics = metricsOf(evidence.members[0]);
  assert.equal(metrics.quota, 50_000_000);
  assert.ok((metrics.walFsync?.sinceStart?.count ?? 0) > 0);
  assert.ok((metrics.residentBytes ?? 0) > 1e6 && (metrics.uptimeMs ?? -1) >= 0);
  const problems = judgeCluster(evidence).filter(({ severity }) => severity !== 'ok');
  assert.deepEqual(
    problems.filter(({ severity }) => severity !== 'unknown'),
    [],
  );

  const { code, stdout } = await runProgram(['status', '-w', 'json', '--endpoints', member.url]);
  assert.equal(code, 0);
  const [shown] = JSON.parse(stdout).members;
  assert.equal(shown.metrics.url, member.url);
  assert.ok(shown.metrics.walFsyncP99Ms >= 0 && shown.metrics.openFiles > 0);
});

test('a disk that is slow now is found, however quick it was before', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  // Figures need some time between two readings. The clock passes it, not the test.
  let passedMs = 0;
  const reader = new MetricsReader({ client, nowMs: () => Date.now() + passedMs });
  const severity = async () =>
    judgeCluster(await readAll(client, undefined, reader)).find(({ rule }) => rule === 'disk-speed')
      ?.severity;
  assert.equal(await severity(), 'ok');
  passedMs = 20_000;

  const [pid = 0] = etcd.pids();
  await eventually('the disk is called slow', async () => {
    // Little is written between the stops, because many quick writes would keep the p99 low.
    let isWriting = true;
    const writers = Array.from({ length: 20 }, async () => {
      while (isWriting) {
        await client.kv.put({ key: Buffer.from('a'), value: Buffer.from('b') });
      }
    });
    await pause(10);
    // A write that is under way while the process is stopped takes as long as on a slow disk.
    process.kill(pid, 'SIGSTOP');
    isWriting = false;
    await pause(700);
    process.kill(pid, 'SIGCONT');
    await Promise.all(writers);
    return (await severity()) === 'warning';
  });
});

test('TLS with client certificates: the certificates of the connection are used', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const authority = await createAuthority();
  t.after(authority.remove);
  const [server, own] = [
    await authority.issue({ commonName: 'm1', hosts: loopbackHosts }),
    await authority.issue({ commonName: 'operator' }),
  ];
  const tls = { server, client: own, authorityFile: authority.certificateFile, requireClient: true };
  const etcd = await startEtcd({ version: '3.6', tls });
  t.after(etcd.stop);
  const trusting: TlsOptions = {
    ca: Buffer.from(authority.certificate),
    certificate: Buffer.from(own.certificate),
    key: Buffer.from(own.key),
    serverName: undefined,
    skipVerify: false,
  };
  const client = connect(t, { endpoints: etcd.endpoints, tls: trusting });
  const evidence = await readAll(client);
  assert.equal(metricsOf(evidence.members[0]).url, etcd.endpoints[0]);

  const [endpoint = ''] = etcd.endpoints;
  const stranger = connect(t, {
    endpoints: etcd.endpoints,
    tls: { ...trusting, certificate: undefined, key: undefined },
  });
  const refused = await failure(stranger.metricsPage(endpoint));
  assert.ok(refused.message.startsWith(`${endpoint}/metrics `), refused.message);
  const elsewhere = connect(t, { endpoints: etcd.endpoints, tls: { ...trusting, serverName: 'other.test' } });
  assert.match((await failure(elsewhere.metricsPage(endpoint))).message, /other\.test/u);
});

/** The etcd of this host, as discovery reports it for a member with these URLs. */
const hostWith = (clientUrl: string, metricsUrl: string): MemberHost => ({
  etcd: {
    installation: { kind: 'service', unit: 'etcd' },
    name: 'm1',
    peerUrls: [],
    clientUrls: [clientUrl],
    metricsUrls: [metricsUrl],
    quotaBytes: undefined,
  },
  isSource: true,
  readAtMs: 0,
});

test('a member whose client port serves no HTTP is read at --listen-metrics-urls', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [metrics, http] = await freePorts(2);
  const metricsUrl = `http://127.0.0.1:${metrics}`;
  const etcd = await startEtcd({
    version: '3.6',
    flags: [`--listen-metrics-urls=${metricsUrl}`, `--listen-client-http-urls=http://127.0.0.1:${http}`],
  });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const [endpoint = ''] = etcd.endpoints;
  const evidence = await readAll(client, hostWith(endpoint, metricsUrl));
  assert.equal(metricsOf(evidence.members[0]).url, metricsUrl);
  const error = await failure(client.metricsPage(endpoint));
  assert.equal(error.message, `${endpoint}/metrics serves no HTTP/1.1`);
});

async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const faults: Readonly<Record<string, readonly [answer: RequestListener, message: RegExp]>> = {
  'hangs before it responds': [() => {}, /did not respond within 0\.3 s$/u],
  'hangs in the middle': [(_, response) => response.write('etcd_'), /did not respond within 0\.3 s$/u],
  redirects: [
    (_, response) => response.writeHead(302, { location: '/elsewhere' }).end(),
    /redirects to another page, which is not followed$/u,
  ],
  'has no metrics': [(_, response) => response.writeHead(404).end('no'), /responds with HTTP status 404$/u],
  'sends without end': [
    (_, response) => {
      // The write fails before the response counts as destroyed.
      const more = (error?: Error | null): void => {
        if (!error) {
          response.write('x'.repeat(1_000_000), more);
        }
      };
      more();
    },
    /sends more than 8 MiB$/u,
  ],
  'sends a bomb': [
    (_, response) => {
      response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(Buffer.alloc(50_000_000)));
    },
    /sends more than 8 MiB$/u,
  ],
  'breaks its compression': [
    (_, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end('no gzip'),
    /cannot be read \(incorrect header check\)$/u,
  ],
  'closes the connection': [(request) => request.socket.destroy(), /closes the connection$/u],
};

for (const [what, [answer, message]] of Object.entries(faults)) {
  test(`a metrics port that ${what} is one sentence`, async (t) => {
    const asked: (string | undefined)[] = [];
    // Only the pages that hang reach this limit.
    const timeoutMs = what.startsWith('hangs') ? 300 : 60_000;
    // It counts from the request's arrival, because a busy machine may take longer than that to connect.
    const timeout = new AbortController();
    const { mock } = t.mock.method(AbortSignal, 'timeout', () => timeout.signal);
    const url = await serve(t, (request, response) => {
      asked.push(request.url);
      if (request.url === '/metrics') {
        setTimeout(() => timeout.abort(), timeoutMs).unref();
      }
      answer(request, response);
    });
    const client = connect(t, { endpoints: [url] });
    const error = await failure(client.metricsPage(url, { timeoutMs }));
    assert.deepEqual(
      mock.calls.map((call) => call.arguments),
      [[timeoutMs]],
    );
    assert.match(error.message, message);
    assert.ok(error.message.startsWith(`${url}/metrics `));
    assert.deepEqual(
      asked.filter((path) => path !== '*'),
      ['/metrics'],
    );
  });
}

test('garbage at the metrics port leaves everything else as it was', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const http = (await freePorts(1))[0];
  const etcd = await startEtcd({
    version: '3.6',
    flags: [`--listen-client-http-urls=http://127.0.0.1:${http}`],
  });
  t.after(etcd.stop);
  const garbage = await serve(t, (_, response) => response.end('\u001b]0;hello\u0007 etcd_server_id{{{'));
  const client = connect(t, { endpoints: etcd.endpoints });
  const [endpoint = ''] = etcd.endpoints;
  const evidence = await readAll(client, hostWith(endpoint, garbage));
  assert.ok(evidence.members[0]?.status.known);
  const unknown = judgeCluster(evidence).filter(({ rule }) => rule === 'metrics');
  assert.deepEqual(
    unknown.map(({ severity, title }) => [severity, title]),
    [['unknown', 'metrics of m1']],
  );
  assert.match(formatFacts(unknown[0]?.evidence), /does not serve etcd's metrics/u);
});
