/** Provides the certificates of a client port or a peer port. */

import { join } from 'node:path';
import type { TlsSource } from '../ports/tls-source.js';
import { provideCertificate } from './auto-tls.js';
import type { createLogger } from './logger.js';
import { loadTls } from './tls.js';
import type { TlsSettings } from './tls-settings.js';

export interface OpenTlsOptions {
  readonly dataDirectory: string;
  /** Also the directory of a certificate that the member makes itself, below `fixtures` as in etcd. */
  readonly use: 'client' | 'peer';
  readonly wallMs: () => number;
  readonly logger: ReturnType<typeof createLogger>;
}

/**
 * Reads the files for TLS, or makes a certificate. Returns undefined without TLS.
 * @throws ConfigError
 */
export async function openTls(
  settings: TlsSettings | undefined,
  { dataDirectory, use, wallMs, logger }: OpenTlsOptions,
): Promise<TlsSource | undefined> {
  if (settings === undefined) {
    return undefined;
  }
  const { certificate } = settings;
  const files =
    certificate.kind === 'files'
      ? certificate
      : await provideCertificate(certificate, join(dataDirectory, 'fixtures', use), wallMs());
  return loadTls({ files, settings, use, wallMs, logger });
}
