import { byteSize, duration, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { describeMissingMembers, findVoters } from '../../../triage/evidence/cluster/responding-members.js';
import { listPlanMembers } from '../compact-plan.js';
import { confirmationFor } from '../confirmation.js';
import { type LoadStep, type PlanResult, refusePlan } from '../plan.js';
import type { LoadOptions } from './load-options.js';
import { loadSizes, measureLoad, valueBytes } from './load-size.js';
import { keysLastMs } from './test-leases.js';

export interface LoadFacts {
  readonly evidence: ClusterEvidence;
  /** The operator's name for the cluster. */
  readonly contextName: string;
  /** Keys below the prefix. The test must not touch them. */
  readonly existing: ExistingKeys;
}

export interface ExistingKeys {
  readonly count: number;
  /** The seconds until etcd removes the first of these keys. Undefined when it has no lease. */
  readonly leftSeconds: number | undefined;
}

export function planLoad({ evidence, contextName, existing }: LoadFacts, options: LoadOptions): PlanResult {
  const voters = { ...evidence, members: findVoters(evidence) };
  const members = listPlanMembers(voters);
  if (evidence.clusterId === undefined || members.length === 0) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const prefix = safeText(options.prefix);
  if (existing.count > 0) {
    return refusePlan(describeExisting(prefix, existing));
  }
  const { durationMs, load } = options;
  const step: LoadStep = {
    kind: 'load-test',
    load,
    ...loadSizes[load],
    durationMs,
    prefix: options.prefix,
    members,
  };
  const writes = Math.ceil((step.perSecond * durationMs) / 1_000);
  return {
    kind: 'plan',
    plan: {
      action: 'check-perf',
      title: `Load test ${load}: ${formatNumber(step.perSecond)} writes a second for ${duration(durationMs)}`,
      happens: [
        `Writes ${formatCount(writes, 'key')} of ${byteSize(valueBytes)} below ${prefix}, then removes them.`,
        'Other clients are slower during the test. The test ends at once if a write fails.',
        `If etcdscope is killed, etcd removes the keys itself within ${duration(keysLastMs(durationMs))}.`,
        `Each database keeps about ${byteSize(measureLoad(writes).storedBytes)} of history until the next compaction.`,
      ],
      // etcdctl always writes for a minute.
      sameAs:
        durationMs === 60_000
          ? [{ program: 'etcdctl', words: ['check', 'perf', `--load=${load}`, `--prefix=${options.prefix}`] }]
          : [],
      checks: [],
      undo: 'Nothing to undo: the keys are removed.',
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps: [step],
    },
  };
}

function describeExisting(prefix: string, { count, leftSeconds }: ExistingKeys): string {
  const keys = `there ${count === 1 ? 'is' : 'are'} ${formatCount(count, 'key')} below ${prefix} already`;
  return leftSeconds === undefined
    ? `${keys}; give another --prefix to check perf`
    : `${keys}: another test runs, or an earlier test was interrupted. etcd removes its keys by itself; try again in ${duration(leftSeconds * 1_000)}`;
}
