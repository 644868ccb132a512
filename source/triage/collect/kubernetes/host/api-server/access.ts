/** Finds the address of this host's API server, and the certificates for requests to it. */

import { isIP } from 'node:net';
import type { Installation } from '../../../../../etcd/distributions/installation.js';
import { controlPlaneOf } from '../../../../../etcd/distributions/registry.js';
import { readKubeconfig } from '../../../../../host/credentials/kubeconfig.js';
import { findFlagPath } from '../../../../../host/host-path.js';
import type { HostReader } from '../../../../../host/host-reader.js';
import { isWildcard } from '../../../../../host/network/address-syntax.js';
import { hostOf } from '../../../../../host/network/http-get.js';
import type { HostEvidence } from '../../../../evidence/kubernetes/evidence.js';
import type { ApiEndpoint } from '../../../../evidence/kubernetes/kubeadm-node.js';
import type { HostProgram } from '../manifest-program.js';

/** Holds private keys, so it is never a part of the evidence. */
export interface ApiAccess extends ApiEndpoint {
  /** Its `--advertise-address`, which names its key in etcd. */
  readonly advertised: string | undefined;
  /** PEM texts. */
  readonly authorities: readonly string[];
  /** The least privileged first. */
  readonly clients: readonly { readonly cert: string; readonly key: string }[];
}

/** Returns the reason if the files do not say enough. */
export async function readApiAccess(
  host: HostReader,
  installation: Installation & Pick<HostEvidence, 'units'>,
  program: HostProgram | undefined,
): Promise<ApiAccess | string> {
  // Units have no usual paths, and their API server often denies anonymous requests.
  const ofUnits = installation.units?.flatMap(({ kubeconfig }) => kubeconfig ?? []) ?? [];
  const kubeconfigs = [...ofUnits, ...controlPlaneOf(installation).kubeconfigs];
  const found = await Promise.all(kubeconfigs.map((path) => readKubeconfig(host, path)));
  const endpoint = findEndpoint(program) ?? found.flatMap(({ server }) => parseServer(server))[0];
  const readNamed = async (flag: string) => {
    const path = findFlagPath(program, flag);
    return path === undefined ? undefined : host.readOrEmpty(path);
  };
  const trusted = found.flatMap(({ authority }) => authority || []);
  // Without a kubeconfig, the server's own certificate is all that identifies it.
  const named = trusted.length > 0 ? ['client-ca-file'] : ['client-ca-file', 'tls-cert-file'];
  const authorities = [...trusted, ...(await Promise.all(named.map(readNamed)))].flatMap((pem) => pem || []);
  if (endpoint === undefined || authorities.length === 0) {
    return `no file that this user may read has its ${endpoint === undefined ? 'address' : 'CA'}`;
  }
  const advertised = program?.settings.get('advertise-address');
  return {
    ...endpoint,
    advertised,
    authorities,
    clients: found.flatMap(({ cert, key }) => (cert && key ? [{ cert, key }] : [])),
  };
}

/** OpenShift's API server has its settings in a file, and the flags say nothing. */
function findEndpoint(program: HostProgram | undefined): ApiEndpoint | undefined {
  if (program === undefined || program.settings.has('openshift-config')) {
    return undefined;
  }
  const bound = program.settings.get('bind-address') ?? '0.0.0.0';
  // Go's listener on `::` serves IPv4 too, and a host without IPv6 has no `::1`.
  const address = isWildcard(bound) ? '127.0.0.1' : bound;
  const port = Number(program.settings.get('secure-port') ?? 6443);
  return isIP(address) !== 0 && Number.isInteger(port) && port > 0 && port < 65_536
    ? { address, port }
    : undefined;
}

function parseServer(server = ''): readonly ApiEndpoint[] {
  const url = URL.parse(server);
  const address = url === null ? '' : hostOf(url);
  return isIP(address) !== 0 || address === 'localhost' ? [{ address, port: Number(url?.port || 443) }] : [];
}
