/** On a real kubeadm worker, triage names the usual faults on one screen, and repair starts a stopped service. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventuallySucceeds } from '../../support/eventually.js';
import { createCluster, importImages, joinWorker } from '../../support/real-hosts/kubeadm.js';
import { hostTimeoutScale } from '../../support/real-hosts/lab.js';
import { startHosts } from '../../support/real-hosts/repair.js';

const showTriage = `script -qec 'stty cols 80 rows 24; sudo NO_COLOR=1 TERM=xterm etcdscope triage' /dev/null </dev/null`;
const pair = '/var/lib/kubelet/pki/kubelet-client-current.pem';

test('triage and repair on a real kubeadm worker', async (t) => {
  const lab = await startHosts(t, 2);
  const [master, worker] = lab?.hosts ?? [];
  if (master === undefined || worker === undefined) {
    return;
  }
  await Promise.all([createCluster({ hosts: [master] }), importImages(worker)]);
  await joinWorker(worker, master);
  const see = (headline: RegExp) =>
    eventuallySucceeds(
      `triage begins with ${headline}`,
      async () => {
        const { code, stdout } = await worker.ssh(showTriage);
        const lines = stdout.trimEnd().split(/\r?\n/u);
        assert.match(lines[0] ?? '', headline, stdout);
        assert.ok(lines.length <= 22 && lines.every((line) => line.length <= 80), stdout);
        assert.equal(code, { '✖': 2, '▲': 1 }[/[✖▲]/u.exec(lines[0] ?? '')?.[0] ?? ''] ?? 3);
      },
      hostTimeoutScale,
    );
  const seeSound = () => see(/this worker passes its own checks/u);

  await t.test('a sound worker', async () => {
    await seeSound();
    const { code, stderr } = await worker.ssh('sudo etcdscope status');
    assert.equal(code, 1);
    assert.match(stderr, /^.*is a worker.*\n.*10\.77\.0\.11:6443.*\n$/u);
  });

  await t.test('a stopped kubelet', async () => {
    await worker.runAsRoot('systemctl stop kubelet');
    await see(/the kubelet is down/u);
    assert.equal((await worker.ssh('sudo etcdscope kube triage')).code, 2);
    await worker.run('sudo etcdscope repair --yes');
    await worker.runAsRoot(
      'systemctl is-active kubelet; grep "systemctl start kubelet" ~/.local/state/etcdscope/audit.log',
    );
  });

  await t.test('swap', async () => {
    // The kernel is shared, so /proc/swaps is a stand-in.
    await worker.runAsRoot(String.raw`printf 'Filename\tType\tSize\tUsed\tPriority\n/swap.img\tfile\t2097148\t0\t-2\n' > /run/swaps
      systemctl stop kubelet; mount --bind /run/swaps /proc/swaps; systemctl start kubelet`);
    await see(/swap is on/u);
    assert.match((await worker.ssh('sudo etcdscope repair --yes')).stderr, /nothing was done/u);
    await worker.runAsRoot('umount /proc/swaps; systemctl restart kubelet');
  });

  await t.test('no network configuration', async () => {
    await worker.runAsRoot('mv /etc/cni/net.d/10-lab.conflist /root/');
    await see(/\/etc\/cni\/net\.d/u);
    // containerd 1.6 reloads the directory after a write, but not for a file that is moved into it.
    await worker.runAsRoot('cp /root/10-lab.conflist /etc/cni/net.d/');
  });

  await t.test('a new hostname', async () => {
    // sudo prints a warning for a hostname that it cannot resolve.
    await worker.runAsRoot('echo 127.0.1.1 renamed >> /etc/hosts');
    await worker.runAsRoot('hostname renamed; systemctl restart kubelet');
    await see(/hostname was changed from m2 to renamed/u);
    await worker.runAsRoot('hostname m2; systemctl restart kubelet');
    await seeSound();
  });

  await t.test('the master names a worker whose kubelet port is closed', async () => {
    const rule = 'INPUT -i eth0 -p tcp --dport 10250 -j REJECT --reject-with icmp-host-prohibited';
    await worker.runAsRoot(`iptables -I ${rule}`);
    await eventuallySucceeds(
      'triage on the master reports the kubelet of m2',
      async () => {
        const { stdout } = await master.ssh('sudo etcdscope kube triage -w json');
        const { findings } = JSON.parse(stdout) as { findings: { code: string; subject: string }[] };
        const found = findings.find(({ code }) => code === 'api-server-cannot-reach-kubelet');
        assert.equal(found?.subject, 'm2', stdout);
      },
      hostTimeoutScale,
    );
    await worker.runAsRoot(`iptables -D ${rule}`);
  });

  await t.test('an expired certificate, which the printed commands replace', async () => {
    const expired = await master.runAsRoot(`cd /etc/kubernetes/pki
      openssl req -new -newkey rsa:2048 -nodes -keyout /run/k.key -subj /O=system:nodes/CN=system:node:m2 |
        openssl x509 -req -CA ca.crt -CAkey ca.key -days 0; cat /run/k.key`);
    await worker.run(
      `sudo systemctl stop kubelet && sudo tee ${pair} && sudo systemctl start kubelet`,
      expired,
    );
    await see(/kubelet is down: its client certificate has expired/u);
    const { findings } = JSON.parse((await worker.ssh('sudo etcdscope triage -w json')).stdout) as {
      findings: { code: string; next: string; commands: string[] }[];
    };
    const { next, commands } =
      findings.find(({ code }) => code === 'kube-certificate-expired') ?? assert.fail();
    const created = '/etc/kubernetes/kubelet.conf.new';
    await master.run(/sudo sh -c '[^']+'/u.exec(next)?.[0] ?? assert.fail(next));
    await worker.run(`sudo tee ${created}`, await master.run(`sudo cat ${created}`));
    for (const command of commands) {
      await eventuallySucceeds(command, () => worker.run(command), hostTimeoutScale);
    }
    await seeSound();
  });
});
