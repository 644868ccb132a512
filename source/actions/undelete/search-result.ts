/** The request, the ports and the result of a search for deleted keys. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import type { IncidentMark } from '../../keyspace/history/timeline/timeline.js';
import type { DroppedLeases } from '../keys/former-leases.js';
import type { LostIncident } from './describe-incident.js';
import type { FoundKeys } from './find-lost.js';
import type { ExpiringKeys, OlderSources } from './log/logged-past.js';
import type { LogFindings } from './log/value-sources.js';
import type { UndeletePorts } from './ports.js';
import type { Restoration, RestoreOptions } from './restore-objects.js';
import type { UndeleteTarget } from './target.js';

export interface DeletionSearch extends RestoreOptions {
  readonly target: UndeleteTarget;
  /** The state that the operator chose. Undefined for the last value of each key. */
  readonly revision: number | undefined;
  /** True when the cost of a large search is accepted. */
  readonly isAgreed: boolean;
  /** Decides whether a key with an ended lease would come back. By default it would not. */
  readonly drops?: DroppedLeases;
  /** True to find the values that the next compaction destroys. That may read the whole WAL. */
  readonly findsExpiring?: boolean;
}

export interface SearchPorts {
  /** The cluster, or the file of `--file`. */
  readonly source: UndeletePorts;
  /** The WAL and the backups of the source. */
  readonly older: OlderSources;
  /** Reads the incidents of the source, the newest first. */
  readIncidents(): Promise<{ readonly marks: readonly IncidentMark[] }>;
  /** The cluster, if it is not the source. */
  readonly cluster?: UndeletePorts | undefined;
}

/** The result of a search. `found` has the keys with their values, and `restoration` the objects among them. */
export interface FoundDeletion {
  readonly found: Extract<FoundKeys, { kind: 'found' }>;
  readonly restoration: Restoration;
  /** The subject of the search, for the commands that repeat it. */
  readonly target?: UndeleteTarget;
  /** The flags that name the searched file, for those commands. */
  readonly fileFlags?: readonly string[];
  /** Set if the search went past etcd's compaction. */
  readonly log?: LogFindings;
  /** The deletions that belong to an incident. */
  readonly times?: ReadonlyMap<ByteString, DeletionTime>;
  /** Set if the search needed the WAL, and could not read it. A sentence that says why. */
  readonly noLog?: string;
  readonly expiring?: ExpiringKeys | undefined;
}

/** The operator must choose, because there are several incidents, or because the newest is restored already. */
export interface MixedIncidents {
  readonly kind: 'mixed';
  /** The incidents whose keys are missing, the newest first. */
  readonly incidents: readonly LostIncident[];
  /** An incident that is newer than all of these, and whose keys exist again. */
  readonly restored: LostIncident | undefined;
  /** May be listed, but not restored. */
  readonly all: FoundDeletion;
}

export type SearchResult =
  ({ readonly kind: 'found' } & FoundDeletion) | MixedIncidents | Exclude<FoundKeys, { kind: 'found' }>;

export interface DeletionTime {
  readonly revision: number;
  /** Undefined for a routine deletion, and if the incidents were not read. */
  readonly incident?: IncidentMark;
}
