import type { Verdict } from '../rule.js';

export type KubernetesVerdict<Code extends string = string> = Verdict<Code> & {
  /**
   * Sorts the finding as if it came from this rule, because it is an earlier or a later cause than the usual findings
   * of its own rule.
   */
  readonly placeOf?: 'static-pods' | 'values' | 'api-server' | 'webhooks' | 'controllers';
};
