/** The host changes at the prompt of a repair, or a step fails before the data is replaced. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventuallySucceeds } from '../../../support/eventually.js';
import { hostTimeoutScale, type RealHost } from '../../../support/real-hosts/lab.js';
import {
  listFindingCodes,
  runRepair,
  waitForFinding,
  waitUntilServing,
} from '../../../support/real-hosts/repair.js';
import { onMaster, onThreeUnits, type RepairCase } from './case.js';
import { manifests } from './changes.js';
import { logIn } from './inspector.js';

const backup = '/root/backup.db';
const etcdctl = '/opt/judge/etcdctl';

/** Runs `repair` on a terminal, and confirms it after `meanwhile`. @returns the screen at its end */
async function confirmAfter(
  t: TestContext,
  host: RealHost,
  flags: string,
  meanwhile: () => Promise<unknown>,
) {
  const { press } = logIn(t, host, { columns: 200, rows: 100 });
  await press(`sudo etcdscope repair ${flags}; echo "exit code $?"\r`, /to confirm/u);
  await meanwhile();
  return press(`${host.name}\r`, /exit code \d/u);
}

/** Until the kubelet has tried an edited manifest, `repair` refuses, and that refusal quotes the edit too. */
const waitForPlan = (host: RealHost, text: string): Promise<void> =>
  eventuallySucceeds(
    `repair has a plan for ${text}`,
    async () => {
      const { code, stdout } = await host.ssh('sudo etcdscope repair --dry-run 2>&1');
      assert.ok(code === 0 && stdout.includes(text), stdout);
    },
    hostTimeoutScale,
  );

const write = (host: RealHost): Promise<string> =>
  eventuallySucceeds(`${host.name} takes a write`, () => host.run(`${etcdctl} put /w x`), hostTimeoutScale);

export const earlyEndCases: readonly RepairCase[] = [
  onThreeUnits(
    'quorum-returns-at-prompt',
    '--new-cluster does not stop a quorum that has come back at its prompt, and repairs a quorum that stays lost',
    async ({ t, first, second, third }) => {
      await write(first);
      await Promise.all([second, third].map((host) => host.runAsRoot('systemctl stop etcd')));
      await waitForFinding(first, /quorum-lost/u);
      const process = await first.run('pidof etcd');
      const refused = await confirmAfter(t, first, '--new-cluster', async () => {
        await second.runAsRoot('systemctl start --no-block etcd');
        await write(second);
      });
      assert.match(refused, /nothing was done.*exit code 1/su);
      assert.equal(await first.run('pidof etcd'), process);

      await second.runAsRoot('systemctl stop etcd');
      await waitForFinding(first, /quorum-lost/u);
      // The refused connections turn into timeouts.
      assert.match(await confirmAfter(t, first, '--new-cluster', () => third.cutPower()), /exit code 0/u);
      await write(first);
    },
  ),

  onMaster(
    'manifest-edited-at-prompt',
    'a manifest that a colleague edits at the prompt is not overwritten, and a crash loop is no change',
    async ({ t, judge, host }) => {
      const manifest = `${manifests}/kube-apiserver.yaml`;
      await host.runAsRoot(`sed -i 's,^    - kube-apiserver$,&\\n    - --no-such-flag,' ${manifest}`);
      await waitForPlan(host, 'no-such-flag');
      const edit = () => host.runAsRoot(`echo '# a colleague was here' >> ${manifest}`);
      assert.match(await confirmAfter(t, host, '', edit), /nothing was done.*exit code 1/su);
      await host.run(`sudo grep -q colleague ${manifest} && sudo grep -q no-such-flag ${manifest}`);

      await waitForPlan(host, 'no-such-flag');
      assert.match(await confirmAfter(t, host, '', async () => undefined), /exit code 0/u);
      await judge.waitUntilWorking(host);
    },
  ),

  onMaster(
    'restore-fails-early',
    'a restore that fails after the stop of etcd starts etcd again on its own data',
    async ({ judge, host }) => {
      await host.run(`sudo etcdscope snapshot save ${backup} && kubectl create configmap after-backup`);
      await host.runAsRoot(`cp ${backup} /root/whole.db`);
      const [{ code, stdout }] = await Promise.all([
        host.ssh(`sudo etcdscope repair --yes --from ${backup} 2>&1`),
        host.runAsRoot(`timeout 300 sh -c 'while test -e ${manifests}/etcd.yaml; do sleep 0.05; done'
          truncate -s 5000 ${backup}`),
      ]);
      assert.equal(code, 1, stdout);
      assert.match(stdout, /etcd runs on this host/u);
      await waitUntilServing(host);
      await judge.waitUntilWorking(host);
      await host.run('kubectl get configmap after-backup');
      assert.ok(!(await listFindingCodes(host)).includes('repair-unfinished'));

      await runRepair(host, '--from /root/whole.db');
      await host.run('! kubectl get configmap after-backup');
    },
  ),
];
