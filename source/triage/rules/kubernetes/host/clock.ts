import { findClockProblem, isClockWrong } from '../../../evidence/host/clock.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { reportClock } from '../../host/clock.js';
import { defineRule } from '../../rule.js';

export const hostClockRule = defineRule({
  id: 'host-clock',
  link: 'host',
  scope: 'host',
  subject: 'TLS',
  section: 'master',
  traits: ['about-clock', 'follows-clock', 'blames-no-file'],
  codes: {
    'kube-clock-wrong': {
      severities: ['critical'],
      when: "The dates of the certificates, or the time of a running API server, show that this host's clock is wrong.",
      threshold:
        'The conditions of [`clock-behind`](#clock-behind) and `clock-ahead` apply. A difference from the API server counts if it exceeds a day, and makes a certificate look invalid.',
    },
  },
  judge: (evidence: KubernetesEvidence) => {
    const problem = findClockProblem(evidence.etcd, evidence);
    return isClockWrong(problem) ? [{ ...reportClock(problem), code: 'kube-clock-wrong' as const }] : [];
  },
});
