import { eventuallySucceeds } from '../eventually.js';
import type { Lab, RealHost } from './lab.js';

/** The hosts have no configuration and modules of the kernel to check, and the machine may have only one core. */
const ignoredChecks = '--ignore-preflight-errors=SystemVerification,NumCPU';

type Flags = Readonly<Record<string, string>>;

/** The masters run workloads. kube-proxy would be a privileged pod, and CoreDNS needs kube-proxy. */
const describeCluster = (
  endpoint: string,
  kubernetesVersion: string,
  etcdTag: string,
  apiServerFlags: Flags,
): string => `
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {imagePullPolicy: Never, taints: []}
skipPhases: [addon]
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: ${kubernetesVersion}
controlPlaneEndpoint: ${endpoint}
etcd: {local: {imageTag: "${etcdTag}"}}
apiServer: {extraArgs: ${JSON.stringify(Object.entries(apiServerFlags).map(([name, value]) => ({ name, value })))}}
dns: {disabled: true}
proxy: {disabled: true}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: "0%", imagefs.available: "0%", nodefs.inodesFree: "0%"}
`;

export async function importImages(host: RealHost): Promise<void> {
  await eventuallySucceeds(`containerd runs on ${host.name}`, () => host.run('sudo ctr version'));
  await host.runAsRoot('for image in /images/*.tar; do ctr -n k8s.io images import "$image"; done');
}

async function initialize(host: RealHost, apiServerFlags: Flags, endpoint: string): Promise<void> {
  const version = await host.run('kubeadm version -o short');
  const etcdTag = await host.run("sudo ctr -n k8s.io images ls -q | sed -n 's,.*/etcd:,,p'");
  await host.run(
    'cat > kubeadm.yaml',
    describeCluster(endpoint, version.trim(), etcdTag.trim(), apiServerFlags),
  );
  await host.run(`sudo kubeadm init --config kubeadm.yaml --skip-token-print ${ignoredChecks}`);
}

async function join(host: RealHost, first: RealHost): Promise<void> {
  const sharedKeys = 'pki/{{ca,front-proxy-ca,etcd/ca}.{crt,key},sa.{key,pub}}';
  const archive = await first.runAsRoot(`cd /etc/kubernetes; tar -c ${sharedKeys} | base64`);
  await host.run('sudo mkdir -p /etc/kubernetes && base64 -d | sudo tar -C /etc/kubernetes -x', archive);
  const command = await first.run('sudo kubeadm token create --print-join-command');
  await host.run(`sudo ${command.trim()} --control-plane ${ignoredChecks}`);
  await first.run(`kubectl taint node ${host.name} node-role.kubernetes.io/control-plane-`);
}

export const giveKubeconfig = (host: RealHost): Promise<string> =>
  host.run('mkdir -p .kube && sudo install -o op -m 600 /etc/kubernetes/admin.conf .kube/config');

/**
 * Makes each host a master of one cluster, and gives the operator the administrator's kubeconfig.
 * @param awaitJoin gets each `kubeadm join` while it runs
 */
export async function createCluster(
  { hosts }: Lab,
  awaitJoin = (joining: Promise<void>) => joining,
  apiServerFlags: Flags = {},
  endpoint = `${hosts[0].address}:6443`,
): Promise<void> {
  const [first] = hosts;
  await Promise.all(hosts.map(importImages));
  for (const host of hosts) {
    await (host === first ? initialize(host, apiServerFlags, endpoint) : awaitJoin(join(host, first)));
    await giveKubeconfig(host);
  }
}
