import { dayMs, formatAge, formatCount } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { parseS3Url } from '../../../../etcd/s3/location.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { LifecycleThreat, StoreContents } from '../../../evidence/backups/stores.js';
import { reportOk, type Verdict } from '../../rule.js';

type Code = 'lifecycle-rule-on-control-files' | 'lifecycle-rule-on-backups';

/**
 * Names the lifecycle rules that remove or archive etcd-manager's control files, or the last backup. A rule is named
 * once, for the first of the stores that it harms, and as a remark only if it harms none.
 */
export function judgeLifecycle(
  all: readonly StoreContents[],
): readonly { readonly verdict: Verdict<Code>; readonly contents: StoreContents }[] {
  const found = all.flatMap((contents) =>
    (contents.threats ?? []).map((threat) => ({ contents, threat, verdict: judgeThreat(threat, contents) })),
  );
  const byRule = Map.groupBy(
    found,
    ({ contents, threat }) => `${parseS3Url(contents.url).bucket}/${threat.ruleId}`,
  );
  return [...byRule.values()].flatMap(
    (group) => group.find(({ verdict }) => verdict.severity !== 'ok') ?? group.slice(0, 1),
  );
}

function judgeThreat(
  { ruleId, target, storageClass, days, atMs }: LifecycleThreat,
  { url, server, checkedAtMs, usualGapMs = dayMs / 2, newest }: StoreContents,
): Verdict<Code> {
  const { bucket, key } = parseS3Url(url);
  const rule = ruleId === '' ? 'a lifecycle rule' : `lifecycle rule "${safeText(ruleId)}"`;
  const describe = (objects: string): string =>
    storageClass === undefined
      ? `${rule} removes ${objects}`
      : `${rule} moves ${objects} to ${safeText(storageClass)}`;
  const age = days === undefined ? 'from a fixed date on' : `after ${formatCount(days, 'day')}`;
  const leftMs = (atMs ?? 0) - checkedAtMs;
  const due =
    atMs === undefined ? '' : leftMs > 0 ? `, which is in ${formatAge(leftMs)}` : ', which has passed';
  const warning = {
    severity: 'warning',
    evidence: `it applies to ${safeText(url)}${target === 'control' ? 'control/' : ''} ${age}${due}`,
    commands: [
      hostCommand(
        ...['aws', 's3api', 'get-bucket-lifecycle-configuration', `--bucket=${bucket}`],
        ...(server === undefined ? [] : [`--endpoint-url=${server}`]),
      ),
    ],
  } as const;
  if (target === 'control') {
    return {
      ...warning,
      code: 'lifecycle-rule-on-control-files',
      title: describe("etcd-manager's control files"),
      why:
        storageClass === undefined
          ? 'these files are written only once. Without etcd-cluster-created, etcd-manager replaces the cluster with an empty cluster'
          : 'etcd-manager cannot read the files in that storage class, and then makes no backups',
      next: `remove the rule: etcd-manager removes old backups by itself. Or limit it to prefixes such as ${safeText(key)}2, which only backups have`,
    };
  }
  // An expiry by age is a usual retention. It is a problem once the next backup may come too late.
  const isAgeSafe = days !== undefined && days * dayMs >= 2 * usualGapMs;
  const isLate = checkedAtMs - (newest[0]?.savedAtMs ?? 0) > 2 * usualGapMs;
  const loss = storageClass === undefined ? 'no backup is left' : 'no backup can be read at once';
  if (isAgeSafe && leftMs > 0 && !(isLate && leftMs < 7 * dayMs)) {
    return {
      ...reportOk(`${describe('backups')} ${age}`),
      why: `if uploads stop, ${loss} in ${safeText(url)} in ${formatAge(leftMs)}`,
    };
  }
  return {
    ...warning,
    code: 'lifecycle-rule-on-backups',
    title: describe('all backups'),
    why: `the rule also applies to the newest backup, so ${loss} afterwards`,
    next: 'change or remove the rule, and check that new backups arrive',
  };
}
