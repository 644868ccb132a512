/** Reads versions of Kubernetes and of its etcd. A text that may mean something else has no version. */

import type { UpgradedProgram, Version } from './evidence.js';

/** A tag such as `v1.2.0` is somebody's own numbering. */
const oldestMinor = 13;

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
