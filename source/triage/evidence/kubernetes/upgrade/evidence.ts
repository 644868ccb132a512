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

/** A tag such as `v1.2.0` is somebody's own numbering. */
const oldestMinor = 13;

/** A text that may mean something else has no version. */
function matchVersion(pattern: RegExp, text: string, minorMin = oldestMinor): Version | undefined {
  const [, minor, patch] = pattern.exec(text) ?? [];
  return Number(minor) >= minorMin ? { minor: Number(minor), patch: Number(patch) } : undefined;
}

/** A virtual kubelet has a suffix such as `-vk-azure-aci`, and follows no skew policy. */
export const parseVersion = (text: string): Version | undefined =>
  matchVersion(/^v1\.(\d{1,3})\.(\d{1,3})(?:\+\S*)?$/u, text);

/** The runtime ignores the tag of an image that has a digest. */
export const parseImageVersion = (program: UpgradedProgram, image: string): Version | undefined =>
  program === 'etcd'
    ? matchVersion(/:v?3\.(\d{1,3})\.(\d{1,3})(?:[-_][\w.-]{0,128})?$/u, image, 0)
    : matchVersion(/:v1\.(\d{1,3})\.(\d{1,3})(?:[-_][\w.-]{0,128})?$/u, image);

export const compareVersions = (one: Version, other: Version): number =>
  one.minor - other.minor || one.patch - other.patch;

export const findNewest = (versions: readonly (Version | undefined)[]): Version | undefined =>
  versions
    .filter((each) => each !== undefined)
    .toSorted(compareVersions)
    .at(-1);

export const formatVersion = ({ minor, patch }: Version): string => `v1.${minor}.${patch}`;
export const formatMinor = ({ minor }: Version): string => `1.${minor}`;
