import type { MemberChange } from '../../actions/plans/member-change.js';
import type { MaintenancePlan } from '../../actions/plans/plan.js';
import type { RunResult } from '../../actions/plans/run.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { HostLog } from '../../host/logs/log-source.js';
import type { Gap } from '../../host/probe-budget.js';
import type { Moment } from '../../keyspace/history/moment.js';
import type { IncidentMark, Timeline } from '../../keyspace/history/timeline/timeline.js';
import type { PodScope } from '../../keyspace/watch/pod-scope.js';
import type { ClusterEvidence, DataCheck } from '../../triage/evidence/cluster/evidence.js';
import type { Judge } from '../../triage/judge.js';
import type { Chain } from '../../triage/result/chain.js';
import type { Finding } from '../../triage/result/finding.js';
import type { KubernetesCheck } from '../../triage/result/kubernetes-check.js';
import type { RecentPast } from '../../triage/result/recent/recent-past.js';
import type { RepairAdvice } from '../../triage/result/repair-advice.js';
import type { ObjectsQuery } from '../objects/query.js';

/** The panes, in tab order. The index of a pane is its number shortcut, except for the pod tail. */
export const paneIds = [
  'overview',
  'keys',
  'value',
  'watch',
  'members',
  'triage',
  'actions',
  'objects',
  'tail',
] as const;

export type PaneId = (typeof paneIds)[number];

/** A plan that Members can request. */
export type MemberAction = MemberChange['kind'] | 'defragment';

/** A marked row of Keys: a key, or a directory whose path ends with the separator. */
export interface Mark {
  readonly path: ByteString;
  readonly isDirectory: boolean;
}

export type ReaderPageId = 'help' | 'notices' | 'description' | 'logs' | 'certificates';

/** Requests to Watch, which owns the log whose changes the pod tail lists too. */
export type SharedLogIntent =
  /** List only the changes of these pods, or no longer. */
  | { readonly type: 'scope-changes'; readonly scope: PodScope | undefined }
  /** Tick soon although no change has come, so that the pod tail continues its search. */
  | { readonly type: 'tick-log' }
  | { readonly type: 'marker-added' }
  | { readonly type: 'list-cleared' }
  | { readonly type: 'list-restored' }
  | { readonly type: 'watch-widened' }
  | { readonly type: 'top-opened' }
  /** Without `file`, the file is named after the time. With `scope`, the filters of Watch do not apply. */
  | { readonly type: 'export-asked'; readonly file?: string; readonly scope?: PodScope };

/**
 * A request of one domain to another. Domains do not import each other; `routeIntent` in `app.ts` delivers
 * it.
 */
export type Intent =
  | SharedLogIntent
  | {
      readonly type: 'focus';
      readonly pane: PaneId;
      /** Yields to the overview, and to an operator who has begun to type. */
      readonly isUnasked?: boolean;
      /** True if `q` returns from the pane. That is the default for an intent, but not for an event of a tab. */
      readonly isOpened?: boolean;
    }
  /** Show the value of the key under the cursor. Undefined if no key is selected. */
  | {
      readonly type: 'show-key';
      readonly key: Uint8Array | undefined;
      /** The format for this value, unless the user chose another format. */
      readonly format?: 'yaml' | 'helm' | 'decoded';
      /**
       * The current value, the changes of an object, the older values of a key, or a secret without its mask.
       * `edit` and `save` begin when the value has been read.
       */
      readonly opens?: 'value' | 'history' | 'versions' | 'secret' | 'edit' | 'save' | undefined;
    }
  /** Select a key in the tree, and open the directories above it. */
  /** `literal` is the typed text without decoded escapes. It is looked up if `key` does not exist. */
  | { readonly type: 'reveal-key'; readonly key: Uint8Array; readonly literal?: Uint8Array }
  | { readonly type: 'choose-moment'; readonly moment: Moment | undefined }
  /** The write-ahead log lacks keys of the shown revision. */
  | { readonly type: 'moment-incomplete' }
  /** The tree's listings of the shown revision are a preview, or can now be read in full. */
  | { readonly type: 'moment-previewed'; readonly isPreview: boolean }
  /** The shown revision was compacted: return to the present. */
  | { readonly type: 'moment-lost'; readonly revision: number }
  /** The oldest revision that can be read; undefined if it is not known. */
  | { readonly type: 'oldest-revision-read'; readonly oldest: number | undefined }
  /**
   * Select a row of the tree, and open the directories above it. A directory's path ends with the separator.
   */
  | {
      readonly type: 'row-wanted';
      readonly row: { readonly path: ByteString; readonly isDirectory: boolean };
    }
  /** Show the objects of a kind as a table. `directory` is below the registry's root: `pods/`. */
  | { readonly type: 'kind-entered'; readonly root: ByteString; readonly directory: ByteString }
  /** Return to a table of objects, and to the row with this key. */
  | {
      readonly type: 'table-wanted';
      readonly query: ObjectsQuery;
      readonly cursor: ByteString | undefined;
    }
  /** Show the table of a kind. `argument` is `shop,monitoring`, the name of an object without a namespace, or empty. */
  | {
      readonly type: 'show-objects';
      readonly root: ByteString;
      readonly kind: string;
      readonly filter?: string;
      readonly argument: string;
      /** The key of the row to select. */
      readonly selected?: ByteString;
      readonly onlyUnhealthy?: boolean;
    }
  /** Show what fills the database. `argument` is `kind`, `namespace`, or a prefix. */
  | { readonly type: 'usage-wanted'; readonly argument: string }
  /** Pause the change log on the entry with this number. */
  | { readonly type: 'select-change'; readonly number: number }
  /** Select a finding in Triage and open it. Without a finding, select the checks that passed. */
  | { readonly type: 'select-finding'; readonly finding: Finding | undefined }
  /** Judge etcd and Kubernetes again now. */
  | { readonly type: 'check-again' }
  /** A repair shows its plan, and has changed nothing yet. */
  | { readonly type: 'repair-proposed' }
  /** The operator has closed the result of a repair that has run. */
  | { readonly type: 'repair-closed' }
  | { readonly type: 'reader-opened'; readonly page: ReaderPageId }
  /** Show the logs that this host has of the pod or workload with this key. */
  | {
      readonly type: 'pod-logs-wanted';
      readonly key: ByteString;
      readonly workload?: Pick<ObjectsQuery, 'root' | 'kind'>;
    }
  /** Show a log of this host. With `ended`, only the run that ended at `endMs`, up to the next start. */
  | {
      readonly type: 'host-log-wanted';
      readonly log: HostLog;
      readonly ended?: { readonly endMs: number; readonly nextMs: number };
    }
  /** Copy a text to the clipboard, through the terminal. */
  | { readonly type: 'copy'; readonly text: string }
  | { readonly type: 'watch-prefix'; readonly prefix: Uint8Array }
  /** Open the pod tail on these namespaces, or on all if there is none. `filter` has the syntax of `/`. */
  | {
      readonly type: 'tail-pods';
      readonly namespaces: readonly string[];
      readonly filter?: string;
      readonly onlyUnhealthy?: boolean;
    }
  /** The user may now read keys that were refused before. */
  | { readonly type: 'access-regained' }
  /** Start the change log at a past revision. Changes up to `newest` are read again. */
  | { readonly type: 'watch-since'; readonly revision: number; readonly newest: number }
  /** An action of this session moved the leadership to a member. */
  | { readonly type: 'leader-moved'; readonly to: bigint }
  /** Read members and status again now, because the cluster changed. */
  | { readonly type: 'refresh-members' }
  /** A probe was due, but the last evidence still holds. */
  | { readonly type: 'probe-skipped' }
  /** Triage examined the cluster. The worst findings come first. */
  | {
      readonly type: 'cluster-judged';
      readonly judge: Judge | undefined;
      readonly evidence: ClusterEvidence;
      readonly findings: readonly Finding[];
      readonly chain: Chain;
      readonly gaps: readonly Gap[];
    }
  /** The timeline of the last hour was read, or has grown. It is undefined after the history was replaced. */
  | { readonly type: 'recent-timeline-read'; readonly timeline: Timeline | undefined }
  /** Triage has joined its evidence and the timeline. */
  | { readonly type: 'past-judged'; readonly past: RecentPast }
  /** The remedy or the choices of `repair`, which replace the steps of their finding. */
  | {
      readonly type: 'repair-advised';
      readonly advice: RepairAdvice | undefined;
      /** Findings with the change that has caused them. */
      readonly explained?: readonly Finding[] | undefined;
    }
  /** Triage knows more about Kubernetes. It is sent again whenever the verdict or a count changes. */
  | { readonly type: 'kubernetes-judged'; readonly check: KubernetesCheck }
  /** The data of all members was compared. */
  | { readonly type: 'data-compared'; readonly dataCheck: DataCheck }
  /** Offer to bring back deleted keys: this key, the keys around it, or the keys that were deleted with it. */
  | {
      readonly type: 'undelete-wanted';
      readonly key: ByteString;
      readonly isDirectory: boolean;
      /** The revision that deleted the key, if that is known. */
      readonly deletedAt: number | undefined;
      /** The past revision that is shown; undefined for the present. */
      readonly revision: number | undefined;
      /** A value that the key had. It shows whether an API server keeps the key. */
      readonly value: Uint8Array | undefined;
    }
  /** Offer to bring back an incident. With `showsKeys` its keys are listed at once. */
  | {
      readonly type: 'incident-wanted';
      readonly mark: IncidentMark;
      readonly nowMs: number;
      readonly showsKeys: boolean;
    }
  /** Begin an action on a key or a prefix. A new key gets `key` as its beginning. */
  | {
      readonly type: 'change-keys';
      readonly action: 'new' | 'copy' | 'rename' | 'delete' | 'export' | 'import' | 'save';
      /** The bytes that `save` writes to a file. */
      readonly value?: Uint8Array;
      readonly key: ByteString;
      readonly isPrefix: boolean;
      /** The past revision that is shown; undefined for the present. */
      readonly revision?: number | undefined;
      /** The rows to delete or export. `key` and `isPrefix` then repeat the first of them. */
      readonly marks?: readonly Mark[];
      /** True if one of the marks is not the selected row. */
      readonly hasUnselectedMarks?: boolean;
      /** True to delete keys of Kubernetes. */
      readonly bypasses?: boolean;
    }
  /** The operator has created, duplicated or renamed keys, which now have this name or prefix. */
  | { readonly type: 'keys-placed'; readonly key: ByteString; readonly isPrefix: boolean }
  /** All marked keys were deleted. */
  | { readonly type: 'marks-cleared' }
  /** Ask for the permission to change this cluster. `edit` is an edit that waits for the permission. */
  | { readonly type: 'write-wanted'; readonly edit?: { readonly bypasses: boolean } | undefined }
  | { readonly type: 'write-allowed'; readonly edit?: { readonly bypasses: boolean } | undefined }
  | { readonly type: 'write-revoked' }
  /** Show a plan, and carry it out after the user confirms it. */
  | { readonly type: 'confirm-plan'; readonly plan: MaintenancePlan }
  /** Plan a change of the members. `id` is the selected member; undefined to add a member. */
  | {
      readonly type: 'change-member';
      readonly change: MemberAction;
      readonly id: bigint | undefined;
    }
  /** Select a member, such as a member that does not respond. */
  | { readonly type: 'select-member'; readonly id: bigint }
  /** Select the action that does the same as the last of these commands of etcdscope, such as `reclaim`. */
  | { readonly type: 'suggest-action'; readonly commands: readonly string[] }
  /** Show how to bring back a cluster whose quorum is permanently lost. */
  | { readonly type: 'show-recovery' }
  | { readonly type: 'snapshot-wanted' }
  /** The plan was carried out. `write-left`: the user closed it. */
  | { readonly type: 'write-ended'; readonly result: RunResult }
  | { readonly type: 'write-left' }
  | {
      readonly type: 'notify';
      readonly tone: 'ok' | 'warning' | 'critical';
      readonly text: string;
      /** True if a finding says the same. */
      readonly isFinding?: boolean;
    };
