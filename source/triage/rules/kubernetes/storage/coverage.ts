import { sumOf } from '../../../../base/collections.js';
import { formatCount, formatNumber } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { isReadWhole, sumCounts } from '../../../../keyspace/storage/kind-storage.js';
import { onExamined } from '../../../../messages/typed-command.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../../evidence/kubernetes/names.js';
import { formatResource } from '../../../evidence/kubernetes/storage.js';
import { defineRule, reportUnknown, type Verdict } from '../../rule.js';

export const coverageRule = defineRule({
  id: 'coverage',
  subject: 'objects',
  codes: {},
  judge: judgeCoverage,
});

const title = 'encryption, versions, damage and sizes';

const reportUnread = (what: string, reason: string): Verdict<never> => ({
  ...reportUnknown(`${title} of ${what}`, reason, 'check all objects'),
  commands: [onExamined('kube', 'storage')],
  traits: ['about-unread-objects'],
});

/** Reports the stored values that the other rules have not checked. */
function judgeCoverage({ storage }: KubernetesEvidence): readonly Verdict<never>[] {
  const { survey, problem, hasFailed } = storage;
  if (survey === undefined) {
    const [what, reason] = ['stored objects', safeText(problem ?? '')];
    return [hasFailed === true ? reportUnread(what, reason) : reportUnknown(`${title} of ${what}`, reason)];
  }
  const groups = Map.groupBy(
    survey.kinds.filter((kind) => !isReadWhole(kind)),
    (kind) => kind.problem,
  );
  return [...groups].map(([reason, kinds]) => {
    if (reason !== undefined) {
      return reportUnread(formatNames(kinds.map(formatResource)), safeText(reason));
    }
    const left = sumCounts(kinds) - sumOf(kinds, ({ read }) => read);
    const parts = kinds.map(
      (kind) => `${formatNumber(kind.read)} of ${formatNumber(kind.count)} ${formatResource(kind)}`,
    );
    const evidence = `triage reads only a limited amount of data, and has read ${formatNames(parts)}`;
    return reportUnread(formatCount(left, 'object'), evidence);
  });
}
