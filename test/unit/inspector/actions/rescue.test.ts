/** The real planner and runner of a rescue, behind the inspector's dialogs. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { auditPath } from '../../../../source/actions/plans/audit-file.js';
import { startRun } from '../../../../source/base/current-run.js';
import { eventually } from '../../../support/eventually.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { Screen } from '../../../support/inspector/harness.js';
import { freePorts } from '../../../support/network/free-ports.js';
import { bundle } from '../../../support/program/bundle.js';
import { runProgram } from '../../../support/program/run-program.js';
import { test } from '../../../support/untimed-test.js';

const backup = join(
  import.meta.dirname,
  '../../../fixtures/released/a45f4ba/backups/etcdscope-48276a8f75b6a87-20261231T125736Z-rev14.db',
);

test('Rescue makes its plan again after the confirmation, and offers a new plan if the host has changed', async (t) => {
  const host = await createHostTree();
  t.after(host.remove);
  const environment = { ETCDSCOPE_ROOT: host.root, HOME: host.root, XDG_STATE_HOME: `${host.root}/state` };
  const [own, lost, clients] = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const flags = [`--initial-advertise-peer-urls=${own}`, `--initial-cluster=m1=${own},m2=${lost}`];
  const data = `${host.root}/var/lib/etcd`;
  const restore = ['snapshot', 'restore', backup, `--data-dir=${data}`, '--name=m1', ...flags];
  const restored = await runProgram([...restore, '--bump-revision=0'], { env: environment });
  assert.equal(restored.code, 0, restored.stderr);
  const writeUnit = (name: string) =>
    host.write({
      '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd --name=${name} --listen-client-urls=${clients} --listen-peer-urls=${own} ${flags.join(' ')}\n`,
    });
  await writeUnit('m1');
  await startRun({ environment, program: bundle }, async () => {
    const client = new FakeClient({ ...demoCluster, members: [] });
    client.down(0);
    const screen = await Screen.open({ client, environment, writable: true, columns: 120, rows: 60 });
    t.after(() => screen.close());
    const see = (pattern: RegExp) =>
      eventually(`the screen has ${pattern}`, () => screen.settle().then(() => pattern.test(screen.frame)));
    await screen.press('6', ...Array.from({ length: 7 }, () => 'down'), 'return');
    await see(/Type m1 to confirm/u);
    await writeUnit('renamed');
    await screen.press('m1', 'return');
    await see(/not possible now|─ (running|done|failed)/u);
    assert.match(screen.frame, /not possible now.*the name.*Nothing was done.*R plan again/su);
    assert.deepEqual([await readdir(data), existsSync(auditPath(environment, ''))], [['member'], false]);
    await writeUnit('m1');
    await screen.press('R');
    await see(/Type m1 to confirm/u);
  });
});
