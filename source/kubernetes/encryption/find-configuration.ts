/** Finds the EncryptionConfiguration of this host's API server. */

import { textOfYaml } from '../../../node-core/shared/text-file.js';
import { ConnectionError } from '../../etcd/connect/connection-error.js';
import { type ApiServer, findApiServer } from '../../etcd/connect/discovery/api-server.js';
import { ignoreMissing, ignoreUnreadable } from '../../etcd/connect/discovery/optional-files.js';
import { readK0sApiServer } from '../../etcd/connect/discovery/places/k0s.js';
import { listRevisions } from '../../etcd/connect/discovery/places/openshift.js';
import { readSnapApiServer } from '../../etcd/connect/discovery/places/snap.js';
import { readRancherFlags } from '../../etcd/connect/discovery/rancher-flags.js';
import { readNamedFile } from '../../etcd/connect/pem-files.js';
import type { HostFiles } from '../../host/host-files.js';
import { type HostPath, sameOnHost } from '../../host/host-path.js';
import type { KeyringOrigin } from './keyring.js';

export interface FoundConfiguration {
  readonly origin: KeyringOrigin;
  readonly text?: string;
  /** Maps the API server's paths, such as the path of a KMS plugin's socket. */
  readonly hostPath?: HostPath;
}

const flag = 'encryption-provider-config';

export async function findConfiguration(host: HostFiles): Promise<FoundConfiguration> {
  const server = await findServer(host).catch(keepConnectionError);
  if (server === undefined || server instanceof ConnectionError) {
    const closed = server?.fault === 'forbidden' ? describeUnreadable('', server) : undefined;
    return (await readUsualFile(host, sameOnHost)) ?? closed ?? { origin: { kind: 'none' } };
  }
  const { settings, hostPath, evidence } = server;
  const named = settings.get(flag);
  if (named !== undefined && named !== '') {
    return readConfiguration(host, hostPath(named), hostPath);
  }
  // k3s and RKE2 add the flag themselves, and OpenShift has it in a file of its own.
  const isFlagHidden = server.hasHiddenFlags === true || settings.has('openshift-config');
  const usual = isFlagHidden ? await readUsualFile(host, hostPath) : undefined;
  return usual ?? { origin: { kind: 'no-flag', evidence } };
}

async function findServer(host: HostFiles): Promise<ApiServer | undefined> {
  return (await findApiServer(host)) ?? (await readSnapApiServer(host)) ?? (await readK0sApiServer(host));
}

function keepConnectionError(error: unknown): ConnectionError {
  if (error instanceof ConnectionError) {
    return error;
  }
  throw error;
}

/** Looks where distributions keep the file, when no flag of an API server names it. */
async function readUsualFile(host: HostFiles, hostPath: HostPath): Promise<FoundConfiguration | undefined> {
  const rancher = (['rke2', 'k3s'] as const).map(async (name) => {
    const flags = await ignoreUnreadable(readRancherFlags(host, name));
    return `${flags?.get('data-dir') ?? `/var/lib/rancher/${name}`}/server/cred/encryption-config.json`;
  });
  const openShift = (await listRevisions(host, 'kube-apiserver-pod')).slice(0, 1);
  const paths = [
    ...(await Promise.all(rancher)),
    ...openShift.map((directory) => `${directory}/secrets/encryption-config/encryption-config`),
    '/system/secrets/kubernetes/kube-apiserver/encryptionconfig.yaml',
    '/srv/kubernetes/kube-apiserver/encryptionconfig.yaml',
    '/srv/kubernetes/encryptionconfig.yaml',
  ];
  for (const path of paths) {
    const found = await readConfiguration(host, path, hostPath);
    if (found.origin.kind !== 'unreadable' || found.origin.fault !== 'missing') {
      return found;
    }
  }
  return undefined;
}

async function readConfiguration(
  host: HostFiles,
  path: string,
  hostPath: HostPath,
): Promise<FoundConfiguration> {
  const file = { value: path, source: "this host's API server" };
  const text = await ignoreMissing(
    readNamedFile(file, 'EncryptionConfiguration', host.read, textOfYaml),
  ).catch(keepConnectionError);
  if (text === undefined) {
    const problem = `${path}, which this host's API server names, does not exist: give --${flag} FILE`;
    return { origin: { kind: 'unreadable', path, fault: 'missing', problem } };
  }
  return typeof text === 'string'
    ? { origin: { kind: 'host', path }, text, hostPath }
    : describeUnreadable(path, text);
}

function describeUnreadable(path: string, { fault, message }: ConnectionError): FoundConfiguration {
  const problem = message.replace(/\.$/u, '');
  return { origin: { kind: 'unreadable', path, fault: fault === 'forbidden' ? fault : 'invalid', problem } };
}
