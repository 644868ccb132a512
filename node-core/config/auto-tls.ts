/** Keeps a self-signed certificate in the data directory. */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { realDisk } from '../ports/real-disk.js';
import { writeFile } from '../ports/write-file.js';
import { errorMessage } from '../shared/error-message.js';
import { ConfigError } from './errors.js';
import { createSelfSigned } from './self-signed.js';
import type { CertificateFiles, SelfSigned } from './tls-settings.js';

const yearMs = 365 * 24 * 3_600_000;
/** The certificate is already valid for clients whose clocks are up to an hour slow. */
const clockSkewMs = 3_600_000;

/**
 * Returns the certificate of `--auto-tls`, and creates it if it does not exist. Like etcd's, it is in
 * `fixtures/client` or `fixtures/peer` of the data directory. Only the owner can read the key.
 * @throws ConfigError
 */
export async function provideCertificate(
  { hosts, validYears }: SelfSigned,
  directory: string,
  nowMs: number,
): Promise<CertificateFiles> {
  const certFile = join(directory, 'cert.pem');
  const keyFile = join(directory, 'key.pem');
  try {
    const names = await realDisk.list(directory);
    if (!(names.includes('cert.pem') && names.includes('key.pem'))) {
      await realDisk.makeDirectory(directory);
      const pair = createSelfSigned({
        hosts: addLoopback(hosts),
        notBeforeMs: nowMs - clockSkewMs,
        notAfterMs: nowMs + validYears * yearMs,
        serial: BigInt(`0x${randomBytes(15).toString('hex')}`),
      });
      await replaceFile(keyFile, pair.key);
      await replaceFile(certFile, pair.cert);
      await realDisk.syncDirectory(directory);
    }
  } catch (error) {
    const reason = errorMessage(error);
    throw new ConfigError(`--auto-tls cannot keep its certificate in ${directory}: ${reason}`);
  }
  return { kind: 'files', certFile, keyFile };
}

/** A server that listens on all addresses gets a certificate for its loopback addresses. */
function addLoopback(hosts: readonly string[]): string[] {
  const isWildcard = (host: string) => host === '' || host === '0.0.0.0' || host === '::';
  const named = hosts.filter((host) => !isWildcard(host));
  const added = hosts.some(isWildcard) ? ['localhost', '127.0.0.1', '::1'] : [];
  return [...new Set([...named, ...added])];
}

/** Writes and syncs a temporary file first, so that a crash never leaves half a file under this name. */
async function replaceFile(path: string, text: string): Promise<void> {
  const temporary = `${path}.tmp`;
  await writeFile(realDisk, temporary, Buffer.from(text));
  await realDisk.rename(temporary, path);
}
