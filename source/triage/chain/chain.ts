import { type Finding, type Rule, runRule } from '../finding.js';
import { isEssential } from '../severity.js';
import { type LinkId, linkLabels } from './links.js';

/** All text is safe for a terminal. */
export interface Proof {
  readonly state: 'proven' | 'unchecked' | 'not-applicable';
  /** The observations that prove the link, or why it was not checked. */
  readonly detail: string;
  /**
   * Set if no run on this host could check the link: there is `nothing` to check here, or it takes an `other-host`.
   * The state stays `unchecked`, as it was released in JSON.
   */
  readonly scope?: 'nothing' | 'other-host';
}

export interface Link {
  readonly id: LinkId;
  readonly label: string;
  readonly state: Proof['state'] | 'broken';
  readonly scope?: NonNullable<Proof['scope']>;
  /** For a broken link, the title of its finding. */
  readonly detail: string;
  /** The finding that breaks the link, or that says why it was not checked. */
  readonly finding?: Finding;
}

export type Chain = readonly Link[];

export interface LinkJudge<Evidence, Id extends string = string> {
  readonly id: LinkId;
  /** A problem that these rules find breaks the link, unless its verdict names another. The most urgent rule comes first. */
  readonly rules: readonly Rule<Evidence, Id>[];
  /** The ids of rules and the codes that leave the link unchecked if they are unknown. */
  readonly needs?: readonly string[];
  /** Replaces the usual label, such as by a member's name. */
  findLabel?(evidence: Evidence): string | undefined;
  /** Says whether all observations were made that could show a fault of this link. */
  prove(evidence: Evidence): Proof;
}

export const proven = (detail: string): Proof => ({ state: 'proven', detail });
export const unchecked = (detail: string): Proof => ({ state: 'unchecked', detail });
export const nothingToCheck = (detail: string): Proof => ({ ...unchecked(detail), scope: 'nothing' });

export const isCritical = ({ finding }: Link): boolean => finding?.severity === 'critical';

export const findFaults = <Evidence, Id extends string>(
  { id, rules }: Pick<LinkJudge<Evidence, Id>, 'id' | 'rules'>,
  evidence: Evidence,
): readonly Finding<Id>[] => rules.flatMap((rule) => runRule(rule, evidence, id));

/** @param findings worst first */
export function judgeLink<Evidence>(
  { id, needs = [], prove, findLabel }: LinkJudge<Evidence>,
  evidence: Evidence,
  findings: readonly Finding[],
): Link {
  const label = findLabel?.(evidence) ?? linkLabels[id];
  const fault = findings.find(({ link }) => link === id);
  if (fault !== undefined) {
    return { id, label, state: 'broken', detail: fault.title, finding: fault };
  }
  const doubt = findings.find((finding) => finding.severity === 'unknown' && isEssential(finding, needs));
  return doubt === undefined
    ? { id, label, ...prove(evidence) }
    : { id, label, ...unchecked(doubt.evidence || doubt.title), finding: doubt };
}
