import { homedir } from 'node:os';
import { readEnvironment } from '../current-run.js';

/**
 * The user's home directory. Users in a container may have none. They get the root directory, where etcdscope
 * has no files and may not write any.
 */
export function userHome(): string {
  try {
    return readEnvironment()['HOME'] || homedir();
  } catch {
    return '/';
  }
}
