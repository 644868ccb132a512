import { hasCauseTrait } from '../evidence/start/cause.js';
import { type Finding, isAbout } from './finding.js';
import { rankLink } from './links.js';
import { isProblem } from './severity.js';
import { hasTrait, isProvenCause, isSourceOf } from './traits.js';

export const isUpgradeUnderWay = (finding: Finding | undefined): boolean =>
  finding?.code === 'upgrade-under-way';

/** Returns the problems that probably end with the headline's fault, so that their advice adds nothing. */
export function listConsequences(
  headline: Finding | undefined,
  findings: readonly Finding[],
): readonly Finding[] {
  if (isUpgradeUnderWay(headline)) {
    return findings.filter(({ followsUpgrade }) => followsUpgrade);
  }
  return headline === undefined || !isProblem(headline.severity)
    ? []
    : findings
        .filter((each) => each !== headline && isProblem(each.severity))
        .filter((each) => isProvenCause(headline, each) || (headline.link && follows(each, headline)));
}

function follows(finding: Finding, headline: Finding): boolean {
  // Findings with different codes can have the same start cause. A finding with another cause is a separate fault.
  if (finding.cause !== undefined) {
    return finding.cause === headline.cause;
  }
  if (hasTrait(finding, 'follows-other-data')) {
    return explainsOtherData(headline);
  }
  if (isSourceOf(headline, finding)) {
    return true;
  }
  // The API server cannot load a file that its pod lacks.
  if (finding.code === 'api-server-bad-encryption-config' && headline.code === 'manifest-file-not-mounted') {
    return headline.program === 'kube-apiserver';
  }
  const isUnaffected =
    (hasTrait(finding, 'about-program') && hasTrait(headline, 'stops-no-program')) ||
    (hasTrait(finding, 'blames-no-certificate') && hasTrait(headline, 'about-dates'));
  if (isUnaffected || finding.link === 'membership' || hasTrait(finding, 'independent')) {
    return false;
  }
  const isLater = finding.link !== undefined && rankLink(finding.link) > rankLink(headline.link);
  const names = finding.members ?? [finding.subject];
  const isOfSameMembers = names.every((name) => isAbout(headline, name));
  if (headline.severity !== 'critical') {
    return finding.link === 'consensus' && isLater && isOfSameMembers;
  }
  const isDelay = hasTrait(finding, 'follows-slowness') || hasTrait(finding, 'follows-shortage');
  return (
    (isLater && reaches(headline, finding)) ||
    isSymptomOf(headline, finding) ||
    (headline.explainsSlowness === true && isOfSameMembers && isDelay)
  );
}

/** An earlier link alone is no cause: an expired file, for example, may break nothing that the finding depends on. */
function reaches(headline: Finding, { suspects }: Finding): boolean {
  return (
    suspects === undefined ||
    suspects.some((link) => link === headline.link) ||
    // All objects are in doubt if etcd has other data.
    explainsOtherData(headline) ||
    hasTrait(headline, 'follows-other-data') ||
    // Requests that fail or stall hold up the work of controllers.
    (suspects.includes('controllers') &&
      (hasTrait(headline, 'stops-no-program') || headline.explainsSlowness === true))
  );
}

/** The controllers share a link, but each has its own work. */
const isSymptomOf = ({ link, program }: Finding, finding: Finding): boolean =>
  hasTrait(finding, 'symptom') &&
  finding.link === link &&
  (link !== 'controllers' || program === undefined || isAbout(finding, program));

/** True for a critical finding that explains why etcd has different data than an earlier run of etcdscope saw. */
export const explainsOtherData = (finding: Finding): boolean =>
  finding.severity === 'critical' &&
  (hasTrait(finding, 'about-other-data') || hasCauseTrait(finding.cause, 'about-other-data'));
