/** A user who is not root types what `sudo etcdscope` prints. */

import assert from 'node:assert/strict';
import { eventually, eventuallySucceeds } from '../../../support/eventually.js';
import { hostTimeoutScale, type RealHost } from '../../../support/real-hosts/lab.js';
import { reboot } from '../../../support/real-hosts/repair.js';
import { onMaster, type RepairCase } from './case.js';

interface Finding {
  readonly code: string;
  readonly next: string;
  readonly commands: readonly string[];
}

function waitForFinding(host: RealHost, code: string): Promise<Finding> {
  const attempt = async () => {
    const { stdout } = await host.ssh('sudo etcdscope triage --kubernetes -w json');
    const finding = (JSON.parse(stdout) as { findings: Finding[] }).findings.find(
      (each) => each.code === code,
    );
    assert.ok(finding, stdout);
    return finding;
  };
  return eventuallySucceeds(`triage reports ${code}`, attempt, hostTimeoutScale);
}

/** Types lines into the user's shell, and rejects at the first line that fails. */
const type = (host: RealHost, lines: readonly string[]): Promise<string> =>
  host.run(['set -e', ...lines].join('\n'));

/** The kubelet starts etcd much later while an API server hangs, which is not the subject here. */
const endApiServer = (host: RealHost) => host.ssh('sudo pkill -KILL -x kube-apiserver');

export const sudoCases: readonly RepairCase[] = [
  onMaster(
    'typed-undelete',
    'kubectl applies the file of undelete --save, wherever it is',
    async ({ host }) => {
      for (const [name, file] of [
        ['own', 'own.yaml'],
        ['closed', '/root/closed.yaml'],
      ]) {
        await host.run(
          `kubectl create configmap ${name} --from-literal a=b && kubectl delete configmap ${name}`,
        );
        const { stderr } = await host.ssh(
          `sudo etcdscope undelete /registry/configmaps/default/${name} --save ${file}`,
        );
        await type(host, [/create them again with: (.*)/u.exec(stderr)?.[1] ?? assert.fail(stderr)]);
        assert.equal(await host.run(`kubectl get configmap ${name} -o 'jsonpath={.data.a}'`), 'b');
      }
      assert.equal(await host.run('sudo stat -c %U:%a own.yaml /root/closed.yaml'), 'op:600\nroot:600\n');
    },
  ),

  onMaster(
    'typed-kubelet-start',
    'a stopped kubelet starts, and a root shell gets no sudo',
    async ({ host }) => {
      await host.run('sudo systemctl stop kubelet');
      const { commands } = await waitForFinding(host, 'host-kubelet-down');
      const { stdout } = await host.ssh('sudo -i', 'etcdscope triage --kubernetes --all\n');
      assert.match(stdout, /^ +systemctl start kubelet$/mu);
      await type(host, commands);
      await host.run('systemctl is-active kubelet');
    },
  ),

  onMaster(
    'typed-manifest-return',
    'the status and the log of etcd are shown, and a parked manifest returns',
    async ({ judge, host }) => {
      await host.run('sudo mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.stopped');
      await eventually(
        'etcd has ended',
        async () => (await host.ssh('pidof etcd')).code === 1,
        hostTimeoutScale,
      );
      await endApiServer(host);
      const { stderr } = await host.ssh('sudo etcdscope status');
      const [, status = '', log = ''] = /see why: (.*); its log: (.*)/u.exec(stderr) ?? assert.fail(stderr);
      assert.equal((await host.ssh(status)).stdout, '');

      const { stdout } = await host.ssh('sudo etcdscope triage -w json');
      const [first] = (JSON.parse(stdout) as { findings: Finding[] }).findings;
      await type(host, first?.commands ?? []);
      await judge.waitUntilWorking(host);
      assert.match(await type(host, [status]), /^\d+ etcd\n$/u);
      assert.match(await type(host, [log]), /"caller":/u);
    },
  ),

  onMaster(
    'typed-rescue',
    'the choice that recover prints rescues a damaged WAL',
    async ({ judge, host }) => {
      await host.run('kubectl create configmap damaged --from-literal text=marker-in-the-wal');
      await host.run('kubectl create configmap later');
      await host.runAsRoot(`
      wal=$(echo /var/lib/etcd/member/wal/*.wal)
      offset=$(grep --text --byte-offset --only-matching --max-count 1 marker-in-the-wal "$wal" | cut -d: -f1)
      printf M | dd of="$wal" bs=1 seek="$offset" conv=notrunc`);
      await reboot(host);
      await waitForFinding(host, 'damaged-wal');

      const { stdout } = await host.ssh('sudo etcdscope recover');
      // The connection has no terminal on which to confirm.
      await type(host, [`${/^# (sudo .* --new-cluster)$/mu.exec(stdout)?.[1] ?? assert.fail(stdout)} --yes`]);
      await judge.waitUntilWorking(host);
      await host.run('kubectl get configmap witness');
    },
  ),
];
