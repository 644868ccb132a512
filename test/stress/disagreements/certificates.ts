/** Authorities and peer certificates, made with the openssl of a host. */

import { X509Certificate } from 'node:crypto';
import type { Host } from '../game-day/hosts/host.js';
import { pkiDirectory } from '../game-day/layouts/certificates.js';
import { etcdPki } from '../game-day/layouts/kubeadm.js';
import type { Layout } from '../game-day/layouts/layout.js';
import { isStaticPod } from './settings.js';

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

export interface Authority extends KeyPair {
  /** Such as `CN=etcd-ca`. */
  readonly subject: string;
}

/** The differences from a right certificate. */
export interface CertificateRequest {
  readonly issuer?: Authority;
  readonly commonName?: string | undefined;
  readonly names?: string;
  readonly usages?: string;
  readonly days?: number;
}

const scratch = '/tmp/openssl';
const newKey = 'openssl req -config /dev/null -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout key';

export const locatePki = (layout: Layout): string => (isStaticPod(layout) ? etcdPki : pkiDirectory);

/** @param first the host that has made the cluster's authority */
export function readAuthority(layout: Layout, first: Host): Authority {
  const cert = first.read(`${locatePki(layout)}/ca.crt`);
  return { cert, key: first.read(`${locatePki(layout)}/ca.key`), subject: new X509Certificate(cert).subject };
}

async function runOpenssl(host: Host, script: string): Promise<KeyPair> {
  await host.run(`mkdir -p ${scratch}; cd ${scratch}\n${script}`);
  return { cert: host.read(`${scratch}/cert`), key: host.read(`${scratch}/key`) };
}

export async function createAuthority(host: Host, subject: string): Promise<Authority> {
  const script = `${newKey} -x509 -days 365 -subj /${subject} -out cert -addext basicConstraints=critical,CA:true`;
  return { ...(await runOpenssl(host, script)), subject };
}

export function issuePeerCertificate(
  host: Host,
  {
    issuer,
    commonName = host.name,
    names = `DNS:${host.name},IP:${host.address},IP:127.0.0.1`,
    usages = 'serverAuth,clientAuth',
    days = 365,
  }: CertificateRequest & { readonly issuer: Authority },
): Promise<KeyPair> {
  host.write(`${scratch}/issuer`, `${issuer.cert}${issuer.key}`);
  host.write(`${scratch}/extensions`, `subjectAltName=${names}\nextendedKeyUsage=${usages}\n`);
  return runOpenssl(
    host,
    `${newKey} -subj /CN=${commonName} | openssl x509 -req -CA issuer -days ${days} -extfile extensions -out cert`,
  );
}
