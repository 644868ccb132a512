/** An operator arrives after the incident, and the first screen already knows it. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventuallySucceeds } from '../../support/eventually.js';
import { openCommand } from '../../support/program/terminal.js';
import { etcdctl, Judge } from '../../support/real-hosts/judge.js';
import { findLabKind } from '../../support/real-hosts/kinds.js';
import { createCluster } from '../../support/real-hosts/kubeadm.js';
import { hostTimeoutScale, type RealHost } from '../../support/real-hosts/lab.js';
import { startHosts } from '../../support/real-hosts/repair.js';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
];

const retry = (what: string, attempt: () => Promise<unknown>) =>
  eventuallySucceeds(what, attempt, hostTimeoutScale);

/** Triage prints what it has read in time, so a busy machine may need several runs. */
const expectTriage = (host: RealHost, ...patterns: readonly RegExp[]) =>
  retry(`triage on ${host.name} knows the past`, async () => {
    const { stdout } = await host.ssh('sudo etcdscope triage');
    console.log(stdout);
    for (const pattern of patterns) {
      assert.match(stdout, pattern);
    }
  });

test('triage, Overview and the tail know of a killed etcd and a deleted Deployment after a compaction', async (t) => {
  const lab = await startHosts(t, 1);
  if (lab === undefined) {
    return;
  }
  const [host] = lab.hosts;
  await createCluster(lab);
  await (await Judge.prepare(lab.hosts)).waitUntilWorking(host);
  await host.run(`kubectl create namespace shop && kubectl -n shop create deployment web --image localhost/app:1.0 &&
    kubectl -n shop rollout status deployment/web`);
  await host.runAsRoot('kill -9 $(pidof etcd)');
  await retry('web is deleted', () => host.run('kubectl -n shop delete deployment web --ignore-not-found'));
  await retry('its pod is gone', () =>
    host.run('pods=$(kubectl -n shop get pods -o name) && [ -z "$pods" ]'),
  );
  const ctl = `${etcdctl} --endpoints https://${host.address}:2379`;
  await host.run(`${ctl} compact $(${ctl} get x -w fields | sed -n 's/^"Revision" : //p')`);

  await expectTriage(host, /m1 restarted .* ago .*SIGKILL/u, /shop\/web deleted .* ago/u);
  for (const size of sizes) {
    const terminal = openCommand(...host.loginCommand(), size);
    t.after(() => terminal.kill());
    const show = () => console.log(terminal.screen());
    terminal.type('sudo etcdscope\r');
    await terminal
      .until(
        'Overview has both events',
        (screen) => /m1 restarted/u.test(screen) && /shop\/web/u.test(screen),
      )
      .finally(show);
    terminal.type('p');
    await terminal.see(/web-\S+ +deleted/u).finally(show);
    assert.doesNotMatch(terminal.screen(), /liveness/u);
    terminal.kill();
  }
});

test('three units: each host knows that the leader was killed, and its own host knows how', async (t) => {
  const lab = await startHosts(t, 3);
  if (lab === undefined) {
    return;
  }
  await findLabKind('by-hand').createCluster(lab);
  const status = await lab.hosts[0].run('sudo etcdscope status');
  const leader =
    lab.hosts.find(({ name }) => new RegExp(`^${name} .* leader `, 'mu').test(status)) ?? assert.fail(status);
  await leader.runAsRoot('systemctl kill -s KILL etcd');
  const election = /m\d became the leader/u;
  await expectTriage(leader, new RegExp(`${leader.name} restarted .* ago .*SIGKILL`, 'u'), election);
  const other = lab.hosts.find((host) => host !== leader) ?? assert.fail();
  await expectTriage(other, new RegExp(`${leader.name} restarted .* ago`, 'u'), election);
});
