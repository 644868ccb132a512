/** Finds addresses that etcd listens on, and that the host lacks. */

import { isIP } from 'node:net';
import { dirname } from 'node:path';
import { filterAsync } from '../../../../base/collections.js';
import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { distributionOf, supervisorOf } from '../../../../etcd/distributions/registry.js';
import { readCertificates } from '../../../../host/credentials/certificates.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { type HostFiles, listNames } from '../../../../host/host-files.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { findManifestDirectory } from '../../../../host/manifests/directory.js';
import { canonicalHost, isWildcard } from '../../../../host/network/address-syntax.js';
import { readNetwork } from '../../../../host/network/addresses.js';
import { type FlagUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { canBind, hasAddress } from '../../../../host/network/local-address.js';
import { readLines } from '../../../../host/setting-sources.js';
import { isMember } from '../../../evidence/network/move.js';
import { findMove } from '../../network/judge-move.js';
import {
  hasPeers,
  hostCause,
  listListeners,
  type Member,
  type Result,
  type Results,
  readOwnEntry,
} from '../member.js';
import { checkAdvertised, reportForeign } from './foreign-addresses.js';

export async function checkAddresses(member: Member): Promise<Results> {
  const lost = await listLostAddresses(member);
  return Promise.all([
    ...lost.map((address) => reportMissing(member, address)),
    checkAdvertised(member, lost),
  ]);
}

export async function listLostAddresses(member: Member): Promise<readonly string[]> {
  const urls = await listNeededUrls(member);
  // With `ip_nonlocal_bind`, etcd may wait for clients on a virtual address that another host holds.
  const isOfPeers = (address: string) =>
    urls.some(({ host, flag }) => host === address && !/client|metrics/u.test(flag));
  // ::1 is checked, because a host that has turned IPv6 off lacks that address.
  const addresses = [...new Set(urls.map(({ host }) => host))].filter(
    (host) => isIP(host) !== 0 && !isWildcard(host) && !host.startsWith('127.'),
  );
  return filterAsync(
    addresses,
    async (each) => !(await (isOfPeers(each) ? hasAddress(each) : canBind(each))),
  );
}

/** k3s and RKE2 write the present address into etcd's settings, and then refuse data that has another address. */
async function listNeededUrls(member: Member): Promise<readonly FlagUrl[]> {
  return distributionOf(member.etcd.installation).rancherProgram !== undefined
    ? parseUrls('', (await readOwnEntry(member))?.peerUrls.join() ?? '')
    : [...listListeners(member), ...parseUrls('', member.outdatedPeerUrls?.join() ?? '')];
}

async function reportMissing(member: Member, address: string): Promise<Result> {
  const move = await findMove(member.host, member.etcd, address);
  if (isMember(move.holder) && listListeners(member).some(({ host }) => host === address)) {
    return reportForeign(member, address, move.holder, true);
  }
  const mayBeClone = 'reason' in move && move.kind === 'lost-is-served';
  const present = (await readNetwork()).addresses.map((each) => each.address);
  const { places, certificates } = await findMentions(member.host, listEtcdFiles(member), address);
  const named = [
    ...places.map(({ path, lines }) => `${path}:${lines.slice(0, 20).join()}`),
    ...certificates.map((path) => `${path} (SAN)`),
  ];
  const evidence = [
    `it has ${present.length === 0 ? 'only loopback addresses' : formatList(present.slice(0, 8))}`,
    `${address} is in ${formatList(named) || "the member's data"}`,
  ];
  const { etcdUnit } = supervisorOf(member.etcd);
  if (member.hasWal === false && etcdUnit !== undefined && !mayBeClone) {
    const title = `this host does not have the address ${address}`;
    return hostCause('address-missing', {
      title,
      evidence,
      details: { kind: 'absent-address', address, unit: etcdUnit },
    });
  }
  const entry = await readOwnEntry(member);
  return hostCause('address-missing', {
    title:
      move.holder === undefined
        ? `this host no longer has the address ${address}`
        : `its address ${address} is in use on another host`,
    evidence,
    ...(mayBeClone && { realName: safeText(member.etcd.name ?? 'etcd') }),
    details: {
      kind: 'lost-address',
      address,
      move,
      hasCertificates: certificates.length > 0,
      isAlone: !(await hasPeers(member)),
      lacksWal: member.hasWal === false,
      entry: entry && { name: entry.name, peerUrls: entry.peerUrls },
    },
  });
}

interface Mentions {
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

interface EtcdFiles {
  readonly sources: readonly string[];
  readonly certificates: readonly string[];
}

export const listEtcdFiles = ({ sources, settings, hostPath }: Member): EtcdFiles => ({
  sources: sources.paths,
  certificates: [...settings]
    .filter(([flag]) => flag.endsWith('cert-file'))
    .map(([, path]) => hostPath(path)),
});

/** Finds the lines of configuration files and the certificates that name an address, and so must change when it changes. */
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
    ...certificates.map((path) => dirname(path)),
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
