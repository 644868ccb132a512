/** The host changes at the prompt of a repair, or a step fails before the data is replaced. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventually, eventuallySucceeds } from '../../../support/eventually.js';
import { openCommand } from '../../../support/program/terminal.js';
import { hostTimeoutScale, type RealHost } from '../../../support/real-hosts/lab.js';
import {
  listFindingCodes,
  runRepair,
  waitForFinding,
  waitUntilServing,
} from '../../../support/real-hosts/repair.js';
import { onMaster, onThreeUnits, type RepairCase } from './case.js';
import { manifests } from './changes.js';

const backup = '/root/backup.db';
const etcdctl = '/opt/judge/etcdctl';

/** Runs `repair` on a terminal, and confirms it after `meanwhile`. @returns the screen at its end */
async function confirmAfter(
  t: TestContext,
  host: RealHost,
  flags: string,
  meanwhile: () => Promise<unknown>,
) {
  const terminal = openCommand(...host.loginCommand(), { columns: 200, rows: 100 });
  t.after(() => terminal.kill());
  const see = (text: RegExp) =>
    eventually(`the screen has ${text}`, () => text.test(terminal.screen()), hostTimeoutScale).finally(() =>
      t.diagnostic(terminal.screen().trimEnd()),
    );
  terminal.type(`sudo etcdscope repair ${flags}; echo "exit code $?"\r`);
  await see(/to confirm/u);
  await meanwhile();
  terminal.type(`${host.name}\r`);
  await see(/exit code \d/u);
  return terminal.screen();
}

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
