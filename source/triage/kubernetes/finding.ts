import { formatList } from '../etcd/responding-members.js';
import type { Finding, Verdict } from '../finding.js';
import type { KubernetesEvidence } from './evidence.js';

export type KubernetesRule =
  | 'etcd'
  | 'api-server'
  | 'static-pods'
  | 'host-certificates'
  | 'encryption'
  | 'stored-versions'
  | 'values'
  | 'bypass'
  | 'controllers'
  | 'webhooks'
  | 'nodes'
  | 'system-pods'
  | 'api-services'
  | 'namespaces'
  | 'certificate-requests'
  | 'floods'
  | 'large-objects'
  | 'coverage'
  | 'reading';

export type KubernetesFinding = Finding<KubernetesRule>;

export interface KubernetesVerdict extends Verdict {
  /** Sorts the finding among those of another rule, because it causes more than its own rule's usually do, or less. */
  readonly placeOf?: KubernetesRule;
}

/** A rule judges all of the evidence. It returns nothing when it does not apply to this cluster or host. */
export type KubernetesJudge = (evidence: KubernetesEvidence) => readonly KubernetesVerdict[];

export const thisHost = 'this host';

const namesMax = 3;

/** `a`, `a and b`, `a, b, c and 9 more`. */
export function formatNames(names: readonly string[]): string {
  const more = names.length - namesMax;
  return formatList(more > 0 ? [...names.slice(0, namesMax), `${more} more`] : names);
}
