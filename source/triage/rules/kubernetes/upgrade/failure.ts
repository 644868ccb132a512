import type { PodFailure } from '../../../evidence/kubernetes/upgrade/pod-failure.js';
import { hasCauseTrait } from '../../../evidence/start/cause.js';
import type { Finding } from '../../../result/finding.js';

export function isOfFailure({ code, program }: Finding, failure: PodFailure): boolean {
  if (failure.program === 'kube-apiserver') {
    return code === 'api-server-bad-flag' || code === 'api-server-unhealthy';
  }
  return failure.program === 'etcd'
    ? hasCauseTrait(code, 'follows-new-version')
    : program === failure.program;
}
