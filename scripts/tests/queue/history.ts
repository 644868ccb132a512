import { spawnSync } from 'node:child_process';
import { root } from '../files.js';

/** CI does not know where a submission begins. A wrong guess only changes the order of the queue. */
const latestCount = 30;

function askGit(...args: string[]): string | undefined {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** Returns the full hash of a revision, or undefined if this is no clone or lacks that revision. */
export const resolveCommit = (revision: string): string | undefined =>
  askGit('rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`);

/** Returns the paths that the latest commits up to `commit` have added or changed. Some may be gone by now. */
export function listEditedFiles(commit: string): ReadonlySet<string> {
  // A commit without a parent, such as the last one of a shallow clone, would count as an edit of every file.
  const log = askGit('log', `-${latestCount}`, '--min-parents=1', '--name-only', '--format=', commit, '--');
  return new Set(log?.split('\n').filter(Boolean));
}
