import type { KeyCheck } from '../key-check.js';

/**
 * Something that a step does to this host. The plan runner derives the step's checks from it, so that no remedy
 * chooses its own. It is plain data, because the journal of a repair stores it.
 */
export type HostEffect =
  /** Every step on a host has this effect. */
  | { readonly kind: 'changes-host' }
  /** Stops this host's member, or may make the kubelet restart it. */
  | { readonly kind: 'restarts-member' }
  /** Stops or starts the member's container with the command of its runtime. */
  | { readonly kind: 'controls-container'; readonly runtime: string; readonly name: string }
  /** The effects of a step on another local member, whose key is `member`. */
  | { readonly kind: 'on-other-member'; readonly member: string; readonly effects: readonly HostEffect[] }
  /** Moves this file into the kubelet's directory. */
  | { readonly kind: 'installs-manifest'; readonly program: string; readonly file: string }
  /** Moves another manifest of the pod out of the kubelet's directory, so that `file` runs. */
  | { readonly kind: 'removes-manifest'; readonly program: string; readonly file: string }
  /** Starts a kubelet or a container runtime that is stopped. */
  | { readonly kind: 'starts-kubelet' }
  /** Ends this host's API server. On several masters at once, that takes Kubernetes down. */
  | { readonly kind: 'restarts-api-server' }
  /** Ends a static pod that is no part of the control plane, so that it loads its files again. */
  | { readonly kind: 'ends-pod' }
  /** The command of a step implies its own program. A script declares the programs that it runs. */
  | { readonly kind: 'runs-program'; readonly program: string }
  /** Writes the configuration that later steps give to kubeadm. */
  | { readonly kind: 'configures-kubeadm'; readonly lines: readonly string[] }
  | { readonly kind: 'writes-certificates'; readonly files: readonly IssuedCertificate[] }
  /** Writes this host's new address into its files. `port` is the port that it served at the old address. */
  | {
      readonly kind: 'changes-address';
      readonly from: string;
      readonly to: string;
      readonly port: number | undefined;
    }
  /** Starts this host's stopped member on whatever data its directory has at that step. */
  | { readonly kind: 'starts-member' }
  /**
   * Writes a manifest that starts the member on `directory`, which may be new to this host's configuration. The
   * operator has chosen that directory instead of the directories in `declined`.
   */
  | {
      readonly kind: 'starts-on-data';
      readonly manifest: string;
      readonly directory: string;
      readonly declined: readonly string[];
    }
  /** Replaces the data directory of this host's stopped member. `keys` is set if the new data comes from a backup. */
  | { readonly kind: 'replaces-data'; readonly keys?: KeyCheck | undefined }
  /** Adds this host's member to a cluster that has removed it, although the operator has not asked for a join. */
  | { readonly kind: 'readmits-member' }
  /**
   * Starts a new cluster. The plan has no check for this: the step itself probes the other members while it holds the
   * peer port.
   */
  | { readonly kind: 'creates-cluster' };

export const runsPrograms = (...programs: readonly string[]): readonly HostEffect[] =>
  programs.map((program) => ({ kind: 'runs-program', program }));

export interface CertificateProfile {
  /** As kubeadm names it, such as `RSA-2048` or `ECDSA-P256`. */
  readonly keyType: string;
  readonly lifetimeMs: number;
}

export interface IssuedCertificate {
  readonly path: string;
  /** The profile of the existing certificate, which the new certificate should keep. */
  readonly before: CertificateProfile;
  readonly after: CertificateProfile;
}
