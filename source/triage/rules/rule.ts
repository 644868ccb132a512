/** How a rule is defined, and how its verdicts become findings. */

import { formatList } from '../../base/text/format-list.js';
import { formatAge } from '../../base/text/quantities.js';
import type { Text } from '../../messages/message.js';
import type { Facts } from '../evidence/facts.js';
import { type Finding, type FindingCode, type RuleSubject, wholeCluster } from '../result/finding.js';
import type { LinkId } from '../result/links.js';
import type { RuleId } from '../result/rule-id.js';
import { isProblem } from '../result/severity.js';
import type { TraitTable } from '../result/traits.js';

/**
 * A finding as a rule returns it, before `toFinding` adds the rule's id, link and traits. A warning or a critical
 * verdict needs a `Code`. Other verdicts get `RULE-ok` or `RULE-unknown` unless they have a code.
 */
export type Verdict<Code extends string = string> = Omit<
  Finding,
  'rule' | 'code' | 'group' | 'link' | 'subject'
> & {
  /** Without it, the verdict is about the whole cluster. */
  readonly subject?: string;
  /** The link that a problem breaks, if it is not the link of its rule. `none` is a risk. */
  readonly link?: LinkId | 'none' | undefined;
} & ({ readonly code: Code } | NonProblem<Code>);

interface NonProblem<Code> {
  readonly severity: 'ok' | 'unknown';
  readonly code?: Code;
}

export type CodeOf<Rules extends readonly { readonly id: string; readonly codes: readonly string[] }[]> =
  Rules[number]['codes'][number] | `${Rules[number]['id']}-${'ok' | 'unknown'}`;

/** The fields that name the members a finding is about. */
export function buildSubject(names: readonly string[]): Pick<Finding, 'subject' | 'members'> {
  return { subject: formatList(names), members: names };
}

export interface Rule<Evidence, Id extends RuleId = RuleId, Code extends string = FindingCode> {
  readonly id: Id;
  /** Undefined for a rule whose passed checks are not listed, such as a rule of `check upgrade`. */
  readonly subject: RuleSubject | undefined;
  readonly codes: readonly Code[];
  readonly traits: TraitTable<string>;
  /**
   * Judges all of the evidence. Returns `unknown` when it cannot judge, and nothing only when the rule does not apply
   * or another rule reports the same problem.
   */
  readonly judge: (evidence: Evidence) => readonly Verdict<Code>[];
}

/** The compiler refuses a `judge` that can return a code which is not in `codes`. */
export const defineRule = <Evidence, Id extends RuleId, Code extends string = never>(
  id: Id,
  subject: RuleSubject | undefined,
  codes: readonly Code[],
  judge: (evidence: Evidence) => readonly Verdict<NoInfer<Code>>[],
  traits: TraitTable<NoInfer<Code>> = {},
): Rule<Evidence, Id, Code> => ({ id, subject, codes, judge, traits });

/** @param ruleLink the link that the rule belongs to */
export function toFinding<Id extends RuleId>(
  { id, subject: group, traits = {} }: { readonly id: Id } & Partial<Pick<Rule<never>, 'subject' | 'traits'>>,
  { code, link: ownLink, ...verdict }: Verdict<FindingCode>,
  ruleLink?: LinkId,
): Finding<Id> {
  const link = ownLink ?? ruleLink ?? 'none';
  const { severity, subject = wholeCluster } = verdict;
  return {
    rule: id,
    code: code ?? (`${id}-${verdict.severity}` as FindingCode),
    group,
    // The JSON has the subject before the title.
    ...(verdict.subject === undefined && { severity, subject }),
    ...verdict,
    subject,
    traits: [code && traits['all'], code && traits[code], verdict.traits].flatMap((each) => each ?? []),
    ...(link !== 'none' && isProblem(verdict.severity) && { link }),
  };
}

export const runRule = <Evidence, Id extends RuleId>(
  rule: Rule<Evidence, Id>,
  evidence: Evidence,
  link?: LinkId,
): readonly Finding<Id>[] => rule.judge(evidence).map((verdict) => toFinding(rule, verdict, link));

/** An ok or unknown verdict without a code, which every rule may return. */
type PlainVerdict = Omit<Verdict, 'code' | 'severity'> & NonProblem<never>;

export function reportOk(title: string, subject: string = wholeCluster): PlainVerdict {
  return { severity: 'ok', subject, title, why: '', evidence: '', next: '' };
}

export const reportNeutral = (title: string, subject?: string): PlainVerdict => ({
  ...reportOk(title, subject),
  isNeutral: true,
});

/**
 * Reports a fault that is too new to be a warning.
 * @param title must include the age of the fault
 */
export const reportInGrace = (title: string, graceMs: number): PlainVerdict => ({
  ...reportOk(title),
  why: `this may end by itself. It is a warning after ${formatAge(graceMs)}`,
  isInGrace: true,
});

export function reportUnknown(
  title: string,
  evidence: Facts,
  next: Text = '',
  subject: string = wholeCluster,
): PlainVerdict {
  return { severity: 'unknown', subject, title, why: '', evidence, next };
}

export type KubernetesVerdict<Code extends string = string> = Verdict<Code> & {
  /**
   * Sorts the finding as if it came from this rule, because it is an earlier or a later cause than the usual findings
   * of its own rule.
   */
  readonly placeOf?: 'static-pods' | 'values' | 'api-server' | 'webhooks' | 'controllers';
};
