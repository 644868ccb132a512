import { minuteMs } from '../../../base/text/quantities.js';

/** A remote store of backups, such as an S3 bucket. It holds no credentials. */
export interface StoreEvidence {
  /** Its URL, or the Secret that has the URL. */
  readonly name: string;
  /**
   * The program that uploads the backups. `operator` means that the user named the store with `snapshot save --dir` or
   * `triage --backups`.
   */
  readonly uploader: 'operator' | 'k3s' | 'rke2' | 'kops';
  /** False for the stores of kops' further etcd clusters, such as `events`. */
  readonly isMain: boolean;
  readonly state:
    | { readonly kind: 'not-asked' | 'pending' | 'read' }
    /** The store belongs to this host, whose member is not known to belong to the cluster. */
    | { readonly kind: 'unmatched' }
    /** It is certain that no upload works. */
    | { readonly kind: 'unusable'; readonly reason: string }
    /** `isLate` is true if the read timed out. */
    | { readonly kind: 'failed'; readonly reason: string; readonly isLate: boolean };
  /** The last result. It is from an earlier check unless the state is `read`. */
  readonly contents: StoreContents | undefined;
}

/** It is kept in a file between runs, so it is plain JSON. Times are wall time in milliseconds. */
export interface StoreContents {
  /** The directory, with a final slash. */
  readonly url: string;
  /** The scheme, host and port of its server. Undefined for AWS. */
  readonly server?: string | undefined;
  readonly checkedAtMs: number;
  /** The cluster whose backups were looked for, as hex digits. */
  readonly clusterId?: string | undefined;
  /** The uid of `kube-system`, with which k3s and RKE2 mark their uploads. */
  readonly clusterUid?: string | undefined;
  /** The cluster's newest backup of each series (see `findSeries`), newest first. */
  readonly newest: readonly UploadedBackup[];
  /** The newest upload that is no backup, unless good ones have followed. */
  readonly broken?: BrokenUpload | undefined;
  /** Says why the newest backup could not be read. Not set if the credentials only allow listing. */
  readonly unread?: string | undefined;
  /** Describes a gap in the delta snapshots that Gardener's etcd-backup-restore wrote after the newest backup. */
  readonly gap?: string | undefined;
  /** True if a series has no good backup among its newest, and older ones were not examined. */
  readonly isPartial?: boolean;
  /** The newest backup whose name has another cluster's id. */
  readonly ofOtherCluster?: UploadedBackup | undefined;
  /** The newest backup from before the cluster was replaced. */
  readonly ofEarlierCluster?: UploadedBackup | undefined;
  readonly oldestAtMs?: number | undefined;
  /** The usual time between two backups of a series. Undefined when there are too few to say. */
  readonly usualGapMs?: number | undefined;
  /** The longest recent time between two backups of that series. */
  readonly longestGapMs?: number | undefined;
  /** The files of etcd-manager's `control/` that are missing or empty. */
  readonly lostFiles: readonly ControlFile[];
  /** The lost files that exist, but are empty. */
  readonly emptyFiles?: readonly ControlFile[];
  /** Undefined when the bucket's lifecycle rules could not be read. */
  readonly threats?: readonly LifecycleThreat[] | undefined;
}

export interface UploadedBackup {
  /** Its URL. */
  readonly path: string;
  readonly savedAtMs: number;
}

export interface BrokenUpload extends UploadedBackup {
  /** Why it is no usable backup, as a part of a sentence. */
  readonly reason: string;
}

/** The time that an upload may take before it counts as missing. k3s gives up after five minutes by default. */
export const uploadMs = 15 * minuteMs;

/** etcd-manager creates a new cluster if the first is missing, and the second is there. */
export const controlFiles = ['etcd-cluster-created', 'etcd-cluster-spec'] as const;

export type ControlFile = (typeof controlFiles)[number];

/** A lifecycle rule that applies to etcd-manager's control files, or to the newest backup. */
export interface LifecycleThreat {
  readonly ruleId: string;
  readonly target: 'control' | 'backups';
  /** The archive storage class to which the rule moves the objects. Undefined if the rule removes them. */
  readonly storageClass?: string | undefined;
  /** The age at which it acts. Undefined if it acts on all objects from a date on. */
  readonly days?: number | undefined;
  /** When it acts on the target. Undefined when the rule's date is not known. */
  readonly atMs?: number | undefined;
}

/** k3s and RKE2 name a backup `PREFIX-NODE-UNIXSECONDS`. Returns `PREFIX-NODE`, or undefined for another name. */
export const findSeries = (path: string): string | undefined => /([^/]+)-1\d{9}(?:\.zip)?$/u.exec(path)?.[1];

/** The newest backup of the cluster that any of these stores is known to have had. */
export const findNewestStored = (
  stores: readonly Pick<StoreEvidence, 'isMain' | 'contents'>[],
): UploadedBackup | undefined =>
  stores
    .flatMap(({ isMain, contents }) => (isMain ? (contents?.newest ?? []) : []))
    .toSorted((one, other) => other.savedAtMs - one.savedAtMs)[0];
