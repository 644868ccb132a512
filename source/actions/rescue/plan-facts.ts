import type { PlanCheck } from '../plans/plan.js';
import type { BackupOrigin } from './backup-origin.js';
import type { FoundBackups } from './find-backups.js';
import type { OwnData } from './own-data.js';
import type { RebuiltMoment } from './past-moment.js';
import type { Obstacle } from './rescue-checks.js';
import type { Situation } from './situation.js';
import type { DataFacts } from './source-data.js';

/** The input that the plans of `rescue` and `rejoin` share. Both replace the data of this host's member. */
export interface PlanFacts {
  readonly situation: Situation;
  /** The name under which the old data is kept. */
  readonly keptName: string;
  readonly diskChecks: readonly PlanCheck[];
  readonly isDryRun: boolean;
  /** The arguments that run the same command again. */
  readonly again: readonly string[];
}

export interface RescueFacts extends PlanFacts {
  readonly obstacle: Obstacle | undefined;
  readonly snapshot: string | undefined;
  /** Undefined unless the operator has named a snapshot, or a salvage rests on a backup of another cluster. */
  readonly origin: BackupOrigin | undefined;
  readonly sourceChecks?: readonly PlanCheck[];
  /** True if the operator goes back to a snapshot or a moment. */
  readonly goesBack: boolean;
  /** Set if `snapshot` was rebuilt for a past moment. */
  readonly rebuilt: RebuiltMoment | undefined;
  /** The data that the new cluster gets. Undefined when there is none, or when etcd runs on it. */
  readonly source: DataFacts | undefined;
  readonly ownData: OwnData;
  readonly includesGuesses: boolean;
  readonly listsKeys: boolean;
  readonly backups: FoundBackups;
  readonly bumpRevision: number;
  /** The highest revision that this host knows of the old cluster. */
  readonly seenRevision: number;
  readonly nowMs: number;
}
