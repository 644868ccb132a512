import type { KeyObject, X509Certificate } from 'node:crypto';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { loadCrypto } from '../../../node-core/shared/lazy-builtins.js';
import { EncodingError, findMarkedEncoding, pemOfFile } from '../../../node-core/shared/text-file.js';
import { listCertificates } from '../../../node-core/shared/trust/parse-certificates.js';
import { formatDay } from '../../base/text/quantities.js';
import { type ClockEvidence, describeClock, judgeClock } from '../../host/clock/judge-clock.js';
import { isExpired, validityOf } from '../../host/credentials/certificates.js';
import { findValidityState, type Validity } from '../../host/credentials/validity.js';
import { renderForCaller } from '../../messages/caller.js';
import type { Text } from '../../messages/message.js';
import { ConnectionError, type ConnectionFault } from './connection-error.js';
import type { Setting } from './flags.js';

/** A path, and the flag, variable or file that names it. */
export interface NamedFile extends Pick<Setting, 'value' | 'source'> {
  /** How to renew it when it has expired, if that is known. */
  readonly renewal?: Text | undefined;
  readonly readClock?: (() => Promise<ClockEvidence>) | undefined;
}

/** Rejects as `fs.readFile` does, with an error whose `code` says why. */
export type ReadFile = (path: string) => Promise<Buffer>;

/** Reads and decodes a file that a flag, a saved context or a file of the host names. @throws ConnectionError */
export async function readNamedFile<Content>(
  setting: NamedFile,
  what: string,
  readFile: ReadFile,
  decode: (bytes: Buffer) => Content,
): Promise<Content> {
  if (setting.value === '') {
    throw new ConnectionError(`${setting.source} is empty: give the path of the ${what}.`);
  }
  try {
    return decode(await readFile(setting.value));
  } catch (error) {
    const { text, fault } = describeReadError(error);
    throw new ConnectionError(`${what} ${setting.value} (${setting.source}) ${text}`, fault);
  }
}

/** The reason that a file cannot be read, as the end of a sentence that names the file. */
export function describeReadError(error: unknown): {
  readonly text: string;
  readonly fault: ConnectionFault;
} {
  if (error instanceof EncodingError) {
    return { text: `cannot be read: ${error.message}.`, fault: 'other' };
  }
  const code = errorCode(error) ?? '';
  switch (code) {
    case 'ENOENT':
    case 'ENOTDIR':
      return { text: 'does not exist: check the path.', fault: 'missing' };
    case 'EACCES':
    case 'EPERM':
      return { text: 'may not be read by this user: run with sudo.', fault: 'forbidden' };
    case 'EISDIR':
      return { text: 'is a directory: give the file in it.', fault: 'other' };
    default: {
      const why = errorMessage(error);
      return { text: `cannot be read (${why}): check the path.`, fault: 'other' };
    }
  }
}

/** Reads the authorities to trust. Expired ones are an error only when none is valid. */
export async function readAuthorities(
  setting: NamedFile,
  readFile: ReadFile,
  nowMs: number,
): Promise<Buffer> {
  const bytes = await readNamedFile(setting, 'CA file', readFile, pemOfFile);
  const certificates = parseCertificates(bytes, setting, 'CA file');
  if (certificates.every((certificate) => isExpired(certificate, nowMs))) {
    throw new ConnectionError(
      `CA file ${setting.value} (${setting.source}) expired on ${formatDay(validityOf(certificates[0]).validToMs, nowMs)}: give the cluster's current CA.`,
      'expired',
    );
  }
  return bytes;
}

/** Reads a certificate and its key, and checks that they match and are valid now. @throws ConnectionError */
export async function readClientCertificate(
  certificateSetting: NamedFile,
  keySetting: NamedFile,
  readFile: ReadFile,
  nowMs: number,
): Promise<{ readonly certificate: Buffer; readonly key: Buffer }> {
  const certificate = await readNamedFile(certificateSetting, 'client certificate', readFile, pemOfFile);
  const key = await readNamedFile(keySetting, 'private key', readFile, pemOfFile);
  const [leaf] = parseCertificates(certificate, certificateSetting, 'client certificate');
  if (!leaf.checkPrivateKey(parsePrivateKey(key, keySetting))) {
    throw new ConnectionError(
      `private key ${keySetting.value} (${keySetting.source}) does not belong to the certificate ${certificateSetting.value}: give the two files of one pair.`,
      'mismatch',
    );
  }
  const validity = validityOf(leaf);
  const state = findValidityState(validity, nowMs);
  if (state === 'expired') {
    throw new ConnectionError(
      `client certificate ${certificateSetting.value} (${certificateSetting.source}) expired on ${formatDay(validity.validToMs, nowMs)}: ${await adviseOnExpiry(certificateSetting, validity, nowMs)}.`,
      'expired',
    );
  }
  if (state === 'not-yet-valid') {
    throw new ConnectionError(
      `client certificate ${certificateSetting.value} (${certificateSetting.source}) is not valid before ${formatDay(validity.validFromMs, nowMs)}: check this machine's clock.`,
      'not-yet-valid',
    );
  }
  return { certificate, key };
}

async function adviseOnExpiry(
  { renewal = 'renew it, or give another', readClock }: NamedFile,
  validity: Validity,
  nowMs: number,
): Promise<string> {
  const problem = readClock && judgeClock(await readClock(), [validity]);
  if (problem === undefined) {
    return renderForCaller(renewal);
  }
  const clock = describeClock(problem, nowMs);
  return problem.state === 'doubtful'
    ? `${clock}. If the date is right, ${renderForCaller(renewal)}`
    : `${clock}. Correct the clock`;
}

/** Parses every certificate of a PEM file. The owner's own comes first. */
export function parseCertificates(
  bytes: Buffer,
  setting: NamedFile,
  what: string,
): readonly [X509Certificate, ...X509Certificate[]] {
  const [first, ...others] = listCertificates(bytes);
  if (first !== undefined) {
    return [first, ...others];
  }
  const where = `${what} ${setting.value} (${setting.source})`;
  const encoding = findMarkedEncoding(bytes);
  throw new ConnectionError(
    encoding === undefined
      ? `${where} holds no PEM certificate: give a file with -----BEGIN CERTIFICATE----- in it.`
      : `${where} is in ${encoding} with a byte-order mark, which etcd cannot read: save it as UTF-8 without the mark.`,
  );
}

function parsePrivateKey(bytes: Buffer, setting: NamedFile): KeyObject {
  const where = `private key ${setting.value} (${setting.source})`;
  if (bytes.includes('ENCRYPTED')) {
    throw new ConnectionError(`${where} has a passphrase: give a key without one, which etcdctl needs, too.`);
  }
  try {
    return loadCrypto().createPrivateKey(bytes);
  } catch {
    throw new ConnectionError(
      `${where} holds no PEM private key: give a file with -----BEGIN … PRIVATE KEY----- in it.`,
    );
  }
}
