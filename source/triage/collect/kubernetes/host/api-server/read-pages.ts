/** Reads pages such as `/metrics` from this host's API server. It connects only to addresses of this machine. */

import type { HostFiles } from '../../../../../host/host-files.js';
import { HostReader } from '../../../../../host/host-reader.js';
import { formatEndpoint } from '../../../../../host/network/address-syntax.js';
import { isLocal } from '../../../../../host/network/local-address.js';
import { isThisMachine } from '../../../../../host/programs.js';
import { readKubernetesHost } from '../read-host.js';
import { addTimeout, sendRequest } from '../request.js';
import { type ApiAccess, readApiAccess } from './access.js';
import { buildTlsOptions, isDenied } from './readiness.js';

const timeoutMs = 5_000;
/** The metrics of a small cluster have 3 MB. */
const pageLengthMax = 64 * 1024 ** 2;

/** `problem` is a clause. */
export type Page = { readonly text: string } | { readonly problem: string };

export type ReadPage = (path: string) => Promise<Page>;

/** Returns the reason if this host has no API server that this user can ask. */
export async function openApiServer(files: HostFiles, signal: AbortSignal): Promise<ReadPage | string> {
  const own = await readKubernetesHost(files);
  if (own?.evidence.isMaster !== true) {
    return 'this host has no Kubernetes control plane';
  }
  const access = await readApiAccess(new HostReader(files), own.evidence, own.apiServer);
  if (typeof access === 'string') {
    return access;
  }
  // Files on a mounted disk may belong to another machine.
  const advertised = (await isThisMachine(files)) ? undefined : access.advertised;
  const foreign = [access.address, advertised].find((each) => each !== undefined && !isLocal(each));
  if (foreign !== undefined) {
    return `${foreign} is not an address of this machine`;
  }
  return access.clients.length === 0
    ? "this user may not read the administrator's kubeconfig"
    : createPageReader(access, signal);
}

function createPageReader(access: ApiAccess, cancel: AbortSignal): ReadPage {
  const origin = `https://${formatEndpoint(access.address, access.port)}`;
  // A certificate that was denied is not sent again, because each denial is a line in the audit log.
  let first = 0;
  const readPage: ReadPage = async (path) => {
    const url = new URL(origin + path);
    const signal = addTimeout(cancel, timeoutMs);
    const options = { ...buildTlsOptions(access), ...access.clients[first], signal };
    const reply = await sendRequest(url, options, pageLengthMax);
    const name = origin + url.pathname;
    if ('code' in reply) {
      return { problem: `the request to ${name} failed with ${reply.code}` };
    }
    // The last certificate may be exempt from throttling.
    if ((isDenied(reply) || reply.status === 429) && first + 1 < access.clients.length) {
      first += 1;
      return readPage(path);
    }
    if (reply.status !== 200) {
      return { problem: `${name} responds with HTTP status ${reply.status}` };
    }
    return reply.body.length > pageLengthMax ? { problem: `${name} is too large` } : { text: reply.body };
  };
  return readPage;
}
