/** Reads this host's damaged data as `repair --new-cluster` would, so that its loss is known before the choice. */

import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { OwnDataReader } from '../rescue/own-data.js';
import { recallCluster } from '../rescue/remember-cluster.js';
import { locateMember, type RescuePorts } from '../rescue/situation.js';

interface SalvageForecast {
  readonly keys: number;
  readonly revision: number;
  /** The highest revision that this host knows of the cluster. */
  readonly seenRevision: number;
  /** Undefined if the files show no damage. */
  readonly salvage: Salvage | undefined;
}

/** Undefined if the files were not read, for example because a start of etcd has disturbed the trial. */
export type Forecast = SalvageForecast | 'unreadable' | undefined;

/**
 * Changes nothing, and never rejects.
 * @param backups the bases for the WAL, newest first
 */
export async function forecastSalvage(
  backups: readonly string[],
  ports: Pick<RescuePorts, 'environment' | 'readHost' | 'signal' | 'onProgress'>,
): Promise<Forecast> {
  let reader: OwnDataReader | undefined;
  try {
    const member = await locateMember(ports, {});
    reader = new OwnDataReader(member, { backups, includesGuesses: false });
    const own = await reader.read(ports);
    if (own.kind !== 'read') {
      return own.kind === 'unreadable' ? own.kind : undefined;
    }
    const known = await recallCluster(member.peerUrls, ports);
    const seen = [member.stored, known?.clusterId === member.stored?.clusterId ? known : undefined];
    return { ...own.facts, seenRevision: Math.max(...seen.map((each) => each?.revision ?? 0)) };
  } catch {
    // The plan of the salvage meets the same failure, and shows it.
    return undefined;
  } finally {
    await reader?.close();
  }
}
