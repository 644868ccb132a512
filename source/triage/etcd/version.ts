export interface Version {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
}

/** Reads a version as members report it, such as `3.6.16` or `3.7.0-rc.0`. */
export function parseVersion(text: string): Version | undefined {
  const match = /^(\d+)\.(\d+)\.(\d+)/.exec(text);
  if (match === null) {
    return undefined;
  }
  const [, major, minor, patch] = match;
  return { major: Number(major), minor: Number(minor), patch: Number(patch) };
}
