import type { ConnectionState } from '../../etcd/client/api.js';
import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import type { Moment } from '../../keyspace/history/moment.js';
import type { FoundKey } from '../../keyspace/tree/discovery.js';
import type { OwnMember } from '../../local/cluster/own-members.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { Finding } from '../../triage/result/finding.js';
import type { ShortcutRefusal } from '../keymap/binding.js';
import { advise } from '../keymap/refusal.js';

/** A file that is shown in place of a running cluster. */
export type ShownFile = UnreadFile | ReadFile;

/** A member of the cluster that a file's data comes from. It is never contacted. */
interface FileMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/** A file whose keys are still being read. */
export interface UnreadFile {
  readonly kind: 'unread';
  readonly step: 'downloading' | 'decrypting' | 'unpacking' | 'reading';
  /** The finished part of the step, from 0 to 1. */
  readonly share: number;
  /** Undefined if a few pages do not show the newest revision. There are no members then, either. */
  readonly revision: number | undefined;
  readonly members: readonly FileMember[];
  /** Some of the keys that were written last. Empty while none is known. */
  readonly newestKeys: readonly FoundKey[];
}

export interface ReadFile {
  readonly kind: 'read';
  /** Its newest revision, and that revision's time if it is known. */
  readonly newest: Moment;
  /** The first revision whose changes are all there. */
  readonly firstRevision: number;
  /** When the file was last written. It is shown if the time of the data is not known. */
  readonly writtenMs: number;
  readonly members: readonly FileMember[];
  /** Set if the file is damaged. The findings say how far its keys can be trusted. */
  readonly salvage?: readonly Finding[] | undefined;
}

/** A cluster that this program has started, and may therefore break. */
export interface OwnCluster {
  readonly members: readonly OwnMember[];
  /** True if the data is deleted at the end, so that drills may fill it and drop its history. */
  readonly isTemporary: boolean;
  readonly canGrow?: boolean | undefined;
}

/** Facts about the session that stay the same while it runs. */
export interface SessionFacts {
  /** The cluster's name, which some confirmations ask the user to type. */
  readonly contextName: string;
  /** The source of the connection settings, such as `kubeadm`. Empty if the operator typed the address. */
  readonly source: string;
  /** Flags that the suggested commands need to reach this cluster. */
  readonly commandFlags?: CommandFlags | undefined;
  /** The setting of the same name. */
  readonly ignoredFindings?: readonly string[] | undefined;
  /** While it is false, nothing may change the cluster. `write-allowed` sets it, and `write-revoked` clears it. */
  readonly writable: boolean;
  /** True if the permission comes from `:write`, and not from `--write`. */
  readonly hasTypedWrite?: boolean | undefined;
  /** `--read-only`: the operator cannot allow changes. */
  readonly forbidsWrites?: boolean | undefined;
  /** Identifies the cluster for `Clusters.open`. Undefined for the cluster that the program started with. */
  readonly choiceId?: string | undefined;
  /** Set if the cluster has appeared at these endpoints during an earlier session. `--write` was not given for it. */
  readonly appearedAt?: readonly string[] | undefined;
  readonly endpoints: readonly string[];
  /** The members, if this program has started them. Only then can it stop them, and offer drills. */
  readonly ownCluster?: OwnCluster | undefined;
  /** Undefined for a running cluster. `file-changed` replaces it. */
  readonly file?: ShownFile | undefined;
}

/**
 * Events that every domain receives. A domain that ignores one returns its state unchanged. `nowMs` is wall
 * time in milliseconds.
 */
export type SessionEvent =
  /** The first event: domains start their first reads. */
  | { readonly type: 'session-started'; readonly facts: SessionFacts; readonly nowMs: number }
  | { readonly type: 'connection-changed'; readonly state: ConnectionState; readonly nowMs: number }
  /** Everything that was read may be wrong, and after a break revisions can repeat. The watches get `reset` next. */
  | { readonly type: 'history-reset'; readonly discontinuity: Discontinuity; readonly nowMs: number }
  /** More of the session's file was read. */
  | { readonly type: 'file-changed'; readonly file: ShownFile }
  /** Keys and values are shown at this moment; undefined for the present. */
  | { readonly type: 'moment-chosen'; readonly moment: Moment | undefined }
  /** Sent about once a second. */
  | { readonly type: 'second-passed'; readonly nowMs: number };

/** Returns why no change can be planned. A read-only session can plan changes, but cannot run them. */
export function explainNoPlan({
  isFile,
  isPast,
}: {
  readonly isFile: boolean;
  readonly isPast: boolean;
}): ShortcutRefusal | undefined {
  if (isFile) {
    return 'A file cannot be changed.';
  }
  return isPast ? ['The screen shows the past.', advise('escape', 'to return to now')] : undefined;
}

export const replacedText = 'Another cluster responds at this address. Connect to it first, with ctrl+n.';

export const writesForbiddenText = 'etcdscope was started with --read-only, which forbids changes.';

/** Every discontinuity ends `:write`, and a break also ends `--write`. A cluster that this program has started needs neither. */
export const endsPermission = (
  { kind }: Pick<Discontinuity, 'kind'>,
  facts: SessionFacts | undefined,
): boolean =>
  facts?.writable === true &&
  facts.ownCluster === undefined &&
  (kind === 'broken' || facts.hasTypedWrite === true);
