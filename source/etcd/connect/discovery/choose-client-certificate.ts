import { isSignedBy } from '../../../../node-core/shared/trust/chain.js';
import { listCertificates } from '../../../../node-core/shared/trust/parse-certificates.js';
import { readCertificates, validityOf } from '../../../host/credentials/certificates.js';
import type { Validity } from '../../../host/credentials/validity.js';
import type { HostFiles } from '../../../host/host-files.js';
import { ConnectionError } from '../connection-error.js';
import { type NamedFile, readClientCertificate } from '../pem-files.js';
import type { Candidate, ClientPair } from './candidate.js';
import type { DiskProblem } from './disk-certificates.js';
import { catchFailure } from './optional-files.js';

export interface ClientChoice {
  /** The first usable pair; undefined when there is none. */
  readonly pair: (ClientPair & Validity) | undefined;
  /** Why each pair before it cannot be used. */
  readonly passedOver: readonly ConnectionError[];
}

/** Chooses the least privileged pair that is readable, valid now, and whose certificate and key match. */
export async function chooseClient(
  candidate: Candidate,
  host: HostFiles,
  nowMs: number,
): Promise<ClientChoice> {
  const passedOver: ConnectionError[] = [];
  for (const pair of candidate.clients ?? []) {
    const tried = await catchFailure(checkPair(pair, candidate, host, nowMs));
    if (!(tried instanceof ConnectionError)) {
      return { pair: tried, passedOver };
    }
    passedOver.push(tried);
  }
  return { pair: undefined, passedOver };
}

/**
 * Lists the pairs that etcd would refuse, whichever pair is used. Missing and expired pairs are reported
 * elsewhere. The member's own pairs need not be valid for clients.
 */
export async function findPairProblems(
  candidate: Candidate,
  host: HostFiles,
  nowMs: number,
): Promise<readonly DiskProblem[]> {
  const problems: DiskProblem[] = [];
  for (const pair of candidate.clients?.filter(({ origin }) => origin !== 'guess') ?? []) {
    const check = pair.origin === 'member' ? loadPair : checkPair;
    const tried = await catchFailure<unknown>(check(pair, candidate, host, nowMs));
    if (tried instanceof ConnectionError && tried.fault === 'mismatch') {
      problems.push({ path: pair.certificate, sentence: tried.message, isForbidden: false });
    }
  }
  return problems;
}

function loadPair(pair: ClientPair, { source }: Candidate, host: HostFiles, nowMs: number) {
  const file: NamedFile = {
    value: pair.certificate,
    source,
    renewal: pair.renewal,
    readClock: async () => (await import('../../../host/clock/read-clock.js')).readClock(host, [], nowMs),
  };
  return readClientCertificate(file, { value: pair.key, source }, host.read, nowMs);
}

const clientAuthentication = '1.3.6.1.5.5.7.3.2';

/** @throws ConnectionError when the pair cannot be used. etcd's own TLS alert does not say which certificate is wrong. */
async function checkPair(
  pair: ClientPair,
  candidate: Candidate,
  host: HostFiles,
  nowMs: number,
): Promise<ClientChoice['pair']> {
  const { clientAuthority } = candidate;
  const { certificate } = await loadPair(pair, candidate, host, nowMs);
  const chain = listCertificates(certificate);
  const authorities = await readCertificates(host, clientAuthority);
  const [leaf] = chain;
  // Node's `keyUsage` is the extended key usage. A certificate without it may be used for everything.
  if (leaf?.keyUsage?.includes(clientAuthentication) === false) {
    throw new ConnectionError(
      `certificate ${pair.certificate} is for servers only, so etcd would refuse it from a client.`,
      'mismatch',
    );
  }
  if (authorities.length > 0 && !isSignedBy(chain, authorities)) {
    throw new ConnectionError(
      `client certificate ${pair.certificate} was not signed by the CA that etcd trusts, ${clientAuthority}: make a new one with that CA.`,
      'mismatch',
    );
  }
  return leaf && { ...pair, ...validityOf(leaf) };
}
