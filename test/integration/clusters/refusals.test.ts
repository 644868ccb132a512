import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { readMetricsPage } from '../../../source/etcd/metrics/reading.js';
import { bytes, connect, failure } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { triage } from '../../support/triage/run-triage.js';

const key = bytes('/app/key');

/** Runs triage while clients repeat their requests. */
async function judgeDuring(endpoints: readonly string[], send: () => Promise<unknown>) {
  for (let round = 0; round < 10; round += 1) {
    await send();
  }
  let isOver = false;
  const repeat = async (): Promise<void> => {
    while (!isOver) {
      await Promise.all([send(), pause(100)]);
    }
  };
  const judging = triage(endpoints, ['--user=root:secret']).finally(() => {
    isOver = true;
  });
  const [{ findings }] = await Promise.all([judging, repeat()]);
  return findings.find(({ code }) => code === 'requests-refused');
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: triage reports refused clients until they are served`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({
      version,
      auth: { rootPassword: 'secret' },
      flags: ['--max-request-bytes=10000', '--bcrypt-cost=4'],
    });
    t.after(etcd.stop);
    const { endpoints } = etcd;
    const [endpoint = ''] = endpoints;
    await etcd.etcdctl('user', 'add', 'guest:secret');
    const root = connect(t, { endpoints, user: { name: 'root', password: 'secret' } });
    const guest = connect(t, { endpoints, user: { name: 'guest', password: 'secret' } });

    await failure(root.kv.put({ key, value: Buffer.alloc(600_000) }));
    const calls = readMetricsPage(await root.metricsPage(endpoint), 0)?.calls;
    assert.equal(calls?.has('Put'), false, "etcd does not count a message above gRPC's limit");

    const withLostToken = { method: 'POST', headers: { authorization: 'lost.1' }, body: '{"key":"YQ=="}' };
    const finding = await judgeDuring(endpoints, () =>
      Promise.all([
        fetch(`${endpoint}/v3/kv/range`, withLostToken).then((response) => response.text()),
        failure(root.kv.put({ key, value: Buffer.alloc(20_000) })),
        failure(guest.kv.deleteRange({ key })),
      ]),
    );
    assert.equal(finding?.severity, 'warning');
    assert.match(finding.evidence, / Range [^;]*Unauthenticated/u);
    assert.match(finding.evidence, / Put [^;]*InvalidArgument/u);
    assert.match(finding.evidence, / DeleteRange [^;]*PermissionDenied/u);

    const ofLease = await judgeDuring(endpoints, () => failure(root.kv.put({ key, lease: 404n })));
    assert.equal(ofLease?.severity, 'warning');
    assert.match(ofLease.evidence, / Put [^;]*NotFound/u);

    const [afterwards] = await Promise.all([
      judgeDuring(endpoints, () => Promise.all([root.kv.put({ key }), failure(root.lease.revoke(404n))])),
      triage(endpoints, ['--user=guest:secret']),
    ]);
    assert.equal(afterwards, undefined);
  });
}
