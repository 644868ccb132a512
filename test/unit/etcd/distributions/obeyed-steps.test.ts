/** The printed steps move real files. After each step, etcdscope must still find the same etcd, and a way to reach it. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { after } from 'node:test';
import type { HostEtcd, Installation } from '../../../../source/etcd/distributions/installation.js';
import { listStartCommands, listStopCommands } from '../../../../source/etcd/distributions/printed-steps.js';
import type { LostQuorum } from '../../../../source/etcd/distributions/procedures/script.js';
import { distributionOf } from '../../../../source/etcd/distributions/registry.js';
import { judgeSameCluster } from '../../../../source/triage/rules/data-directories/same-cluster.js';
import { createAuthority } from '../../../support/etcd/certificates.js';
import { createKopsHost, kopsSuffix } from '../../../support/hosts/kops-host.js';
import { search, tree } from '../../../support/hosts/searching.js';
import { printNewHost, printProcedure, printScript } from '../../../support/printed-plans.js';
import { clusterOf, hostOf, withStatus } from '../../../support/triage/cluster-evidence.js';
import { test } from '../../../support/untimed-test.js';

const authority = await createAuthority();
after(authority.remove);
const pair = await authority.issue({ commonName: 'etcd', hosts: ['127.0.0.1'] });

const credentials = (ca: string, client: string, [cert, key] = ['.crt', '.key']) => ({
  [ca]: authority.certificate,
  [client + cert]: pair.certificate,
  [client + key]: pair.key,
});

const manifests = '/etc/kubernetes/manifests';
const command = 'etcd --name=m1 --data-dir=/var/lib/etcd --listen-client-urls=http://127.0.0.1:2379';
const pod = `apiVersion: v1
kind: Pod
metadata: {name: etcd, namespace: kube-system}
spec:
  containers:
  - {name: etcd, image: etcd, command: ${JSON.stringify(command.split(' '))}}`;

function listRancherFiles(kind: string) {
  const server = `/var/lib/rancher/${kind}/server`;
  return {
    ...credentials(`${server}/tls/etcd/server-ca.crt`, `${server}/tls/etcd/client`),
    [`/etc/rancher/${kind}/config.yaml`]: 'server: https://m2',
    [`${server}/db/etcd/name`]: 'm1',
    [`${server}/db/etcd/config`]: `listen-client-urls: https://127.0.0.1:2379
data-dir: ${server}/db/etcd
client-transport-security: {trusted-ca-file: ${server}/tls/etcd/server-ca.crt}`,
  };
}

const files: Record<Exclude<Installation['kind'], 'container' | 'stateful-set'>, Record<string, string>> = {
  k3s: listRancherFiles('k3s'),
  rke2: listRancherFiles('rke2'),
  k0s: {
    ...credentials('/var/lib/k0s/pki/etcd/ca.crt', '/var/lib/k0s/pki/apiserver-etcd-client'),
    '/etc/k0s/join-token.new': 'token',
  },
  kops: credentials(
    '/srv/kubernetes/kube-apiserver/etcd-ca.crt',
    '/srv/kubernetes/kube-apiserver/etcd-client',
  ),
  openshift: {
    [`${manifests}/etcd-pod.yaml`]: pod,
    '/etc/kubernetes/static-pod-resources/etcd-pod-1/etcd-pod.yaml': pod,
    '/home/core/.profile': '',
  },
  rke1: credentials('/etc/kubernetes/ssl/kube-ca.pem', '/etc/kubernetes/ssl/kube-etcd-1', [
    '.pem',
    '-key.pem',
  ]),
  talos: credentials('/system/secrets/etcd/ca.crt', '/system/secrets/etcd/admin'),
  kubeadm: { [`${manifests}/etcd.yaml`]: pod },
  'static-pod': { [`${manifests}/etcd.manifest`]: pod },
  service: { '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/${command}` },
};

/** Only the programs for files are real. A controller of k0s gets its certificates when systemd starts it. */
const standIns = `for name in mv cp rm mkdir mktemp install grep find dirname; do eval "$name() { PATH='$PATH' command $name \\"\\$@\\"; }"; done
PATH=/nonexistent
command_not_found_handle() { :; }
type() { :; }
test() { [ "$1" = -x ] || [ "$@" ]; }
ip() { echo " m1${kopsSuffix}/24"; }
etcdscope() { [ "$2" != save ] || echo data > "$3"; }
sudo() { case $2 in *disable-etcd.sh) rm -f .${manifests}/etcd-pod.yaml;; esac; }
systemctl() { [ "$*" != 'start k0scontroller' ] || cp -r var/lib/k0s/pki.before-*/pki var/lib/k0s; }`;

const member = (name: string) => ({ name, peerUrls: [`https://${name}${kopsSuffix}:2380`], clientUrls: [] });
const [own, other] = [member('m1'), member('m2')];

const listSteps = (etcd: HostEtcd, lost: Partial<LostQuorum>) =>
  (printProcedure(etcd, { survivor: own, isSurvivorHere: true, others: [other], ...lost })?.steps ?? [])
    .filter(({ text }) => !text.startsWith('On the host of m2'))
    .map(({ lines }) => lines);

const seenBefore = { clusterId: 1n, revision: 9e9, seenAtMs: 0, olderData: [] };

const procedures: Record<string, (etcd: HostEtcd) => readonly (readonly string[])[]> = {
  survivor: (etcd) => listSteps(etcd, {}),
  'other member': (etcd) => listSteps(etcd, { survivor: other, isSurvivorHere: false, others: [own] }),
  wipe(etcd) {
    const [finding] = judgeSameCluster(
      clusterOf([withStatus(1, { revision: 5 })], { host: hostOf(etcd), seenBefore }),
    );
    return [printScript(finding?.commands), ...listSteps(etcd, { source: '/old', hasQuorum: true })];
  },
  join: (etcd) =>
    distributionOf(etcd.installation).isManaged
      ? [printNewHost(etcd, { member: own, cluster: [], otherHost: 'm2', version: undefined })]
      : [],
  restart: (etcd) =>
    [listStopCommands(etcd), listStartCommands(etcd, 'stopped')].map((each) => printScript(each)),
};

for (const [kind, ofHost] of Object.entries(files)) {
  test(`${kind}: no step hides etcd from the next step`, async (t) => {
    for (const [name, list] of Object.entries(procedures)) {
      const host = await (kind === 'kops'
        ? createKopsHost(t, { endpoint: 'https://127.0.0.1:4001', names: ['m1'] })
        : tree(t));
      await host.write({ ...ofHost, '/root/.profile': '' });
      const { etcd = assert.fail('no member'), found = assert.fail('no connection') } = await search(host);
      await host.write({ [`${etcd.dataDirectory}/member/snap/db`]: 'data' });
      const hasApiServer: boolean[] = [];
      for (const lines of list(etcd)) {
        const script = lines.join('\n').replaceAll(/(?<=[ '"=])\/(?!dev\/)/gu, './');
        spawnSync('bash', ['-c', `${standIns}\n${script}`], { cwd: host.root });
        const now = await search(host);
        assert.deepEqual(
          [now.etcd?.installation.kind, now.found?.endpoints, now.found?.settings],
          [kind, found.endpoints, found.settings],
          `${name}, after:\n${script}`,
        );
        hasApiServer.push(existsSync(`${host.root}${manifests}/kube-apiserver.manifest`));
      }
      if (kind === 'kops' && name === 'wipe') {
        assert.deepEqual([hasApiServer[0], hasApiServer.at(-1)], [false, true]);
      }
    }
  });
}
