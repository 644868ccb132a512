export interface Version {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
}

/** Reads the numbers at the start of `3.6`, `v3.6.4` or `3.7.0-rc.0`. A missing patch number is `defaultPatch`. */
export function parseLooseVersion(text: string, defaultPatch = 0): Version | undefined {
  const [, major, minor, patch = defaultPatch] = /^v?(\d+)\.(\d+)(?:\.(\d+))?/u.exec(text) ?? [];
  return major === undefined
    ? undefined
    : { major: Number(major), minor: Number(minor), patch: Number(patch) };
}

/** Reads a version as members report it: with a patch number, and without a `v`. */
export function parseVersion(text: string): Version | undefined {
  const version = parseLooseVersion(text, -1);
  return version?.patch === -1 || text.startsWith('v') ? undefined : version;
}

/** Returns `3.6` for `3.6.4`, and undefined for a text that is no version. */
export function toMinorVersion(text: string): string | undefined {
  const version = parseLooseVersion(text);
  return version && `${version.major}.${version.minor}`;
}

/** Returns a negative number if `a` is older. A text that is no version counts as 0.0.0. */
export function compareVersions(a: string, b: string): number {
  const zero = { major: 0, minor: 0, patch: 0 };
  const [left, right] = [parseLooseVersion(a) ?? zero, parseLooseVersion(b) ?? zero];
  return left.major - right.major || left.minor - right.minor || left.patch - right.patch;
}
