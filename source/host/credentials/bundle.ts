import type { X509Certificate } from 'node:crypto';
import { isSignedBy } from '../../../node-core/shared/trust/chain.js';
import { listGroups } from '../../base/collections.js';
import { validityOf } from './certificates.js';

type Certificates = readonly X509Certificate[];

/** Go tries every CA that fits, so the CA that expires last decides. */
const takeLastToExpire = (certificates: Certificates): Certificates =>
  certificates.toSorted((one, other) => validityOf(other).validToMs - validityOf(one).validToMs).slice(0, 1);

/**
 * Returns the certificates of a file whose expiry breaks something. A rotation leaves retired CAs in a bundle.
 * @param files all files that are in use on this host. They show which CA signs.
 */
export function selectInUse(file: Certificates, files: readonly Certificates[]): Certificates {
  if (file.length < 2) {
    return file;
  }
  const listSigners = (chain: Certificates) => file.filter((each) => isSignedBy(chain, [each]));
  if (file[0]?.ca === false) {
    const issuers = listSigners(file).filter(({ ca }) => ca);
    return [
      ...file.filter(({ ca }) => !ca),
      ...listGroups(issuers, ({ subject }) => subject).flatMap(takeLastToExpire),
    ];
  }
  const signers = files
    .filter(([first]) => first?.ca === false)
    .flatMap((chain) => takeLastToExpire(listSigners(chain)));
  return signers.length > 0 ? signers : takeLastToExpire(file);
}
