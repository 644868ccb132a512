import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import type { Verdict } from '../../rule.js';
import { isHostApiServerWaitingForLists } from '../host/api-server-fault.js';

/** A warning about stored values becomes the likely cause when an API server is not ready for no other known reason. */
export const promoteWhenListsFail =
  <Code extends string>(
    judge: (evidence: KubernetesEvidence) => readonly Verdict<Code>[],
    otherwise: 'api-server' | 'none',
  ) =>
  (evidence: KubernetesEvidence): readonly Verdict<Code>[] =>
    judge(evidence).map((verdict) =>
      verdict.severity === 'warning' && isHostApiServerWaitingForLists(evidence)
        ? { ...verdict, severity: 'critical' }
        : { ...verdict, link: otherwise },
    );
