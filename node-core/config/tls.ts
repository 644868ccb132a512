/** Loads the certificate, key and authorities of a port. */

import { constants, createPrivateKey, X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import type { SecureContextOptions, TLSSocket, TlsOptions } from 'node:tls';
import type { TlsSource } from '../ports/tls-source.js';
import { readBoundedFileSync, smallFileBytesMax } from '../shared/bounded-read.js';
import { errorMessage } from '../shared/error-message.js';
import { pemOfFile, refuseUtf16 } from '../shared/text-file.js';
import { alignWithGo } from '../shared/trust/context-options.js';
import { findChainError } from '../shared/trust/handshake.js';
import { coversHost } from '../shared/trust/names.js';
import { ConfigError } from './errors.js';
import type { createLogger } from './logger.js';
import { findRevoked, parseRevokedSerials } from './revocation-list.js';
import type { CertificateFiles, TlsFlags, TlsSettings } from './tls-settings.js';

export interface TlsSourceOptions {
  readonly files: CertificateFiles;
  readonly settings: TlsSettings;
  /** Side that the connections come from, for the log. */
  readonly use: 'client' | 'peer';
  readonly wallMs: () => number;
  readonly logger: ReturnType<typeof createLogger>;
}

/**
 * Reads and checks the files for TLS, so that a wrong file is reported at the start, and not when the first
 * client connects.
 * @throws ConfigError
 */
export function loadTls(options: TlsSourceOptions): TlsSource {
  return new ReloadingTls(options);
}

class ReloadingTls implements TlsSource {
  readonly options: TlsOptions;
  readonly #source: TlsSourceOptions;
  #fingerprint: string;
  #context: SecureContextOptions;
  #revoked: ReadonlySet<bigint>;

  constructor(source: TlsSourceOptions) {
    this.#source = source;
    this.#fingerprint = this.#fingerprintOfFiles();
    this.#context = readContext(source);
    this.#revoked = readRevoked(source.settings);
    const { requireClientCert } = source.settings;
    this.options = {
      ...this.#context,
      requestCert: requireClientCert,
      rejectUnauthorized: requireClientCert,
    };
  }

  /**
   * As in etcd, each handshake checks whether the files have changed. This costs little compared with the
   * handshake.
   */
  context(): SecureContextOptions {
    const fingerprint = this.#fingerprintOfFiles();
    if (fingerprint !== this.#fingerprint) {
      this.#fingerprint = fingerprint;
      this.#reload();
    }
    return this.#context;
  }

  objection(socket: TLSSocket): string | undefined {
    const { clientHostnames, commonNames, flags, requireClientCert } = this.#source.settings;
    const certificate = socket.getPeerX509Certificate();
    if (requireClientCert) {
      const code = findChainError(socket, certificate, {
        ca: this.#context.ca,
        usage: 'clientAuth',
        nowMs: this.#source.wallMs(),
      });
      if (code !== undefined) {
        return `failed to verify certificate: ${code}`;
      }
      socket.authorized = true;
    }
    if (commonNames.length > 0 && !commonNames.includes(commonNameOf(certificate))) {
      return 'the certificate has no common name of --peer-cert-allowed-cn';
    }
    const serial = findRevoked(certificate, this.#revoked);
    if (serial !== undefined) {
      return `certificate serial ${serial.toLowerCase()} revoked`;
    }
    const isAllowed =
      clientHostnames.length === 0 ||
      clientHostnames.some(
        (name) => certificate && (coversHost(certificate, name) || certificate.checkHost(name)),
      );
    return isAllowed ? undefined : `the client certificate names no host of --${flags.hostnames}`;
  }

  logRefusal(address: string | undefined, reason: string): void {
    const { logger, use } = this.#source;
    logger('warn', `rejected connection on ${use} endpoint`, { 'remote-addr': address ?? '', error: reason });
  }

  /**
   * Reads the files again. If they are invalid, the previous certificates stay in use until the next change.
   */
  #reload(): void {
    const { logger, files } = this.#source;
    try {
      const context = readContext(this.#source);
      this.#revoked = readRevoked(this.#source.settings);
      this.#context = context;
      logger('info', 'reloaded TLS certificate', { 'cert-file': files.certFile });
    } catch (error) {
      const reason = errorMessage(error);
      logger('warn', 'failed to reload TLS certificate; the previous one stays in use', { error: reason });
    }
  }

  #fingerprintOfFiles(): string {
    const { files, settings } = this.#source;
    return [files.certFile, files.keyFile, settings.trustedCaFile, settings.revokedFile]
      .map((path) => (path === undefined ? '' : fingerprintOf(path)))
      .join();
  }
}

/** Changes when the file is replaced or written. Empty if the file does not exist. */
function fingerprintOf(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false, bigint: true });
  return stats === undefined ? '' : `${stats.ino}:${stats.size}:${stats.mtimeNs}`;
}

function readContext({ files, settings, wallMs, logger }: TlsSourceOptions): SecureContextOptions {
  const { flags } = settings;
  const cert = readPem(`--${flags.cert}`, files.certFile);
  const key = readPem(`--${flags.key}`, files.keyFile);
  const certificate = checkPair(files, cert, key, flags);
  if (certificate.validToDate.getTime() < wallMs()) {
    logger(
      'warn',
      `the certificate in --${flags.cert} has expired: clients that check it will refuse this server`,
      {
        'cert-file': files.certFile,
        'expired-at': certificate.validToDate.toISOString(),
      },
    );
  }
  const { trustedCaFile, minVersion, maxVersion, ciphers } = settings;
  const ca = trustedCaFile === undefined ? undefined : readPem(`--${flags.ca}`, trustedCaFile);
  if (ca !== undefined) {
    parseCertificate(`--${flags.ca}`, trustedCaFile ?? '', ca);
  }
  return alignWithGo({
    cert,
    key,
    minVersion,
    maxVersion,
    // A resumed session lacks the client's intermediate CAs, so it could not be verified.
    ...(ca === undefined ? {} : { ca, secureOptions: constants.SSL_OP_NO_TICKET }),
    ...(ciphers === undefined ? {} : { ciphers }),
  });
}

const readPem = (flag: string, path: string): Buffer => pemOfFile(readTlsFile(flag, path));

/** Returns the exact bytes, because a revocation list may be in DER. */
function readTlsFile(flag: string, path: string): Buffer {
  try {
    const bytes = readBoundedFileSync(path, smallFileBytesMax);
    refuseUtf16(bytes);
    return bytes;
  } catch (error) {
    const reason = errorMessage(error);
    throw new ConfigError(`${flag} cannot be read: ${reason}`);
  }
}

/**
 * Reads the revocation list. OpenSSL does not get it, because it would refuse every client after the list has
 * expired.
 */
function readRevoked({ revokedFile: path, flags }: TlsSettings): ReadonlySet<bigint> {
  if (path === undefined) {
    return new Set();
  }
  const file = readTlsFile(`--${flags.revoked}`, path);
  try {
    return parseRevokedSerials(file);
  } catch (error) {
    const reason = errorMessage(error);
    throw new ConfigError(`--${flags.revoked} ${path} does not contain a revocation list: ${reason}`);
  }
}

function checkPair(
  { certFile, keyFile }: CertificateFiles,
  cert: Buffer,
  key: Buffer,
  flags: TlsFlags,
): X509Certificate {
  const certificate = parseCertificate(`--${flags.cert}`, certFile, cert);
  let matches: boolean;
  try {
    matches = certificate.checkPrivateKey(createPrivateKey(key));
  } catch {
    throw new ConfigError(`--${flags.key} ${keyFile} does not contain a private key in PEM format`);
  }
  if (!matches) {
    throw new ConfigError(`--${flags.key} ${keyFile} is not the key of --${flags.cert} ${certFile}`);
  }
  return certificate;
}

function parseCertificate(flag: string, path: string, pem: Buffer): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw new ConfigError(`${flag} ${path} does not contain a certificate in PEM format`);
  }
}

function commonNameOf(certificate: X509Certificate | undefined): string {
  return /^CN=(.*)$/m.exec(certificate?.subject ?? '')?.[1] ?? '';
}
