/** Makes the commands that remove or rename flags which an upgrade has dropped. */

import type { Argument } from '../../../../../node-core/shared/go-flags.js';
import type { FlagProblem } from '../../../../etcd/distributions/etcd-flags.js';
import { parking } from '../../../../host/manifests/directory.js';
import { variableName } from '../../../../host/setting-sources.js';
import { baseName } from '../../../../host/shell-words.js';
import { commandUnless, hostCommand, type TypedCommand } from '../../../../messages/typed-command.js';
import type { Member } from '../member.js';

interface RefusedFlag {
  readonly flag: Argument;
  readonly problem: FlagProblem;
}

/**
 * Removed flags that can be deleted without a replacement. `--proxy=on` is not among them, because a proxy would become
 * a member without it.
 */
const dispensable =
  /^--?(?:enable-v2|experimental-enable-v2v3|proxy=off|proxy-[a-z-]+|debug=false|log-package-levels)(?:=|$)/u;

/** Returns undefined unless all flags are in one file, and each has exactly one correction. */
export function listEditCommands(
  member: Member,
  refused: readonly RefusedFlag[],
): readonly TypedCommand[] | undefined {
  const edits = refused.flatMap((each) => planEdit(member, each) ?? []);
  const [path, ...otherPaths] = new Set(edits.map((edit) => edit.path));
  const added = edits.flatMap(({ successor }) => successor?.split('=')[0] ?? []);
  if (
    member.isManaged ||
    path === undefined ||
    otherPaths.length > 0 ||
    edits.length < refused.length ||
    new Set(added).size < added.length
  ) {
    return undefined;
  }
  const isPod = member.launch?.mounts !== undefined;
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
  readonly successor: string | undefined;
}

function planEdit(member: Member, refused: RefusedFlag): Edit | undefined {
  const { word, isOneWord } = refused.flag;
  const [line, ...others] = member.sources.lines.filter(({ text }) => text.includes(word));
  // These characters mean nothing to sed. The value must not be a secret: it is a number, a duration or a boolean.
  const isPlain = isOneWord && /^[a-z\d-]+(?:=(?:true|false|off|[\dhms]+))?$/u.test(word);
  if (
    refused.problem.kind !== 'removed' ||
    !isPlain ||
    line === undefined ||
    others.length > 0 ||
    line.text.split(word).length > 2
  ) {
    return undefined;
  }
  const { path, text } = line;
  const successor = findSuccessor(member, refused);
  if (successor !== undefined) {
    return { path, successor, script: `s/${word}/${successor}/` };
  }
  if (!dispensable.test(word)) {
    return undefined;
  }
  if (member.launch?.mounts !== undefined) {
    return text.trim().replaceAll(/["']/gu, '') === `- ${word}`
      ? { path, successor, script: `/${word}/d` }
      : undefined;
  }
  // Empty quotes would be an empty argument.
  const isQuoted = new RegExp(`\\s["']${word}["']`, 'u').test(text);
  return isQuoted ? undefined : { path, successor, script: `s/${word}//` };
}

/** The successor with the flag's value. Undefined when there is none, or when it is set already. */
function findSuccessor({ launch, settings }: Member, { flag, problem }: RefusedFlag): string | undefined {
  const { replacement } = problem;
  const name = replacement?.replace(/^--|=.*/gu, '');
  if (
    name === undefined ||
    settings.has(name) ||
    launch?.variables.has(variableName(name)) ||
    dispensable.test(flag.word)
  ) {
    return undefined;
  }
  if (name === 'feature-gates') {
    return replacement?.replace(/true$/u, flag.value ?? '');
  }
  return replacement?.includes('=') ? replacement : `${replacement}=${flag.value}`;
}
