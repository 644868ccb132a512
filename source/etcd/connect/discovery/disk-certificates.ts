import type { X509Certificate } from 'node:crypto';
import { selectInUse } from '../../../host/credentials/bundle.js';
import { formatIssuer, validityOf } from '../../../host/credentials/certificates.js';
import type { Validity } from '../../../host/credentials/validity.js';
import { dropIfUnread } from '../../../host/failed-reads.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { Text } from '../../../messages/message.js';
import { ConnectionError } from '../connection-error.js';
import { parseCertificates, readNamedFile } from '../pem-files.js';
import type { Candidate } from './candidate.js';
import { catchFailure } from './optional-files.js';

/** A file of the host that should hold a certificate, but cannot be used. */
export interface DiskProblem {
  readonly path: string;
  /** Says what is wrong and how to fix it. */
  readonly sentence: string;
  /** True when this user may not read the file, so that it may be fine. */
  readonly isForbidden: boolean;
}

/** The certificate files of a host's etcd and of its clients. */
export interface CertificateFiles {
  readonly certificates: readonly DiskCertificate[];
  readonly problems: readonly DiskProblem[];
}

export interface DiskCertificate extends Validity {
  readonly path: string;
  /** The command line that renews it, when it is known. */
  readonly renewal?: Text | undefined;
  /** The path of a client's key. */
  readonly key?: string;
  readonly isAuthority?: boolean;
  /** True for a CA whose key is not next to it. */
  readonly isExternalAuthority?: boolean;
  /** True for a file that no configuration names, and for a retired CA in a bundle. */
  readonly isUnused?: boolean;
  readonly subject: string;
  readonly issuer?: string;
}

/**
 * Reads every certificate that etcd's configuration names, each once, and lists the certificates that cannot
 * be read.
 */
export async function readDiskCertificates(candidate: Candidate, host: HostFiles): Promise<CertificateFiles> {
  const { clients = [] } = candidate;
  const named = new Set([
    ...candidate.authorities,
    ...(candidate.clientAuthority === undefined ? [] : [candidate.clientAuthority]),
    ...(candidate.servingCertificate === undefined ? [] : [candidate.servingCertificate]),
    ...clients.filter(({ origin }) => origin !== 'guess').map(({ certificate }) => certificate),
  ]);
  const files = new Map<string, readonly X509Certificate[]>();
  const problems: DiskProblem[] = [];
  for (const path of new Set([...named, ...clients.map(({ certificate }) => certificate)])) {
    const file = { value: path, source: candidate.source };
    const read = await dropIfUnread(() =>
      catchFailure(
        readNamedFile(file, 'certificate', host.read, (bytes) => bytes).then((bytes) =>
          parseCertificates(bytes, file, 'certificate'),
        ),
      ),
    );
    if (read instanceof ConnectionError) {
      // The paths of client certificates are guesses, so a missing file is not a problem.
      if (named.has(path) && (read.fault !== 'missing' || findClient(candidate, path) === undefined)) {
        problems.push({ path, sentence: read.message, isForbidden: read.fault === 'forbidden' });
      }
    } else if (read !== undefined) {
      files.set(path, read);
    }
  }
  const namedFiles = [...named].map((path) => files.get(path) ?? []);
  const described = [...files].map(async ([path, file]) => {
    const client = findClient(candidate, path);
    const inUse = named.has(path) ? selectInUse(file, namedFiles) : [];
    const isExternalAuthority =
      candidate.authorities.includes(path) && !(await host.exists(path.replace(/\.crt$/u, '.key')));
    return file.map((certificate) => ({
      path,
      renewal: client?.renewal,
      ...(client && { key: client.key }),
      ...(certificate.ca && { isAuthority: true }),
      ...(isExternalAuthority && { isExternalAuthority }),
      ...(!inUse.includes(certificate) && { isUnused: true }),
      subject: certificate.subject,
      issuer: formatIssuer(certificate),
      ...validityOf(certificate),
    }));
  });
  return { certificates: (await Promise.all(described)).flat(), problems };
}

const findClient = ({ clients }: Candidate, path: string) =>
  clients?.find(({ certificate }) => certificate === path);
