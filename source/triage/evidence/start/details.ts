import type { PlannedMount } from '../../../host/mount-tables.js';
import type { ConfigurationDetails } from '../configuration/details.js';
import type { KubeadmNode } from '../kubernetes/kubeadm-node.js';
import type { OwnCalls } from '../peers/evidence.js';

/** What a probe has found about a cause, as far as the advice needs it. */
export type CauseDetails = ServiceDetails | MemberDetails | ConfigurationDetails;

/** About systemd, the kubelet, the container runtime, and frozen processes. A `name` is such as `the kubelet`. */
export type ServiceDetails =
  | { readonly kind: 'failed-service' | 'unloaded-unit' | 'expired-worker' }
  | { readonly kind: 'start-timeout' | 'start-limit' | 'silent-runtime'; readonly unit: string }
  | {
      readonly kind: 'stopped-service';
      readonly unit: string;
      readonly name: string;
      readonly isDisabled: boolean;
    }
  | { readonly kind: 'working-directory'; readonly unit: string; readonly isMissing: boolean }
  | { readonly kind: 'stopped-process'; readonly pid: number; readonly name: string }
  | { readonly kind: 'frozen-cgroups'; readonly cgroups: readonly FrozenCgroup[] }
  | { readonly kind: 'paused-container' }
  | { readonly kind: 'kubelet-files'; readonly paths: readonly string[] }
  | { readonly kind: 'expired-kubelet'; readonly node: KubeadmNode | undefined };

export interface FrozenCgroup {
  /** The control file, and the value that thaws the cgroup. */
  readonly file: string;
  readonly thawed: string;
  /** Set if systemd can thaw it. */
  readonly unit: string | undefined;
  /** Set for the cgroup of a container, if the client of its runtime is installed. */
  readonly container: { readonly client: 'ctr' | 'docker'; readonly id: string } | undefined;
}

/** About the member's disk, its WAL and its first start. */
export type MemberDetails =
  | { readonly kind: 'unknown-message' | 'snapshot-transfer' | 'old-wal' | 'new-cluster-state' }
  | { readonly kind: 'other-first-token' | 'other-first-members' | 'stuck-read' | 'stuck-thread' }
  | { readonly kind: 'merged-members' }
  | { readonly kind: 'disk-shortage'; readonly of: 'bytes' | 'inodes' }
  | { readonly kind: 'aborted-file-system'; readonly point: string; readonly device: string }
  | { readonly kind: 'absent-mounts'; readonly mounts: readonly PlannedMount[] }
  | { readonly kind: 'wal-parent'; readonly wal: string }
  /** `segments` is set if `expected` exists. It may then be a mount point, which no directory can replace. */
  | {
      readonly kind: 'misplaced-wal' | 'second-wal';
      readonly found: string;
      readonly expected: string;
      readonly segments?: readonly string[];
    }
  /** `listed` is the member list in the form of `--initial-cluster`. */
  | {
      readonly kind: 'other-members';
      readonly listed: string;
      readonly isEqual: boolean;
      readonly hasQuorum: boolean;
    }
  | { readonly kind: 'rejected-calls'; readonly calls: OwnCalls }
  | {
      readonly kind: 'rejected-join';
      readonly source: string;
      readonly memberId: bigint | undefined;
      readonly voter: string | undefined;
    };
