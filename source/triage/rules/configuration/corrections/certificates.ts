import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import {
  installVerified,
  keyPlaceholder,
  replaceWithRepair,
  signAuthority,
  signAuthorityAgain,
} from '../../../../etcd/distributions/steps/certificate-commands.js';
import { findKeyPath } from '../../../../host/credentials/kubeadm.js';
import { message, setting } from '../../../../messages/message.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { CertificateDetails } from '../../../evidence/configuration/details.js';
import type { Advice } from '../../../result/finding.js';
import { buildStep, joinAdvice } from '../../advice.js';
import type { CorrectionTable } from '../../start/cause-advice.js';

const checkClock = "check this host's clock";

export const certificateCorrections: CorrectionTable<CertificateDetails> = {
  'no-pair': ({ prefix }) =>
    message`set ${setting(`${prefix}cert-file`)} and ${setting(`${prefix}key-file`)}`,
  'half-pair': 'set both flags',
  'denied-tls-file': ({ user, path, parent }, etcd) => {
    if (parent !== undefined) {
      return `let ${safeText(user)} enter ${safeText(parent)}`;
    }
    const next = `let ${safeText(user)} read it, by its owner or its group`;
    return etcd?.container === undefined
      ? next
      : message`${next}. If no other program needs its present owner: ${hostCommand('chown', user, path)}`;
  },
  'missing-tls-file': (pair) => reissue(pair, 'correct the path, or put the file back'),
  'no-certificate': (pair) =>
    reissue(pair, 'put the certificate back, in PEM format without a byte-order mark'),
  'no-key': (pair) => reissue(pair, 'put the key back, in PEM format and without a passphrase'),
  'other-key': ({ keyPath, matching, ...pair }) =>
    reissue(
      pair,
      matching === undefined || matching === keyPath
        ? 'use the two files of one pair, or make a new pair'
        : `the matching key is ${safeText(matching)}: save a copy of ${safeText(keyPath)}, and then copy the matching key over it`,
    ),
  'future-certificate': "correct this host's clock; if the clock is right, issue the certificate again",
  'expired-certificate': (pair) =>
    reissue(pair, `renew the ${pair.role} certificate with the tool that created it`),
  'lacking-usages': (pair) =>
    reissue(pair, `regenerate the ${pair.role} certificate for ${safeText(formatList(pair.needed))}`),
  'lacking-names': (pair) =>
    reissue(
      pair,
      `make a new ${pair.role} certificate with ${safeText(formatList(pair.needed))} among its SANs, signed by the same CA`,
    ),
  'empty-ca': 'copy the CA certificate from another member or a backup',
  'mixed-ca': 'leave only the certificates of the CA in that file',
  'other-ca': ({ role }) =>
    `compare the CA file with that of another member or a backup: put the right one back, or sign a new ${role} certificate with it`,
  'invalid-ca': `${checkClock}; if it is right, issue the CA certificate again with the same key, for all members and clients`,
  'expired-ca': ({ path, issued, hasKey }) =>
    joinAdvice(
      checkClock,
      hasKey
        ? buildStep('sign the CA certificate again with its key', ...signAuthorityAgain(path))
        : signElsewhere(path, issued),
      'copy it to all members and clients',
    ),
};

/** @param next the advice where `repair` cannot replace the certificate */
const reissue = ({ canKubeadmSign }: { readonly canKubeadmSign: boolean }, next: string): Advice =>
  canKubeadmSign ? replaceWithRepair('the certificate') : { next };

function signElsewhere(path: string, issued: string): Advice {
  const [expired, renewed] = ['expired-ca.crt', 'renewed-ca.crt'];
  return joinAdvice(
    buildStep(
      `the CA's key was not found at ${safeText(findKeyPath(path))}. Copy the CA certificate, and take the copy to the host that has the key`,
      hostCommand('cp', path, expired),
    ),
    buildStep(
      `there, sign it again, with the path of the key in place of ${keyPlaceholder}`,
      signAuthority(expired, keyPlaceholder, renewed),
    ),
    buildStep(
      `bring ${renewed} here, and install it`,
      // openssl signs with any key. Only a certificate of the CA shows that the key was the right one.
      installVerified(renewed, path, ['-no_check_time', '-CAfile', renewed, issued]),
    ),
  );
}
