import { validityOf } from '../../../host/credentials/certificates.js';
import type { Validity } from '../../../host/credentials/validity.js';
import { dropIfUnread } from '../../../host/failed-reads.js';
import type { HostFiles } from '../../../host/host-files.js';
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
  readonly renewal?: string | undefined;
  /** The path of a client's key. */
  readonly key?: string;
  readonly isAuthority?: boolean;
  /** True for a CA whose key is not next to it. */
  readonly isExternalAuthority?: boolean;
  readonly subject: string;
}

/**
 * Reads every certificate that etcd's configuration names, each once, and lists the certificates that cannot
 * be read.
 */
export async function readDiskCertificates(candidate: Candidate, host: HostFiles): Promise<CertificateFiles> {
  const paths = new Set([
    ...candidate.authorities,
    ...(candidate.clientAuthority === undefined ? [] : [candidate.clientAuthority]),
    ...(candidate.servingCertificate === undefined ? [] : [candidate.servingCertificate]),
    ...(candidate.clients ?? []).map(({ certificate }) => certificate),
  ]);
  const certificates: DiskCertificate[] = [];
  const problems: DiskProblem[] = [];
  for (const path of paths) {
    const file = { value: path, source: candidate.source };
    const read = await dropIfUnread(() =>
      catchFailure(
        readNamedFile(file, 'certificate', host.read).then((bytes) =>
          parseCertificates(bytes, file, 'certificate'),
        ),
      ),
    );
    if (read === undefined) {
      continue;
    }
    const client = candidate.clients?.find(({ certificate }) => certificate === path);
    if (read instanceof ConnectionError) {
      // The paths of client certificates are guesses, so a missing file is not a problem.
      if (read.fault !== 'missing' || client === undefined) {
        problems.push({ path, sentence: read.message, isForbidden: read.fault === 'forbidden' });
      }
      continue;
    }
    const isExternalAuthority =
      candidate.authorities.includes(path) && !(await host.exists(path.replace(/\.crt$/u, '.key')));
    for (const certificate of read) {
      certificates.push({
        path,
        renewal: client?.renewal,
        ...(client && { key: client.key }),
        ...(certificate.ca && { isAuthority: true }),
        ...(isExternalAuthority && { isExternalAuthority }),
        subject: certificate.subject,
        ...validityOf(certificate),
      });
    }
  }
  return { certificates, problems };
}
