import { findClockProblem, isClockWrong } from '../../../evidence/host/clock.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { reportClock } from '../../host/clock.js';
import { defineRule } from '../../rule.js';

export const hostClockRule = defineRule(
  'host-clock',
  'TLS',
  ['kube-clock-wrong'],
  (evidence: KubernetesEvidence) => {
    const problem = findClockProblem(evidence.etcd, evidence);
    return isClockWrong(problem) ? [{ ...reportClock(problem), code: 'kube-clock-wrong' as const }] : [];
  },
  { all: ['about-clock', 'follows-clock', 'blames-no-file'] },
);
