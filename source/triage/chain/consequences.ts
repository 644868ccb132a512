import { type Finding, isAbout } from '../finding.js';
import { isProblem } from '../severity.js';
import { rankLink } from './links.js';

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
  return headline?.link === undefined || !isProblem(headline.severity)
    ? []
    : findings.filter((each) => each !== headline && isProblem(each.severity) && follows(each, headline));
}

function follows(finding: Finding, headline: Finding): boolean {
  // Several released codes name one cause. Any other cause is a fault of its own.
  if (finding.cause !== undefined) {
    return finding.cause === headline.cause;
  }
  if (finding.rule === 'same-cluster') {
    return explainsOtherData(headline);
  }
  if (finding.rule === 'host-certificates') {
    return /certificate|clock/u.test(headline.code);
  }
  // The API server cannot load a file that its pod lacks.
  if (finding.code === 'api-server-bad-encryption-config' && headline.code === 'manifest-file-not-mounted') {
    return headline.program === 'kube-apiserver';
  }
  const isOfProgram = finding.code === 'api-server-stopped' || finding.rule === 'controllers';
  if (isIndependent(finding) || (isOfProgram && headline.stopsNoProgram)) {
    return false;
  }
  const isLater = finding.link !== undefined && rankLink(finding.link) > rankLink(headline.link);
  const names = finding.members ?? [finding.subject];
  const isOfSameMembers = names.every((name) => isAbout(headline, name));
  if (headline.severity !== 'critical') {
    // A broken path names one end of the connection.
    const isOfPath = finding.code === 'peers-disconnected' && names.some((name) => isAbout(headline, name));
    return isOfPath || (finding.link === 'consensus' && isLater && isOfSameMembers);
  }
  return (
    isLater ||
    (symptoms.includes(finding.code) && finding.link === headline.link) ||
    (headline.explainsSlowness === true && isOfSameMembers && finding.code.startsWith('slow-')) ||
    (['clock', 'host-clock'].includes(headline.rule) && /-expiring$|^kube-clock-/u.test(finding.code))
  );
}

/** True for a present fault that explains why etcd has other data than an earlier run remembers. */
export const explainsOtherData = ({ rule, severity, cause = '' }: Finding): boolean =>
  severity === 'critical' &&
  (rule === 'split-brain' || ['missing-volume', 'unmounted-directory', 'duplicate-manifest'].includes(cause));

/** No fault of an earlier link changes a manifest, and a danger to the data must not be overlooked. */
const isIndependent = ({ link, rule }: Finding): boolean =>
  link === 'membership' || ['alarms', 'data', 'static-pods'].includes(rule);

/** These say only that their link does not work. */
export const symptoms = [
  'peers-disconnected',
  ...['kube-etcd-down', 'kube-etcd-no-quorum', 'kube-etcd-alarm'],
  ...['api-server-stopped', 'api-server-cut-off', 'api-server-unhealthy', 'api-server-rejects-clients'],
  ...['api-server-cannot-read-file', 'leases-not-renewed'],
  ...['deployments-not-observed', 'pods-not-scheduled', 'pods-not-started'],
];
