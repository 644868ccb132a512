/** The tasks of a guide, on hosts that were built by hand. No command has a connection flag, apart from the login. */

import assert from 'node:assert/strict';
import { eventuallySucceeds } from '../../../support/eventually.js';
import { openCommand } from '../../../support/program/terminal.js';
import { listAlarms, triage } from '../../../support/real-hosts/alarms.js';
import {
  backupDirectory,
  backupScript,
  buildEtcdctl,
  configFile,
  dataDirectory,
} from '../../../support/real-hosts/by-hand.js';
import type { Lab, RealHost } from '../../../support/real-hosts/lab.js';
import { onHostsByHand, type RepairCase } from './case.js';
import { logIn } from './inspector.js';

const password = 'secret-of-the-lab';
const passwordFile = '/root/password';

/** Runs etcdscope, and etcdctl as its judge, with or without a login. */
class Operator {
  readonly login: string;
  readonly #environment: string;

  constructor(hasLogin: boolean) {
    this.login = hasLogin ? `--user root --password-file ${passwordFile}` : '';
    this.#environment = hasLogin ? `ETCDCTL_USER=root:${password}` : '';
  }

  run(host: RealHost, args: string): Promise<string> {
    return host.run(`sudo etcdscope ${args} ${this.login} 2>&1`);
  }

  /** For the commands whose exit code reports a problem. */
  async diagnose(host: RealHost, args: string): Promise<string> {
    return (await host.ssh(`sudo etcdscope ${args} ${this.login} 2>&1`)).stdout;
  }

  listAlarms(host: RealHost): Promise<readonly string[]> {
    return listAlarms(host, `sudo ${triage.replace('--kubernetes', '--etcd-only')} ${this.login}`);
  }

  runBackupJob(host: RealHost): Promise<string> {
    return host.runAsRoot(`rm ${backupDirectory}/*; ${this.#environment} ${backupScript}`);
  }

  etcdctl(host: RealHost, args: string): Promise<string> {
    return eventuallySucceeds(args, () =>
      host.runAsRoot(`${this.#environment} ${buildEtcdctl(host)} ${args}`),
    );
  }

  /** Asserts that all hosts vote, and have only the key that the case began with. */
  async checkCluster({ hosts }: Lab): Promise<void> {
    for (const host of hosts) {
      assert.equal(await this.etcdctl(host, 'get --prefix /'), '/witness\nkept\n', host.name);
    }
    const members = await this.etcdctl(hosts[0], 'member list');
    assert.equal(members.match(/, started.*false$/gmu)?.length, hosts.length, members);
    assert.ok((await this.etcdctl(hosts[0], 'auth status')).includes(`Status: ${this.login !== ''}`));
  }
}

async function enableAuthentication({ hosts }: Lab): Promise<void> {
  await Promise.all(hosts.map((host) => host.runAsRoot(`umask 077; echo ${password} > ${passwordFile}`)));
  for (const args of [`user add root:${password}`, 'user grant-role root root', 'auth enable']) {
    await hosts[0].runAsRoot(`${buildEtcdctl(hosts[0])} ${args}`);
  }
}

/** Returns the flags of the printed `repair --join`, which must work as they are. */
function findJoinFlags(output: string): string {
  const flags = /etcdscope repair (--join .*)/u.exec(output.replaceAll('\\\n', ''))?.[1];
  assert.ok(flags !== undefined, output);
  return flags;
}

type Scene = Parameters<Parameters<typeof onHostsByHand>[2]>[0];
type Play = (scene: Scene, operator: Operator) => Promise<void>;

const inspect: Play = async ({ t, lab, first }, operator) => {
  const terminal = openCommand(...first.loginCommand(), { columns: 120, rows: 40 });
  t.after(() => terminal.kill());
  terminal.type(`sudo etcdscope ${operator.login}\r`);
  await terminal.see('3/3');
  terminal.type('1');
  await terminal.see(/╭ Keys[\s\S]*witness/u);
  terminal.type('q');
  for (const host of lab.hosts) {
    assert.deepEqual(await operator.listAlarms(host), []);
  }
  const report = await operator.diagnose(first, 'triage --all');
  assert.ok(report.includes(backupDirectory) && report.includes('http://127.0.0.1:2379'), report);
  await operator.run(first, 'snapshot save /root/saved.db');
  await operator.etcdctl(first, 'snapshot restore /root/saved.db --data-dir /root/restored');
  await first.runAsRoot('grep -q /witness /root/restored/member/snap/db');
};

const restore: Play = async ({ lab, first, second, third, repair }, operator) => {
  const isReminded = async () => (await operator.listAlarms(first)).join().includes('[members-not-rejoined]');
  await operator.runBackupJob(first);
  await operator.etcdctl(first, 'put /after-backup lost');
  // The reminder needs a run of `repair`, so its commands are not typed.
  const output = await operator.run(first, `repair --yes --from ${backupDirectory}/*.db`);
  assert.ok(await isReminded());
  await repair(second, findJoinFlags(output));
  await repair(third, findJoinFlags(await operator.diagnose(third, 'triage')));
  await operator.checkCluster(lab);
  assert.ok(!(await isReminded()));
  await operator.run(first, `member remove ${third.name} --yes`);
  assert.ok(!(await isReminded()), 'this member was removed on purpose');
};

const regainQuorum: Play = async ({ lab, first, second, third, repair }, operator) => {
  await Promise.all([second.cutPower(), third.cutPower()]);
  await eventuallySucceeds('triage reports the lost quorum', async () =>
    assert.match((await operator.listAlarms(first)).join('\n'), /\[quorum-lost\]/u),
  );
  const output = await repair(first, `--new-cluster --confirm ${first.name} ${operator.login}`);
  for (const host of [second, third]) {
    await host.up();
    await repair(host, findJoinFlags(output));
  }
  await operator.checkCluster(lab);
};

/** The inspector was open before the outage, so its client knows the three members of the earlier cluster id. */
const regainQuorumOnScreen: Play = async ({ t, first, second, third }, operator) => {
  const { press, confirm } = logIn(t, first);
  await press(`sudo etcdscope --write ${operator.login}\r`, /3\/3/u);
  await Promise.all([second.cutPower(), third.cutPower()]);
  await press('5', /R lists the ways/u);
  await press('R', /choose a way/u);
  await press('\x1b[B', /❯ Continue alone/u);
  await press('\r', /Type m1 to confirm/u);
  await confirm();
  await press('', /Repair ─ done/u);
  await press(
    '\r',
    /^[^✖\n]*1\/1[^\n]* RO .*╭ Triage(?!.*(?:quorum is lost|start the (?:other )?members))/su,
  );
  await operator.etcdctl(first, 'put /after-repair written');
  await press('1', /╭ Keys.*after-repair.*witness/su);
};

const replaceMember: Play = async ({ t, lab, first, third }, operator) => {
  await third.runAsRoot(`systemctl stop etcd; rm -r ${dataDirectory}/*`);
  const terminal = openCommand(...first.loginCommand(), { columns: 200, rows: 120 });
  t.after(() => terminal.kill());
  terminal.type(`sudo etcdscope member replace ${third.name} --yes ${operator.login}; echo "exit code $?"\r`);
  const file = /^ *# Save these lines.*systemctl start etcd/msu;
  await third.run(`sudo tee ${configFile}`, file.exec(await terminal.see(file))?.[0]);
  await third.runAsRoot('systemctl start etcd');
  assert.match(await terminal.see(/exit code \d/u), /exit code 0/u);
  await operator.checkCluster(lab);
};

const tasks = [
  ['healthy', 'the inspector, triage and a backup work', inspect],
  ['restore', 'the backup of the cron job is restored on all hosts', restore],
  ['lost-quorum', 'one host continues alone, and the others join it when they return', regainQuorum],
  [
    'inspector-quorum',
    'R continues alone, and the open inspector shows the new cluster',
    regainQuorumOnScreen,
  ],
  ['replaced-member', 'a new member starts from the printed settings', replaceMember],
] as const;

export const byHandCases: readonly RepairCase[] = [false, true].flatMap((hasLogin) =>
  tasks.map(([name, title, play]) =>
    onHostsByHand(
      `by-hand-${name}${hasLogin ? '-auth' : ''}`,
      `${title}${hasLogin ? ', with authentication' : ''}`,
      async (scene) => {
        if (hasLogin) {
          await enableAuthentication(scene.lab);
        }
        const operator = new Operator(hasLogin);
        await operator.etcdctl(scene.first, 'put /witness kept');
        await play(scene, operator);
      },
    ),
  ),
);
