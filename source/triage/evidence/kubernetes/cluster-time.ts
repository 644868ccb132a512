import { cacheLast } from '../../../base/cache-last.js';
import type { KubernetesEvidence, LeaseEvidence } from './evidence.js';
import { Ranking } from './ranking.js';

export interface ClusterTime {
  /** Now by the cluster's clocks, or the time of the last write if objects are not written any more. */
  readonly judgedAtMs: number;
  /**
   * Why objects are no longer written. `stopped`: no API server runs. `cut-off`: neither nodes nor controllers reach
   * it. Undefined in a working cluster.
   */
  readonly halt: 'stopped' | 'cut-off' | undefined;
}

export type Heartbeats = Pick<
  KubernetesEvidence,
  'probedAtMs' | 'aliveApiServers' | 'keepsMasterLeases' | 'systemLeases' | 'nodeLeases'
>;

/** Kubernetes renews its leases every 2 to 10 s, and gives up on a node after 40 to 50 s. */
const renewalMaxMs = 60_000;

/** While an API server runs, some lease is written every few seconds. */
const writeMaxMs = 20_000;

/** If no lease was renewed for this time, neither nodes nor controllers reach the API server. */
const cutOffMs = 60_000;

/**
 * The number of leases that are compared to find the last write, because a lease may come from a host with a wrong
 * clock.
 */
const lastWrites = 5;

/**
 * Finds out whether an API server runs, and the time at which the objects are judged. When all API servers have stopped
 * or accept no client, every lease expires for that one reason. The objects are then judged as of the last write.
 */
export const findClusterTime = cacheLast((evidence: Heartbeats): ClusterTime => {
  const { probedAtMs, aliveApiServers, nodeLeases } = evidence;
  const leases = sortByRevision([...evidence.systemLeases.items, ...listLatest(nodeLeases.items)]);
  if (aliveApiServers.items.length === 0) {
    const lastWriteMs = findLastWrite(leases);
    // An API server can be told to keep no master lease, and then only the leases show that it runs.
    return lastWriteMs === undefined ||
      (!evidence.keepsMasterLeases && probedAtMs - lastWriteMs <= writeMaxMs)
      ? { judgedAtMs: probedAtMs, halt: undefined }
      : { judgedAtMs: lastWriteMs, halt: 'stopped' };
  }
  const heartbeat = leases.find(({ isApiServer }) => isApiServer)?.renewedAtMs ?? probedAtMs;
  const isClockWrong = Math.abs(probedAtMs - heartbeat) > renewalMaxMs;
  const clusterMs = isClockWrong ? heartbeat : probedAtMs;
  const lastOfOthersMs = findLastWrite(leases.filter(({ isApiServer }) => !isApiServer));
  const isCutOff = nodeLeases.items.length > 0 && clusterMs - (lastOfOthersMs ?? clusterMs) > cutOffMs;
  return isCutOff && lastOfOthersMs !== undefined
    ? { judgedAtMs: lastOfOthersMs, halt: 'cut-off' }
    : { judgedAtMs: clusterMs, halt: undefined };
});

/** Returns the time by the clock of an API server that is alive. */
export const findApiServerTime = ({ aliveApiServers, systemLeases }: Heartbeats): number | undefined =>
  aliveApiServers.items.length === 0
    ? undefined
    : sortByRevision(systemLeases.items).find(({ isApiServer }) => isApiServer)?.renewedAtMs;

/**
 * Returns the time of the last renewal. The newest time may come from a host with a fast clock. It counts if etcd has
 * seen enough writes since the second newest, because then its holder was the only one that continued to renew.
 */
function findLastWrite(leases: readonly LeaseEvidence[]): number | undefined {
  const [newest, second] = leases.slice(0, lastWrites).toSorted((a, b) => b.renewedAtMs - a.renewedAtMs);
  if (newest === undefined || second === undefined) {
    return newest?.renewedAtMs;
  }
  const writes = newest.revision - second.revision;
  const isPlausible = newest.renewedAtMs - second.renewedAtMs <= writes * writeMaxMs;
  return (isPlausible ? newest : second).renewedAtMs;
}

const latestLeases = new WeakMap<readonly LeaseEvidence[], readonly LeaseEvidence[]>();

/** Returns the last written leases of nodes. Cached, because each rule asks for the time, and there may be thousands. */
function listLatest(leases: readonly LeaseEvidence[]): readonly LeaseEvidence[] {
  let latest = latestLeases.get(leases);
  if (latest === undefined) {
    const ranking = new Ranking<LeaseEvidence>(lastWrites, (one, other) => other.revision - one.revision);
    for (const lease of leases.filter(({ renewedAtMs }) => !Number.isNaN(renewedAtMs))) {
      ranking.add(lease);
    }
    latest = ranking.items;
    latestLeases.set(leases, latest);
  }
  return latest;
}

function sortByRevision(leases: readonly LeaseEvidence[]): readonly LeaseEvidence[] {
  return leases
    .filter(({ renewedAtMs }) => !Number.isNaN(renewedAtMs))
    .toSorted((one, other) => other.revision - one.revision);
}

/**
 * Returns the leases that are no longer renewed. A lease with a later revision than a recent lease counts as recent
 * too, whatever the clock of its holder says.
 */
export function findOldLeases(
  leases: readonly LeaseEvidence[],
  evidence: Heartbeats,
): readonly LeaseEvidence[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const ageOf = ({ renewedAtMs }: LeaseEvidence): number => judgedAtMs - renewedAtMs;
  const findFirstRecent = (all: readonly LeaseEvidence[]): number =>
    all.reduce(
      (first, lease) => (ageOf(lease) <= renewalMaxMs ? Math.min(first, lease.revision) : first),
      Infinity,
    );
  // OpenShift's controllers renew every 26 or 60 s, so a lease's own duration counts if it is longer. An API server's
  // lease has a duration of an hour, which says nothing about its renewals.
  const maxOf = ({ isApiServer, durationMs }: LeaseEvidence): number =>
    isApiServer ? renewalMaxMs : Math.max(renewalMaxMs, durationMs);
  const old = leases.filter((lease) => ageOf(lease) > maxOf(lease));
  if (old.length === 0) {
    return old;
  }
  const firstRecent = Math.min(
    findFirstRecent(evidence.systemLeases.items),
    findFirstRecent(evidence.nodeLeases.items),
  );
  return old.filter(({ revision }) => revision < firstRecent);
}
