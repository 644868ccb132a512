import { sumOf } from '../../../../base/collections.js';
import { formatAge, formatCount, formatNumber } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { etcdscopeCommand } from '../../../../etcd/distributions/typed-command.js';
import { isReadWhole, sumCounts } from '../../../../keyspace/storage/kind-storage.js';
import { defineRule, reportUnknown, type Verdict } from '../../../finding.js';
import type { KubernetesEvidence } from '../../evidence.js';
import { formatNames } from '../../finding.js';
import { formatResource } from './kinds.js';

export const coverageRule = defineRule('coverage', 'objects', [], judgeCoverage);

const title = 'encryption, versions, damage and sizes';

/** Reports the stored values that the other rules have not checked. */
function judgeCoverage({ storage }: KubernetesEvidence): readonly Verdict<never>[] {
  const { survey, problem, ageMs } = storage;
  if (survey === undefined) {
    return [reportUnknown(`${title} of stored objects`, safeText(problem ?? ''))];
  }
  const groups = Map.groupBy(
    survey.kinds.filter((kind) => !isReadWhole(kind)),
    (kind) => kind.problem,
  );
  const unread = [...groups].map(([reason, kinds]) => {
    if (reason !== undefined) {
      return reportUnknown(`${title} of ${formatNames(kinds.map(formatResource))}`, safeText(reason));
    }
    const left = sumCounts(kinds) - sumOf(kinds, ({ read }) => read);
    const parts = kinds.map(
      (kind) => `${formatNumber(kind.read)} of ${formatNumber(kind.count)} ${formatResource(kind)}`,
    );
    const evidence = `triage reads only a limited amount of data, and has read ${formatNames(parts)}`;
    const verdict = reportUnknown(
      `${title} of ${formatCount(left, 'object')}`,
      evidence,
      'check all objects',
    );
    return { ...verdict, commands: [etcdscopeCommand('kube', 'storage')] };
  });
  if (ageMs === undefined) {
    return unread;
  }
  const since = `${title} of objects written in the last ${formatAge(ageMs)}`;
  const outdated = reportUnknown(
    since,
    'a refresh does not read the stored values again',
    'check the stored values now',
  );
  return [...unread, { ...outdated, commands: [etcdscopeCommand('kube', 'triage')] }];
}
