/**
 * One master in the layout of Kubernetes The Hard Way: etcd and each program of the control plane are systemd units,
 * Secrets are encrypted, and no kubelet runs.
 */

import { eventuallySucceeds } from '../eventually.js';
import { hostTimeoutScale, type RealHost } from './lab.js';

const home = '/var/lib/kubernetes';
export const encryptionFile = `${home}/encryption-config.yaml`;
export const apiServerUnit = '/etc/systemd/system/kube-apiserver.service';
export const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

const describeUnits = ({ name }: RealHost) => ({
  etcd: [
    `--name ${name}`,
    '--initial-advertise-peer-urls http://127.0.0.1:2380',
    '--listen-peer-urls http://127.0.0.1:2380',
    '--listen-client-urls http://127.0.0.1:2379',
    '--advertise-client-urls http://127.0.0.1:2379',
    `--initial-cluster ${name}=http://127.0.0.1:2380`,
    '--data-dir=/var/lib/etcd',
  ],
  'kube-apiserver': [
    '--authorization-mode=Node,RBAC',
    '--bind-address=0.0.0.0',
    `--client-ca-file=${home}/ca.crt`,
    '--etcd-servers=http://127.0.0.1:2379',
    `--encryption-provider-config=${encryptionFile}`,
    `--service-account-key-file=${home}/service-accounts.crt`,
    `--service-account-signing-key-file=${home}/service-accounts.key`,
    '--service-account-issuer=https://kubernetes.default.svc',
    '--service-cluster-ip-range=10.32.0.0/24',
    `--tls-cert-file=${home}/server.crt`,
    `--tls-private-key-file=${home}/server.key`,
    '--v=2',
  ],
  'kube-controller-manager': [
    `--kubeconfig=${home}/kube-controller-manager.kubeconfig`,
    `--root-ca-file=${home}/ca.crt`,
    `--service-account-private-key-file=${home}/service-accounts.key`,
    '--use-service-account-credentials=true',
    '--v=2',
  ],
  'kube-scheduler': [`--config=${home}/kube-scheduler.yaml`, '--v=2'],
});

const formatUnit = (program: string, flags: readonly string[]): string => `[Service]
Type=${program === 'etcd' ? 'notify' : 'simple'}
ExecStart=${[`/usr/local/bin/${program}`, ...flags].join(' \\\n  ')}
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
`;

const createFiles = `mkdir -p ${home}; cd ${home}
  request="openssl req -newkey rsa:2048 -nodes -x509 -days 3650"
  issue() { $request -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -keyout $1.key -out $1.crt -subj "\${@:2}"; }
  configure() {
    config="kubectl config --kubeconfig $1.kubeconfig"
    $config set-cluster lab --server https://127.0.0.1:6443 --certificate-authority ca.crt --embed-certs
    $config set-credentials $1 --client-certificate $1.crt --client-key $1.key --embed-certs
    $config set-context lab --cluster lab --user $1
    $config use-context lab
  }
  $request -subj /CN=ca -keyout ca.key -out ca.crt
  issue server /CN=kubernetes -addext subjectAltName=IP:127.0.0.1,IP:10.32.0.1
  issue service-accounts /CN=service-accounts
  issue admin /O=system:masters/CN=admin
  issue kube-controller-manager /CN=system:kube-controller-manager
  issue kube-scheduler /CN=system:kube-scheduler
  for user in admin kube-controller-manager kube-scheduler; do configure $user; done
  install -D -o op -m 600 admin.kubeconfig /home/op/.kube/config
  cat > kube-scheduler.yaml <<YAML
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection:
  kubeconfig: ${home}/kube-scheduler.kubeconfig
YAML
  cat > ${encryptionFile} <<YAML
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc:
      keys:
      - name: key1
        secret: $(head -c 32 /dev/urandom | base64)
  - identity: {}
YAML`;

/** Waits until a new Deployment has a pod that the scheduler has tried to place. There is no node for it. */
export async function waitUntilWorking(host: RealHost): Promise<void> {
  const wait = (what: string, command: string) =>
    eventuallySucceeds(what, () => host.run(`timeout 20 kubectl ${command}`), hostTimeoutScale);
  const name = `judge-${(await host.run('date +%s%N')).trim()}`;
  await wait('the API server is ready', 'get --raw /readyz');
  await wait('kubectl writes', `create deployment ${name} --image app`);
  await wait('the controllers work', `get pods -l app=${name} -o yaml | grep -q Unschedulable`);
  await host.run(`kubectl delete deployment ${name}`);
}

export async function installHardWay(host: RealHost): Promise<void> {
  await host.runAsRoot(`systemctl disable --now kubelet containerd
    rm -rf /etc/kubernetes /var/lib/kubelet /var/log/pods /lib/systemd/system/{kubelet,containerd}.service
    ${createFiles}`);
  for (const [program, flags] of Object.entries(describeUnits(host))) {
    await host.run(`sudo tee /etc/systemd/system/${program}.service`, formatUnit(program, flags));
    await host.runAsRoot(`tar -xOf /images/${program}.tar layer.tar | tar -C / -x ./usr/local/bin/${program}
      systemctl enable --now ${program}`);
  }
  await waitUntilWorking(host);
  await host.run('kubectl create secret generic login --from-literal password=made-up');
}
