import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import type { BusyKey, RecentWrites } from '../../../source/triage/evidence/writes/evidence.js';
import { clusterOf, membersOf, probedAtMs } from './cluster-evidence.js';

export const largeHotKey: BusyKey = {
  key: '/app/state',
  name: '/app/state',
  isObject: false,
  hasLease: false,
  version: 2_400,
  createRevision: 17,
  writes: 20,
  bytes: 2_000_000,
  historyBytes: 210e6,
  writer: undefined,
  flip: undefined,
  stamped: undefined,
  watched: { writes: 36, ms: 3_000 },
};

export const foughtOverObject: BusyKey = {
  ...largeHotKey,
  key: '/registry/configmaps/shop/settings',
  name: 'configmaps/settings -n shop',
  isObject: true,
  version: 1_249,
  writes: 750,
  bytes: 450_000,
  historyBytes: undefined,
  flip: {
    path: 'data.mode',
    sides: [
      { value: '"blue"', writer: 'argocd-controller' },
      { value: '"green"', writer: 'shop-operator' },
    ],
  },
  stamped: { writes: 749, ms: 120_000, lastAtMs: probedAtMs },
  watched: undefined,
};

/** A cluster in which the key got four of five recent writes. */
export function withBusyKey(busy: BusyKey, change: Partial<RecentWrites> = {}): ClusterEvidence {
  const writes = Math.round(busy.writes * 1.25);
  const recent = { revisions: writes, writes, bytes: busy.bytes * 1.25, heaviest: undefined };
  const value = { ...recent, busyKeys: [busy], readAtMs: probedAtMs, ...change };
  return clusterOf(membersOf(3), { recentWrites: { known: true, value } });
}
