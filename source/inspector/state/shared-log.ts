import type { ByteString } from '../../base/bytes/byte-string.js';
import type { LogPosition } from '../../keyspace/watch/log-position.js';
import type { RoutineIndex } from '../../keyspace/watch/routines/routine-index.js';
import type { WatchLogView } from '../../keyspace/watch/watch-log.js';

/** Watch's log of changes, as the pod tail gets it. The markers and the "clear" apply to both panes. */
export interface SharedLog {
  /** Undefined before the watch is opened. */
  readonly log: WatchLogView | undefined;
  readonly routines: RoutineIndex | undefined;
  readonly prefix: ByteString;
  /** The keys that the user may watch, if these are not all keys below the prefix. */
  readonly only?: string | undefined;
  /** Why no changes arrive, as a sentence. */
  readonly problem: string | undefined;
  readonly markers: readonly LogPosition[];
  readonly cleared: LogPosition | undefined;
}
