/** Repairs from within the inspector. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventually } from '../../../support/eventually.js';
import { openCommand } from '../../../support/program/terminal.js';
import { hostTimeoutScale, type RealHost } from '../../../support/real-hosts/lab.js';
import { runRepair, waitForFinding } from '../../../support/real-hosts/repair.js';
import { onMaster, type RepairCase } from './case.js';

const manifests = '/etc/kubernetes/manifests';
/** The machine of the lab may cause a warning about etcd. */
const recovered = /^(?!.*repair)[^✖\n]*[●▲] etcd[^✖\n]*● K(?:ubernete|8)s/u;

export function logIn(t: TestContext, host: RealHost, size = { columns: 80, rows: 24 }) {
  const terminal = openCommand(...host.loginCommand(), size);
  t.after(() => terminal.kill());
  /** Fails at once if the command has ended, and `echo "exit code $?"` follows it. @returns the screen */
  const press = (keys: string, expected: RegExp): Promise<string> => {
    terminal.type(keys);
    const findScreen = (): string | undefined => {
      const screen = terminal.screen();
      if (expected.test(screen)) {
        return screen;
      }
      assert.ok(
        !/exit code \d/u.test(screen),
        `the command has ended without ${expected}:\n${screen.trimEnd()}`,
      );
      return undefined;
    };
    return eventually(`the screen has ${expected}`, findScreen, hostTimeoutScale).finally(() =>
      t.diagnostic(terminal.screen().trimEnd()),
    );
  };
  // A plan starts only after its end was shown.
  const confirm = async (): Promise<void> => {
    await press('\x1b[F', /⏎ start/u);
    await press('m1\r', /Repair ─ /u);
  };
  return { press, confirm };
}

const down = '\x1b[B';

/** Repairs by the way that `keys` select, from a new inspector. */
async function takeWay(session: ReturnType<typeof logIn>, keys: string, way: RegExp): Promise<void> {
  const { press, confirm } = session;
  await press('clear; sudo etcdscope --write\r', /✖ etcd.*R repair/su);
  await press('5', /R lists the ways/u);
  await press('R', /choose a way/u);
  await press(keys, way);
  await press('\r', /Type m1 to confirm/u);
  await confirm();
  await press('', /Repair ─ done/u);
  await press('\r', recovered);
  await press('q', /\$\s*$/u);
}

/** The drop-in does not remember where it has saved, so the backup must be found. */
const saveAndWrite = (host: RealHost): Promise<string> =>
  host.run('sudo etcdscope ctl snapshot save /var/backups/etcd-snap.db && kubectl create configmap late');

const hasLateWrite = async (host: RealHost): Promise<boolean> =>
  (await host.run('kubectl get configmaps -o name')).includes('configmap/late\n');

async function damageDatabase(host: RealHost): Promise<void> {
  await host.runAsRoot(`pkill -STOP -x etcd
    dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc
    pkill -KILL -x etcd`);
  await waitForFinding(host, /damaged-database/u);
}

export const inspectorCases: readonly RepairCase[] = [
  onMaster(
    'inspector',
    'a read-only inspector shows a broken manifest, its log and its plan, repairs it, and turns green',
    async ({ t, judge, host }) => {
      const manifest = `${manifests}/kube-apiserver.yaml`;
      const before = await host.runAsRoot(`cat ${manifest}`);
      const { press, confirm } = logIn(t, host);
      await press('sudo etcdscope\r', recovered);
      await host.runAsRoot(`sed -i s/--allow-privileged/--allow-priviledged/ ${manifest}`);
      await press('', /✖ K(?:ubernete|8)s/u);
      await press('5', /allow-priviledged.*R shows the plan/su);
      await press('l', /log of kube-apiserver.*unknown flag: --allow-priviledged/su);
      await press('q', /╭ Triage/u);
      await press('0', /R repair/u);
      await press('R', /:write.*- +- --allow-priviledged.*\+ +- --allow-privileged/su);
      await press('w', /Type m1 to allow/u);
      await press('m1\r', /Type m1 to confirm/u);
      await confirm();
      await press('', /Repair ─ done/u);
      await press('\r', recovered);
      await press('5', /API server ✔/u);
      await judge.waitUntilWorking(host);
      assert.equal(await host.runAsRoot(`cat ${manifest}`), before);
    },
  ),

  onMaster(
    'inspector-interrupted',
    'the inspector shows the log of a dead etcd, and the printed command continues its repair after SIGTERM',
    async ({ t, judge, host }) => {
      const { press, confirm } = logIn(t, host);
      await press('sudo etcdscope --write\r', recovered);
      await host.runAsRoot(`sed -i s/--snapshot-count/--snapshot-cuont/ ${manifests}/etcd.yaml`);
      await press('5', /snapshot-cuont.*R shows the plan/su);
      await press('l', /log of etcd on this host/u);
      await press('/cuont\r', /not defined: -snapshot-cuont/u);
      await press('q', /╭ Triage/u);
      await press('R', /Type m1 to confirm/u);
      assert.match(await host.run('sudo etcdscope repair --yes 2>&1 || true'), /another repair runs/u);
      await confirm();
      await press('', /│ ✔ /u);
      await host.runAsRoot('kill $(cat /run/etcdscope-repair.lock)');
      await press('', /sudo etcdscope repair.*because of SIGTERM.*\$\s*$/su);
      await runRepair(host);
      await judge.waitUntilWorking(host);
    },
  ),

  onMaster(
    'inspector-salvage',
    'R salvages a damaged database, and loses no write',
    async ({ t, judge, host }) => {
      await saveAndWrite(host);
      await damageDatabase(host);
      await takeWay(logIn(t, host), down, /❯ Salvage/u);
      await judge.waitUntilWorking(host);
      assert.equal(await hasLateWrite(host), true);
    },
  ),

  onMaster(
    'inspector-backup',
    'R finds a backup in /var/backups, and restores it',
    async ({ t, judge, host }) => {
      await saveAndWrite(host);
      await damageDatabase(host);
      await takeWay(
        logIn(t, host, { columns: 120, rows: 40 }),
        down + down,
        /❯ Restore \/var\/backups\/etcd-snap\.db/u,
      );
      await judge.waitUntilWorking(host);
      assert.equal(await hasLateWrite(host), false);
    },
  ),

  onMaster('inspector-quorum', 'R continues alone after the quorum is lost', async ({ t, judge, host }) => {
    await saveAndWrite(host);
    // A voter that never starts takes the quorum of a single member.
    await host.run(`sudo etcdscope ctl member add m2 --peer-urls https://${host.address}:2390`);
    await takeWay(logIn(t, host), down, /❯ Continue alone/u);
    await judge.waitUntilWorking(host);
    assert.equal(await hasLateWrite(host), true);
  }),
];
