/** The entry of discovery: tries each place where etcd may be installed. */

import { resolve } from 'node:path';
import { shellWord } from '../../../../node-core/shared/shell-word.js';
import { formatDay } from '../../../base/text/quantities.js';
import { isRenewalDue } from '../../../host/credentials/validity.js';
import { dropIfUnread } from '../../../host/failed-reads.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { MemberSetup } from '../../../host/launch.js';
import { type HostEtcd, type HostSqlStore, keyOf } from '../../distributions/installation.js';
import { ConnectionError } from '../connection-error.js';
import { parseSocketUrl } from '../endpoint.js';
import type { ConnectionFlagName } from '../flags.js';
import type { Candidate, DiscoveryPlace } from './candidate.js';
import { type ClientChoice, chooseClient, findPairProblems } from './choose-client-certificate.js';
import { chooseServer, type ServerChoice } from './choose-server.js';
import { findChosenKey } from './chosen-member.js';
import {
  type CertificateFiles,
  type DiskCertificate,
  type DiskProblem,
  readDiskCertificates,
} from './disk-certificates.js';
import { probePlace } from './forced-cluster.js';
import { mayHaveLocalPeers } from './local-peers.js';
import { findFirst, ignoreUnreadable } from './optional-files.js';
import { findMemberOfFiles, places } from './place-list.js';
import { k0s } from './places/k0s.js';
import { k3s } from './places/rancher.js';

/** An etcd that this host's files lead to. */
export interface FoundEtcd extends Pick<Candidate, 'source' | 'otherEndpoints'> {
  /** `found kubeadm manifest /etc/…/etcd.yaml, using the healthcheck-client certificate` */
  readonly sentence: string;
  /** True if the client certificate is due for renewal. */
  readonly isExpiring: boolean;
  /** Sentences that say why less privileged certificates were not used. */
  readonly passedOver: readonly string[];
  readonly endpoints: readonly string[];
  /** Values for other connection flags. Paths are as this process sees them. */
  readonly settings: ReadonlyMap<ConnectionFlagName, string>;
}

/** A place that was searched in vain, with sentences that say why. */
export interface Attempt {
  readonly source: string;
  /** False when the host has no files of it. */
  readonly isThere: boolean;
  readonly problems: readonly string[];
  /** True if this user may not read a file that the connection needs. */
  readonly isForbidden?: boolean;
  /** True for a service that may be installed, but never set up. */
  readonly isUnconfigured?: boolean;
}

export interface Discovery {
  readonly found: FoundEtcd | undefined;
  /** The places that did not lead to an etcd, in the order of the search. */
  readonly attempts: readonly Attempt[];
  /** The certificate files of every etcd that was seen, to report when they expire. */
  readonly files: CertificateFiles;
  /** The member on this host: the one that the connection uses, else the first that was seen. */
  readonly etcd: HostEtcd | undefined;
  /** Set when `found` is a kine on this host. */
  readonly sqlStore?: HostSqlStore | undefined;
}

export interface DiscoveryInputs {
  readonly host: HostFiles;
  /** Wall time, to recognize expired certificates. */
  readonly nowMs: number;
  /** True when the operator gave a client certificate, so that none has to be found. */
  readonly clientIsGiven: boolean;
  /** True when the operator gave a CA file, or turned verification off. */
  readonly authorityIsGiven: boolean;
}

/** Looks for an etcd in the files of a host. Reads a few dozen small files, and runs no program. */
export const discover = (inputs: DiscoveryInputs): Promise<Discovery> => discoverIn(places, inputs);

export async function discoverIn(
  searched: readonly DiscoveryPlace[],
  inputs: DiscoveryInputs,
): Promise<Discovery> {
  const attempts: Attempt[] = [];
  const files = { certificates: [] as DiskCertificate[], problems: [] as DiskProblem[] };
  let etcd: HostEtcd | undefined;
  let kine: Pick<Discovery, 'found' | 'sqlStore'> | undefined;
  for (const place of searched) {
    try {
      const candidate = await probePlace(place, inputs.host);
      if (candidate === undefined) {
        attempts.push({
          source: place.source,
          isThere: false,
          problems: [`nothing at ${place.searchedPaths}.`],
        });
        continue;
      }
      const { certificates, problems } = await readDiskCertificates(candidate, inputs.host);
      files.certificates.push(...certificates);
      const ofPairs = await dropIfUnread(() => findPairProblems(candidate, inputs.host, inputs.nowMs));
      files.problems.push(...problems, ...(ofPairs ?? []));
      etcd ??= candidate.etcd;
      const reached = await chooseConnection(candidate, inputs);
      if ('problems' in reached) {
        attempts.push(reached);
      } else if (candidate.sqlStore === undefined) {
        return { found: reached, attempts, files, etcd: candidate.etcd };
      } else {
        kine ??= { found: reached, sqlStore: candidate.sqlStore };
      }
    } catch (error) {
      if (!(error instanceof ConnectionError)) {
        throw error;
      }
      const isForbidden = error.fault === 'forbidden';
      attempts.push({
        source: place.source,
        isThere: true,
        problems: [error.message],
        isForbidden,
        ...(error.fault === 'unconfigured' && { isUnconfigured: true }),
      });
    }
  }
  // An etcd that gives no connection needs its diagnosis.
  return { found: undefined, attempts, files, etcd, ...(etcd === undefined && kine) };
}

/** Finds the kine on this host that listens at one of the endpoints. */
export async function findSqlStore(
  host: HostFiles,
  endpoints: readonly string[],
): Promise<HostSqlStore | undefined> {
  const sockets = endpoints.flatMap((endpoint) => parseSocketUrl(endpoint)?.socketPath ?? []);
  const findStore = async (place: DiscoveryPlace) => {
    const store = (await place.detect(host))?.sqlStore;
    return sockets.some((socket) => `unix://${resolve(socket)}` === store?.endpoint) ? store : undefined;
  };
  return sockets.length === 0 ? undefined : ignoreUnreadable(findFirst([k3s, k0s], findStore));
}

/** Finds this host's member: the member that `onLocalMember` has chosen, or else the member of this host's files. */
export async function findMember(host: HostFiles): Promise<HostEtcd | undefined> {
  const key = findChosenKey();
  const ofFiles = await findMemberOfFiles(host);
  if (
    key === undefined ||
    (ofFiles !== undefined && keyOf(ofFiles) === key && !(await mayHaveLocalPeers(host, ofFiles)))
  ) {
    return ofFiles;
  }
  const [chosen] = await (await import('./running/local-clusters.js')).findLocalCluster(host, key);
  return chosen ?? (ofFiles !== undefined && keyOf(ofFiles) === key ? ofFiles : undefined);
}

/** Reads how the member is started. undefined when the files do not say. */
export async function findMemberSetup(host: HostFiles, etcd: HostEtcd): Promise<MemberSetup | undefined> {
  for (const place of places) {
    const candidate = await ignoreUnreadable(place.detect(host));
    const found = candidate?.etcd;
    const isSameKind = found?.installation.kind === etcd.installation.kind;
    if (isSameKind && found.dataDirectory === etcd.dataDirectory && keyOf(found) === keyOf(etcd)) {
      return candidate?.setup;
    }
  }
  const { findInstance } = await import('./running/local-clusters.js');
  const found = (await findInstance(host, keyOf(etcd)))?.candidate;
  return found?.etcd.dataDirectory === etcd.dataDirectory ? found?.setup : undefined;
}

async function chooseConnection(candidate: Candidate, inputs: DiscoveryInputs): Promise<FoundEtcd | Attempt> {
  const { host, nowMs, authorityIsGiven } = inputs;
  const { source, evidence } = candidate;
  const server = await chooseServer(
    authorityIsGiven ? { ...candidate, authorities: [] } : candidate,
    host,
    nowMs,
  );
  const wantsClient = isSecure(server) && candidate.clients !== undefined && !inputs.clientIsGiven;
  const client = wantsClient ? await chooseClient(candidate, host, nowMs) : undefined;
  if (client !== undefined && client.pair === undefined) {
    const isForbidden = client.passedOver.some(({ fault }) => fault === 'forbidden');
    return { source, isThere: true, problems: listProblems(candidate, client), isForbidden };
  }
  return {
    source,
    sentence: `found ${evidence}, ${usedText(server, client, inputs)}`,
    isExpiring: isExpiring(client, nowMs),
    passedOver: client?.passedOver.map(({ message }) => message) ?? [],
    endpoints: server.endpoints,
    // A server name belongs to one member, so no other member can be verified with it.
    otherEndpoints: server.serverName === undefined ? candidate.otherEndpoints : [],
    settings: await readSettings(server, client?.pair, host),
  };
}

const isSecure = ({ endpoints }: ServerChoice): boolean => endpoints[0]?.startsWith('https:') === true;

function listProblems({ evidence }: Candidate, { passedOver }: ClientChoice): readonly string[] {
  return passedOver.length > 0
    ? [`found ${evidence}, but no usable client certificate:`, ...passedOver.map(({ message }) => message)]
    : [`found ${evidence}, which requires a client certificate but names none: give --cert and --key.`];
}

const isExpiring = (client: ClientChoice | undefined, nowMs: number): boolean =>
  client?.pair !== undefined && isRenewalDue(client.pair, nowMs);

function usedText(server: ServerChoice, client: ClientChoice | undefined, inputs: DiscoveryInputs): string {
  if (!isSecure(server)) {
    return `using ${server.endpoints.join(', ')} without TLS`;
  }
  if (client?.pair === undefined) {
    return `using ${inputs.clientIsGiven ? 'the given client certificate' : 'no client certificate'}`;
  }
  const { name, validToMs } = client.pair;
  const ends = isExpiring(client, inputs.nowMs)
    ? `, which expires on ${formatDay(validToMs, inputs.nowMs)}`
    : '';
  return `using the ${name} certificate${ends}`;
}

async function readSettings(
  { authority, serverName }: ServerChoice,
  pair: ClientChoice['pair'],
  host: HostFiles,
): Promise<FoundEtcd['settings']> {
  const locate = (path: string | undefined) => (path === undefined ? undefined : host.actualPath(path));
  const values: readonly (readonly [ConnectionFlagName, string | undefined])[] = [
    ['cacert', await locate(authority)],
    ['tls-server-name', serverName],
    ['cert', await locate(pair?.certificate)],
    ['key', await locate(pair?.key)],
  ];
  return new Map(values.flatMap(([flag, value]) => (value === undefined ? [] : [[flag, value]])));
}

/** The flags that connect to these endpoints with the found settings. */
export function formatFlags(settings: FoundEtcd['settings'], endpoints: readonly string[]): string {
  const flags = [['endpoints', endpoints.join(',')], ...settings];
  return flags.map(([name, value]) => `--${name} ${shellWord(value ?? '')}`).join(' ');
}
