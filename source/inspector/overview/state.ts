import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Row } from '../../base/text/row.js';
import type { Gap } from '../../host/probe-budget.js';
import type { ChangeRates } from '../../keyspace/watch/rates.js';
import type { Routine } from '../../keyspace/watch/routines/routine.js';
import type { RoutineIndex } from '../../keyspace/watch/routines/routine-index.js';
import type { WatchLogView } from '../../keyspace/watch/watch-log.js';
import { type CommandFlags, noCommandFlags } from '../../messages/command-flags.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isLost } from '../../triage/evidence/cluster/member-state.js';
import type { Judge } from '../../triage/judge.js';
import type { Chain } from '../../triage/result/chain.js';
import type { Finding } from '../../triage/result/finding.js';
import type { KubernetesCheck } from '../../triage/result/kubernetes-check.js';
import type { RecentPast } from '../../triage/result/recent/recent-past.js';
import type { RepairAdvice } from '../../triage/result/repair-advice.js';
import type { Subject } from '../keymap/subject.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent, ShownFile } from '../state/session.js';
import { allCurrent, type Staleness } from '../state/staleness.js';
import type { Fullness } from './fullness.js';

/** A kind of Kubernetes, or a top-level directory. */
export interface Filler {
  /** Empty for the keys in no directory. */
  readonly name: ByteString;
  readonly path: ByteString | undefined;
  readonly keys: number;
  /** Undefined if the keys were only counted. */
  readonly bytes: number | undefined;
  readonly isEstimate: boolean;
}

export const weigh = ({ bytes, keys }: Filler): number => bytes ?? keys;

/** The use of the database's space. It is measured, and then follows the watch. */
export type Usage =
  | { readonly kind: 'waiting' | 'measuring' }
  | { readonly kind: 'failed'; readonly reason: string }
  /** The largest filler comes first. Either all have bytes, or none. */
  | {
      readonly kind: 'measured';
      readonly fillers: readonly Filler[];
      /** True if the user may read only some keys. */
      readonly isRestricted: boolean;
      /** Wall time since when the counts may lack changes. */
      readonly staleSinceMs: number | undefined;
    };

/** The log of the Watch pane. */
export interface WatchedLog {
  readonly log: WatchLogView;
  readonly index: RoutineIndex;
  readonly prefix: ByteString;
  /** Names the watched keys, if the user may not read all keys. */
  readonly only?: string | undefined;
  readonly isLive: boolean;
  /** Why no changes arrive, as a sentence; undefined if they do, or the watch is starting. */
  readonly problem: string | undefined;
}

export interface LatestChanges extends WatchedLog {
  /** Numbers of the last entries in the log that are neither noise nor routine, newest first. */
  readonly numbers: readonly number[];
  readonly routines: readonly Routine[];
}

/** The cells inside the pane's border. */
export interface OverviewRoom {
  readonly columns: number;
  readonly rows: number;
  /** The height of the terminal. Unlike `rows`, it does not change with a notice. */
  readonly screenRows: number;
}

/** An item as it was when the operator selected it. It is shown if its tile no longer has the item. */
interface ChosenItem {
  readonly index: number;
  readonly row: Row;
  readonly subject: Subject | undefined;
}

type SelectedItem = { readonly tile: string; readonly key: string; readonly chosen?: ChosenItem | undefined };

export interface OverviewState {
  /** Undefined until the first probe has ended. */
  readonly evidence: ClusterEvidence | undefined;
  readonly judge?: Judge | undefined;
  /** Worst first. */
  readonly findings: readonly Finding[];
  readonly chain: Chain;
  /** The probes of etcd and this host that did not finish. */
  readonly gaps: readonly Gap[];
  readonly kubernetes: KubernetesCheck;
  readonly advice: RepairAdvice | undefined;
  /** Findings with the change that has caused them. */
  readonly explained?: readonly Finding[] | undefined;
  readonly recent?: RecentPast;
  readonly commandFlags: CommandFlags;
  readonly usage: Usage;
  readonly staleness: Staleness;
  /** The database when its last measurement began. */
  readonly measured:
    | { readonly fullness: Fullness | undefined; readonly root: ByteString | undefined }
    | undefined;
  readonly changes: LatestChanges | undefined;
  /** Set while the watch is live and covers all keys. */
  readonly rates: ChangeRates | undefined;
  readonly file: ShownFile | undefined;
  /** Wall time since when no endpoint responds; undefined while an endpoint responds. */
  readonly downSinceMs: number | undefined;
  /** True while the other panes show a past revision. */
  readonly isPast: boolean;
  /** The selected item. While it is undefined, the cursor follows the worst finding. */
  readonly selected: SelectedItem | undefined;
  /** The key of the event that shows its parts. */
  readonly unfolded?: string | undefined;
  /** Undefined until the pane was shown. */
  readonly room: OverviewRoom | undefined;
  /** True once another pane has shown the size of the keys. */
  readonly isUsageNeeded?: boolean;
}

export type OverviewEvent =
  | SessionEvent
  | Extract<Intent, { type: 'cluster-judged' | 'kubernetes-judged' | 'repair-advised' | 'past-judged' }>
  | ({ readonly type: 'log-changed'; readonly rates?: ChangeRates | undefined } & WatchedLog)
  | { readonly type: 'usage-changed'; readonly usage: Usage }
  | { readonly type: 'usage-outdated' }
  | { readonly type: 'usage-needed' }
  | { readonly type: 'overview-resized'; readonly room: OverviewRoom }
  | ({ readonly type: 'item-selected' } & SelectedItem)
  | { readonly type: 'item-unfolded'; readonly key: string }
  /** The intents lead to another pane. */
  | { readonly type: 'link-followed'; readonly intents: readonly Intent[] }
  | { readonly type: 'refresh-wanted' };

/** `root` is the root of the registry, whose kinds are then measured separately. */
export type OverviewEffect = { readonly type: 'measure-usage'; readonly root: ByteString | undefined };

export const initialOverview: OverviewState = {
  evidence: undefined,
  findings: [],
  chain: [],
  gaps: [],
  kubernetes: { kind: 'searching' },
  advice: undefined,
  commandFlags: noCommandFlags,
  usage: { kind: 'waiting' },
  staleness: allCurrent,
  measured: undefined,
  changes: undefined,
  rates: undefined,
  file: undefined,
  downSinceMs: undefined,
  isPast: false,
  selected: undefined,
  room: undefined,
};

/** True if no member responds, so that all that was read earlier may be out of date. */
export function isCutOff({ downSinceMs, evidence }: OverviewState): boolean {
  const isSilent = evidence?.members.every(isLost);
  return downSinceMs !== undefined || isSilent === true;
}
