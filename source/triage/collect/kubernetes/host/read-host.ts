import { isIP } from 'node:net';
import { filterAsync } from '../../../../base/collections.js';
import {
  type FoundUnit,
  isInUse,
  listComponentUnits,
} from '../../../../etcd/connect/discovery/component-units.js';
import { findNodeInstallation } from '../../../../etcd/connect/discovery/place-list.js';
import { controlPlaneOf, distributionOf } from '../../../../etcd/distributions/registry.js';
import type { Environment } from '../../../../host/credentials/caller-kubeconfig.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { findKeyPath, kubeconfigPath, pairPath } from '../../../../host/credentials/kubeadm.js';
import { readKubeconfig } from '../../../../host/credentials/kubeconfig.js';
import { type HostFiles, hasAny } from '../../../../host/host-files.js';
import { findFlagPath } from '../../../../host/host-path.js';
import { HostReader } from '../../../../host/host-reader.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { findLastFatalLine, readComponentLog } from '../../../../host/logs/component-log.js';
import { describeRunEnd } from '../../../../host/logs/run-end.js';
import { isLoopback } from '../../../../host/network/address-syntax.js';
import { readLoadedState } from '../../../../host/systemd/loaded-state.js';
import { readUnitSources } from '../../../../host/systemd/read-unit.js';
import type { ComponentUnit, HostEvidence } from '../../../evidence/kubernetes/evidence.js';
import type { ApiEndpoint, KubeadmNode } from '../../../evidence/kubernetes/kubeadm-node.js';
import { readHostCertificates } from './certificates.js';
import { describeService, type HostProgram } from './manifest-program.js';
import { readStaticPods } from './static-pods.js';

export interface KubernetesHost {
  readonly files: HostFiles;
  readonly evidence: HostEvidence;
  readonly apiServer: HostProgram | undefined;
  readonly programs: ReadonlyMap<string, HostProgram | undefined>;
  /** Fingerprints of the cluster's CAs, as this host has them. */
  readonly authorities: readonly string[];
}

/** Reads what this host's files say about Kubernetes. Undefined when they say nothing. */
export async function readKubernetesHost(files: HostFiles): Promise<KubernetesHost | undefined> {
  const { installation, units } = await findInstallation(files);
  if (installation === undefined) {
    return undefined;
  }
  const host = new HostReader(files);
  const layout = controlPlaneOf(installation);
  const isMaster = units.length > 0 || (await hasAny(files, layout.masterMarkers));
  const { pods, programs: ofPods, isPartial } = await readStaticPods(host, layout);
  const programs = new Map([
    ...ofPods,
    ...units.map(({ program, service }) => [program, service && describeService(service)] as const),
  ]);
  const apiServer = programs.get('kube-apiserver');
  const { certificates, authorities, nodeName } = await readHostCertificates(host, installation, programs);
  const node = layout.hasKubeletFiles ? await readKubeadmNode(host, programs, nodeName) : undefined;
  return {
    evidence: {
      ...installation,
      isMaster,
      staticPods: pods,
      ...(units.length > 0 && {
        units: await Promise.all(units.map((each) => examineUnit(files, each))),
        hostname: await readHostname(host),
      }),
      ...(isPartial && { hasUnreadManifests: true }),
      certificates,
      forbidden: [...host.forbidden].toSorted(),
      apiServerImage: apiServer?.launch.image || undefined,
      node,
    },
    authorities,
    files,
    programs,
    apiServer,
  };
}

/** A control plane of units may have files at kubeadm's paths, but it follows none of kubeadm's rules. */
async function findInstallation(files: HostFiles) {
  const installation = await findNodeInstallation(files);
  const { isManaged, controlPlane } = distributionOf(installation);
  const units = isManaged ? [] : await listUsedUnits(files, controlPlane !== undefined);
  return units.some(({ program }) => program === 'kube-apiserver')
    ? { installation: { kind: 'service' } as const, units }
    : { installation, units: [] };
}

const readHostname = async (host: HostReader): Promise<string | undefined> =>
  (await host.readOrEmpty('/proc/sys/kernel/hostname')).trim().toLowerCase() || undefined;

/** Reads the names and addresses that kubeadm needs to write a file of this node again. */
async function readKubeadmNode(
  host: HostReader,
  programs: KubernetesHost['programs'],
  name: string | undefined,
): Promise<KubeadmNode> {
  const { get, configuration } = await readKubeletSettings(host.files);
  const certificates = await findCertificateDirectory(host.files);
  return {
    name,
    usesHostname:
      get('hostnameOverride').kind === 'absent' && (get('cloudProvider').value ?? 'external') === 'external',
    hostname: await readHostname(host),
    apiEndpoint: await findApiEndpoint(host, programs),
    kubeletServer: await readServer(host, 'kubelet'),
    hasAuthorityKey: await host.files.exists(findKeyPath(pairPath(certificates, 'ca'))),
    paths: {
      certificates,
      kubeletCertificates: get('certDirectory').value,
      kubeletConfiguration: configuration?.path,
    },
  };
}

const readServer = async (host: HostReader, name: string): Promise<string | undefined> =>
  (await readKubeconfig(host, kubeconfigPath(name))).server;

/** kubeadm writes the same address into the API server's manifest, two kubeconfigs and the manifest of a stacked etcd. */
async function findApiEndpoint(
  host: HostReader,
  programs: KubernetesHost['programs'],
): Promise<ApiEndpoint | undefined> {
  const peerUrl = programs.get('etcd')?.settings.get('initial-advertise-peer-urls');
  const apiServer = programs.get('kube-apiserver');
  const candidates = [
    {
      address: apiServer?.settings.get('advertise-address') ?? '',
      port: Number(apiServer?.settings.get('secure-port') ?? 6443),
    },
    parseEndpoint(await readServer(host, 'controller-manager')),
    parseEndpoint(await readServer(host, 'scheduler')),
    { ...parseEndpoint(peerUrl), port: 6443 },
  ];
  return candidates.find(({ address }) => isIP(address) !== 0 && !isLoopback(address));
}

function parseEndpoint(url = ''): ApiEndpoint {
  const [, address = '', port = '443'] = /^https:\/\/\[?([\da-f.:]+?)\]?(?::(\d+))?\/?$/iu.exec(url) ?? [];
  return { address, port: Number(port) };
}

export interface HostProbeOptions {
  /** The time after which a component counts as not responding. */
  readonly timeoutMs: number;
  /** The caller's variables, which name a kubeconfig. */
  readonly environment: Environment;
  readonly nowMs: number;
  readonly signal: AbortSignal;
}

/**
 * Lists the control plane's units in use. A unit that was started but never enabled counts too, if the journal shows a run.
 * @param hasInstaller true if an installer such as kubeadm has set up this host, so that such a run is history
 */
async function listUsedUnits(host: HostFiles, hasInstaller: boolean): Promise<readonly FoundUnit[]> {
  const hasRun = async ({ program, unit }: FoundUnit) =>
    (await readComponentLog(host, program, unit)).runs.length > 0;
  return filterAsync(
    await listComponentUnits(host),
    async (found) => isInUse(found) || (!hasInstaller && (await hasRun(found))),
  );
}

async function examineUnit(host: HostFiles, found: FoundUnit): Promise<ComponentUnit> {
  const { program, unit, service, isActive, isDisabled } = found;
  const [{ paths }, loaded] = await Promise.all([readUnitSources(host, unit), readLoadedState(host, unit)]);
  const common = {
    program,
    unit,
    files: await filterAsync(paths, (path) => host.exists(path)),
    kubeconfig: findFlagPath(service, 'kubeconfig'),
    isDisabled,
    needsReload: loaded?.needsReload === true,
  };
  // The files of systemd do not show whether a restart is due.
  const state = loaded?.activity ?? (isActive === undefined ? 'unknown' : isActive ? 'active' : 'stopped');
  if (state === 'active' || state === 'unknown') {
    return { ...common, state };
  }
  const end = (await readComponentLog(host, program, unit)).runs.at(-1)?.end;
  return {
    ...common,
    state,
    end: end && { reason: end.reason, text: describeRunEnd(end) },
    lastLogLine: await findLastFatalLine(host, program, unit),
  };
}
