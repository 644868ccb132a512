/**
 * A known log message is a witness. It counts as a cause only while the facts that its catalogue entry requires do not
 * contradict it. Each group of facts is checked where it is known. A fact that was not read contradicts nothing.
 */

import { type Fact, type Facts, isLogLine, listFacts, quoteOwnLog } from '../facts.js';

/** Facts in the files of this host's member. */
export type FileFact = 'same-settings' | 'flag-is-set' | 'same-data' | 'same-files' | 'path-is-data';
/** Facts about the services below etcd. */
export type ServiceFact = 'runtime-is-down';
/** Facts in the runs of etcd, for an error that the kubelet logs about its pod. */
export type PodFact = 'no-later-run' | 'stopped-then' | 'stopped-twice';
/** Facts that need the responses of the other members. */
export type ClusterFact = 'no-quorum' | 'fault-is-local' | 'data-is-refused';

export type RequiredFact = FileFact | ServiceFact | PodFact | ClusterFact;

export interface Witness {
  readonly requires: readonly RequiredFact[];
  readonly line: string;
  readonly atMs: number | undefined;
}

export interface Objection {
  /** A clause that follows "but". */
  readonly reason: string;
  /** Set if the line was right, and the host has changed since. A new start then shows the present state. */
  readonly isOutdated?: true;
}

/** A log line that is not the cause. */
export interface Dismissal extends Objection {
  /** The quoted line with its source. */
  readonly evidence: Facts;
}

interface Claim {
  readonly evidence: Facts;
  /** Missing if more than a log line shows the cause. */
  readonly witness?: Witness;
}

export type FactChecks<Group extends RequiredFact, T> = Readonly<
  Record<Group, (witness: Witness, claim: T) => Objection | undefined>
>;

/** Divides causes into those that stand, and the log lines that a fact of this group contradicts. */
export function checkWitnesses<T extends Claim>(
  claims: readonly T[],
  checks: Partial<FactChecks<RequiredFact, T>>,
): { readonly causes: readonly T[]; readonly dismissed: readonly (Dismissal & { readonly claim: T })[] } {
  const dismissed = claims.flatMap((claim) => {
    const { witness, evidence } = claim;
    const objection = witness?.requires.map((fact) => checks[fact]?.(witness, claim)).find(Boolean);
    return objection === undefined ? [] : [{ ...objection, evidence, claim }];
  });
  return { causes: claims.filter((claim) => !dismissed.some((each) => each.claim === claim)), dismissed };
}

export const describeDismissal = ({ evidence, reason }: Dismissal): readonly Fact[] => [
  ...listFacts(evidence).map((fact) => (isLogLine(fact) ? { ...fact, ...quoteOwnLog(fact.line) } : fact)),
  `but ${reason}`,
];
