/**
 * Finds the lines of configuration files and the certificates that name an address, and so must change when it changes.
 */

import { readCertificates } from '../../../../host/credentials/certificates.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { type HostFiles, listNames } from '../../../../host/host-files.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { findManifestDirectory } from '../../../../host/manifests/directory.js';
import { canonicalHost } from '../../../../host/network/address-syntax.js';
import { readLines } from '../../../../host/setting-sources.js';
import { directoryOf } from '../../../../host/shell-words.js';
import type { Member } from '../member.js';

export interface Mentions {
  /** etcd's own files come first. */
  readonly places: readonly { readonly path: string; readonly lines: readonly number[] }[];
  /** Files with a certificate that has the address among its SANs. */
  readonly certificates: readonly string[];
}

const usualFiles = [
  '/etc/hosts',
  '/etc/etcd.env',
  '/etc/default/etcd',
  '/var/lib/kubelet/kubeconfig',
  '/root/.kube/config',
  '/etc/haproxy/haproxy.cfg',
  '/etc/keepalived/keepalived.conf',
];

const usualDirectories = [
  '/etc/kubernetes',
  '/etc/kubernetes/ssl',
  '/etc/etcd',
  '/etc/k0s',
  '/var/lib/kubernetes',
  '/var/lib/kubelet/pki',
  ...['k3s', 'rke2'].flatMap((name) => [`/etc/rancher/${name}`, `/etc/rancher/${name}/config.yaml.d`]),
];

/** Keys are not read, and backups are not in use. */
const skippedNames = /(?:[.-]key(?:\.pem)?|\.(?:bak|old|orig|before-edit|copy)|~)$/u;

export interface EtcdFiles {
  readonly sources: readonly string[];
  readonly certificates: readonly string[];
}

export const listEtcdFiles = ({ sources, settings, hostPath }: Member): EtcdFiles => ({
  sources: sources.paths,
  certificates: [...settings]
    .filter(([flag]) => flag.endsWith('cert-file'))
    .map(([, path]) => hostPath(path)),
});

export async function findMentions(host: HostFiles, ofEtcd: EtcdFiles, address: string): Promise<Mentions> {
  const places: Mentions['places'][number][] = [];
  const certificates: string[] = [];
  for (const path of await listPaths(host, ofEtcd)) {
    const lines = await readLines(host, path);
    const numbers = lines.filter(({ text }) => mentionsAddress(text, address)).map(({ number }) => number);
    places.push(...(numbers.length === 0 ? [] : [{ path, lines: numbers }]));
    const isPem = lines.some(({ text }) => text.startsWith('-----BEGIN CERTIFICATE'));
    const [leaf] = isPem ? await readCertificates(host, path) : [];
    certificates.push(...(leaf?.checkIP(address) === undefined ? [] : [path]));
  }
  return { places, certificates };
}

/** 10.0.0.1 is not in 10.0.0.11, and an IPv6 address has many spellings. */
function mentionsAddress(text: string, address: string): boolean {
  const candidates = text.match(address.includes(':') ? /[\da-f:]+/giu : /\d+(?:\.\d+)*/gu) ?? [];
  return candidates.some((candidate) => canonicalHost(candidate) === address);
}

async function listPaths(host: HostFiles, { sources, certificates }: EtcdFiles): Promise<readonly string[]> {
  const manifests = await findManifestDirectory(host);
  const kubelet = await readKubeletSettings(host);
  const directories = [
    manifests,
    await findCertificateDirectory(host),
    ...certificates.map(directoryOf),
    ...usualDirectories,
  ];
  const listed = await Promise.all(directories.map((directory) => listFiles(host, directory)));
  const units = (await listFiles(host, '/etc/systemd/system')).filter((path) =>
    /\.service(?:\.env)?$/u.test(path),
  );
  const users = (await listFiles(host, '/home')).map((home) => `${home}/.kube/config`);
  const others = [
    ...listed.flat(),
    ...units,
    ...kubelet.flagFiles,
    ...kubelet.files,
    ...usualFiles,
    ...users,
  ].filter((path) => !skippedNames.test(path));
  return [...new Set([...sources, ...certificates, ...others])];
}

async function listFiles(host: HostFiles, directory: string): Promise<readonly string[]> {
  return (await listNames(host, directory, /^[^.]/u)).slice(0, 200).map((name) => `${directory}/${name}`);
}
