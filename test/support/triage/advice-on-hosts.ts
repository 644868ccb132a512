import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { createAuthority, loopbackHosts } from '../etcd/certificates.js';
import { startEtcd } from '../etcd/start-etcd.js';
import { createHostTree } from '../hosts/host-tree.js';
import { triageOnHost } from './run-triage.js';

/** A kind of master, with the words that its operator can type. */
interface Host {
  readonly name: string;
  /** The directory with the certificates: `ca.crt`, `server.crt` and the pair `client`. */
  readonly pki: string;
  readonly names: { readonly ca: string; readonly server: string; readonly client: string };
  /** The file that describes etcd. */
  readonly file: string;
  readonly text: (url: string, pki: string) => string;
  readonly status: RegExp;
  readonly renewal: RegExp;
}

const rancherNames = { ca: 'server-ca', server: 'server-client', client: 'client' };

const rancherText = (url: string, pki: string): string => `client-transport-security:
  cert-file: ${pki}/server-client.crt
  client-cert-auth: true
  key-file: ${pki}/server-client.key
  trusted-ca-file: ${pki}/server-ca.crt
listen-client-urls: ${url}
`;

const hosts: readonly Host[] = [
  {
    name: 'k3s',
    pki: '/var/lib/rancher/k3s/server/tls/etcd',
    names: rancherNames,
    file: '/var/lib/rancher/k3s/server/db/etcd/config',
    text: rancherText,
    status: /systemctl status k3s; .*journalctl -u k3s /u,
    renewal: /k3s certificate rotate/u,
  },
  {
    name: 'RKE2',
    pki: '/var/lib/rancher/rke2/server/tls/etcd',
    names: rancherNames,
    file: '/var/lib/rancher/rke2/server/db/etcd/config',
    text: rancherText,
    status: /\/var\/lib\/rancher\/rke2\/bin\/crictl .*ps -a/u,
    renewal: /rke2 certificate rotate/u,
  },
  {
    name: 'OpenShift',
    pki: '/etc/kubernetes/static-pod-resources/etcd-certs',
    names: { ca: 'ca', server: 'etcd-serving-m1', client: 'etcd-peer-m1' },
    file: '/etc/kubernetes/manifests/etcd-pod.yaml',
    text: (url, pki) => `spec:
  containers:
  - name: etcd
    command:
    - /bin/sh
    - -c
    - |
      exec etcd --listen-client-urls=${url} --client-cert-auth=true \\
        --cert-file=${pki}/etcd-serving-m1.crt --key-file=${pki}/etcd-serving-m1.key --trusted-ca-file=${pki}/ca.crt
    env:
    - {name: ETCDCTL_CERT, value: ${pki}/etcd-peer-m1.crt}
    - {name: ETCDCTL_KEY, value: ${pki}/etcd-peer-m1.key}
`,
    status: /crictl ps -a .*\/var\/log\/pods\/openshift-etcd_etcd-/u,
    renewal: /OpenShift renews it by itself/u,
  },
];

const dayMs = 86_400_000;

/**
 * One member is down, and the client certificate expires soon. On each kind of host, triage needs no flags
 * and names the commands that exist there.
 */
export async function adviseOnHosts(t: TestContext): Promise<void> {
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'server', hosts: loopbackHosts });
  const client = await authority.issue({ commonName: 'client', validTo: new Date(Date.now() + 5 * dayMs) });
  const tls = { server, client, authorityFile: authority.certificateFile, requireClient: true };
  const etcd = await startEtcd({ version: '3.6', members: 3, tls });
  t.after(etcd.stop);
  await etcd.kill(2);
  for (const { name, pki, names, file, text, status, renewal } of hosts) {
    const host = await createHostTree();
    t.after(host.remove);
    await host.write({
      [file]: text(etcd.endpoints[0] ?? '', pki),
      [`${pki}/${names.ca}.crt`]: authority.certificate,
    });
    await host.writePair(`${pki}/${names.server}`, server);
    await host.writePair(`${pki}/${names.client}`, client);
    const { findings } = await triageOnHost(host.root, ['--etcd-only']);
    const nextOf = (rule: string) => findings.find((finding) => finding.rule === rule)?.next ?? '';
    assert.match(nextOf('member-answers'), status, name);
    assert.match(nextOf('certificate-files'), renewal, name);
    const all = findings.map(({ next }) => next).join('\n');
    assert.doesNotMatch(all, /systemctl (?:status|restart) etcd|kubeadm certs/u, name);
  }
}
