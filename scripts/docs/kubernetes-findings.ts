import type { KubernetesFinding, KubernetesRule } from '../../source/triage/kubernetes/finding.js';
import { exampleFaults } from '../../test/support/kubernetes/example-faults.js';
import { type FakeKubernetes, judgeFake } from '../../test/support/kubernetes/fake-kubernetes.js';
import { nowMs } from '../../test/support/kubernetes/objects.js';
import { describeFinding, type Topic } from './findings.js';

const topics: Readonly<Record<Exclude<KubernetesRule, 'coverage' | 'reading'>, Topic>> = {
  etcd: {
    title: 'etcd',
    about:
      'An alarm, a lost quorum, or an etcd that does not respond comes first: no lease can be renewed then, whoever runs. [Triage](triage.md) judges all the rest of etcd.',
  },
  'api-server': {
    title: 'API server',
    about:
      'Each API server keeps a key in etcd that etcd deletes 15 s after its end, and a lease that others keep for an hour. When none runs, all leases grow old for that one reason: everything else is then judged as it was when the last one stopped. On a master, its `/readyz` and its log name the cause. When it cannot decrypt, the next step depends on what is missing: a key, the KMS plugin, the mount for the plugin’s socket, or only a restart.',
  },
  'static-pods': {
    title: 'Manifests of this host',
    about:
      'On a master of kubeadm, kubespray, RKE2 or OpenShift, the kubelet starts the control plane from manifests. Each has to be there once and be YAML, each mount needs its volume, and the files that flags name have to exist and be mounted. A copy that runs in place of the manifest is critical if it differs in the encryption configuration, or in the address, prefix or certificates for etcd. The last line of a program that ended is taken from its log.',
  },
  'host-certificates': {
    title: 'Certificates of this host',
    about:
      'Certificates and kubeconfigs of the control plane and the kubelet. Warning 30 days before the end, critical 7 days before. Those that live for days only count in the last tenth of their time. [Triage](triage.md#certificate-files-of-this-host) judges those of etcd.',
  },
  encryption: {
    title: 'Encryption keys',
    about:
      'Triage decrypts the objects of all kinds with the configuration of this host, or the one that you give. The API server loads that file when it starts, so kubectl may work until its next restart. Keys are never shown.',
  },
  'stored-versions': {
    title: 'Versions that are gone',
    about:
      'An object stays in the version in which it was last written. Built-in kinds are compared with the types of Kubernetes 1.16 to 1.37, and custom kinds with their definition. The version of Kubernetes comes from this host’s manifest. Without it, kubelets and stored objects give a lower bound, and a doubtful case is a warning.',
  },
  values: {
    title: 'Damaged values',
    about:
      'Values of all kinds that an API server lists. `etcdscope damaged` also checks its internal data, and objects of kinds that are gone.',
  },
  floods: {
    title: 'Floods',
    about:
      'A kind that has two thirds of all objects and at least 2,000, or two thirds of all bytes and at least 16 MB. Pods, nodes and CRDs count from 537 MB on. The writer comes from `managedFields`, or from the source of an event.',
  },
  'large-objects': {
    title: 'Large objects',
    about:
      'From 75 % of etcd’s default request limit of 1.5 MiB, and from 90 % of 1 MiB for ConfigMaps and Secrets.',
  },
  bypass: {
    title: 'Writes past the API server',
    about:
      'Only with `--since`, and in the inspector after `t`, because it reads the member’s log. [Timeline](timeline.md#writes-past-the-api-server) says how the API server’s name is found.',
  },
  controllers: {
    title: 'Scheduler and controller manager',
    about:
      'One of each works at a time, and renews a lease. Others that wait are normal. Without leader election there is no lease to judge.',
  },
  webhooks: {
    title: 'Webhooks',
    about:
      'Admission webhooks with `failurePolicy: Fail`, and conversion webhooks of custom kinds, need a service with their port and a ready endpoint; a missing service is looked for in the other namespaces. A fault is critical when the webhook keeps its own pods, those of `kube-system`, or the leases of nodes from being written. Any webhook needs a valid certificate in its `caBundle`, if it has one: critical with `Fail`, a warning with `Ignore`.',
  },
  nodes: {
    title: 'Nodes',
    about:
      'A kubelet renews its lease every 10 s. A node is silent after 60 s, by the order of the writes in etcd: a wrong clock does not matter. In clusters of up to 200 nodes their conditions are judged, too.',
  },
  'system-pods': {
    title: 'Pods of Kubernetes itself',
    about:
      'Pods of `kube-system`, of network plugins, and of OpenShift’s control plane that crash, or wait for more than two minutes. Also their Deployments, StatefulSets and DaemonSets that have lacked pods for two minutes, with the cause from their conditions or events, unless another finding explains it.',
  },
  'api-services': {
    title: 'Aggregated APIs',
    about: 'An APIService hands a group of the API to another server, such as metrics-server.',
  },
  namespaces: {
    title: 'Namespaces that cannot be deleted',
    about:
      'Those that have been Terminating for more than five minutes, with the reason that the controller manager gives.',
  },
  'certificate-requests': {
    title: 'Certificate requests',
    about: 'Those that have waited for more than five minutes.',
  },
};

/** The findings of each rule in the program's own words, which come from judging the example clusters. */
export async function kubernetesSections(): Promise<string> {
  const sections = Object.entries(topics).map(async ([rule, { title, about }]) => {
    const findings = await Promise.all(
      exampleFaults[rule as KubernetesRule].map((cluster) => findingOf(cluster, rule)),
    );
    return [`## ${title}`, about, ...findings.map(describeFinding)].join('\n\n');
  });
  return (await Promise.all(sections)).join('\n\n');
}

async function findingOf(cluster: FakeKubernetes, rule: string): Promise<KubernetesFinding> {
  const finding = (await judgeFake(cluster, nowMs)).find(
    (each) => each.rule === rule && (each.severity === 'critical' || each.severity === 'warning'),
  );
  if (finding === undefined) {
    throw new Error(`an example cluster for ${rule} has no such finding`);
  }
  return finding;
}
