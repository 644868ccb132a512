/** Makes the commands that remove or rename flags which an upgrade has dropped. */

import { parking } from '../../../../host/manifests/directory.js';
import { baseName } from '../../../../host/shell-words.js';
import { commandUnless, hostCommand, type TypedCommand } from '../../../../messages/typed-command.js';
import type { FlagOccurrence, RefusedFlag } from '../../../evidence/configuration/details.js';

/**
 * Removed flags that can be deleted without a replacement. `--proxy=on` is not among them, because a proxy would become
 * a member without it.
 */
const dispensable =
  /^--?(?:enable-v2|experimental-enable-v2v3|proxy=off|proxy-[a-z-]+|debug=false|log-package-levels)(?:=|$)/u;

/** Returns undefined unless all flags are in one file, and each has exactly one correction. */
export function listEditCommands(
  refused: readonly RefusedFlag[],
  isPod: boolean,
): readonly TypedCommand[] | undefined {
  const edits = refused.flatMap((each) => planEdit(each, isPod) ?? []);
  const [path, ...otherPaths] = new Set(edits.map((edit) => edit.path));
  const added = edits.flatMap(({ successor }) => successor?.split('=')[0] ?? []);
  if (
    path === undefined ||
    otherPaths.length > 0 ||
    edits.length < refused.length ||
    new Set(added).size < added.length
  ) {
    return undefined;
  }
  // The kubelet would run a copy in its directory. systemd ignores this ending.
  const backup = `${isPod ? `${parking.directory}/${baseName(path)}` : path}.before-edit`;
  return [
    commandUnless(['test', '-e', backup], ['cp', '-p', path, backup]),
    hostCommand('sed', '-i', '--follow-symlinks', ...edits.flatMap(({ script }) => ['-e', script]), path),
    ...(isPod ? [] : [hostCommand('systemctl', 'daemon-reload')]),
  ];
}

interface Edit {
  readonly path: string;
  /** For sed. It changes nothing when it runs again. */
  readonly script: string;
  readonly successor?: string;
}

function planEdit(refused: RefusedFlag, isPod: boolean): Edit | undefined {
  const { problem, occurrence } = refused;
  if (problem.kind !== 'removed' || occurrence === undefined) {
    return undefined;
  }
  const { path, word } = occurrence;
  if (!dispensable.test(word)) {
    const successor = findSuccessor(refused, occurrence);
    return successor === undefined ? undefined : { path, successor, script: `s/${word}/${successor}/` };
  }
  if (isPod) {
    return occurrence.isListItem ? { path, script: `/${word}/d` } : undefined;
  }
  // Empty quotes would be an empty argument.
  return occurrence.isQuoted ? undefined : { path, script: `s/${word}//` };
}

/** The successor with the flag's value. Undefined when there is none, or when it is set already. */
function findSuccessor(
  { problem: { replacement }, isSuccessorSet }: RefusedFlag,
  { value }: FlagOccurrence,
): string | undefined {
  if (replacement === undefined || isSuccessorSet) {
    return undefined;
  }
  if (replacement.startsWith('--feature-gates=')) {
    return replacement.replace(/true$/u, value ?? '');
  }
  return replacement.includes('=') ? replacement : `${replacement}=${value}`;
}
