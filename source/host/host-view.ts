import { readlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { readEnvironment } from '../base/current-run.js';
import type { HostFiles } from './host-files.js';

/** Says how much of the host this process sees. Below `ETCDSCOPE_ROOT` it may see only some files. */
export interface HostView {
  /** The host's root directory for this process. */
  readonly root: string;
  /** False when a file that is not there may only not be mounted. */
  readonly hasAllFiles: boolean;
  /** False when the addresses and sockets of this process may not be the host's. */
  readonly hasNetwork: boolean;
}

export async function readHostView(host: HostFiles, dataDirectory: string | undefined): Promise<HostView> {
  const root = await host.actualPath('/');
  if (root === '/') {
    return { root, hasAllFiles: true, hasNetwork: true };
  }
  const [hosts, own] = await readNamespaces(root);
  const hasProcesses = await host.exists('/proc/1');
  const hasAllFiles = hasProcesses || (dataDirectory !== undefined && (await host.exists(dataDirectory)));
  return {
    root,
    hasAllFiles,
    hasNetwork: hosts === undefined ? hasAllFiles && (await mayBeSameMachine(host)) : hosts === own,
  };
}

/** Unlike `hasNetwork`, it does not guess. A response from another network would say nothing about the host. */
export async function hasProvenNetwork(host: HostFiles): Promise<boolean> {
  const root = await host.actualPath('/');
  const [hosts, own] = await readNamespaces(root);
  return root === '/' || (hosts !== undefined && hosts === own);
}

/** Returns the network namespaces of the host and of this process. */
const readNamespaces = (root: string): Promise<readonly (string | undefined)[]> =>
  Promise.all(
    [`${root}/proc/1`, '/proc/self'].map((path) => readlink(`${path}/ns/net`).catch(() => undefined)),
  );

/** A pod has the host's name exactly when it has the host's network. A rescue system has another name, too. */
async function mayBeSameMachine(host: HostFiles): Promise<boolean> {
  const name = (await host.read('/etc/hostname').catch(() => '')).toString().trim();
  const shorten = (full: string) => full.toLowerCase().split('.')[0];
  return name === ''
    ? readEnvironment()['KUBERNETES_SERVICE_HOST'] === undefined
    : shorten(name) === shorten(hostname());
}
