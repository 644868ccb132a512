import { safeText } from '../../../base/text/safe-text.js';
import type { Difference } from '../../../host/last-run/compare-pod.js';
import type { ManifestProof } from '../../../host/last-run/last-run.js';

const shownMax = 6;

const describeDifference = ({ field, inManifest = 'not set', inMirror = 'not set' }: Difference): string =>
  inManifest === inMirror ? `${field} is different` : `${field} is ${inManifest}, and was ${inMirror}`;

/**
 * True if advice may print the command that moves a parked manifest back. Without a record of the last run (`unknown`),
 * the advice prints the command and says that nothing proves the manifest.
 */
export const mayAdviseMove = (proof: ManifestProof | undefined): boolean =>
  proof === undefined || proof.kind === 'proven' || proof.kind === 'unknown';

/** Says why a file may not be the manifest that ran last. Undefined if it is proven. */
export function describeManifestDoubt(
  path: string,
  program: string,
  proof: ManifestProof,
): string | undefined {
  switch (proof.kind) {
    case 'proven':
      return undefined;
    case 'differs': {
      const { differences } = proof;
      const more = differences.length > shownMax ? `; and ${differences.length - shownMax} more` : '';
      return safeText(
        `${path} differs from the last run of ${program}: ${differences.slice(0, shownMax).map(describeDifference).join('; ')}${more}`,
      );
    }
    case 'superseded':
      return safeText(
        `${path} may be an old copy: the last run of ${program} on this host is not recorded in ${program === 'etcd' ? 'the data directory that this file names, so it may have used another directory' : 'the data of etcd'}`,
      );
    case 'unknown':
    case 'unread':
      return safeText(
        `nothing proves that ${path} is the manifest with which ${program} ran last: ${proof.reason}`,
      );
  }
}
