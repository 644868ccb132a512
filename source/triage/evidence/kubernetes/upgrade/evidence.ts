/**
 * The evidence about an upgrade of Kubernetes, from this host and from the cluster. Times are wall time in
 * milliseconds.
 */

import type { PodRun } from '../../../../host/containers/pod-runs.js';

export const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export const upgradedPrograms = ['etcd', ...controlPlane] as const;
export type UpgradedProgram = (typeof upgradedPrograms)[number];

/** The kubelet has needed up to two minutes to replace a pod. */
export const restartMaxMs = 2 * 60_000;

export interface Version {
  readonly minor: number;
  readonly patch: number;
}

/** The last run of `kubeadm upgrade` on this host, unless it succeeded a while ago. */
export interface KubeadmRun {
  /** `ended` is only known while the pods may still restart. */
  readonly state: 'running' | 'interrupted' | 'rolled-back' | 'ended';
  readonly target: Version | undefined;
  readonly pid?: number | undefined;
  /** The time at which it last moved a manifest. */
  readonly movedAtMs: number;
  /** True if kubeadm moved a manifest within `restartMaxMs`, and nobody has changed a manifest since. */
  readonly isRecent: boolean;
}

export interface HostUpgrade {
  /** The versions of the images in the manifests. */
  readonly manifests: Readonly<Partial<Record<UpgradedProgram, Version | undefined>>>;
  readonly kubeadm: KubeadmRun | undefined;
  /** The time at which any run of `kubeadm upgrade` last moved a manifest. */
  readonly upgradedAtMs?: number | undefined;
  /** Set if the kubelet has just started from a file that is newer than all manifests. */
  readonly newKubelet: { readonly path: string; readonly startedAtMs: number } | undefined;
}

/** The mirror pod of a part of the control plane. */
export interface ControlPlanePod {
  readonly program: UpgradedProgram;
  readonly node: string;
  readonly version: Version;
  readonly createdAtMs: number;
  readonly isReady: boolean;
  /** The last run of its container that has ended. */
  readonly lastRun?: PodRun | undefined;
}

export const configurationFields = {
  etcd: 'etcd.local.extraArgs',
  'kube-apiserver': 'apiServer.extraArgs',
  'kube-controller-manager': 'controllerManager.extraArgs',
  'kube-scheduler': 'scheduler.extraArgs',
} as const;

export interface ClusterConfiguration {
  readonly version: Version | undefined;
  /** The names of the `extraArgs` of each part, without dashes. */
  readonly flags: Readonly<Partial<Record<UpgradedProgram, readonly string[]>>>;
}
