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

interface ClusterOptions {
  /** Empty for the tag that kubeadm chooses. */
  readonly etcdTag: string;
  readonly apiServerFlags?: Flags;
  readonly endpoint?: string;
  /** Gets each `kubeadm join` while it runs. */
  readonly awaitJoin?: (joining: Promise<void>) => Promise<void>;
}

async function initialize(
  host: RealHost,
  { etcdTag, apiServerFlags = {}, endpoint = `${host.address}:6443` }: ClusterOptions,
): Promise<void> {
  const version = await host.run('kubeadm version -o short');
  await host.run('cat > kubeadm.yaml', describeCluster(endpoint, version.trim(), etcdTag, apiServerFlags));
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

/** Joins a host that has its images as a worker. */
export async function joinWorker(host: RealHost, master: RealHost): Promise<void> {
  const command = await master.run('sudo kubeadm token create --print-join-command');
  await host.run(`sudo ${command.trim()} ${ignoredChecks}`);
}

export const giveKubeconfig = (host: RealHost): Promise<string> =>
  host.run('mkdir -p .kube && sudo install -o op -m 600 /etc/kubernetes/admin.conf .kube/config');

/** Like `createCluster`, for hosts that have their images. */
export async function formCluster({ hosts }: Pick<Lab, 'hosts'>, options: ClusterOptions): Promise<void> {
  const [first] = hosts;
  const { awaitJoin = (joining) => joining } = options;
  for (const host of hosts) {
    await (host === first ? initialize(host, options) : awaitJoin(join(host, first)));
    await giveKubeconfig(host);
  }
}

/**
 * Makes each host a master of one cluster, and gives the operator the administrator's kubeconfig.
 * @param awaitJoin gets each `kubeadm join` while it runs
 */
export async function createCluster(
  lab: Pick<Lab, 'hosts'>,
  awaitJoin = (joining: Promise<void>) => joining,
  apiServerFlags: Flags = {},
  endpoint = `${lab.hosts[0].address}:6443`,
): Promise<void> {
  await Promise.all(lab.hosts.map(importImages));
  const etcdTag = await lab.hosts[0].run("sudo ctr -n k8s.io images ls -q | sed -n 's,.*/etcd:,,p'");
  await formCluster(lab, { etcdTag: etcdTag.trim(), apiServerFlags, endpoint, awaitJoin });
}
