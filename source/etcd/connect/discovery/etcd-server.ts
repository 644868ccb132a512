/** Interprets the flags of an etcd that was found on this host. */

import { posix } from 'node:path';
import { findFlagPath } from '../../../host/host-path.js';
import type { MemberSetup } from '../../../host/launch.js';
import { isLoopbackUrl, isWildcard } from '../../../host/network/address-syntax.js';
import { findSettingPlace } from '../../../host/setting-place.js';
import type { Settings } from '../../../host/settings.js';
import type { Text } from '../../../messages/message.js';
import { message } from '../../../messages/message.js';
import { shellCommand } from '../../../messages/typed-command.js';
import { defaultQuotaBytes, type HostEtcd, type Installation } from '../../distributions/installation.js';
import { distributionOf } from '../../distributions/registry.js';
import { formatEndpointUrl, parseEndpointUrl } from '../endpoint.js';
import type { Candidate, ClientPair } from './candidate.js';
import { maskSettings } from './shown-settings.js';

/** Facts about an etcd that its settings do not contain. */
export interface ServerContext extends Pick<Candidate, 'source' | 'evidence'>, Omit<MemberSetup, 'settings'> {
  readonly installation: Installation;
  /** Client certificates with less privilege than the server's own. */
  readonly clients: readonly ClientPair[];
  /** True when etcd's real settings are not known, and these are the usual settings. */
  readonly isGuess?: boolean;
  readonly user?: string | undefined;
  readonly parkedManifest?: string | undefined;
}

/** Works out from etcd's settings how to connect to it. */
export function createCandidate(settings: Settings, context: ServerContext): Candidate {
  const { source, evidence, hostPath, launch, settingsFile, hasVariables } = context;
  const path = (name: string): string | undefined => findFlagPath({ settings, hostPath }, name);
  // With `--auto-tls` etcd creates its certificate below its data directory.
  const data = settings.get('auto-tls') === 'true' ? path('data-dir') : undefined;
  const certificate =
    path('cert-file') ?? (data === undefined ? undefined : `${data}/fixtures/client/cert.pem`);
  const clientAuthority = path('trusted-ca-file');
  const authorities = [clientAuthority, path('peer-trusted-ca-file'), certificate];
  // etcd: ClientAuth is required as soon as there is a trusted CA, whatever client-cert-auth says.
  const requiresCertificate = clientAuthority !== undefined || settings.get('client-cert-auth') === 'true';
  return {
    source,
    evidence,
    etcd: createHostEtcd(settings, context),
    ...(!context.isGuess && { setup: { settings, hostPath, launch, settingsFile, hasVariables } }),
    members: 'here',
    endpoints: listOwnEndpoints(settings),
    otherEndpoints: listOtherMembers(settings),
    servingCertificate: certificate,
    authorities: [...new Set(authorities.filter((each) => each !== undefined))],
    clientAuthority,
    clients: requiresCertificate
      ? [...context.clients, ...listOwnPairs(settings, context)].map((pair) => ({
          ...pair,
          renewal: pair.renewal ?? clientRenewal(context.installation),
        }))
      : undefined,
  };
}

function createHostEtcd(settings: Settings, context: ServerContext): HostEtcd {
  const { installation, isGuess = false, hostPath, user, parkedManifest } = context;
  // etcd's defaults are the name `default` and the directory `NAME.etcd`.
  const hasDefaults = !isGuess && !distributionOf(installation).derivesSettings;
  const name = settings.get('name') || (hasDefaults ? 'default' : undefined);
  const findDirectory = (path: string | undefined): string | undefined => {
    const onHost = path ? hostPath(path) : '';
    return onHost.startsWith('/') ? posix.resolve(onHost) : undefined;
  };
  return {
    installation,
    name,
    dataDirectory: findDirectory(settings.get('data-dir') || (hasDefaults ? `${name}.etcd` : undefined)),
    walDirectory: findDirectory(settings.get('wal-dir')),
    user,
    parkedManifest,
    peerUrls: splitUrls(settings.get('initial-advertise-peer-urls') ?? ''),
    clientUrls: listOwnEndpoints(settings),
    metricsUrls: ['listen-metrics-urls', 'listen-client-http-urls'].flatMap((name) =>
      splitUrls(settings.get(name) ?? ''),
    ),
    quotaBytes: isGuess && !settings.has('quota-backend-bytes') ? undefined : parseQuota(settings),
    ...(isGuess ? {} : { settings: maskSettings(settings) }),
    ...(isGuess || distributionOf(installation).isManaged ? {} : { settingPlace: findSettingPlace(context) }),
  };
}

/** Parses the quota in bytes. In etcd, 0 means the default, and a negative number means no quota. */
export function parseQuota(settings: Settings): HostEtcd['quotaBytes'] {
  const bytes = Number(settings.get('quota-backend-bytes') ?? 0);
  if (Number.isNaN(bytes)) {
    return undefined;
  }
  return bytes < 0 ? 'none' : bytes || defaultQuotaBytes;
}

/** The member's own server and peer certificates, which may also work as client certificates. */
function listOwnPairs(settings: Settings, { hostPath, installation }: ServerContext): readonly ClientPair[] {
  return (['server', 'peer'] as const).flatMap((role) => {
    const prefix = role === 'server' ? '' : 'peer-';
    const [certificate, key] = ['cert', 'key'].map((name) =>
      findFlagPath({ settings, hostPath }, `${prefix}${name}-file`),
    );
    return certificate === undefined || key === undefined
      ? []
      : [
          {
            name: role,
            certificate,
            key,
            origin: 'member',
            renewal: clientRenewal(installation, `etcd-${role}`),
          },
        ];
  });
}

/**
 * Says how to renew a client certificate. `name` is kubeadm's name for it. undefined: the tool that made it
 * is unknown.
 */
export function clientRenewal(installation: Installation, name?: string): Text | undefined {
  const distribution = distributionOf(installation);
  const { isManaged, describeRenewal } = distribution;
  const renewal = distribution.clientRenewal ?? distribution.renewal;
  if (isManaged) {
    return renewal.command === undefined
      ? renewal.text
      : message`${renewal.text}: "${shellCommand(renewal.command)}"`;
  }
  return name === undefined ? undefined : describeRenewal?.(name);
}

const defaultListenUrl = 'http://localhost:2379';

/** The client URLs of this host's member. Loopback comes first, because it needs no network. */
function listOwnEndpoints(settings: Settings): readonly string[] {
  const listening = splitUrls(settings.get('listen-client-urls') ?? defaultListenUrl);
  return [
    ...new Set([
      ...listening.filter(isLoopbackUrl),
      ...listening.filter((url) => !isLoopbackUrl(url)),
      ...splitUrls(settings.get('advertise-client-urls') ?? ''),
    ]),
  ];
}

/** Splits a comma-separated list of URLs. Addresses that mean "all interfaces" become loopback. */
export function splitUrls(list: string): readonly string[] {
  return list.split(',').flatMap((text) => {
    const address = parseEndpointUrl(text.trim());
    return address === undefined
      ? []
      : [formatEndpointUrl({ ...address, host: isWildcard(address.host) ? '127.0.0.1' : address.host })];
  });
}

/**
 * Guesses the client URLs of the other members: the hosts of `--initial-cluster`, with the client port of
 * this member. Only done with TLS, where certificates show who responds.
 */
function listOtherMembers(settings: Settings): readonly string[] {
  const [advertised] = splitUrls(settings.get('advertise-client-urls') ?? '');
  const own = advertised === undefined ? undefined : parseEndpointUrl(advertised);
  if (own?.secure !== true) {
    return [];
  }
  const urls = (settings.get('initial-cluster') ?? '').split(',').flatMap((member) => {
    const peer = parseEndpointUrl(member.slice(member.indexOf('=') + 1).trim());
    return peer === undefined || peer.host === own.host ? [] : [{ ...own, host: peer.host }];
  });
  return [...new Set(urls.map(formatEndpointUrl))];
}

/** The pair `NAME.crt` and `NAME.key` in a directory. */
export function createPair(directory: string, name: string): ClientPair {
  return { name, certificate: `${directory}/${name}.crt`, key: `${directory}/${name}.key` };
}

/** An etcd that a program on this host is configured to use. */
export interface UsedEtcd extends Pick<Candidate, 'source' | 'evidence' | 'endpoints'> {
  readonly authority?: string | undefined;
  readonly client?: Pick<ClientPair, 'name'> & Record<'certificate' | 'key', string | undefined>;
}

export function createRemoteCandidate({ authority, client, ...used }: UsedEtcd): Candidate {
  const { name = '', certificate, key } = client ?? {};
  return {
    ...used,
    etcd: undefined,
    members: 'elsewhere',
    otherEndpoints: [],
    servingCertificate: undefined,
    authorities: authority === undefined ? [] : [authority],
    clientAuthority: undefined,
    clients: certificate === undefined || key === undefined ? undefined : [{ name, certificate, key }],
  };
}
