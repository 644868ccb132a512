/** The certificates of a host without kubeadm. They have no common name, because etcd would take it for a user. */

import type { ClientCertificate } from '../checks/gateway.js';
import type { Host } from '../hosts/host.js';

export const pkiDirectory = '/etc/etcd/pki';
const [ca, cert, key] = [
  `${pkiDirectory}/ca.crt`,
  `${pkiDirectory}/member.crt`,
  `${pkiDirectory}/member.key`,
];

/** The settings for clients. Peers have the same. */
export const tlsSettings = {
  'cert-file': cert,
  'key-file': key,
  'trusted-ca-file': ca,
  'client-cert-auth': 'true',
};

export const readMemberCertificate = (host: Host): ClientCertificate => ({
  ca: host.read(ca),
  cert: host.read(cert),
  key: host.read(key),
});

/** @param first the host that makes the authority */
export async function issueCertificate(host: Host, first: Host): Promise<void> {
  const caKey = `${pkiDirectory}/ca.key`;
  const request =
    'openssl req -config /dev/null -x509 -days 365 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256';
  if (host === first) {
    await host.run(`mkdir -p ${pkiDirectory}
      ${request} -subj /CN=ca -keyout ${caKey} -out ${ca} -addext basicConstraints=critical,CA:true`);
  } else {
    host.write(ca, first.read(ca));
    host.write(caKey, first.read(caKey), 0o600);
  }
  await host.run(`${request} -subj /O=${host.name} -keyout ${key} -out ${cert} -CA ${ca} -CAkey ${caKey} \\
      -addext subjectAltName=IP:${host.address},IP:127.0.0.1 -addext extendedKeyUsage=serverAuth,clientAuth
    chown etcd: ${key}`);
}
