import { basename, dirname } from 'node:path';
import { filterAsync } from '../../../base/collections.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { HostPath } from '../../../host/host-path.js';
import type { Variables } from '../../../host/shell-words.js';
import { describeUsedEtcd, findApiServer } from './api-server.js';
import type { ClientPair } from './candidate.js';
import { createPair } from './etcd-server.js';
import { ignoreUnreadable } from './optional-files.js';

/** Usual names of client certificates next to a server's certificate. */
const usualNames = [
  'healthcheck-client',
  'etcdctl-etcd-client',
  'apiserver-etcd-client',
  'etcd-client',
  'client',
];

/**
 * Finds client certificates when no file names any: etcdctl's, the certificates next to the server's, and the
 * API server's.
 */
export async function findUsualClients(
  host: HostFiles,
  variables: Variables,
  serverCertificate: string | undefined,
  hostPath: HostPath,
): Promise<readonly ClientPair[]> {
  const guessed = await filterAsync(
    listUsualPairs(serverCertificate && hostPath(serverCertificate)),
    ({ certificate }) => host.exists(certificate),
  );
  const apiServer = await ignoreUnreadable(findApiServer(host));
  const ofApiServer = (apiServer && describeUsedEtcd(apiServer).clients) ?? [];
  return [...findOperatorsPair(variables, hostPath), ...guessed, ...ofApiServer];
}

/** Lists the pairs that may be next to a server's certificate. */
export function listUsualPairs(serverCertificate: string | undefined): readonly ClientPair[] {
  if (serverCertificate === undefined) {
    return [];
  }
  return [
    ...usualNames.map((name) => createPair(dirname(serverCertificate), name)),
    ...guessKubesprayPairs(serverCertificate),
  ].map((pair) => ({ ...pair, origin: 'guess' }));
}

/**
 * Lists the pairs of kubespray, which puts `node-NAME.pem` and `admin-NAME.pem` next to `member-NAME.pem`.
 */
function guessKubesprayPairs(serverCertificate: string): readonly ClientPair[] {
  const [, host] = /^member-(.+)\.pem$/u.exec(basename(serverCertificate)) ?? [];
  if (host === undefined) {
    return [];
  }
  return ['node', 'admin'].map((role) => {
    const path = `${dirname(serverCertificate)}/${role}-${host}`;
    return { name: `${role}-${host}`, certificate: `${path}.pem`, key: `${path}-key.pem` };
  });
}

/** The pair that the host's variables name for etcdctl. */
export function findOperatorsPair(variables: Variables, hostPath: HostPath): readonly ClientPair[] {
  const certificate = variables.get('ETCDCTL_CERT');
  const key = variables.get('ETCDCTL_KEY');
  return certificate === undefined || key === undefined
    ? []
    : [{ name: "etcdctl's", certificate: hostPath(certificate), key: hostPath(key) }];
}
