import { byteSize, percent } from '../../base/text/quantities.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  findRespondingMembers,
  type RespondingMember,
} from '../../triage/evidence/cluster/responding-members.js';
import { fullRatio, hasAlarm, measureQuotaUse, quotaWarning } from '../../triage/evidence/cluster/storage.js';
import { formatFacts } from '../../triage/evidence/facts.js';
import { describeSqlSize } from '../../triage/evidence/sql-store/store.js';
import type { Finding } from '../../triage/result/finding.js';
import type { Severity } from '../../triage/result/severity.js';

/** The member that reaches its quota first stops the writes of all. */
export function findFullest(evidence: ClusterEvidence): RespondingMember | undefined {
  const ratioOf = (member: RespondingMember): number => measureQuotaUse(member)?.ratio ?? 0;
  return findRespondingMembers(evidence).toSorted(
    (a, b) => ratioOf(b) - ratioOf(a) || b.status.dbSize - a.status.dbSize,
  )[0];
}

/** `ratio` is the used share of the quota. */
export interface Size {
  /** Left out for a size that is neither good nor bad. */
  readonly severity?: Severity;
  readonly text: string;
  readonly ratio?: number;
}

interface SizeFacts {
  readonly evidence: ClusterEvidence | undefined;
  readonly findings: readonly Finding[];
  readonly file: object | undefined;
}

export function describeSize({ evidence, file, findings }: SizeFacts): Size {
  const fullest = evidence && findFullest(evidence);
  if (evidence === undefined || fullest === undefined) {
    const text =
      evidence === undefined
        ? 'checking'
        : evidence.sqlStore === undefined
          ? 'unknown: no member returned its status'
          : `unknown: ${evidence.sqlStore.name} does not respond`;
    return { severity: 'unknown', text };
  }
  if (file !== undefined) {
    return { text: byteSize(fullest.status.dbSize) };
  }
  return evidence.sqlStore === undefined
    ? compareWithQuota(fullest, hasAlarm(evidence, 'NOSPACE'))
    : {
        severity: findings.find(({ rule }) => rule === 'sql-size')?.severity ?? 'ok',
        text: formatFacts(describeSqlSize(evidence)),
      };
}

function compareWithQuota(member: RespondingMember, hasNoSpace: boolean): Size {
  const { dbSize, quota } = member.status;
  const use = measureQuotaUse(member);
  const alarm = hasNoSpace ? 'NOSPACE: ' : '';
  if (use === undefined) {
    const isOff = quota.kind === 'none';
    const text = `${alarm}${byteSize(dbSize)}, ${isOff ? 'no quota' : 'quota unknown'}`;
    return isOff && !hasNoSpace ? { text } : { severity: hasNoSpace ? 'critical' : 'unknown', text };
  }
  const { bytes, ratio, assumed } = use;
  const severity = hasNoSpace || ratio >= fullRatio ? 'critical' : ratio >= quotaWarning ? 'warning' : 'ok';
  return {
    severity,
    text: `${alarm}${percent(ratio)} of ${byteSize(bytes)}${assumed ? ' (assumed)' : hasNoSpace ? '' : ' quota'}`,
    ratio,
  };
}
