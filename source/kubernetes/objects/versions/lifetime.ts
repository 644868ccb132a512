import { kindReleases, newestMinor } from './kind-releases.js';

/** The type that a stored value names. */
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

const byKind = Map.groupBy(
  kindReleases
    .trim()
    .split('\n')
    .flatMap((line): readonly Lifetime[] => {
      const [apiVersion = '', first, last, ...kinds] = line.split(' ');
      const end = Number(last) === newestMinor ? Number.POSITIVE_INFINITY : Number(last);
      return kinds.map((kind) => ({ apiVersion, kind, first: Number(first), last: end }));
    }),
  ({ kind }) => kind,
);

/** Lists all versions that a built-in kind ever had. */
export const listLifetimes = (kind: string): readonly Lifetime[] => byKind.get(kind) ?? [];

/** Undefined for a type that no known Kubernetes has. */
export const findLifetime = ({ apiVersion, kind }: ValueType): Lifetime | undefined =>
  listLifetimes(kind).find((each) => each.apiVersion === apiVersion);

/** True for a version that is neither alpha nor beta. */
export const isStableVersion = (apiVersion: string): boolean => /(?:^|\/)v\d+$/u.test(apiVersion);
