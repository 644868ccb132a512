import { createPrivateKey, createPublicKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { dirname } from 'node:path';
import { type HostFiles, readText } from '../host-files.js';
import { readCertificates } from './certificates.js';
import { findKeyPath } from './kubeadm.js';

/** Returns the public key of each certificate, public key and private key. Blocks that cannot be parsed are skipped. */
export function listPublicKeys(pem: string, onlyOfPrivateKeys = false): readonly KeyObject[] {
  return (pem.match(/-----BEGIN [A-Z ]+-----[^-]*-----END [A-Z ]+-----/gu) ?? []).flatMap((block) => {
    try {
      return [createPublicKey(onlyOfPrivateKeys ? createPrivateKey(block) : block)];
    } catch {
      return [];
    }
  });
}

/** `equals` leaves an error in OpenSSL's queue if the types differ, which fails the next operation. */
export const isSameKey = (one: KeyObject, other: KeyObject): boolean =>
  one.asymmetricKeyType === other.asymmetricKeyType && one.equals(other);

export const hasKey = (certificate: X509Certificate, pem: string): boolean =>
  listPublicKeys(pem, true).some((key) => isSameKey(key, certificate.publicKey));

const keyFilesMax = 100;

/** Searches the directories of the paths for the certificate's private key. A rotation often leaves it under another name. */
export async function findMatchingKey(
  host: HostFiles,
  certificate: X509Certificate,
  paths: readonly string[],
): Promise<string | undefined> {
  for (const directory of new Set(paths.map((path) => dirname(path)))) {
    const names = await host.list(directory).catch(() => []);
    for (const name of names.filter((each) => /key|pem/iu.test(each)).slice(0, keyFilesMax)) {
      if (hasKey(certificate, await readText(host, `${directory}/${name}`))) {
        return `${directory}/${name}`;
      }
    }
  }
  return undefined;
}

/** True for a file with one self-signed CA whose key is on this host. */
export async function canSignAgain(host: HostFiles, path: string): Promise<boolean> {
  const [only, ...others] = await readCertificates(host, path);
  return (
    only !== undefined &&
    others.length === 0 &&
    only.issuer === only.subject &&
    hasKey(only, await readText(host, findKeyPath(path)))
  );
}
