import { formatList } from '../../../base/text/format-list.js';
import type { Verdict } from '../../result/finding.js';

export type KubernetesVerdict<Code extends string = string> = Verdict<Code> & {
  /**
   * Sorts the finding as if it came from this rule, because it is an earlier or a later cause than the usual findings
   * of its own rule.
   */
  readonly placeOf?: 'static-pods' | 'values' | 'api-server' | 'webhooks' | 'controllers';
};

export const thisHost = 'this host';

export const namesMax = 3;

/**
 * `a`, `a and b`, `a, b, c and 9 more`.
 * @param count the number of all names, if `names` has only the first `namesMax`
 */
export function formatNames(names: readonly string[], count = names.length): string {
  const more = count - namesMax;
  return formatList(more > 0 ? [...names.slice(0, namesMax), `${more} more`] : names);
}
