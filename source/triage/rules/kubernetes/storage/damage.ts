import { sumOf } from '../../../../base/collections.js';
import { formatCount } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { countChecked, sumCounts } from '../../../../keyspace/storage/kind-storage.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { formatKeys, listLiveKinds } from '../../../evidence/kubernetes/storage.js';
import { defineRule, reportOk, type Verdict } from '../../rule.js';
import { showDamaged } from '../../steps/view-commands.js';
import { wholeListFails } from './kinds.js';

export const valuesRule = defineRule({
  id: 'values',
  link: 'api-server',
  subject: 'objects',
  section: 'objects',
  traits: ['stops-no-program', 'blames-no-file'],
  codes: {
    'damaged-value': {
      severities: ['critical'],
      when: 'A stored value cannot be decoded.',
    },
  },
  judge: judgeValues,
});

/** Reports values that no API server can decode. */
export function judgeValues({ damaged, storage }: KubernetesEvidence): readonly Verdict<'damaged-value'>[] {
  const kinds = listLiveKinds(storage);
  const surveyed = kinds.flatMap(({ damage }) => damage);
  // Other probes may have met damaged values beyond the survey's budget.
  const met = damaged.map(({ key, problem }) => ({ keys: [key], count: 1, problem }));
  const groups = [...surveyed, ...met];
  const [first] = groups;
  if (first === undefined) {
    const checked = sumOf(kinds, countChecked);
    return checked === 0 ? [] : [reportOk(`no damaged value among ${formatCount(checked, 'object')}`)];
  }
  const keys = [...new Set(groups.flatMap((group) => group.keys))];
  const count = Math.max(keys.length, sumCounts(surveyed));
  return [
    {
      code: 'damaged-value',
      severity: 'critical',
      title: `${formatCount(count, 'value')} cannot be decoded`,
      why: wholeListFails,
      evidence: `${formatKeys(keys, count)}: ${safeText(first.problem)}`,
      next: 'list all damaged values. The list says how to repair each value',
      commands: [showDamaged],
    },
  ];
}
