import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { etcdVersions, haveEtcd, skip } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';

const run = promisify(execFile);
const rules = path.join(import.meta.dirname, '../../../docs/etcd-rules.yaml');

test('Prometheus raises the alerts of docs/etcd-rules.yaml when it should, and no others', async (t) => {
  try {
    await run('promtool', ['--version']);
  } catch {
    skip(t, 'no promtool (Debian: prometheus)');
    return;
  }
  await run('promtool', ['check', 'rules', rules]);
  await run('promtool', ['test', 'rules', path.join(import.meta.dirname, 'etcd-rules.yaml')]);
});

/** The members of a cluster measure the way to each other every 30 seconds, and only after a first pause. */
const lateMetrics: ReadonlySet<string> = new Set(['etcd_network_peer_round_trip_time_seconds_bucket']);

for (const version of etcdVersions) {
  test(`etcd ${version} has every metric that the alerts read`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const names = new Set((await readFile(rules, 'utf8')).match(/\b(?:etcd|process)_[a-z_]+(?=\{)/gu));
    assert.ok(names.size > 10);
    const etcd = await startEtcd({ version, members: 2 });
    t.after(etcd.stop);
    await etcd.etcdctl('put', 'a', 'b');
    await eventually(`${[...names].join(', ')} are on the page`, async () => {
      const page = await (await fetch(`${etcd.endpoints[0]}/metrics`)).text();
      return [...names].every((name) => lateMetrics.has(name) || page.includes(`\n${name}`));
    });
  });
}
