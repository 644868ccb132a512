import type { createLogger } from '../../../../node-core/config/logger.js';
import { loadTls } from '../../../../node-core/config/tls.js';
import { clientTlsFlags, type TlsSettings } from '../../../../node-core/config/tls-settings.js';
import type { TlsSource } from '../../../../node-core/ports/tls-source.js';

export interface TestTls extends Partial<TlsSettings> {
  readonly certFile: string;
  readonly keyFile: string;
  readonly use?: 'client' | 'peer';
  readonly log?: ReturnType<typeof createLogger>;
}

/** Loads TLS for a server with certificate files and other settings of a test. */
export function tlsOf({
  certFile,
  keyFile,
  use = 'client',
  log = () => undefined,
  ...settings
}: TestTls): TlsSource {
  const files = { kind: 'files', certFile, keyFile } as const;
  return loadTls({
    files,
    settings: {
      flags: clientTlsFlags,
      certificate: files,
      trustedCaFile: undefined,
      revokedFile: undefined,
      requireClientCert: false,
      clientHostnames: [],
      commonNames: [],
      minVersion: 'TLSv1.2',
      maxVersion: 'TLSv1.3',
      ciphers: undefined,
      ...settings,
    },
    use,
    wallMs: Date.now,
    logger: log,
  });
}
