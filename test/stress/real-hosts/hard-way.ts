/** Triage and `repair` on a master whose control plane runs as real systemd units. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventuallySucceeds } from '../../support/eventually.js';
import { triage } from '../../support/real-hosts/alarms.js';
import {
  apiServerUnit,
  controlPlane,
  encryptionFile,
  installHardWay,
  waitUntilWorking,
} from '../../support/real-hosts/hard-way.js';
import { hostTimeoutScale, type RealHost } from '../../support/real-hosts/lab.js';
import { assertNothingDone, runRepair, startHosts } from '../../support/real-hosts/repair.js';

/** Waits for this headline. The output must name nothing that the host lacks, and must not send root to root. */
const awaitHeadline = (host: RealHost, headline: RegExp): Promise<string> =>
  eventuallySucceeds(
    `the headline is ${headline}`,
    async () => {
      const { stdout } = await host.ssh(`sudo ${triage.replace(' -o json', '')}`);
      assert.match(stdout.split('\n')[0] ?? '', headline, stdout);
      return stdout;
    },
    hostTimeoutScale,
  ).then((output) => {
    assert.doesNotMatch(output, /\/var\/log\/pods|manifest|kubelet|as root|with sudo|none runs/iu);
    return output;
  });

/** Types the printed commands of systemctl that change something. */
const typeCommands = (host: RealHost, output: string): Promise<string> =>
  host.run(
    output.match(/sudo systemctl (?:daemon-reload|restart .*)/gu)?.join(' && ') ?? assert.fail(output),
  );

const readPids = async (host: RealHost): Promise<readonly string[]> =>
  (await host.run(`systemctl show --value -p MainPID ${controlPlane.join(' ')}`)).match(/\d+/gu) ?? [];

async function assertRestarted(host: RealHost, before: readonly string[]): Promise<void> {
  const pids = await readPids(host);
  assert.deepEqual(
    pids.map((pid) => pid !== '0' && !before.includes(pid)),
    [true, true, true],
  );
}

test('a control plane of systemd units', async (t) => {
  const [host] = (await startHosts(t, 1))?.hosts ?? [];
  if (host === undefined) {
    return;
  }
  await installHardWay(host);

  await t.test('it is healthy', async () => {
    assert.match(await awaitHeadline(host, /control plane are healthy/u), /API server ✔ +controllers ✔/u);
  });

  await t.test('repair starts a stopped API server', async () => {
    await host.run('sudo systemctl stop kube-apiserver');
    const output = await awaitHeadline(host, /kubectl is down.*\[api-server-unhealthy\]/u);
    assert.match(output, /kube-apiserver\.service.*stopped on request/u);
    await runRepair(host);
    await host.run('kubectl get --raw /readyz');
    await waitUntilWorking(host);
  });

  await t.test('repair starts a stopped scheduler, and nothing else', async () => {
    await host.run('sudo systemctl stop kube-scheduler');
    const [apiServer] = await readPids(host);
    assert.match(await awaitHeadline(host, /\[scheduler-down\]/u), /kube-scheduler\.service/u);
    await runRepair(host);
    assert.equal((await readPids(host))[0], apiServer);
    await waitUntilWorking(host);
  });

  await t.test('an API server that crashes on an empty encryption key gets that cause', async () => {
    await host.runAsRoot(`sed -i.good 's/secret: .*/secret:/' ${encryptionFile}
      systemctl kill --signal=KILL kube-apiserver`);
    const output = await awaitHeadline(host, /\[api-server-bad-encryption-config\]/u);
    assert.match(output, /secret is a mandatory field/u);
    await assertNothingDone(host);
    await host.runAsRoot(`mv ${encryptionFile}.good ${encryptionFile}`);
    await waitUntilWorking(host);
  });

  await t.test('after a wrong flag, the printed commands load the corrected unit', async () => {
    await host.runAsRoot(`sed -i.good 's/--v=2/& --insecure-port=0/; /^Restart=/d' ${apiServerUnit}
      systemctl daemon-reload; systemctl restart kube-apiserver`);
    const output = await awaitHeadline(host, /\[api-server-bad-flag\]/u);
    assert.match(output, /unknown flag: --insecure-port/u);
    await assertNothingDone(host);
    await host.runAsRoot(`mv ${apiServerUnit}.good ${apiServerUnit}`);
    await typeCommands(host, output);
    await waitUntilWorking(host);
  });

  await t.test('a program for another CPU is blamed, and not the unit that names it', async () => {
    const program = '/usr/local/bin/kube-apiserver';
    // Byte 18 of an ELF header is the machine, and 0xb7 is AArch64.
    await host.runAsRoot(`mv ${program} /srv/good && cp /srv/good ${program}
      printf '\\267' | dd of=${program} bs=1 seek=18 conv=notrunc status=none
      systemctl kill --signal=KILL kube-apiserver; systemctl restart kube-apiserver || true`);
    assert.match(await awaitHeadline(host, /since \S*kube-apiserver was changed/u), /Exec format error/u);
    await host.runAsRoot(`mv /srv/good ${program}
      systemctl reset-failed kube-apiserver; systemctl restart kube-apiserver`);
    await waitUntilWorking(host);
  });

  await t.test('a restore restarts all three programs', async () => {
    await host.run('sudo etcdscope snapshot save /root/backup.db && kubectl create configmap later');
    const before = await readPids(host);
    await runRepair(host, '--from /root/backup.db');
    await assertRestarted(host, before);
    assert.equal(await host.run('kubectl get configmap later --ignore-not-found'), '');
    await host.run('kubectl get secret login');
    await waitUntilWorking(host);
  });

  await t.test('the commands that rescue prints restart the control plane too', async () => {
    await host.run('sudo etcdscope snapshot save /root/second.db && kubectl create configmap later');
    const before = await readPids(host);
    const output = await host.run('sudo systemctl stop etcd && sudo etcdscope rescue /root/second.db --yes');
    await host.run(/^# 1\. .*/msu.exec(output)?.[0] ?? assert.fail(output));
    await waitUntilWorking(host);
    await assertRestarted(host, before);
    assert.equal(await host.run('kubectl get configmap later --ignore-not-found'), '');
  });

  await t.test('an API server that requires etcd stops with it, and one repair starts both', async () => {
    await host.runAsRoot(`printf '[Unit]\\nRequires=etcd.service\\nAfter=etcd.service\\n' >> ${apiServerUnit}
      systemctl daemon-reload; systemctl stop etcd; ! systemctl is-active kube-apiserver`);
    await runRepair(host);
    await host.run('kubectl get --raw /readyz');
    await waitUntilWorking(host);
  });
});
