import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { clusterOf, probedAtMs, withStatus } from './cluster-evidence.js';

type Figures = Partial<
  Record<'usedBytes' | 'walBytes' | 'freeBytes' | 'freeInodes' | 'revisions' | 'backlogAgeMs', number>
>;

const directory = '/var/lib/rancher/k3s/server/db';

/** The kine of a k3s host, healthy but for the given figures. */
export function kineOf(figures: Figures): ClusterEvidence {
  const { usedBytes = 20e6, walBytes = 4e6, freeBytes = 40e9, revisions = 1_400, backlogAgeMs } = figures;
  const disk = {
    directory,
    holds: 'both',
    freeBytes,
    reservedBytes: 0,
    inodes: figures.freeInodes === undefined ? undefined : { free: figures.freeInodes, total: 1e6 },
    device: 1,
  } as const;
  return clusterOf([withStatus(1, { dbSize: usedBytes })], {
    sqlStore: {
      name: 'kine',
      history: { known: true, value: { revisions, backlogAgeMs }, readAtMs: probedAtMs },
    },
    host: {
      etcd: undefined,
      isSource: true,
      readAtMs: probedAtMs,
      sqlStore: {
        distribution: 'k3s',
        unit: 'k3s',
        endpoint: 'unix:///var/lib/rancher/k3s/server/kine.sock',
        databaseFile: `${directory}/state.db`,
        files: { known: true, value: { databaseBytes: usedBytes, walBytes, disk } },
      },
    },
  });
}
