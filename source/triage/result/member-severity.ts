import type { MemberEvidence } from '../evidence/cluster/evidence.js';
import { isRunning, isUnprobed, isUnstarted } from '../evidence/cluster/member-state.js';
import { memberLabel } from '../evidence/cluster/responding-members.js';
import { type Finding, isAbout } from './finding.js';
import type { Severity } from './severity.js';

/**
 * Returns the worst severity among the findings about a member. A member that does not respond can be `ok` only if
 * another member has a peer connection to it.
 */
export function memberSeverity(member: MemberEvidence, findings: readonly Finding[]): Severity {
  if (!isRunning(member)) {
    if (isUnstarted(member)) {
      return 'warning';
    }
    return isUnprobed(member) ? 'unknown' : 'critical';
  }
  const label = memberLabel(member);
  const own = findings.filter((finding) => isAbout(finding, label)).map(({ severity }) => severity);
  return (['critical', 'warning'] as const).find((severity) => own.includes(severity)) ?? 'ok';
}
