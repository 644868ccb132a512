import { formatFacts } from '../evidence/facts.js';
import type { Link, Proof } from '../result/chain.js';
import type { Finding } from '../result/finding.js';
import { type LinkId, linkLabels } from '../result/links.js';
import { isEssential } from '../result/severity.js';
import type { Rule } from './rule.js';

export interface LinkJudge<Evidence> {
  readonly id: LinkId;
  /** Codes, and rules of another link. If one of their findings is `unknown`, the link is unchecked. */
  readonly needs?: readonly string[];
  /** Returns a label to show instead of the default label, for example the name of this host's member. */
  findLabel?(evidence: Evidence): string | undefined;
  /** Says whether all observations were made that could show a fault of this link. */
  prove(evidence: Evidence): Proof;
}

export const proven = (detail: string): Proof => ({ state: 'proven', detail });
export const unchecked = (detail: string): Proof => ({ state: 'unchecked', detail });
export const nothingToCheck = (detail: string): Proof => ({ ...unchecked(detail), scope: 'nothing' });

/** @param findings worst first */
export function judgeLink<Evidence>(
  { id, needs = [], prove, findLabel }: LinkJudge<Evidence>,
  rules: readonly Rule<never>[],
  evidence: Evidence,
  findings: readonly Finding[],
): Link {
  const label = findLabel?.(evidence) ?? linkLabels[id];
  const fault = findings.find(({ link }) => link === id);
  if (fault !== undefined) {
    return { id, label, state: 'broken', detail: fault.title, finding: fault };
  }
  const needed = [...needs, ...rules.flatMap((rule) => (rule.link === id && rule.provesLink ? rule.id : []))];
  const unknown = findings.find((finding) => finding.severity === 'unknown' && isEssential(finding, needed));
  return unknown === undefined
    ? { id, label, ...prove(evidence) }
    : { id, label, ...unchecked(formatFacts(unknown.evidence) || unknown.title), finding: unknown };
}
