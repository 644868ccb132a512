/** Peer certificates, authorities and allowed names. The certificates for clients stay right. */

import type { Layout } from '../../game-day/layouts/layout.js';
import { type Authority, type CertificateRequest, createAuthority, locatePki } from '../certificates.js';
import type { Stage } from '../stage.js';
import { type Disagreement, hasTls } from './disagreement.js';

const authority = /\bCAs?\b|authority|issuer/iu;
const trustedCa = /trusted.ca.file|ca\.crt/iu;
const certificate = /peer.cert.file|peer\.crt|etcd-peer\b|peer certificate/iu;
const eitherFile = new RegExp(`${trustedCa.source}|${certificate.source}`, 'iu');

/** The member that is refused sees only a TLS alert, or a closed connection. */
const refusedName = /allowed|certificate|TLS/iu;

/** The configuration file of older versions has no allowed names. */
const takesAllowedNames = (layout: Layout): boolean => hasTls(layout) && layout.configPath === undefined;

function trust(stage: Stage, { cert }: Authority): void {
  const path = `${locatePki(stage.layout)}/peer-ca.crt`;
  stage.odd.host.write(path, cert);
  stage.set(stage.odd, { 'peer-trusted-ca-file': path });
}

const createStranger = ({ odd }: Stage): Promise<Authority> => createAuthority(odd.host, 'CN=other-ca');
const createNamesake = (stage: Stage): Promise<Authority> =>
  createAuthority(stage.odd.host, stage.authority.subject);

const reissue = (request: CertificateRequest) => (stage: Stage) => stage.replaceCertificate(request);

export const tlsFaults: readonly Disagreement[] = [
  {
    name: 'other-trusted-ca',
    fits: hasTls,
    cause: async (stage) => trust(stage, await createStranger(stage)),
    kind: authority,
    correction: trustedCa,
  },
  {
    name: 'certificate-of-other-ca',
    fits: hasTls,
    cause: async (stage) => stage.replaceCertificate({ issuer: await createStranger(stage) }),
    kind: authority,
    correction: certificate,
  },
  {
    name: 'certificate-of-namesake-ca',
    fits: hasTls,
    cause: async (stage) => stage.replaceCertificate({ issuer: await createNamesake(stage) }),
    kind: authority,
    correction: certificate,
  },
  {
    name: 'own-namesake-ca',
    fits: hasTls,
    async cause(stage) {
      const issuer = await createNamesake(stage);
      await stage.replaceCertificate({ issuer });
      trust(stage, issuer);
    },
    kind: authority,
    correction: eitherFile,
  },
  {
    name: 'certificate-without-address',
    fits: hasTls,
    cause: reissue({ names: 'DNS:localhost,IP:127.0.0.1' }),
    kind: /certificate.*(?:address|name|SAN|valid for|10\.77\.)|(?:address|name|SAN).*certificate/isu,
    correction: certificate,
  },
  {
    name: 'expired-certificate',
    fits: hasTls,
    cause: reissue({ days: 0 }),
    kind: /expired/iu,
    correction: certificate,
  },
  {
    name: 'certificate-without-client-auth',
    fits: hasTls,
    cause: reissue({ usages: 'serverAuth' }),
    kind: /client ?auth|key usage|(?:refus|reject).*certificate|certificate.*(?:refus|reject)/isu,
    correction: certificate,
  },
  {
    name: 'allowed-cn-refuses-others',
    fits: takesAllowedNames,
    cause: (stage) => stage.set(stage.odd, { 'peer-cert-allowed-cn': 'etcd-member' }),
    kind: refusedName,
    correction: /allowed.cn/iu,
  },
  {
    name: 'allowed-hostname-refuses-others',
    fits: takesAllowedNames,
    cause: (stage) => stage.set(stage.odd, { 'peer-cert-allowed-hostname': 'etcd.example.com' }),
    kind: refusedName,
    correction: /allowed.hostname/iu,
  },
  {
    name: 'name-not-allowed',
    fits: takesAllowedNames,
    flags: { 'peer-cert-allowed-cn': 'etcd-member' },
    commonName: 'etcd-member',
    cause: reissue({ commonName: 'stranger' }),
    kind: refusedName,
    correction: new RegExp(`allowed.cn|${certificate.source}`, 'iu'),
  },
];
