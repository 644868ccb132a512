import { formatList } from '../../base/text/format-list.js';
import type { Verdict } from '../finding.js';

export type KubernetesVerdict<Code extends string = string> = Verdict<Code> & {
  /** Sorts the finding with the findings of this rule, because it causes more or less than its own rule usually finds. */
  readonly placeOf?: 'static-pods' | 'values' | 'api-server' | 'webhooks' | 'controllers';
};

export const thisHost = 'this host';

const namesMax = 3;

/** `a`, `a and b`, `a, b, c and 9 more`. */
export function formatNames(names: readonly string[]): string {
  const more = names.length - namesMax;
  return formatList(more > 0 ? [...names.slice(0, namesMax), `${more} more`] : names);
}
