/** Decides how the client reaches and trusts the member on this host. */

import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { isSignedBy } from '../../../../node-core/shared/trust/chain.js';
import { coversHost } from '../../../../node-core/shared/trust/names.js';
import { readCertificates } from '../../../host/credentials/certificates.js';
import type { HostFiles } from '../../../host/host-files.js';
import { ConnectionError } from '../connection-error.js';
import { parseEndpointUrl } from '../endpoint.js';
import { readAuthorities } from '../pem-files.js';
import type { Candidate } from './candidate.js';

/** The endpoints to connect to, and how to verify their certificates. */
export interface ServerChoice {
  /** The endpoint of this host's member, or the endpoints of all members on other hosts. */
  readonly endpoints: readonly string[];
  /** The CA file; undefined without TLS, or when only the system's authorities are left. */
  readonly authority?: string | undefined;
  /** A name in the member's certificate, when the certificate is for none of its addresses. */
  readonly serverName?: string | undefined;
}

/**
 * Chooses the address that the member's certificate is for, and the authority that signed the certificate.
 * @throws ConnectionError when there is no address, or no authority that can be used.
 */
export async function chooseServer(
  candidate: Candidate,
  host: HostFiles,
  nowMs: number,
): Promise<ServerChoice> {
  if (candidate.endpoints.length === 0) {
    throw new ConnectionError(`${candidate.evidence} has no address for clients: give --endpoints.`);
  }
  const serving = await readCertificates(host, candidate.servingCertificate);
  const secure = candidate.endpoints.filter((endpoint) => endpoint.startsWith('https:'));
  if (secure.length === 0) {
    return { endpoints: chooseEndpoints(candidate, candidate.endpoints) };
  }
  const [leaf] = serving;
  const fitting = secure.filter((endpoint) => leaf === undefined || isIssuedFor(leaf, endpoint));
  return {
    endpoints: chooseEndpoints(candidate, fitting.length > 0 ? fitting : secure),
    authority: await chooseAuthority(candidate, serving, host, nowMs),
    serverName: fitting.length === 0 ? findDnsName(leaf) : undefined,
  };
}

const chooseEndpoints = ({ members }: Candidate, endpoints: readonly string[]): readonly string[] =>
  members === 'here' ? endpoints.slice(0, 1) : endpoints;

export function isIssuedFor(certificate: X509Certificate, endpoint: string): boolean {
  const name = parseEndpointUrl(endpoint)?.host ?? '';
  // A connection also accepts a host name in the common name.
  return coversHost(certificate, name) || (isIP(name) === 0 && certificate.checkHost(name) !== undefined);
}

export function findDnsName(certificate: X509Certificate | undefined): string | undefined {
  return /(?:^|, )DNS:([A-Za-z0-9.-]+)/u.exec(certificate?.subjectAltName ?? '')?.[1];
}

async function chooseAuthority(
  { authorities, servingCertificate, source }: Candidate,
  serving: readonly X509Certificate[],
  host: HostFiles,
  nowMs: number,
): Promise<string | undefined> {
  for (const path of authorities) {
    const trusted = await readCertificates(host, path);
    const isMember = path === servingCertificate;
    // The member's own certificate can only be its authority if it is self-signed.
    const vouches = isMember
      ? serving[0] !== undefined && isSelfSigned(serving[0])
      : isSignedBy(serving, trusted);
    if (vouches) {
      return path;
    }
  }
  const likeliest = authorities.find((path) => path !== servingCertificate);
  if (likeliest !== undefined) {
    await readAuthorities({ value: likeliest, source }, host.read, nowMs);
  }
  return likeliest;
}

/**
 * Does not use `checkIssued`, because that requires the rights of a CA, which a server's certificate does not
 * have.
 */
function isSelfSigned(certificate: X509Certificate): boolean {
  return certificate.issuer === certificate.subject && certificate.verify(certificate.publicKey);
}
