import type { Facts } from '../facts.js';
import type { DiffLine } from './diff-lines.js';

export const staticPods = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export type StaticPod = (typeof staticPods)[number];

/** A program that the control plane of this host consists of, or that runs it. */
export type Part = 'runtime' | 'kubelet' | StaticPod;

export const isStaticPod = (name: string | undefined): name is StaticPod =>
  staticPods.some((each) => each === name);

export const isController = (program: StaticPod): boolean =>
  program !== 'etcd' && program !== 'kube-apiserver';

/** How this host differs from its last working state. It is read only while something fails. Times are wall time in milliseconds. */
export interface Changes {
  readonly changes: readonly Change[];
  /** The time of the first failure. Undefined if nothing shows it. */
  readonly failedAtMs: number | undefined;
  /** The kubelet's own reason why a static pod does not run. */
  readonly complaints: Readonly<Partial<Record<StaticPod, string>>>;
}

export type Change = ManifestChange | FileChange | UnloadedFile;

interface ChangedFile {
  readonly part: Part;
  readonly path: string;
  /** Undefined if the file is lost, or if the time of its last change says nothing about the failure. */
  readonly changedAtMs: number | undefined;
  readonly lines: readonly DiffLine[];
}

/** A manifest differs from the last mirror pod that was ready. */
export interface ManifestChange extends ChangedFile {
  readonly kind: 'manifest';
  readonly part: StaticPod;
  /** The present manifest, and the manifest that worked. Both may hold secrets. */
  readonly text: string;
  readonly restored: string;
  /** True if `restored` was rebuilt from the mirror pod, without the comments of the file. */
  readonly isRebuilt: boolean;
  /** True if the mirror pod has `--force-new-cluster`, which `restored` never has. */
  readonly hasForcedCluster?: boolean;
  /** The state of the changed version. A `starting` version may still become ready. */
  readonly state: 'starting' | 'failed' | 'became-ready';
  /**
   * The reason why the change may not be the cause, or `restored` may not be the last working version. With a doubt,
   * the change is only a correlation.
   */
  readonly doubt?: Facts | undefined;
  /** True if the failure's own error points at another file or part. `doubt` then says so. */
  readonly isOutranked?: boolean;
  /**
   * True if the change is an upgrade to another minor version that has served requests. A revert is then never
   * suggested.
   */
  readonly isUpgraded?: boolean;
  readonly editFault?: EditFault | undefined;
  /** The reasons why a revert can do harm. */
  readonly risks: readonly string[];
  /** For etcd: its data directory before the change, and now if that is another directory. */
  readonly data?: { readonly earlier: string; readonly present?: string | undefined } | undefined;
  /** Set if the change has pointed etcd at restored data, but has left out the volume: the manifest with that volume. */
  readonly finished?: FinishedChange | undefined;
}

/** The part of an edit that makes a manifest fail. The rest of the edit may work. */
export type EditFault =
  /** The error is about this line. `earlier` is the line that worked in its place. */
  | {
      readonly kind: 'wrong-line';
      readonly number: number;
      readonly content: string;
      readonly earlier: string | undefined;
    }
  /** The error is about the file that this line names. */
  | { readonly kind: 'wrong-file'; readonly number: number; readonly path: string }
  /** The pod does not mount these paths. `missing` is empty if its lines would be unsafe to paste. */
  | {
      readonly kind: 'unmounted';
      readonly paths: readonly string[];
      readonly missing: readonly MissingLines[];
    }
  /** An upgrade has dropped these flags and mounts. `missing` is empty if its lines would be unsafe to paste. */
  | { readonly kind: 'dropped'; readonly names: readonly string[]; readonly missing: readonly MissingLines[] }
  /** The API server was pointed at another etcd. */
  | { readonly kind: 'other-etcd'; readonly urls: readonly string[] };

/** Lines that a manifest lacks below the line `number`, which has the text `below`. They have their indentation there. */
export interface MissingLines {
  readonly number: number;
  readonly below: string;
  readonly lines: readonly string[];
}

/**
 * Decides whether a revert is offered, both in the finding and by `repair`.
 * - `clear`: there is no doubt.
 * - `doubted`: the revert needs `--revert`.
 * - `outranked`: the error points at another cause, so no revert is offered.
 * - `upgraded`: a new minor version has served, so no revert is offered.
 */
export function judgeRevert({ doubt, isOutranked, isUpgraded }: ManifestChange) {
  if (isUpgraded) {
    return 'upgraded';
  }
  return isOutranked ? 'outranked' : doubt === undefined ? 'clear' : 'doubted';
}

export interface FinishedChange {
  readonly text: string;
  readonly dataDirectory: string;
}

/** Any other file that was changed shortly before the failure. */
export interface FileChange extends ChangedFile {
  readonly kind: 'file';
  /** True if more than the time connects it with the failure. */
  readonly isCause: boolean;
  /** True for a manifest whose earlier state was not found. `detail` has the reason. */
  readonly isUncompared?: boolean;
  /** Further facts about the edit. */
  readonly detail?: Facts | undefined;
  readonly fault?: FileFault | undefined;
}

export type FileFault =
  /**
   * `lines` also has the settings that are known to work. `reverseDiff` leads back to them, in the syntax of sed. It is
   * undefined if it would be long, or show a secret.
   */
  | {
      readonly kind: 'wrong-settings';
      readonly unit: 'kubelet' | 'containerd';
      readonly reverseDiff: readonly string[] | undefined;
    }
  /** containerd lacks its sandbox image, and no line is known that would name another image. */
  | { readonly kind: 'missing-image'; readonly image: string };

/** A file is newer than the process that has loaded it. */
export interface UnloadedFile extends ChangedFile {
  readonly kind: 'unloaded';
  readonly changedAtMs: number;
  readonly startedAtMs: number;
}
