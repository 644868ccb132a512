/** Three pods of etcd on one master, with volumes on its disk. */

import { machine } from 'node:os';
import { eventuallySucceeds } from '../eventually.js';
import { hostTimeoutScale, type RealHost } from './lab.js';

export interface EtcdSet {
  readonly name: string;
  readonly namespace: string;
  /** The DNS name of a pod without its first label. */
  readonly domain: string;
  readonly claim: string;
  /** The form of etcd's settings. */
  readonly form: 'flags' | 'variables';
}

/** As in "Run etcd clusters as a Kubernetes StatefulSet" of etcd's manual. */
export const manualSet: EtcdSet = {
  name: 'etcd',
  namespace: 'default',
  domain: 'etcd',
  claim: 'etcd-data',
  form: 'flags',
};

/** The names and the variables of Bitnami's chart, without the start scripts of its image. */
export const chartSet: EtcdSet = {
  name: 'shop-etcd',
  namespace: 'shop',
  domain: 'shop-etcd-headless.shop.svc.cluster.local',
  claim: 'data',
  form: 'variables',
};

const ordinals = [0, 1, 2];
const hostsFile = '/var/pod-hosts';
const libraries = `/usr/lib/${machine()}-linux-gnu`;
export const volumeRoot = '/var/volumes';

/** The pods get etcdscope and its libraries, so that it can run inside them. */
const hostPaths = [
  [hostsFile, '/etc/hosts'],
  ['/usr/local/bin/etcdscope', '/usr/local/bin/etcdscope'],
  [libraries, libraries],
] as const;

function describeContainer({ name, domain, claim, form }: EtcdSet, image: string) {
  const settings = Object.entries({
    name: '$(POD)',
    'data-dir': '/data/etcd',
    'listen-peer-urls': 'http://0.0.0.0:2380',
    'listen-client-urls': 'http://0.0.0.0:2379',
    'advertise-client-urls': `http://$(POD).${domain}:2379`,
    'initial-advertise-peer-urls': `http://$(POD).${domain}:2380`,
    'initial-cluster-state': 'new',
    'initial-cluster': ordinals.map((each) => `${name}-${each}=http://${name}-${each}.${domain}:2380`).join(),
    // The machine may be busy.
    'heartbeat-interval': '500',
    'election-timeout': '5000',
  });
  const variables = settings.map(([flag, value]) => ({
    name: `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`,
    value,
  }));
  return {
    name: 'etcd',
    image,
    imagePullPolicy: 'Never',
    command: ['etcd'],
    args: form === 'flags' ? settings.map(([flag, value]) => `--${flag}=${value}`) : [],
    env: [
      { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      { name: 'HOME', value: '/tmp' },
      ...(form === 'flags' ? [] : variables),
    ],
    securityContext: { runAsUser: 1001 },
    readinessProbe: {
      httpGet: { path: '/readyz', port: 2379 },
      periodSeconds: 2,
      timeoutSeconds: 5,
      failureThreshold: 30,
    },
    volumeMounts: [
      { name: claim, mountPath: '/data' },
      ...hostPaths.map(([, mountPath], index) => ({ name: `host-${index}`, mountPath, readOnly: true })),
    ],
  };
}

function describeObjects(set: EtcdSet, image: string, volumes: readonly string[]) {
  const { name, namespace, domain, claim } = set;
  const storage = { accessModes: ['ReadWriteOnce'], storageClassName: name };
  const labels = { app: name };
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    ...volumes.map((volume) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: volume },
      spec: {
        ...storage,
        capacity: { storage: '1Gi' },
        // As for the volumes of a provisioner.
        persistentVolumeReclaimPolicy: 'Delete',
        hostPath: { path: `${volumeRoot}/${volume}` },
      },
    })),
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name, namespace },
      spec: {
        serviceName: domain.split('.')[0],
        replicas: ordinals.length,
        podManagementPolicy: 'Parallel',
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            enableServiceLinks: false,
            containers: [describeContainer(set, image)],
            volumes: hostPaths.map(([path], index) => ({ name: `host-${index}`, hostPath: { path } })),
          },
        },
        volumeClaimTemplates: [
          { metadata: { name: claim }, spec: { ...storage, resources: { requests: { storage: '1Gi' } } } },
        ],
      },
    },
  ];
}

/** The lab has no DNS, so a service of the master keeps the pods' addresses in a file that they all mount. */
async function publishNames(host: RealHost, { name, namespace, domain }: EtcdSet): Promise<void> {
  const list = `kubectl --kubeconfig /etc/kubernetes/admin.conf -n ${namespace} get pods -l app=${name} --no-headers -o custom-columns=:.status.podIP,:.metadata.name`;
  await host.run(
    'cat > pod-hosts.sh',
    `while sleep 2; do
      names=$(echo 127.0.0.1 localhost; ${list} | sed -n 's/^[0-9].*/&.${domain}/p')
      [ "$names" = "$(cat ${hostsFile})" ] || echo "$names" > ${hostsFile}
    done`,
  );
  await host.runAsRoot(`touch ${hostsFile}; systemd-run --unit pod-hosts-${name} bash "$PWD/pod-hosts.sh"`);
}

export const waitUntilRolledOut = (host: RealHost, { name, namespace }: EtcdSet): Promise<string> =>
  eventuallySucceeds(
    `all pods of ${name} are ready and up to date`,
    () => host.run(`kubectl -n ${namespace} rollout status statefulset/${name} --timeout=20s`),
    hostTimeoutScale,
  );

/** Starts the pods, and leaves two spare volumes. Only one set may run at a time. */
export async function createEtcdSet(host: RealHost, set: EtcdSet): Promise<void> {
  const image = await host.run('sudo ctr -n k8s.io images ls -q | grep /etcd:');
  const volumes = ['a', 'b', 'c', 'd', 'e'].map((letter) => `${set.name}-${letter}`);
  await host.runAsRoot(`install -d -o 1001 ${volumes.map((each) => `${volumeRoot}/${each}`).join(' ')}`);
  await publishNames(host, set);
  const items = describeObjects(set, image.trim(), volumes);
  await host.run('kubectl apply -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await waitUntilRolledOut(host, set);
}

export const deleteEtcdSet = (host: RealHost, { name, namespace }: EtcdSet): Promise<string> =>
  host.run(
    `sudo systemctl stop pod-hosts-${name}; kubectl -n ${namespace} delete statefulset ${name} --cascade=foreground`,
  );
