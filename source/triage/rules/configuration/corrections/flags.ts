import { basename } from 'node:path';
import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { controlUnits } from '../../../../etcd/distributions/steps/operations.js';
import { parking } from '../../../../host/manifests/directory.js';
import { message, setting } from '../../../../messages/message.js';
import { commandUnless, hostCommand, type TypedCommand } from '../../../../messages/typed-command.js';
import { electionMaxMs } from '../../../evidence/configuration/command-line.js';
import type {
  DirectoryMistake,
  FlagDetails,
  FlagOccurrence,
  KeyName,
  RefusedFlag,
} from '../../../evidence/configuration/details.js';
import { isProtection } from '../../../evidence/configuration/ignored-keys.js';
import type { CorrectionTable } from '../../start/cause-advice.js';

const movingHint = ', but only once the data is in the directory that etcd then uses';

export const flagCorrections: CorrectionTable<FlagDetails> = {
  'refused-flags': ({ refused, isPod }) => {
    const commands = listEditCommands(refused, isPod);
    return { next: formatList(refused.map(describeFlagCorrection)), ...(commands && { commands }) };
  },
  operand:
    'write each flag as --FLAG=VALUE, even if its value is true or false, and write lists without spaces',
  'no-value': ({ flag }) => `write ${safeText(flag)}=VALUE, or remove it`,
  'invalid-value': ({ expected }) => `correct it: it must be ${safeText(expected)}`,
  'kept-comment': 'move the comment to a line of its own, because systemd makes it part of the value',
  // The variables must stay, because units fill their flags from them, and an empty `--data-dir` starts a member
  // without its data.
  'shadowed-variables': ({ shadowed }, etcd) => ({
    next: [
      ...shadowed
        .filter(({ isEqual }) => !isEqual)
        .map(
          ({ variable }) =>
            `${safeText(variable)} differs from its flag: give it the value with which the member last ran`,
        ),
      `remove the ${shadowed.length > 1 ? 'flags' : 'flag'}, and keep ${safeText(formatList(shadowed.map(({ variable }) => variable)))}`,
    ],
    commands: supervisorOf(etcd).etcdUnit === undefined ? [] : [controlUnits('daemon-reload', [])],
  }),
  'flag-with-successor': ({ flag }) => message`remove ${setting(flag)}`,
  timeouts: message`set ${setting('election-timeout')} to at least 5 times ${setting('heartbeat-interval')} and at most ${electionMaxMs}, as on the other members`,
  'two-bootstrap-methods': 'remove one of the two',
  'no-advertised-url': message`add ${setting('advertise-client-urls')} with the URL at which clients reach this member`,
  'overlapping-listeners': ({ addresses: [one, other] }) =>
    `keep only one of ${safeText(one)} and ${safeText(other)}, or give them different ports`,
  'ignored-key': ({ key, isDuplicate, movesData }) =>
    isDuplicate ? describeDuplicate(key) : describeKeyCorrection(key) + (movesData ? movingHint : ''),
  'ignored-directories': ({ mistakes, meant, hasDataInBoth }) => {
    const correction = formatList(mistakes.map(describeDirectoryCorrection));
    return hasDataInBoth
      ? [
          'find out which directory has the right data, and delete neither',
          `to continue with ${safeText(meant)}, stop etcd and ${correction}. Otherwise correct that line so that it names the directory that etcd uses`,
        ]
      : correction;
  },
};

function describeFlagCorrection({ spelling, hasBlank, problem }: RefusedFlag): string {
  if (hasBlank) {
    return `write ${safeText(spelling)}=VALUE, without a blank`;
  }
  if (problem.replacement !== undefined) {
    return `replace ${safeText(spelling)} with ${safeText(problem.replacement)}`;
  }
  return `${problem.kind === 'unknown' ? 'correct or remove' : 'remove'} ${spelling}`;
}

export function describeKeyCorrection(ignored: KeyName): string {
  const { key, section, nearest, problem } = ignored;
  if (nearest !== undefined) {
    const place = nearest.section === undefined ? 'at the top level' : `under ${safeText(nearest.section)}`;
    return nearest.section === section
      ? `rename ${safeText(key)} to ${safeText(nearest.key)}`
      : `replace ${safeText(key)} with ${safeText(nearest.key)} ${safeText(place)}`;
  }
  if (problem?.replacement !== undefined) {
    return `replace ${safeText(key)} with "${safeText(problem.replacement.slice(2).replace('=', ': '))}"`;
  }
  if (isProtection(ignored)) {
    return problem?.kind === 'not-yet'
      ? `upgrade to etcd ${problem.since} or later, which reads ${safeText(key)}`
      : `do not rely on ${safeText(key)}: look up how this version of etcd takes that setting`;
  }
  return problem === undefined
    ? `correct or remove ${safeText(key)}`
    : `remove ${safeText(key)}, which ${problem.kind === 'removed' ? 'was removed in' : 'needs'} etcd ${problem.since}`;
}

function describeDuplicate(ignored: KeyName): string {
  const { key, nearest } = ignored;
  return isProtection(ignored)
    ? `check that ${safeText(nearest?.key ?? '')}${nearest?.section ? ` under ${safeText(nearest.section)}` : ''} has the value that you want, because etcd reads only that key`
    : `remove ${safeText(key)}, because ${safeText(nearest?.key ?? '')} is set`;
}

function describeDirectoryCorrection(mistake: DirectoryMistake): string {
  switch (mistake.kind) {
    case 'key':
      return describeKeyCorrection(mistake.key);
    case 'comment':
      return `move "${safeText(mistake.comment)}" to a line of its own`;
    case 'byte-order-mark':
      return `save ${safeText(mistake.path)} without a byte-order mark`;
    case 'variable':
      return `begin that line with ${safeText(mistake.real)}=`;
  }
}

/**
 * Removed flags that can be deleted without a replacement. `--proxy=on` is not among them, because a proxy would become
 * a member without it.
 */
const dispensable =
  /^--?(?:enable-v2|experimental-enable-v2v3|proxy=off|proxy-[a-z-]+|debug=false|log-package-levels)(?:=|$)/u;

/**
 * Makes the commands that remove or rename flags which an upgrade has dropped. Undefined unless all flags are in one
 * file, and each has exactly one correction.
 */
function listEditCommands(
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
  const backup = `${isPod ? `${parking.directory}/${basename(path)}` : path}.before-edit`;
  return [
    commandUnless(['test', '-e', backup], ['cp', '-p', path, backup]),
    hostCommand('sed', '-i', '--follow-symlinks', ...edits.flatMap(({ script }) => ['-e', script]), path),
    ...(isPod ? [] : [controlUnits('daemon-reload', [])]),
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
