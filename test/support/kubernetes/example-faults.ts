import type { KeyFault, KubeconfigEvidence } from '../../../source/triage/evidence/kubernetes/evidence.js';
import type { kubernetesRules } from '../../../source/triage/rules/kubernetes/kubernetes-rules.js';
import { clusterOf, memberId, memberOf, silentMember, withStatus } from '../triage/cluster-evidence.js';
import { aloneAndDown } from '../triage/start-causes.js';
import { backupCronJob, backupRun } from './backup-cronjobs.js';
import { encryptValue, type TestProvider, testKey } from './encryption.js';
import type { FakeKubernetes } from './fake-kubernetes.js';
import {
  bootstrapToken,
  clusterRoleBinding,
  cordonedNode,
  cordonMessage,
  deletedVolume,
  kubeadmConfig,
  newPod,
  unschedulablePod,
} from './installed-objects.js';
import {
  apiServerLease,
  apiService,
  certificateRequest,
  crashing,
  deletedNamespace,
  endpoints,
  healthyObjects,
  kubernetesWith,
  lease,
  minuteMs,
  namespace,
  neverStarted,
  node,
  nowMs,
  pod,
  replicaFailure,
  service,
  webhook,
  workload,
} from './objects.js';
import { configurationOf, controlPlaneOf, newVersion, nodeOf, oldVersion, upgradedBy } from './upgrades.js';

export const manifest = (program: string, flag = ''): string => `
metadata: {name: ${program}, namespace: kube-system}
spec:
  containers:
  - command: [${program}${flag === '' ? '' : `, ${flag}`}]
    volumeMounts: [{mountPath: /etc/kubernetes/pki, name: k8s-certs}]
  volumes: [{hostPath: {path: /etc/kubernetes/pki}, name: k8s-certs}]
`;

export const manifests = '/etc/kubernetes/manifests';

/** The files of a master that kubeadm set up, as far as the rules read them. */
export const masterFiles = {
  '/var/lib/kubelet/kubeadm-flags.env': '',
  '/etc/kubernetes/controller-manager.conf': '',
  '/etc/kubernetes/scheduler.conf': 'clusters: [{cluster: {server: "https://10.0.0.1:6443"}}]',
  '/etc/kubernetes/pki/apiserver.crt': '',
  '/etc/kubernetes/pki/ca.crt': 'a CA',
  [`${manifests}/kube-apiserver.yaml`]: manifest(
    'kube-apiserver',
    '--client-ca-file=/etc/kubernetes/pki/ca.crt',
  ),
  [`${manifests}/kube-controller-manager.yaml`]: manifest('kube-controller-manager'),
  [`${manifests}/kube-scheduler.yaml`]: manifest('kube-scheduler'),
};

/** The files of a master, but for some that are changed or missing. */
export const masterWith = (
  changes: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries({ ...masterFiles, ...changes }).flatMap(([path, text]) =>
      text === undefined ? [] : [[path, text]],
    ),
  );

/** All leases grew old at the same time, because no API server takes them. */
export const stoppedKubernetes: FakeKubernetes = {
  objects: healthyObjects.map((object) =>
    object.kind === 'Lease'
      ? {
          ...lease(object.metadata.namespace ?? '', object.metadata.name, 60 * minuteMs),
          metadata: object.metadata,
        }
      : object,
  ),
};

/** The API server renews its own lease, and no other lease is renewed. */
/** The API server is ready on an etcd of another host, and the former etcd still runs. */
export const movedKubernetes: FakeKubernetes = {
  ...stoppedKubernetes,
  files: masterWith({
    [`${manifests}/kube-apiserver.yaml`]: manifest(
      'kube-apiserver',
      '--client-ca-file=/etc/kubernetes/pki/ca.crt, "--etcd-servers=https://10.0.0.9:2379"',
    ),
  }),
  readiness: { kind: 'ready' },
  etcd: clusterOf([memberOf(1)]),
};

const cutOffKubernetes: FakeKubernetes = {
  objects: [
    ...stoppedKubernetes.objects.filter(({ metadata }) => !metadata.name.startsWith('apiserver-')),
    apiServerLease('master-1'),
  ],
  apiServers: ['10.0.0.1'],
};

const apiManifest = `${manifests}/kube-apiserver.yaml`;

/** The log of this host's API server, with lines that it wrote ten seconds ago. */
export const apiServerLog = (...lines: readonly string[]) => logAt(nowMs - 10_000, lines);

const logAt = (atMs: number, lines: readonly string[]) => ({
  '/var/log/pods/kube-system_kube-apiserver-master-1_5a1e/kube-apiserver/0.log': lines
    .map((line) => `${new Date(atMs).toISOString()} stderr F ${line}\n`)
    .join(''),
});

export const refused = { kind: 'refused', endpoint: '127.0.0.1:6443' } as const;

const exitingWith = (error: string): FakeKubernetes =>
  kubernetesWith([], { files: { ...masterFiles, ...apiServerLog(`Error: ${error}`) }, readiness: refused });

const failedList = (error: string): string =>
  `E1121 10:41:57.000000 1 cacher.go:468] cacher (secrets): unexpected ListAndWatch error: failed to list *core.Secret: ${error}; reinitializing...`;

const notReadyWith = (check: string, ...lines: readonly string[]): FakeKubernetes =>
  kubernetesWith([], {
    files: { ...masterFiles, ...apiServerLog(...lines) },
    readiness: { kind: 'not-ready', status: 500, checks: [check], reason: '' },
  });

export const fullEtcd = clusterOf([
  withStatus(1, { alarms: [{ memberId: memberId(1), alarm: 'NOSPACE' }], dbSize: 2 * 1024 ** 3 }),
]);

/** It ended on 2026-11-18. */
export const expiredCertificate = `-----BEGIN CERTIFICATE-----
MIIBUjCB+aADAgECAglH6lL8nfr8ehMwCgYIKoZIzj0EAwIwDTELMAkGA1UEAxMC
Q0EwHhcNMjUxMTE4MTIwMDAwWhcNMjYxMTE4MTIwMDAwWjAQMQ4wDAYDVQQDEwVn
dWFyZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABIjJtLcOWT65ZQl9kZPc+Ius
Lhk1aNKeRcx+GUirddGvcBPRsVQl7xPe1dEKb/5ZLNMplrHfvrfkfHOH0VqN1taj
PzA9MAwGA1UdEwEB/wQCMAAwDgYDVR0PAQH/BAQDAgeAMB0GA1UdJQQWMBQGCCsG
AQUFBwMBBggrBgEFBQcDAjAKBggqhkjOPQQDAgNIADBFAiEAi9Sa3uQroGEDualV
lMiIiwrSOyPCTDTuogwCuFWx0U4CIEs2VDvkcaCvDdKJQDB8vdZZ0KlWWLLQ2OOg
KQw6ym6f
-----END CERTIFICATE-----
`;

export const webhookWithBundle = (pem: string, failurePolicy = 'Fail') =>
  webhook('guard', 'guard', {
    failurePolicy,
    clientConfig: { url: 'https://guard.acme.io', caBundle: Buffer.from(pem).toString('base64') },
  });

const caBundle = Buffer.from(expiredCertificate).toString('base64');

const hourAgo = { lastTransitionTime: '2026-11-21T08:00:00Z' };

const laterMs = nowMs + 1_000 * 1_440 * minuteMs;
const authority = { path: '/etc/kubernetes/pki/etcd/ca.crt', subject: 'CN=etcd-ca', isAuthority: true };
const etcdWithClockBehind = clusterOf([memberOf(1)], {
  certificateFiles: {
    certificates: [{ ...authority, validFromMs: laterMs, validToMs: 2 * laterMs }],
    problems: [],
    readAtMs: nowMs,
  },
});

/** A master whose certificates end after so many days. */
function withCertificates(days: number): FakeKubernetes {
  const dayMs = 1_440 * minuteMs;
  const users = { apiserver: 'the API server', 'apiserver-kubelet-client': 'kubectl logs and exec' };
  const certificates = Object.entries(users).map(([name, user]) => ({
    path: `/etc/kubernetes/pki/${name}.crt`,
    user,
    isAuthority: false,
    validFromMs: nowMs + (days - 365) * dayMs,
    validToMs: nowMs + days * dayMs,
  }));
  const host = {
    kind: 'kubeadm',
    isMaster: true,
    staticPods: [],
    forbidden: [],
  } as const;
  return kubernetesWith([], { host: { ...host, certificates } });
}

const storedAs = (apiVersion: string, kind: string, more: object = {}, manager = 'kubectl'): string =>
  JSON.stringify({ apiVersion, kind, metadata: { managedFields: [{ manager }] }, ...more });

const storeMany = (directory: string, count: number, value: string): FakeKubernetes =>
  kubernetesWith([], {
    keys: Object.fromEntries(
      Array.from({ length: count }, (_, at) => [`/registry/${directory}${at}`, value]),
    ),
  });

const withSmallQuota = clusterOf(
  [1, 2, 3].map((ordinal) =>
    withStatus(ordinal, { dbSize: 5e5, dbSizeInUse: 5e5, quota: { kind: 'reported', bytes: 1e6 } }),
  ),
);

const secretKey = '/registry/secrets/shop/db';
const keyOfMay = testKey('aescbc', 'key-of-may');

/** A master with one Secret, and these providers for `resources`. */
function withSecret(
  isEncrypted: boolean,
  providers?: readonly TestProvider[],
  resources = 'secrets',
): FakeKubernetes {
  const plain = Buffer.from(storedAs('v1', 'Secret'));
  return kubernetesWith([], {
    files: masterFiles,
    keys: { [secretKey]: isEncrypted ? encryptValue(keyOfMay, secretKey, plain) : plain },
    encryption: providers === undefined ? 'no-flag' : { [resources]: providers },
  });
}

const widgets = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.acme.io' },
  spec: { group: 'acme.io', names: { plural: 'widgets' }, versions: [{ name: 'v1', storage: true }] },
};

const proxyPod = pod('kube-proxy-9k2lm');

const policyEvent = { reason: 'PolicyViolation', source: { component: 'kyverno' } };

const observing = (observed: NonNullable<FakeKubernetes['observed']>): FakeKubernetes =>
  kubernetesWith([], { files: masterFiles, readiness: { kind: 'ready' }, observed });

const identities = { admin: 'kubernetes-admin', 'kube-scheduler': 'system:kube-scheduler' } as const;

const withKubeconfigs = (
  outcome: KubeconfigEvidence['outcome'],
  detail: string,
  ...users: readonly (keyof typeof identities)[]
) =>
  observing({
    kubeconfigs: users.map((user) => ({
      user,
      path: `/etc/kubernetes/${user.replace('kube-', '')}.conf`,
      server: 'https://10.0.0.1:6443',
      identity: identities[user],
      outcome,
      detail,
    })),
  });

const throttledKubernetes = observing({
  kubeconfigs: [
    {
      user: 'admin',
      path: '/etc/kubernetes/admin.conf',
      server: 'https://10.0.0.1:6443',
      identity: identities.admin,
      outcome: 'not-tried',
      detail: 'HTTP 429',
      throttledBy: '0b1f6c0e',
    },
  ],
  throttling: {
    flowSchema: 'platform',
    level: 'platform',
    rejected: 378,
    requests: [{ user: 'system:serviceaccount:tools:inventory', verb: 'list', resource: 'configmaps' }],
  },
});

const emptyKey: KeyFault = {
  program: 'kube-apiserver',
  path: '/etc/kubernetes/pki/sa.key',
  problem: 'is empty',
  flags: ['--service-account-signing-key-file of kube-apiserver'],
};

/** Clusters with faults, by the rule that finds them. */
export const exampleFaults: Readonly<
  Record<(typeof kubernetesRules)[number]['id'], readonly FakeKubernetes[]>
> = {
  etcd: [
    kubernetesWith([], { files: masterFiles, etcd: fullEtcd }),
    kubernetesWith([], {
      files: masterFiles,
      etcd: clusterOf([memberOf(1), silentMember(2), silentMember(3)], {
        quorumRead: { known: false, why: { reason: 'no-leader', message: 'no leader' } },
      }),
    }),
    kubernetesWith([], { files: masterFiles, etcd: aloneAndDown }),
  ],
  'backup-cronjobs': [
    kubernetesWith([backupCronJob(), ...backupRun(35, 1, 'Error: context deadline exceeded')]),
    kubernetesWith([backupCronJob()]),
  ],
  bypass: [
    kubernetesWith([], {
      writers: {
        kind: 'checked',
        apiServers: ['kube-apiserver-etcd-client'],
        unknownRevisions: 0,
        bypasses: [
          {
            user: 'kube-etcd-healthcheck-client',
            fromRevision: 1_340,
            toRevision: 1_340,
            puts: 0,
            deletions: 1,
            keys: ['/registry/namespaces/shop'],
            // Local time, so that the docs read the same in every time zone.
            time: {
              earliestMs: new Date(2026, 10, 21, 2, 58).getTime(),
              latestMs: new Date(2026, 10, 21, 2, 58, 2).getTime(),
            },
            command: ['history', '/registry/namespaces/shop'],
          },
        ],
      },
    }),
  ],
  'api-server': [
    kubernetesWith([], {
      files: { ...masterFiles, ...apiServerLog('Error: unknown flag: --cloud-provider') },
      readiness: refused,
    }),
    kubernetesWith([], {
      files: masterFiles,
      readiness: { kind: 'not-ready', status: 500, checks: ['etcd', 'etcd-readiness'], reason: '' },
    }),
    observing({
      kubeconfigs: [
        {
          user: 'admin',
          path: '/etc/kubernetes/admin.conf',
          server: 'https://10.0.0.100:8443',
          identity: identities.admin,
          outcome: 'unreachable',
          detail: 'EHOSTUNREACH',
        },
      ],
      endpoint: {
        server: 'https://10.0.0.100:8443',
        state: 'broken',
        detail: 'EHOSTUNREACH',
        outage: {
          ready: [1, 2, 3].map((number) => ({ endpoint: `10.0.0.${number}:6443`, isCertified: true })),
          isOnHost: false,
          isBlocked: false,
          master: undefined,
          balancers: [
            {
              name: 'keepalived',
              role: 'address',
              state: 'stopped',
              isConfigured: true,
              isDisabled: false,
              line: 'Stopped Keepalived v2.2.7',
            },
          ],
        },
      },
    }),
    withKubeconfigs('unreachable', 'ETIMEDOUT', 'kube-scheduler', 'admin'),
    withKubeconfigs('unauthenticated', 'HTTP 401', 'kube-scheduler', 'admin'),
    kubernetesWith([], {
      files: masterWith({
        [`${manifests}/kube-apiserver.yaml`]: JSON.stringify({
          metadata: { name: 'kube-apiserver' },
          spec: {
            containers: [
              {
                command: ['kube-apiserver', '--client-ca-file=/etc/kubernetes/pki/ca.crt'],
                readinessProbe: { httpGet: { path: '/readyz' } },
              },
            ],
          },
        }),
      }),
      readiness: { kind: 'ready', needsCredentials: true },
    }),
    observing({
      components: [{ program: 'kubelet', state: 'healthy', observation: '', startedAtMs: undefined }],
      kubeconfigs: [
        {
          user: 'admin',
          path: '/etc/kubernetes/admin.conf',
          server: 'https://10.0.0.1:6443',
          identity: identities.admin,
          outcome: 'works',
          detail: 'HTTP 200',
          kubeletFailure:
            'HTTP 403: Forbidden (user=kube-apiserver-kubelet-client, verb=get, resource=nodes)',
        },
      ],
    }),
    throttledKubernetes,
    stoppedKubernetes,
    cutOffKubernetes,
    kubernetesWith([apiServerLease('master-2', 20 * minuteMs)]),
    { ...stoppedKubernetes, files: masterFiles, readiness: { kind: 'ready' } },
    movedKubernetes,
    kubernetesWith([], { files: masterFiles, readiness: refused }),
    exitingWith('failed to create listener: listen tcp 0.0.0.0:6443: bind: address already in use'),
    exitingWith('error while parsing file: resources[0].providers: Required value'),
    exitingWith('open /etc/kubernetes/pki/sa.pub: no such file or directory'),
    exitingWith('transport: authentication handshake failed: x509: certificate signed by unknown authority'),
    notReadyWith('informer-sync', failedList('no matching prefix found')),
    notReadyWith('kms-providers'),
    notReadyWith(
      'kms-providers',
      failedList('failed to decrypt DEK: dial unix /run/kms/kms.sock: connect: no such file or directory'),
    ),
    notReadyWith('informer-sync', failedList('proto: illegal wireType 7')),
    kubernetesWith([], {
      files: { ...masterFiles, ...logAt(nowMs, Array(3).fill(failedList('proto: illegal wireType 7'))) },
      readiness: { kind: 'ready' },
    }),
  ],
  upgrade: [
    observing({ hostUpgrade: upgradedBy('running') }),
    kubernetesWith([
      ...configurationOf(newVersion),
      ...controlPlaneOf('master-1', newVersion),
      ...controlPlaneOf('master-2', oldVersion),
    ]),
    kubernetesWith([
      ...configurationOf(oldVersion),
      ...controlPlaneOf('master-1', oldVersion),
      ...nodeOf('worker-1', newVersion),
    ]),
  ],
  'pod-network': [
    observing({
      podNetworkFault: {
        file: '/etc/cni/net.d/10-flannel.conflist',
        plugin: 'flannel',
        settings: ['net.bridge.bridge-nf-call-iptables'],
        lacksModule: true,
        lacksForwarding: false,
      },
    }),
  ],
  'host-services': [
    ...['kubelet', 'containerd'].map((unit) =>
      kubernetesWith([], {
        files: masterWith({
          '/var/lib/kubelet/kubeadm-flags.env':
            'KUBELET_KUBEADM_ARGS=--container-runtime-endpoint=unix:///run/containerd/containerd.sock',
          '/var/lib/kubelet/config.yaml': 'kind: KubeletConfiguration',
          [`/lib/systemd/system/${unit}.service`]: '',
          '/run/systemd/units/invocation:ssh.service': '',
        }),
        readiness: { kind: 'ready' },
      }),
    ),
    observing({
      components: [
        {
          program: 'kubelet',
          state: 'silent',
          observation: '127.0.0.1:10248/healthz does not respond (ETIMEDOUT)',
          startedAtMs: undefined,
        },
      ],
    }),
  ],
  credentials: [
    observing({ keyFaults: [emptyKey] }),
    observing({
      keyFaults: [{ ...emptyKey, problem: 'does not match', otherPath: '/etc/kubernetes/pki/sa.pub' }],
    }),
    withKubeconfigs('untrusted', 'UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'admin'),
    withKubeconfigs('unauthenticated', 'HTTP 401', 'kube-scheduler'),
    withKubeconfigs('forbidden', 'HTTP 403', 'admin'),
  ],
  'controller-work': [
    kubernetesWith([workload('Deployment', 'metrics-server', { observedGeneration: 0 })]),
    kubernetesWith([newPod()]),
    kubernetesWith([newPod({ nodeName: 'worker-1' })]),
    kubernetesWith([deletedVolume(15 * minuteMs)]),
  ],
  workloads: [kubernetesWith([cordonedNode('worker-1'), unschedulablePod('web', cordonMessage)])],
  essentials: [
    kubernetesWith([], {
      observed: { components: [] },
      host: {
        kind: 'kubeadm',
        isMaster: true,
        staticPods: [],
        certificates: [],
        forbidden: [],
        node: { name: 'master-2', apiEndpoint: undefined, kubeletServer: undefined, hasAuthorityKey: true },
      },
    }),
    kubernetesWith([...kubeadmConfig('dns: {}'), clusterRoleBinding('system:coredns')]),
    kubernetesWith([...kubeadmConfig('proxy: {}'), clusterRoleBinding('kubeadm:node-proxier')]),
    kubernetesWith(kubeadmConfig('dns: {}').slice(1)),
    kubernetesWith(bootstrapToken({})),
    kubernetesWith(
      [
        ...kubeadmConfig('etcd:\n  local: {}'),
        node('master-2', {}, { 'node-role.kubernetes.io/control-plane': '' }),
      ],
      {
        etcd: clusterOf([{ ...memberOf(1), name: 'master-1' }]),
      },
    ),
  ],
  'static-pods': [
    {
      ...stoppedKubernetes,
      files: masterWith({
        [`${manifests}/kube-apiserver.yaml`]: undefined,
        '/etc/kubernetes/manifests-off/kube-apiserver.yaml': masterFiles[`${manifests}/kube-apiserver.yaml`],
      }),
    },
    { ...stoppedKubernetes, files: masterWith({ [`${manifests}/kube-apiserver.yaml`]: undefined }) },
    {
      ...stoppedKubernetes,
      files: masterWith({ [`${manifests}/kube-apiserver.yaml`]: 'spec: {containers: [' }),
    },
    { ...stoppedKubernetes, files: masterWith({ '/etc/kubernetes/pki/ca.crt': undefined }) },
    {
      ...stoppedKubernetes,
      files: masterWith({
        [apiManifest]: manifest('kube-apiserver', '--audit-policy-file=/etc/kubernetes/audit.yaml'),
      }),
    },
    {
      ...stoppedKubernetes,
      files: masterWith({ [apiManifest]: manifest('kube-apiserver').replace('k8s-certs', 'audit') }),
    },
    { ...stoppedKubernetes, files: masterWith({ [`${apiManifest}.bak`]: manifest('kube-apiserver') }) },
    kubernetesWith([], { files: masterWith({ [`${manifests}/backup.yaml`]: manifest('kube-apiserver') }) }),
  ],
  'host-clock': [kubernetesWith([], { files: masterFiles, etcd: etcdWithClockBehind })],
  'host-certificates': [withCertificates(-3), withCertificates(20), withCertificates(367)],
  encryption: [
    withSecret(true, [testKey('aescbc', 'key-of-june'), 'identity']),
    withSecret(true, [testKey('aescbc', 'key-of-may', 'other bytes'), 'identity']),
    withSecret(true, [keyOfMay], 'configmaps'),
    withSecret(false, [keyOfMay]),
    withSecret(true),
    kubernetesWith([], {
      files: masterFiles,
      keys: { [secretKey]: 'k8s:enc:kms:v2:vault:…' },
      encryption: {
        secrets: [
          {
            kms: { apiVersion: 'v2', name: 'vault', endpoint: 'unix:///nonexistent/kms.sock', timeout: '3s' },
          },
        ],
      },
    }),
  ],
  'stored-versions': [
    kubernetesWith([], {
      keys: {
        '/registry/flowschemas/exempt': storedAs('flowcontrol.apiserver.k8s.io/v1', 'FlowSchema'),
        '/registry/flowschemas/monitoring': storedAs('flowcontrol.apiserver.k8s.io/v1alpha1', 'FlowSchema'),
      },
    }),
    kubernetesWith([widgets], {
      keys: { '/registry/acme.io/widgets/shop/blue': storedAs('acme.io/v1alpha1', 'Widget') },
    }),
  ],
  floods: [
    storeMany('events/shop/web.', 2_000, storedAs('v1', 'Event', policyEvent)),
    storeMany('jobs/shop/backup-', 2_000, storedAs('batch/v1', 'Job', {}, 'backup-operator')),
  ].map((flooded) => ({ ...flooded, etcd: withSmallQuota })),
  'large-objects': [
    storeMany(
      'configmaps/shop/dashboards-',
      1,
      storedAs('v1', 'ConfigMap', { data: { all: 'x'.repeat(1e6) } }, 'helm'),
    ),
  ],
  coverage: [],
  values: [kubernetesWith([], { keys: { '/registry/pods/kube-system/broken': 'k8s' } })],
  controllers: ['kube-controller-manager', 'kube-scheduler', 'cloud-controller-manager'].map((name) =>
    kubernetesWith([lease('kube-system', name, 12 * minuteMs, 'master-1_295772f9')]),
  ),
  webhooks: [
    kubernetesWith([
      namespace('guard', { 'kubernetes.io/metadata.name': 'guard' }),
      webhook('guard', 'guard'),
      service('guard', 'guard'),
      endpoints('guard', 'guard', [false, false]),
    ]),
    kubernetesWith([webhook('acme', 'widgets', { apiGroups: ['acme.io'], resources: ['widgets'] })]),
    kubernetesWith([
      {
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        metadata: { name: 'widgets.acme.io' },
        spec: {
          conversion: {
            strategy: 'Webhook',
            webhookClientConfig: { service: { namespace: 'acme', name: 'conversion' } },
          },
        },
      },
    ]),
    kubernetesWith([webhookWithBundle(expiredCertificate)]),
    kubernetesWith([
      {
        ...widgets,
        spec: {
          conversion: { strategy: 'Webhook', webhookClientConfig: { url: 'https://acme.io', caBundle } },
        },
      },
    ]),
  ],
  nodes: [
    kubernetesWith([
      lease('kube-node-lease', 'worker-1', 12 * minuteMs),
      node('worker-2'),
      lease('kube-node-lease', 'worker-2', 0),
    ]),
    kubernetesWith(['master-1', 'worker-1'].map((name) => lease('kube-node-lease', name, 12 * minuteMs))),
    kubernetesWith([
      node('worker-1', {
        status: 'False',
        reason: 'KubeletNotReady',
        message:
          'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized',
      }),
    ]),
    kubernetesWith([node('worker-1', { type: 'DiskPressure', reason: 'KubeletHasDiskPressure' })]),
    observing({
      components: [{ program: 'kubelet', state: 'healthy', observation: '', startedAtMs: undefined }],
      kubeconfigs: [
        {
          user: 'kubelet',
          path: '/etc/kubernetes/kubelet.conf',
          server: 'https://10.0.0.1:6443',
          identity: 'system:node:master-2',
          outcome: 'works',
          detail: 'HTTP 404',
          isNotFound: true,
        },
      ],
    }),
  ],
  'system-pods': [
    kubernetesWith([pod('coredns-7d4b9c8f5b-x2x7k', crashing('coredns'))]),
    kubernetesWith([
      workload(
        'Deployment',
        'coredns',
        replicaFailure(
          'pods "coredns-7d4b9c8f5b-dbsbm" is forbidden: exceeded quota: small, requested: pods=1, used: pods=8, limited: pods=8',
        ),
      ),
    ]),
    kubernetesWith([
      pod(
        'kube-proxy-9k2lm',
        neverStarted('ImagePullBackOff', 'Back-off pulling image "registry.acme.io/kube-proxy:v1.34.3"'),
      ),
    ]),
    kubernetesWith([
      pod('kube-proxy-9k2lm', neverStarted('CreateContainerConfigError', 'configmap "kube-proxy" not found')),
    ]),
    kubernetesWith([
      pod(
        'metrics-server-6d94bc8694-t5x2n',
        {
          phase: 'Pending',
          containerStatuses: [],
          conditions: [
            {
              type: 'PodScheduled',
              status: 'False',
              reason: 'Unschedulable',
              message: '0/2 nodes are available: 2 Insufficient memory.',
            },
          ],
        },
        '',
      ),
    ]),
    kubernetesWith([pod('coredns-7d4b9c8f5b-x2x7k', { conditions: [{ type: 'Ready', status: 'False' }] })]),
    kubernetesWith([
      { ...proxyPod, metadata: { ...proxyPod.metadata, deletionTimestamp: hourAgo.lastTransitionTime } },
    ]),
  ],
  'api-services': [
    kubernetesWith([
      apiService('v1beta1.metrics.k8s.io', {
        status: 'False',
        reason: 'MissingEndpoints',
        message: 'endpoints for service/metrics-server in "kube-system" have no addresses',
      }),
      service('kube-system', 'metrics-server'),
    ]),
    kubernetesWith([
      {
        ...apiService('v1beta1.metrics.k8s.io', { status: 'True' }),
        spec: { service: { namespace: 'kube-system', name: 'metrics-server' }, caBundle },
      },
      endpoints('kube-system', 'metrics-server', [true]),
    ]),
  ],
  namespaces: [
    kubernetesWith([
      deletedNamespace('old-shop', {
        NamespaceContentRemaining: 'Some resources are remaining: widgets.acme.io has 2 resource instances',
        NamespaceFinalizersRemaining:
          'Some content in the namespace has finalizers remaining: acme.io/archive in 2 resource instances',
      }),
    ]),
    kubernetesWith([
      deletedNamespace('old-shop', {
        NamespaceContentRemaining:
          'Some resources are remaining: persistentvolumeclaims. has 2 resource instances',
        NamespaceFinalizersRemaining:
          'Some content in the namespace has finalizers remaining: kubernetes.io/pvc-protection in 2 resource instances',
      }),
    ]),
    kubernetesWith([
      deletedNamespace('old-shop', {
        NamespaceDeletionDiscoveryFailure:
          'Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: metrics.k8s.io/v1beta1: stale GroupVersion discovery: metrics.k8s.io/v1beta1',
      }),
    ]),
  ],
  'certificate-requests': [
    kubernetesWith([certificateRequest('csr-7xk2p', 'kubernetes.io/kubelet-serving')]),
    kubernetesWith([
      certificateRequest('csr-7xk2p', 'kubernetes.io/kube-apiserver-client-kubelet', {
        conditions: [{ type: 'Approved', status: 'True', ...hourAgo }],
      }),
    ]),
  ],
  reading: [],
};
