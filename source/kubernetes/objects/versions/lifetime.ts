import { kindReleases, newestMinor } from './kind-releases.js';

export interface ValueType {
  readonly apiVersion: string;
  readonly kind: string;
}

/** The minor versions of Kubernetes that can decode a type. */
export interface Lifetime extends ValueType {
  readonly first: number;
  /** Infinity when the newest known Kubernetes has it. */
  readonly last: number;
}

export const lifetimes: readonly Lifetime[] = kindReleases
  .trim()
  .split('\n')
  .flatMap((line): readonly Lifetime[] => {
    const [apiVersion = '', first, last, ...kinds] = line.split(' ');
    const end = Number(last) === newestMinor ? Number.POSITIVE_INFINITY : Number(last);
    return kinds.map((kind) => ({ apiVersion, kind, first: Number(first), last: end }));
  });

const byKind = Map.groupBy(lifetimes, ({ kind }) => kind);

export const listLifetimes = (kind: string): readonly Lifetime[] => byKind.get(kind) ?? [];

/** Undefined for a type that no known Kubernetes has. */
export const findLifetime = ({ apiVersion, kind }: ValueType): Lifetime | undefined =>
  listLifetimes(kind).find((each) => each.apiVersion === apiVersion);

/** True for a version that is neither alpha nor beta. */
export const isStableVersion = (apiVersion: string): boolean => /(?:^|\/)v\d+$/u.test(apiVersion);

function rankVersion(version: string): readonly number[] {
  const pattern = /^v(?<major>\d+)(?:(?<stage>alpha|beta)(?<minor>\d+))?$/;
  const { major, stage, minor } = pattern.exec(version)?.groups ?? {};
  const stageRank = major === undefined ? 0 : stage === undefined ? 3 : stage === 'beta' ? 2 : 1;
  return [stageRank, Number(major ?? 0), Number(minor ?? 0)];
}

/** Sorts versions as `kubectl` prefers them: stable before beta before alpha, and higher numbers first. */
export function compareVersions(one: string, other: string): number {
  const [left, right] = [rankVersion(one), rankVersion(other)];
  const at = left.findIndex((each, index) => each !== right[index]);
  return at < 0 ? 0 : (right[at] ?? 0) - (left[at] ?? 0);
}
