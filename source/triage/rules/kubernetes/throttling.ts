import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { hostCommand, onExamined } from '../../../messages/typed-command.js';
import { listFacts } from '../../evidence/facts.js';
import { findThrottled } from '../../evidence/kubernetes/api-load.js';
import type { KubernetesEvidence, Throttling } from '../../evidence/kubernetes/evidence.js';
import type { Advice } from '../../result/finding.js';
import type { Verdict } from '../rule.js';

/**
 * Only a request that was rejected now is a fault. The counters and the running requests explain it. Throttling that
 * affects neither `admin.conf` nor the caller's kubeconfig is not reported.
 */
export function judgeThrottling(evidence: KubernetesEvidence): readonly Verdict<'api-server-throttles'>[] {
  const config = findThrottled(evidence);
  if (config === undefined) {
    return [];
  }
  const { throttling } = evidence;
  const isAdmin = config.user === 'admin';
  const client = throttling && describeClient(throttling);
  const facts = [
    client,
    `a list request with ${safeText(config.path)} keeps getting HTTP 429`,
    throttling?.rejected
      ? `${formatCount(throttling.rejected, 'rejection')} since the API server started`
      : undefined,
  ];
  return [
    {
      code: 'api-server-throttles',
      severity: isAdmin ? 'critical' : 'warning',
      title: `kubectl is throttled by ${throttling ? `FlowSchema ${safeText(throttling.flowSchema)}` : 'the API server'}`,
      why: 'kubectl hangs or fails, and so do other clients that share its limit',
      evidence: listFacts(...facts),
      ...advise(throttling?.level, client !== undefined, isAdmin),
    },
  ];
}

/** Names the user who has more than half of the requests that run or wait in the priority level. */
function describeClient({ requests, level }: Throttling): string | undefined {
  const own = [...Map.groupBy(requests, ({ user }) => user).values()].find(
    ({ length }) => 2 * length > requests.length,
  );
  const [first] = own ?? [];
  if (own === undefined || first === undefined) {
    return undefined;
  }
  const share = `${own.length} of ${formatCount(requests.length, 'request')} in priority level ${safeText(level)}`;
  return `${first.user} has ${share}, such as ${first.verb} ${first.resource}`;
}

/** `super-admin.conf` is in the group `system:masters`, which is never throttled. */
function advise(level: string | undefined, isClientKnown: boolean, isAdmin: boolean): Advice {
  const stop = isClientKnown
    ? 'slow down or stop that client'
    : 'find the client that sends too much, and slow it down or stop it';
  const find = isClientKnown ? [] : [onExamined('top', '--kubernetes')];
  if (level === undefined) {
    return { next: stop, commands: find };
  }
  const kubeconfig = `--kubeconfig=/etc/kubernetes/${isAdmin ? 'super-admin' : 'admin'}.conf`;
  return {
    next: `${stop}. If its load is intended, raise nominalConcurrencyShares${isAdmin ? ' on the first master, whose super-admin.conf is never throttled' : ''}. For a built-in level, also set the annotation apf.kubernetes.io/autoupdate-spec to "false", or Kubernetes undoes the edit`,
    commands: [...find, hostCommand('kubectl', kubeconfig, 'edit', `prioritylevelconfiguration/${level}`)],
  };
}
