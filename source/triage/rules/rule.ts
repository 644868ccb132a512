/** How a rule is defined, and how its verdicts become findings. */

import { formatList } from '../../base/text/format-list.js';
import { formatAge } from '../../base/text/quantities.js';
import type { Text } from '../../messages/message.js';
import type { Facts } from '../evidence/facts.js';
import {
  type Finding,
  type FindingCode,
  type RuleId,
  type RuleScope,
  type RuleSubject,
  wholeCluster,
} from '../result/finding.js';
import type { LinkId } from '../result/links.js';
import { isProblem, type Severity } from '../result/severity.js';
import type { Trait } from '../result/traits.js';

/**
 * A finding as a rule returns it, before `toFinding` adds the rule's id, link and traits. A warning or a critical
 * verdict needs a `Code`. Other verdicts get `RULE-ok` or `RULE-unknown` unless they have a code.
 */
export type Verdict<Code extends string = string> = Omit<
  Finding,
  'rule' | 'code' | 'group' | 'scope' | 'link' | 'subject'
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

/** The fields that name the members a finding is about. */
export function buildSubject(names: readonly string[]): Pick<Finding, 'subject' | 'members'> {
  return { subject: formatList(names), members: names };
}

/** One kind of finding. `npm run docs` makes its row in docs/reference/findings.md, so the texts are Markdown. */
interface CodeDeclaration {
  readonly severities: readonly (Exclude<Severity, 'ok'> | 'remark')[];
  readonly when: string;
  /** The value at which the finding begins. */
  readonly threshold?: string;
  readonly traits?: readonly Trait[];
}

export type Codes<Code extends string = string> = Readonly<Record<Code, CodeDeclaration>>;

/** The tables of docs/reference/findings.md. */
export type Section =
  | ('host' | 'peers' | 'consensus' | 'speed' | 'space' | 'backups' | 'kine')
  | ('master' | 'api-server' | 'objects' | 'workloads' | 'upgrade');

/** All that other code knows about a rule. One list for each loaded part has the rules, the most urgent rule first. */
export interface Rule<Evidence, Id extends string = RuleId, Code extends string = string> {
  /** Scripts and `--ignore` name a rule by its id, so an id never changes. */
  readonly id: Id;
  /** The link that its problems break, unless a verdict names another link. Without it, they are risks. */
  readonly link?: LinkId;
  /** Set if that link stays unchecked while the rule cannot be judged. */
  readonly provesLink?: true;
  /**
   * Without it, the rule judges the cluster.
   * - `local-member`: it judges one installation on this host, whatever the subject of a finding is.
   * - `host`: a rule of Kubernetes that can judge this host without any object from etcd.
   * - `sql-store`: it replaces the other rules for a store without Raft.
   */
  readonly scope?: RuleScope;
  /** Set if its evidence needs no response of a member, so that it has its own reason why it cannot be judged. */
  readonly needsNoStatus?: true;
  /** Missing if its passed checks are not listed, as for a rule of `check upgrade`. */
  readonly subject?: RuleSubject;
  readonly section?: Section;
  /** The traits of all its codes. */
  readonly traits?: readonly Trait[];
  readonly codes: Codes<Code>;
  /**
   * Judges all of the evidence. Returns `unknown` when it cannot judge, and nothing only when the rule does not apply
   * or another rule reports the same problem.
   */
  readonly judge: (evidence: Evidence) => readonly Verdict<NoInfer<Code>>[];
}

/** The compiler refuses a `judge` that can return a code which is not in `codes`. */
export const defineRule = <Evidence, Id extends string, Code extends string = never>(
  rule: Rule<Evidence, Id, Code>,
): Rule<Evidence, Id, Code> => rule;

export const listCodes = ({ id, codes }: Rule<never>): readonly string[] => [
  ...Object.keys(codes),
  `${id}-ok`,
  `${id}-unknown`,
];

/** @param ruleLink replaces the link of the rule */
export function toFinding(
  rule: Pick<Rule<never>, 'id'> & Partial<Rule<never>>,
  { code, link: ownLink, ...verdict }: Verdict,
  ruleLink = rule.link,
): Finding {
  const link = ownLink ?? ruleLink ?? 'none';
  const { severity, subject = wholeCluster } = verdict;
  const declared = code === undefined ? [] : [rule.traits, rule.codes?.[code]?.traits];
  return {
    rule: rule.id,
    code: (code ?? `${rule.id}-${severity}`) as FindingCode,
    group: rule.subject,
    scope: rule.scope,
    // The JSON has the subject before the title.
    ...(verdict.subject === undefined && { severity, subject }),
    ...verdict,
    subject,
    traits: [...declared, verdict.traits].flatMap((each) => each ?? []),
    ...(link !== 'none' && isProblem(severity) && { link }),
  };
}

export const runRule = <Evidence>(
  rule: Rule<Evidence>,
  evidence: Evidence,
  link?: LinkId,
): readonly Finding[] => rule.judge(evidence).map((verdict) => toFinding(rule, verdict, link));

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
