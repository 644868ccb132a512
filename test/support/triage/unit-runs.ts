import type { UnitLimit } from '../../../source/host/logs/run-end.js';
import type { RecordedRun, RecordedUnit } from '../../../source/triage/evidence/logs/runs.js';
import { clusterOf, hostOf, membersOf, observed, probedAtMs } from './cluster-evidence.js';

export const startingUnit = { subState: 'start', limits: { 'start-timeout': '1min 30s' } };

/** A run that has served from its start. With a reason, it has ended after 90 s. */
export const runOf = (secondsAgo: number, reason?: UnitLimit | 'planned'): RecordedRun => ({
  memberId: undefined,
  fromMs: probedAtMs - secondsAgo * 1_000,
  toMs: probedAtMs - (reason ? secondsAgo - 90 : 0) * 1_000,
  isCut: false,
  servedMs: secondsAgo * 1_000,
  end: reason && { reason },
  leaders: [],
});

const activeUnit = {
  name: 'etcd',
  subState: 'running',
  type: 'notify',
  limits: {},
  hasIgnoredNotification: false,
};

export const withUnit = (
  unit: Partial<RecordedUnit> | undefined,
  runs: readonly RecordedRun[],
  restarts = runs.length - 1,
) =>
  clusterOf(membersOf(3), {
    host: hostOf(),
    hostRuns: {
      ...observed({ runs, restarts, unit: unit && { ...activeUnit, ...unit } }),
      readAtMs: probedAtMs,
    },
  });
