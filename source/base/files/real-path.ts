import { readlink, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';

/** Lists an absolute path and the directories above it. */
export const listAncestors = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...listAncestors(dirname(path))];

/** Follows the symbolic links of a path whose end may not exist yet. */
export const resolveLinks = (path: string): Promise<string> => followLinks(path, { linksLeft: 40 });

async function followLinks(path: string, budget: { linksLeft: number }): Promise<string> {
  if (dirname(path) === path) {
    return resolve(path);
  }
  const directory = await followLinks(dirname(path), budget);
  const entry = join(directory, basename(path));
  // `realpath` would turn the root of a container into `/`, which has other files.
  const isFollowed = budget.linksLeft > 0 && !/\/proc\/\d+\/(?:root|cwd)$/u.test(entry);
  const target = isFollowed ? await readlink(entry).catch(() => undefined) : undefined;
  if (target === undefined) {
    return entry;
  }
  budget.linksLeft -= 1;
  return followLinks(isAbsolute(target) ? target : `${directory}/${target}`, budget);
}

/** Returns the device and inode of a file, which also match through bind mounts and the root of a container. */
export const identify = (path: string): Promise<string | undefined> =>
  stat(path, { bigint: true }).then(
    ({ dev, ino }) => `${dev}/${ino}`,
    () => undefined,
  );
