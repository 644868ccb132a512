/** The codes of all rules as the tables of docs/reference/findings.md. */

import type { Rule } from '../../source/triage/rules/rule.js';
import { etcdRules, kubernetesRules, upgradeRules } from '../../source/triage/single-rules.js';
import { anchor, code, table } from './markdown.js';

const rules: readonly Rule<never>[] = [...etcdRules, ...kubernetesRules, ...upgradeRules];

const listRows = (rule: Rule<never>) =>
  Object.entries(rule.codes).map(([name, { severities, when, threshold = '–' }]) => [
    anchor(name) + code(name),
    code(rule.id),
    severities.join('/'),
    when,
    threshold,
  ]);

export const findingTables = Object.fromEntries(
  [...Map.groupBy(rules, ({ section }) => section)]
    .filter(([section]) => section !== undefined)
    .map(([section, group]) => [
      section,
      () => table(['code', 'rule', 'severity', 'reported when', 'threshold'], group.flatMap(listRows)),
    ]),
);
