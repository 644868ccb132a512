/** A client opens more connections than a real etcd accepts. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import type { TestContext } from 'node:test';
import { isProblem } from '../../../source/triage/result/severity.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { createServiceHost } from '../../support/hosts/service-host.js';
import { clusterOf, hostOf, withMetrics } from '../../support/triage/cluster-evidence.js';
import { aloneAndDown, withStartCause } from '../../support/triage/start-causes.js';
import { stepsText } from '../../support/triage/steps-text.js';
import { test } from '../../support/untimed-test.js';

/** Returns the function that closes the connections. */
async function hold(t: TestContext, port: number, localAddress: string, length: number) {
  const sockets = Array.from({ length }, () =>
    createConnection({ host: '127.0.0.1', port, localAddress }).on('error', () => {}),
  );
  const close = () => void sockets.map((socket) => socket.destroy());
  t.after(close);
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  return close;
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  for (const address of ['127.0.0.1', '0.0.0.0']) {
    test(`etcd ${version} on ${address}: the client that holds the connections is named`, async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const host = await createServiceHost(t, version);
      const port = host.ports.CLIENT;
      await host.configure({
        flags: { 'listen-client-urls': `http://${address}:CLIENT` },
        openFilesMax: 256,
      });
      const { pid } = await host.start();
      process.kill(pid, 'SIGSTOP');
      await hold(t, port, '127.0.0.8', 10);
      const close = await hold(t, port, '127.0.0.9', 110);
      assert.ok(!(await host.listCauses()).includes('open-files'), 'a backlog alone proves no limit');
      process.kill(pid, 'SIGCONT');
      await eventually('the port is full', async () => (await host.listCauses()).join() === 'open-files');

      const setup = await host.examine();
      const services = { known: true, value: { running: [], causes: [] } } as const;
      const serving = clusterOf(
        [1, 2, 3].map((each) => withMetrics(each)),
        { host: hostOf(), hostChecks: { services, setup } },
      );
      const states = {
        'open-files': withStartCause(aloneAndDown, ...setup.causes),
        'open-files-near-limit': serving,
      };
      for (const [code, evidence] of Object.entries(states)) {
        const [first, ...others] = judgeCluster(evidence).filter(({ severity }) => isProblem(severity));
        assert.deepEqual(
          [first?.code, first?.severity, first?.link, others],
          [code, 'critical', 'member', []],
        );
        assert.match(first?.title ?? '', /110 come from 127\.0\.0\.9/u);
        assert.doesNotMatch(
          stepsText(first?.title, first?.next),
          /firewall|restart|recover|does not start/iu,
        );
        assert.deepEqual(first?.commands ?? [], []);
      }

      close();
      await connect(t, { endpoints: [`http://127.0.0.1:${port}`] }).maintenance.status();
      await eventually('the cause has ended', async () => (await host.listCauses()).length === 0);
    });
  }
}
