import { byteSize, duration, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence } from '../../../triage/etcd/evidence.js';
import {
  describeMissingMembers,
  findRespondingMembers,
  findVoters,
} from '../../../triage/etcd/responding-members.js';
import { listPlanMembers } from '../compact-plan.js';
import { confirmationFor } from '../confirmation.js';
import { type LoadStep, type PlanCheck, type PlanResult, refusePlan } from '../plan.js';
import { checkResponding, checkWrite } from '../plan-checks.js';
import { checkQuotaRoom } from '../quota-room.js';
import type { LoadOptions } from './load-options.js';
import { loadSizes, valueBytes } from './load-size.js';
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
  /** The seconds until etcd removes the first of them. Undefined when it has no lease. */
  readonly leftSeconds: number | undefined;
}

/** Plans to write a load, measure it and remove its keys. */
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
  const { writes, bytes } = estimateGrowth(step);
  return {
    kind: 'plan',
    plan: {
      action: 'check-perf',
      title: `Load test ${load}: ${formatNumber(step.perSecond)} writes a second for ${duration(durationMs)}`,
      happens: [
        `Writes ${formatCount(writes, 'key')} of ${byteSize(valueBytes)} below ${prefix}, then removes them.`,
        'Other clients wait longer meanwhile. The test ends at once if a write fails.',
        `If etcdscope is killed, etcd removes the keys itself within ${duration(keysLastMs(durationMs))}.`,
        `Each database keeps about ${byteSize(bytes)} of history until the next compaction.`,
      ],
      // etcdctl always writes for a minute.
      sameAs:
        durationMs === 60_000
          ? [{ program: 'etcdctl', words: ['check', 'perf', `--load=${load}`, `--prefix=${options.prefix}`] }]
          : [],
      checks: checkLoad(evidence, step),
      undo: 'Nothing to undo: the keys are removed.',
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      steps: [step],
    },
  };
}

function describeExisting(prefix: string, { count, leftSeconds }: ExistingKeys): string {
  const keys = `there ${count === 1 ? 'is' : 'are'} ${formatCount(count, 'key')} below ${prefix} already`;
  return leftSeconds === undefined
    ? `${keys}; give another --prefix to check perf`
    : `${keys}: another test runs, or one was interrupted. etcd removes its keys by itself; try again in ${duration(leftSeconds * 1_000)}`;
}

/** The checks before the test, and again when it begins. */
export function checkLoad(evidence: ClusterEvidence, step: LoadStep): readonly PlanCheck[] {
  return [
    ...checkWrite(evidence, false),
    checkResponding(evidence),
    ...checkLoadRoom(evidence, estimateGrowth(step).bytes),
  ];
}

/** The size of a write in the database, with its deletion. A page of 4 kB has room for two. */
const storedBytes = 2_500;

function estimateGrowth({ perSecond, durationMs }: LoadStep): {
  readonly writes: number;
  readonly bytes: number;
} {
  const writes = Math.ceil((perSecond * durationMs) / 1_000);
  return { writes, bytes: writes * storedBytes };
}

/** Other clients need the rest until the next compaction. */
const usedMax = 0.8;
const roomLimits = {
  much: usedMax,
  max: usedMax,
  action: 'test',
  advice: 'choose a smaller load or a shorter duration, or free space first',
};

/** Fails when the test would fill a database, because etcd then refuses all writes. */
export function checkLoadRoom(evidence: ClusterEvidence, bytes: number): readonly PlanCheck[] {
  return findRespondingMembers(evidence).map((responding) => checkQuotaRoom(responding, bytes, roomLimits));
}
