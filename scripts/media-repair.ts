/**
 * Records `media/repair.svg` on a real master, whose API server was pointed at etcd's peer port. It needs root and an idle machine.
 *
 *   npm run release && node --import tsx/esm scripts/media-repair.ts
 */

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../test/support/eventually.js';
import { openCommand, type Terminal } from '../test/support/program/terminal.js';
import { Judge } from '../test/support/real-hosts/judge.js';
import { createCluster } from '../test/support/real-hosts/kubeadm.js';
import { hostTimeoutScale, Lab } from '../test/support/real-hosts/lab.js';
import { machineRules } from '../test/support/real-hosts/outages.js';
import { recordScreen } from './media/animation.js';

/** During a wait, the last line keeps changing, so the recording does not see a pause that it could cut. */
const waitingScreen = /\bwaits:.*\(\d+ s\)|waiting up to \d+ s(?![\s\S]*^repaired:)/mu;

/** Waits before and after typing, so that a viewer can read along. */
async function enter(terminal: Terminal, line: string): Promise<void> {
  await pause(1_500);
  terminal.type(line);
  await pause(1_500);
  terminal.type('\r');
}

async function playRepair(terminal: Terminal): Promise<void> {
  await enter(terminal, 'kubectl get nodes --request-timeout 1s');
  await terminal.see(/(?:refused|Unable to connect|deadline exceeded)[\s\S]*\$ $/mu);
  await enter(terminal, 'clear; sudo etcdscope triage');
  await terminal.see(/was changed[\s\S]*\$ $/mu);
  await pause(4_000);
  await enter(terminal, 'clear; sudo etcdscope repair');
  await terminal.see(/type m1/iu);
  await enter(terminal, 'm1');
  await eventually('the repair has ended', () => /^repaired: /mu.test(terminal.screen()), hostTimeoutScale);
  await terminal.see(/^repaired: [\s\S]*\$ $/mu);
  await enter(terminal, 'kubectl get nodes');
  await terminal.see(/^m1 +Ready.*\n.*\$ $/mu);
  // The recording ends with the next output.
  terminal.type(' ');
}

const lab = await Lab.start(1);
try {
  const [host] = lab.hosts;
  await createCluster(lab);
  await (await Judge.prepare(lab.hosts)).waitUntilWorking(host);
  await host.run(
    'touch .hushlogin; kubectl wait pods --all -n kube-system --for condition=Ready --timeout 4m',
  );
  await host.run(
    'sudo install -D -m 644 /dev/stdin /root/.config/etcdscope/config.json',
    JSON.stringify({ ignoredFindings: machineRules }),
  );
  await host.runAsRoot(
    "sed -i '/--etcd-servers/s/2379/2380/' /etc/kubernetes/manifests/kube-apiserver.yaml; tail --pid=$(pidof kube-apiserver) -f /dev/null; sleep 25",
  );
  const terminal = openCommand(...host.loginCommand(), { columns: 100, rows: 34 });
  await terminal.see(/\$ $/mu);
  const title =
    'Triage shows the changed line that keeps the API server down, and repair puts it back. The waits are cut';
  const svg = await recordScreen(terminal, title, playRepair(terminal), waitingScreen);
  writeFileSync(path.join(import.meta.dirname, '../media/repair.svg'), svg);
  terminal.kill('SIGTERM');
} finally {
  lab.stop();
}
