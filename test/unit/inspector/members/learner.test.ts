import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { RangeBatch } from '../../../../source/etcd/ranges/range-batch.js';
import { Budget, defaultRates } from '../../../../source/keyspace/tree/budget.js';
import { DirectoryListing } from '../../../../source/keyspace/tree/listing.js';
import { collectEvidence } from '../../../../source/triage/collect/cluster/read-status.js';
import { triageExitCode } from '../../../../source/triage/result/outcome.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { bytes, connect, failure } from '../../../support/etcd/connect.js';
import { etcdVersions, findEtcd, haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../../support/etcd/etcd-process.js';
import { type RunningEtcd, startEtcd } from '../../../support/etcd/start-etcd.js';
import { eventually } from '../../../support/eventually.js';
import { freePorts } from '../../../support/network/free-ports.js';

/** Adds a learner and starts it. Returns its client URL. */
async function startLearner(etcd: RunningEtcd) {
  const [clientPort, peerPort] = await freePorts(2);
  const client = `http://127.0.0.1:${clientPort}`;
  const peer = `http://127.0.0.1:${peerPort}`;
  const added = await etcd.etcdctl('member', 'add', 'late', '--learner', `--peer-urls=${peer}`);
  const cluster = /ETCD_INITIAL_CLUSTER="(.*)"/u.exec(added)?.[1] ?? '';
  const flags = [
    '--name=late',
    `--data-dir=${join(etcd.directory, 'late')}`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=${cluster}`,
    '--initial-cluster-state=existing',
  ];
  return { client, process: await spawnEtcd(findEtcd(etcd.version)?.etcd ?? '', flags) };
}

for (const version of etcdVersions) {
  test(`etcd ${version}: of a learner alone the keys are seen, and that it is no voter`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    for (const key of ['a/1', 'a/2', 'b/1', 'c']) {
      await etcd.etcdctl('put', key, 'v');
    }
    const learner = await startLearner(etcd);
    t.after(() => learner.process.end('SIGKILL'));
    const client = connect(t, { endpoints: [learner.client] });
    await eventually('the learner has the keys', async () => {
      const { count } = await client.kv.range({ key: bytes('c'), serializable: true });
      return count === 1;
    });
    assert.equal((await failure(client.kv.range({ key: bytes('c') }))).kind, 'learner');

    const budget = new Budget(defaultRates, { nowMs: Date.now, sleep: () => Promise.resolve() });
    const range = client.kv.range.bind(client.kv);
    const ports = { range, batch: new RangeBatch(client.kv), budget, pause: setImmediate, nowMs: Date.now };
    const listing = new DirectoryListing({ prefix: '', separator: '/' }, ports);
    const names = new Set<string>();
    while (!listing.done) {
      for (const each of await listing.readDiscoveries()) {
        names.add(each.kind === 'leaf' ? each.found.key : each.path);
      }
    }
    assert.deepEqual([...names].toSorted(), ['a/', 'b/', 'c']);

    const evidence = await collectEvidence(client, undefined, Date.now);
    const findings = judgeCluster(evidence);
    const severe = findings.filter(({ severity }) => severity === 'critical' || severity === 'warning');
    assert.deepEqual(
      severe.map(({ severity, rule, title }) => [severity, rule, title]),
      [['warning', 'learner', `connected only to a learner: ${learner.client}`]],
    );
    assert.equal(triageExitCode(evidence, findings), 1);
  });
}
