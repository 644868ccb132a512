/** Reads the files that say whether an address belongs to this host or to the cluster. */

import { isIP } from 'node:net';
import { findApiServer } from '../../../etcd/connect/discovery/api-server.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { readCertificates } from '../../../host/credentials/certificates.js';
import { findCertificateDirectory } from '../../../host/credentials/directory.js';
import { pairPath } from '../../../host/credentials/kubeadm.js';
import { expandPlace } from '../../../host/expand-place.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findFlagPath } from '../../../host/host-path.js';
import { findManifestDirectory } from '../../../host/manifests/directory.js';
import { canonicalHost } from '../../../host/network/address-syntax.js';
import { parseHosts } from '../../../host/network/hosts-file.js';
import { readLines } from '../../../host/setting-sources.js';

/** A file that names the address, by canonical address. */
type Places = ReadonlyMap<string, string>;

export interface AddressFiles {
  /** The virtual addresses of keepalived, kube-vip and Pacemaker. */
  readonly floating: Places;
  /** The servers of the kubeconfigs that may lead to the cluster's endpoint. */
  readonly endpoints: Places;
  /** The addresses in the static network configuration. */
  readonly configured: Places;
  /** The addresses that /etc/hosts has for the name of this host. */
  readonly ofHostname: readonly string[];
  readonly apiServer: {
    readonly advertised: string | undefined;
    /** The addresses at which the kubelet probes it. */
    readonly probed: Places;
    readonly certificate: string;
    isCertified(address: string): boolean;
  };
}

/** Never rejects: a file that cannot be read names no address. */
export async function readAddressFiles(host: HostFiles): Promise<AddressFiles> {
  const hosts = parseHosts(await readText(host, '/etc/hosts'));
  const lookUp = (isWanted: (name: string) => boolean): readonly string[] =>
    hosts.flatMap(([name, address]) => (isWanted(name) ? [canonicalHost(address)] : []));
  const resolve = (name: string): readonly string[] =>
    isIP(name) === 0 ? lookUp((each) => each === name.toLowerCase()) : [name];
  const shorten = (name: string) => name.trim().toLowerCase().split('.')[0];
  const hostname = shorten(await readText(host, '/proc/sys/kernel/hostname'));
  const manifests = await findManifestDirectory(host);
  const [floating, ofCluster, ofUsers, configured, apiServer] = await Promise.all([
    search(host, [...failoverFiles, `${manifests}/*`], (text) => listVirtual(text).flatMap(resolve)),
    search(host, kubeconfigs, (text) => listServers(text).flatMap(resolve)),
    // An operator's first reaction to a move is to write the new address into the own kubeconfig.
    search(host, ['/root/.kube/config', '/home/*/.kube/config'], (text) =>
      listServers(text).flatMap((name) => (isIP(name) === 0 ? resolve(name) : [])),
    ),
    search(host, networkFiles, listStatic),
    readApiServer(host, manifests),
  ]);
  const ofHostname = lookUp((name) => shorten(name) === hostname);
  return { floating, endpoints: new Map([...ofUsers, ...ofCluster]), configured, ofHostname, apiServer };
}

async function readApiServer(host: HostFiles, manifests: string): Promise<AddressFiles['apiServer']> {
  const found = await findApiServer(host).catch(() => undefined);
  const advertised = found?.settings.get('advertise-address');
  const certificate =
    findFlagPath(found, 'tls-cert-file') || pairPath(await findCertificateDirectory(host), 'apiserver');
  const [leaf] = await readCertificates(host, certificate);
  return {
    advertised: advertised && canonicalHost(advertised),
    probed: await search(host, [`${manifests}/kube-apiserver.yaml`], (text) =>
      listMatches(text, /^[ \t]*host: *["']?([\da-f.:]+)/gimu),
    ),
    certificate,
    isCertified: (address) => leaf?.checkIP(address) !== undefined,
  };
}

const failoverFiles = [
  '/etc/keepalived/*',
  '/etc/keepalived/conf.d/*',
  '/usr/local/etc/keepalived/*',
  '/var/lib/pacemaker/cib/cib.xml',
];

/** kubeadm points the controller manager and the scheduler to this host, so their kubeconfigs are left out. */
const kubeconfigs = ['kubelet', 'super-admin', 'admin'].map((name) => `/etc/kubernetes/${name}.conf`);

const networkFiles = [
  '/etc/netplan/*.yaml',
  '/etc/network/interfaces',
  '/etc/network/interfaces.d/*',
  '/etc/systemd/network/*.network',
  '/etc/NetworkManager/system-connections/*',
  '/etc/sysconfig/network-scripts/ifcfg-*',
  '/etc/sysconfig/network/ifcfg-*',
];

/** keepalived.conf also names the hosts' own addresses, as peers and real servers. */
const listVirtual = (text: string): readonly string[] => [
  ...listMatches(text, /\bvirtual_ipaddress(?:_excluded)?\s*\{([^{}]*)\}/gu).flatMap((block) =>
    listMatches(block, /^[ \t]*([\da-f.:]+)(?![^\s/])/gimu),
  ),
  ...listMatches(text, /<nvpair [^<>]*name="ip" value="([\da-f.:]+)"/giu),
  ...(text.includes('kube-vip')
    ? listMatches(text, /\bname: *["']?(?:vip_)?address["']?,?\s+value: *["']?([\w.:,-]+)/gu).flatMap(
        (list) => list.split(','),
      )
    : []),
];

const listServers = (text: string): readonly string[] =>
  listMatches(text, /\bserver"?: *["']?(https?:[^\s"',}]+)/gu).flatMap(
    (url) => parseEndpointUrl(url)?.host ?? [],
  );

/** Gateways and name servers have no prefix length, and routes have a keyword. */
const listStatic = (text: string): readonly string[] =>
  text
    .split('\n')
    .filter((line) => !/\b(?:to|from|via|destination|source|route\d*|allowedips)\b/iu.test(line))
    .flatMap((line) => [
      ...listMatches(line, /^\s*(?:address\d*|ipaddr\w*|ipv6addr)[\s=]+["']?([\da-f.:]+)/giu),
      ...listMatches(line, /(?<![\w.:])([\da-f.:]+)\/\d/giu),
    ]);

const listMatches = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].flatMap(([, match]) => match ?? []);

/** Returns the text without comments. */
const readText = async (host: HostFiles, path: string): Promise<string> =>
  (await readLines(host, path)).map(({ text }) => text.replace(/\s#.*/u, '')).join('\n');

const backupName = /(?:[.-](?:bak|backup|old|orig|save|sample|rpm\w+|dpkg-\w+)|~)$/u;

async function search(
  host: HostFiles,
  patterns: readonly string[],
  listAddresses: (text: string) => readonly string[],
): Promise<Places> {
  const paths = await Promise.all(patterns.map((pattern) => expandPlace(host, pattern)));
  const places = new Map<string, string>();
  for (const path of paths.flat().filter((each) => !backupName.test(each))) {
    for (const address of listAddresses(await readText(host, path))) {
      places.set(canonicalHost(address), path);
    }
  }
  return places;
}
