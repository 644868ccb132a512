import path from 'node:path';
import { userHome } from '../../base/files/user-home.js';
import { isS3Url } from '../../etcd/s3/location.js';

/** Resolves the name of a file as the user typed it. `~/` is their home directory. */
export function resolveUserPath(
  file: string,
  environment: Readonly<Record<string, string | undefined>>,
): string {
  const home = environment['HOME'] ?? userHome();
  return path.resolve(file.startsWith('~/') ? path.join(home, file.slice(2)) : file);
}

/** Leaves an S3 URL unchanged, so that the plan can refuse it. */
export const resolveSnapshotPath: typeof resolveUserPath = (file, environment) =>
  isS3Url(file) ? file : resolveUserPath(file, environment);
