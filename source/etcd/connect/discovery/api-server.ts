/** Reads from this host's files how Kubernetes uses etcd. */

import { posix } from 'node:path';
import type { HostFiles } from '../../../host/host-files.js';
import { findFlagPath, type HostPath, sameOnHost } from '../../../host/host-path.js';
import { type Settings, settingsFromArguments } from '../../../host/settings.js';
import type { Candidate } from './candidate.js';
import { createRemoteCandidate, splitUrls } from './etcd-server.js';
import { findFirst, ignoreUnreadable } from './optional-files.js';
import { readRancherFlags } from './rancher-flags.js';
import { findRunningPod, readStaticPod } from './static-pod.js';
import { findService } from './system-service.js';

const program = 'kube-apiserver';
const source = 'API server';

export interface ApiServer {
  /** The file that describes it: `API server manifest /etc/…`. */
  readonly evidence: string;
  readonly settings: Settings;
  readonly hostPath: HostPath;
  /** True for k3s and RKE2, which pass the API server more flags than `settings` has. */
  readonly hasHiddenFlags?: boolean;
}

const findInManifest = async (host: HostFiles): Promise<ApiServer | undefined> => {
  const pod = await findRunningPod(host, program, source);
  return pod && { ...pod, evidence: `API server manifest ${pod.path}` };
};

const findInRke2: typeof findInManifest = async (host) => {
  const directory = (await readRancherFlags(host, 'rke2')).get('data-dir') ?? '/var/lib/rancher/rke2';
  const path = `${directory}/agent/pod-manifests/kube-apiserver.yaml`;
  const pod = await readStaticPod(host, path, program, source);
  return pod && { ...pod, evidence: `API server manifest ${path}` };
};

const findInService: typeof findInManifest = async (host) => {
  const service = await findService(host, program);
  return service && { ...service, evidence: `systemd unit ${service.path}` };
};

/** Reads the flags that k3s or RKE2 is configured to add to its API server. */
const createRancherFinder =
  (name: 'k3s' | 'rke2'): typeof findInManifest =>
  async (host) => {
    const flags = await readRancherFlags(host, name);
    const settings = settingsFromArguments(flags.listValues(`${program}-arg`).map((flag) => `--${flag}`));
    return settings.size === 0
      ? undefined
      : { settings, evidence: `configuration of ${name}`, hostPath: sameOnHost, hasHiddenFlags: true };
  };

/**
 * Finds the API server of this host and its settings.
 * @throws ConnectionError when it is not found, but a file that may describe it cannot be read or parsed.
 */
export function findApiServer(host: HostFiles): Promise<ApiServer | undefined> {
  const ofRancher = [findInRke2, createRancherFinder('k3s'), createRancherFinder('rke2')];
  return findFirst([findInManifest, findInService, ...ofRancher], (detect) => detect(host));
}

/** Describes the etcd that the flags of an API server name. It has no endpoints if they name none. */
export function describeUsedEtcd({ evidence, settings, hostPath }: ApiServer, place = source): Candidate {
  const [authority, certificate, key] = ['etcd-cafile', 'etcd-certfile', 'etcd-keyfile'].map((flag) =>
    findFlagPath({ settings, hostPath }, flag),
  );
  const endpoints = splitUrls(settings.get('etcd-servers') ?? '');
  const client = { name: "API server's", certificate, key };
  return createRemoteCandidate({ source: place, evidence, endpoints, authority, client });
}

/**
 * The places of Kubernetes' objects in etcd, from the API server's flags. Defaults when its files are not
 * readable.
 */
export interface RegistryPlaces {
  /** The prefix of all objects, with a slash at the end: `/k8s/`. undefined: the API server's default. */
  readonly root: string | undefined;
  /** Resources that are stored in another etcd, such as events. */
  readonly elsewhere: readonly { readonly resource: string; readonly endpoints: readonly string[] }[];
}

export async function findRegistryPlaces(host: HostFiles): Promise<RegistryPlaces> {
  const settings = (await ignoreUnreadable(findApiServer(host)))?.settings;
  const prefix = settings?.get('etcd-prefix');
  return {
    // As in Kubernetes, `kubernetes.io` means `/kubernetes.io/`.
    root: prefix ? posix.join('/', prefix, '/') : undefined,
    elsewhere: parseOverrides(settings?.get('etcd-servers-overrides') ?? ''),
  };
}

/**
 * Parses `--etcd-servers-overrides`: `/events#https://127.0.0.1:4002;https://…`, with commas between
 * resources.
 */
export function parseOverrides(text: string): RegistryPlaces['elsewhere'] {
  return text.split(',').flatMap((override) => {
    const [resource = '', servers = ''] = override.split('#');
    const endpoints = splitUrls(servers.replaceAll(';', ','));
    return endpoints.length === 0 ? [] : [{ resource: resource.replace(/^\//u, ''), endpoints }];
  });
}
