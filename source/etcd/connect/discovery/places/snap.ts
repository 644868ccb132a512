import type { HostFiles } from '../../../../host/host-files.js';
import { sameOnHost } from '../../../../host/host-path.js';
import { isLoopbackUrl } from '../../../../host/network/address-syntax.js';
import { type Settings, settingsFromArguments } from '../../../../host/settings.js';
import { splitWords } from '../../../../host/shell-words.js';
import type { HostEtcd } from '../../../distributions/installation.js';
import { ConnectionError } from '../../connection-error.js';
import { type ApiServer, describeUsedEtcd } from '../api-server.js';
import type { Candidate, DiscoveryPlace } from '../candidate.js';
import { readOptionalText } from '../settings-file.js';

const directories = { microk8s: '/var/snap/microk8s/current', canonical: '/var/snap/k8s/common' };
const argumentsPath = (directory: string): string => `${directory}/args/kube-apiserver`;

/** MicroK8s and Canonical Kubernetes. They usually keep their data in dqlite, not in etcd. */
export const microk8s = createPlace('MicroK8s', directories.microk8s, 'snap.microk8s.daemon-etcd');
export const canonical = createPlace('Canonical K8s', directories.canonical);

/** Reads the flags of a snap's API server. @throws ConnectionError */
export async function readSnapApiServer(host: HostFiles): Promise<ApiServer | undefined> {
  for (const directory of Object.values(directories)) {
    const settings = await readSettings(host, directory, 'API server');
    if (settings !== undefined) {
      return { evidence: `API server settings ${argumentsPath(directory)}`, settings, hostPath: sameOnHost };
    }
  }
  return undefined;
}

async function readSettings(
  host: HostFiles,
  directory: string,
  source: string,
): Promise<Settings | undefined> {
  const text = await readOptionalText(host, argumentsPath(directory), source);
  const variables = new Map([
    ['SNAP_DATA', directory],
    ['SNAP_COMMON', directory.replace(/current$/u, 'common')],
  ]);
  return text === undefined ? undefined : settingsFromArguments(splitWords(text, variables));
}

function createPlace(source: string, directory: string, unit?: string): DiscoveryPlace {
  const detect = async (host: HostFiles): Promise<Candidate | undefined> => {
    const settings = await readSettings(host, directory, source);
    if (settings === undefined && !(await host.exists(directory))) {
      return undefined;
    }
    const evidence = `${source} settings ${argumentsPath(directory)}`;
    const used = settings && describeUsedEtcd({ evidence, settings, hostPath: sameOnHost }, source);
    if (used === undefined || used.endpoints.length === 0) {
      throw new ConnectionError(`${source} keeps its data in dqlite here, not in etcd.`);
    }
    const isOwn = used.endpoints.every(isLoopbackUrl);
    const hasMember = unit !== undefined && isOwn && (await host.exists(`${directory}/args/etcd`));
    return hasMember ? { ...used, etcd: describeMember(unit, used.endpoints) } : used;
  };
  return { source, searchedPaths: directory, detect };
}

/** The arguments of the snap's etcd have variables that only its start script knows. Its unit leads to its log. */
function describeMember(unit: string, clientUrls: readonly string[]): HostEtcd {
  const installation = { kind: 'service', unit } as const;
  return { installation, name: undefined, peerUrls: [], clientUrls, metricsUrls: [], quotaBytes: undefined };
}
