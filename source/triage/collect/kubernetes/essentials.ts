/** Finds the objects that an installer created, and that are gone or empty. */

import { type KubeMap, listAt, mapAt, textAt } from '../../../kubernetes/codec/tree.js';
import type { AddonProof, EssentialsEvidence } from '../../evidence/kubernetes/evidence.js';
import { timeAt } from './parse-objects.js';
import { type RangeReader, rangeOf } from './read-objects.js';
import { readClusterConfiguration } from './upgrade/read-objects.js';

type Reference = readonly [kind: string, name: string, namespace?: string];

const system = 'kube-system';
const kubeadmConfig: Reference = ['ConfigMap', 'kubeadm-config', system];
const kubeletConfig: Reference = ['ConfigMap', 'kubelet-config', system];
const clusterInfo: Reference = ['ConfigMap', 'cluster-info', 'kube-public'];

const withRole = (name: string, namespace: string): readonly Reference[] => [
  ['Role', name, namespace],
  ['RoleBinding', name, namespace],
];

/**
 * Each phase of kubeadm creates one group. A group without any object was skipped, or has other names in that version.
 * kubeadm's manual suggests deleting the bindings for `cluster-info` and for automatic approval, so they are not listed.
 */
const kubeadmGroups: readonly (readonly Reference[])[] = [
  [kubeadmConfig, ...withRole('kubeadm:nodes-kubeadm-config', system)],
  [kubeletConfig, ...withRole('kubeadm:kubelet-config', system)],
  [clusterInfo, ['Role', 'kubeadm:bootstrap-signer-clusterinfo', 'kube-public']],
  [
    ['ClusterRole', 'kubeadm:get-nodes'],
    ['ClusterRoleBinding', 'kubeadm:get-nodes'],
  ],
  [
    ['ClusterRoleBinding', 'kubeadm:kubelet-bootstrap'],
    ['ClusterRoleBinding', 'kubeadm:node-autoapprove-certificate-rotation'],
  ],
];

const contentFields: Readonly<Record<string, readonly string[]>> = {
  ConfigMap: ['data'],
  Role: ['rules'],
  ClusterRole: ['rules'],
  RoleBinding: ['subjects'],
  ClusterRoleBinding: ['subjects'],
};

const hasContent = (object: KubeMap, field: string): boolean =>
  listAt(object, field).length + mapAt(object, field).size > 0;

async function readObject(reader: RangeReader, [kind, name, namespace]: Reference) {
  const fields = contentFields[kind] ?? [];
  const range = { ...rangeOf(kind, fields, 1, namespace), name };
  const { items, read, problem } = await reader.read(range, (object) => [object]);
  const [object] = items;
  if (object === undefined) {
    return { state: read === 0 && problem === undefined ? 'missing' : 'unknown', object } as const;
  }
  return { state: fields.every((field) => hasContent(object, field)) ? 'there' : 'empty', object } as const;
}

export async function readEssentials(reader: RangeReader): Promise<EssentialsEvidence> {
  let unread: EssentialsEvidence['unread'];
  const found = await findEssentials({
    async read(range, convert) {
      const reading = await reader.read(range, convert);
      const { read, total, problem, isEncrypted } = reading;
      // An encrypted object is known to exist.
      if (read < total || (problem !== undefined && !isEncrypted)) {
        unread ??= { read, total, problem };
      }
      return reading;
    },
  });
  return { ...found, unread };
}

async function findEssentials(reader: RangeReader): Promise<EssentialsEvidence> {
  const [{ object }, info] = await Promise.all([
    readObject(reader, kubeadmConfig),
    readObject(reader, clusterInfo),
  ]);
  const configuration = textAt(object, 'data', 'ClusterConfiguration');
  // Before v1beta4, the configuration did not record that an add-on was skipped.
  const recordsAddons = /^apiVersion: kubeadm\.k8s\.io\/(?!v1beta[1-3]$)/mu.test(configuration);
  const isDisabled = (section: string): boolean =>
    new RegExp(`^${section}:\\n(?: .*\\n)*? +disabled: true`, 'mu').test(configuration);
  /** Returns the sign that an add-on was installed, if there is any. */
  const findProof = async (section: string, binding: string): Promise<AddonProof | undefined> => {
    // The binding is left when a workload is deleted. An installer that was told to skip the add-on creates neither.
    const hasBinding = (await readObject(reader, ['ClusterRoleBinding', binding])).object !== undefined;
    return hasBinding ? 'binding' : recordsAddons && !isDisabled(section) ? 'configuration' : undefined;
  };
  const [groups, dnsProof, proxyProof, unsignedTokens] = await Promise.all([
    Promise.all(kubeadmGroups.map((group) => readGroup(reader, group))),
    // An installer such as Kubespray disables kubeadm's CoreDNS, and installs its own with the same binding.
    findProof('dns', 'system:coredns'),
    // Only kubeadm creates this binding, so it is left over if kube-proxy is disabled.
    isDisabled('proxy') ? undefined : findProof('proxy', 'kubeadm:node-proxier'),
    listUnsignedTokens(reader, info.object),
  ]);
  const [missing = [], proxyPlugins] = await Promise.all([
    dnsProof && listMissingDns(reader, isDisabled('dns') ? 'Service for DNS' : 'Service kube-dns'),
    proxyProof &&
      loadIfMissing(reader, 'DaemonSet', 'kube-proxy').then((search) => search?.listProxies(reader)),
  ]);
  return {
    isKnown: (dnsProof ?? proxyProof) !== undefined || groups.some((group) => group !== undefined),
    isKubeadm: configuration !== '',
    isStacked: /^etcd:\n +local:/mu.test(configuration),
    configuration: readClusterConfiguration(configuration),
    endpoints: listEndpoints(textAt(info.object, 'data', 'kubeconfig'), configuration),
    missingDns:
      dnsProof && missing.length > 0
        ? { proof: dnsProof, objects: missing, isOfOtherTool: isDisabled('dns') }
        : undefined,
    missingProxy: proxyProof && proxyPlugins?.length === 0 ? { proof: proxyProof } : undefined,
    proxyReplacement: proxyPlugins?.[0]?.name,
    damaged: groups.flatMap((group) => group ?? []),
    unsignedTokens,
  };
}

/** Without a port, kubeadm adds the port of the first API server, which only `cluster-info` has. */
function listEndpoints(kubeconfig: string, configuration: string): readonly string[] {
  const server = /^ +server: ["']?([^\s"']+)/mu.exec(kubeconfig)?.[1];
  const configured = /^controlPlaneEndpoint: ["']?([^\s"']+:\d+)["']?$/mu.exec(configuration)?.[1];
  return [server, configured && `https://${configured}`].filter((url) => url !== undefined);
}

/** Returns the objects that are missing or empty. Undefined if the group has no object. */
async function readGroup(reader: RangeReader, group: readonly Reference[]) {
  const found = await Promise.all(
    group.map(async (reference) => ({ reference, ...(await readObject(reader, reference)) })),
  );
  return found.some(({ object }) => object !== undefined)
    ? found.flatMap(({ reference: [kind, name], state }) =>
        state === 'missing' || state === 'empty' ? [{ kind, name, state }] : [],
      )
    : undefined;
}

/** Loads the search for replacements, which most clusters do not need. */
const loadIfMissing = async (reader: RangeReader, kind: string, name: string) =>
  (await readObject(reader, [kind, name, system])).state === 'missing'
    ? import('./addon-replacements.js')
    : undefined;

async function listMissingDns(reader: RangeReader, serviceName: string): Promise<readonly string[]> {
  const [forServer, forService, { object }] = await Promise.all([
    loadIfMissing(reader, 'Deployment', 'coredns'),
    loadIfMissing(reader, 'Service', 'kube-dns'),
    readObject(reader, kubeletConfig),
  ]);
  const [servers, services] = await Promise.all([
    forServer?.listDnsServers(reader),
    forService?.listDnsServices(reader, textAt(object, 'data', 'kubelet')),
  ]);
  // The workload of another DNS server may have any name.
  const hasOtherServer = services?.some((service) => !forService?.isKnownDnsServer(service));
  return [
    ...(servers?.length === 0 && !hasOtherServer ? ['Deployment coredns'] : []),
    ...(services?.length === 0 ? [serviceName] : []),
  ];
}

const tokensMax = 5_000;

/** Lists the tokens for which `cluster-info` has no signature. It keeps only their times, and reads no other Secret. */
async function listUnsignedTokens(
  reader: RangeReader,
  clusterInfo: KubeMap | undefined,
): Promise<EssentialsEvidence['unsignedTokens']> {
  const signatures = mapAt(clusterInfo, 'data');
  if (!signatures.has('kubeconfig')) {
    return [];
  }
  const range = rangeOf('Secret', ['metadata.creationTimestamp', 'data', 'type'], tokensMax);
  const directory = `${range.kind.directory}kube-system/bootstrap-token-`;
  const { items } = await reader.read(
    { ...range, kind: { ...range.kind, directory, isNamespaced: false } },
    (secret, { name: id }) => {
      const read = (field: string): string => Buffer.from(textAt(secret, 'data', field), 'base64').toString();
      const isForJoin =
        textAt(secret, 'type') === 'bootstrap.kubernetes.io/token' &&
        read('token-id') === id &&
        read('usage-bootstrap-signing') === 'true';
      const createdAtMs = timeAt(secret, 'metadata', 'creationTimestamp');
      return isForJoin ? [{ id, createdAtMs, expiresAtMs: Date.parse(read('expiration')) }] : [];
    },
  );
  return items
    .filter(({ id }) => !signatures.has(`jws-kubeconfig-${id}`))
    .map(({ createdAtMs, expiresAtMs }) => ({ createdAtMs, expiresAtMs }));
}
