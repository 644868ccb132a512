import { compareVersions, parseVersion } from '../../shared/etcd-version.js';

/** The newest storage format that this program knows. etcd 3.6 has the same format. */
export const newestStorageVersion = '3.7.0';

/** The format of data that states no version. */
export const unstatedStorageVersion = '3.5.0';

/** @param version the value in the `meta` bucket, such as `3.6.0` */
export function isKnownStorageVersion(version: string): boolean {
  const { major, minor } = parseVersion(version) ?? {};
  return major === 3 && /^[\d.]+$/u.test(version) && compareVersions(`3.${minor}`, newestStorageVersion) <= 0;
}

/** Returns whether a cluster of this version stores the version of its storage, as etcd does since 3.6. */
export function storesVersion(clusterVersion: string): boolean {
  return !/^3\.[0-5]\./.test(clusterVersion);
}
