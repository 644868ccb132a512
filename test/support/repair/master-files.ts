/** The manifests, certificates and kubeconfigs of a kubeadm master at 10.0.0.1, as texts by path. */

import { type CertificateAuthority, createAuthority } from '../etcd/certificates.js';
import { dayMs } from '../triage/cluster-evidence.js';
import { manifests } from './diagnoses.js';

export const pki = '/etc/kubernetes/pki';

/** @param mounted a path that the pod has at the same place as the host */
export const formatPod = (name: string, command: readonly string[], mounted = pki): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'kube-system', labels: { component: name, tier: 'control-plane' } },
    spec: {
      hostNetwork: true,
      containers: [
        {
          name,
          command,
          volumeMounts: [mounted, '/var/lib/etcd'].map((mountPath, index) => ({
            name: `v${index}`,
            mountPath,
          })),
        },
      ],
      volumes: [mounted, '/var/lib/etcd'].map((path, index) => ({ name: `v${index}`, hostPath: { path } })),
    },
  });

const commonNames = {
  'etcd/server': 'm1',
  'etcd/peer': 'm1',
  'etcd/healthcheck-client': 'kube-etcd-healthcheck-client',
  'apiserver-etcd-client': 'kube-apiserver-etcd-client',
  apiserver: 'kube-apiserver',
  admin: 'kubernetes-admin',
  kubelet: 'system:node:node1',
};

type Name = keyof typeof commonNames;
type Files = Readonly<Record<string, string>>;

const pods: Files = {
  '/var/lib/kubelet/kubeadm-flags.env': '',
  [`${manifests}/etcd.yaml`]: formatPod('etcd', [
    'etcd',
    '--name=m1',
    '--data-dir=/var/lib/etcd',
    '--initial-advertise-peer-urls=https://10.1.0.1:2380',
    `--cert-file=${pki}/etcd/server.crt`,
    `--key-file=${pki}/etcd/server.key`,
    `--peer-cert-file=${pki}/etcd/peer.crt`,
    `--peer-key-file=${pki}/etcd/peer.key`,
    `--trusted-ca-file=${pki}/etcd/ca.crt`,
  ]),
  [`${manifests}/kube-apiserver.yaml`]: formatPod('kube-apiserver', [
    'kube-apiserver',
    '--advertise-address=10.0.0.1',
    '--service-account-issuer=https://kubernetes.default.svc.example.local',
    `--client-ca-file=${pki}/ca.crt`,
    `--tls-cert-file=${pki}/apiserver.crt`,
    `--etcd-cafile=${pki}/etcd/ca.crt`,
    `--etcd-certfile=${pki}/apiserver-etcd-client.crt`,
    `--etcd-keyfile=${pki}/apiserver-etcd-client.key`,
  ]),
};

const encode = (text: string): string => Buffer.from(text).toString('base64');

async function issueFiles() {
  const [ofCluster, ofEtcd, other] = await Promise.all([
    createAuthority('kubernetes'),
    createAuthority('etcd-ca'),
    createAuthority('other'),
  ]);
  const nowMs = Date.now();
  const issue = async (
    name: Name,
    daysLeft: number,
    days = 400,
    signer?: CertificateAuthority,
  ): Promise<Files> => {
    const { certificate, key } = await (signer ?? (name.includes('etcd') ? ofEtcd : ofCluster)).issue({
      commonName: commonNames[name],
      hosts: { apiserver: ['10.0.0.1', 'api.example'], 'etcd/peer': ['10.0.0.1'] }[name as string] ?? [],
      validFrom: new Date(nowMs + (daysLeft - days) * dayMs),
      validTo: new Date(nowMs + daysLeft * dayMs),
    });
    const kubeconfig = `clusters:
- {name: c, cluster: {server: "https://10.0.0.1:6443", certificate-authority-data: ${encode(ofCluster.certificate)}}}
contexts:
- {name: x, context: {cluster: c, user: u}}
current-context: x
users:
- {name: u, user: {client-certificate-data: "${encode(certificate)}", client-key-data: "${encode(key)}"}}
`;
    return name === 'admin' || name === 'kubelet'
      ? { [`/etc/kubernetes/${name}.conf`]: kubeconfig }
      : { [`${pki}/${name}.crt`]: certificate, [`${pki}/${name}.key`]: key };
  };
  const names = Object.keys(commonNames) as Name[];
  const issueAll = async (daysLeft: number, signer?: CertificateAuthority) => {
    const all = await Promise.all(names.map((name) => issue(name, daysLeft, 400, signer)));
    return (...chosen: readonly Name[]): Files =>
      Object.assign({}, ...chosen.map((name) => all[names.indexOf(name)]));
  };
  const [current, expire, foreign, expiring, shortLived] = await Promise.all([
    issueAll(300),
    issueAll(-1),
    issueAll(300, other),
    issue('apiserver', 2, 30),
    issue('apiserver', 2, 3),
  ]);
  await Promise.all([ofCluster, ofEtcd, other].map((each) => each.remove()));
  const valid: Files = {
    ...pods,
    ...current(...names),
    [`${pki}/ca.crt`]: ofCluster.certificate,
    [`${pki}/ca.key`]: ofCluster.key,
    [`${pki}/etcd/ca.crt`]: ofEtcd.certificate,
    [`${pki}/etcd/ca.key`]: ofEtcd.key,
  };
  return { valid, expire, foreign, expiring, shortLived };
}

/**
 * All tests of a process share these files. `expire` and `foreign` return the files that replace the valid files of
 * the given names. `expiring` is a certificate of the API server that has two of 30 days left, and `shortLived` has
 * two of three.
 */
export const { valid, expire, foreign, expiring, shortLived } = await issueFiles();
