import { formatList } from '../../../../base/text/format-list.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { message, setting } from '../../../../messages/message.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import { electionMaxMs } from '../../../evidence/configuration/command-line.js';
import type {
  DirectoryMistake,
  FlagDetails,
  KeyName,
  RefusedFlag,
} from '../../../evidence/configuration/details.js';
import { isProtection } from '../../../evidence/configuration/ignored-keys.js';
import { listEditCommands } from './edit-commands.js';
import type { CorrectionTable } from './table.js';

const movingHint = ', but only once the data is in the directory that etcd then uses';

export const flagCorrections: CorrectionTable<FlagDetails> = {
  'refused-flags': ({ refused, isPod }) => {
    const commands = listEditCommands(refused, isPod);
    return { next: formatList(refused.map(describeFlagCorrection)), ...(commands && { commands }) };
  },
  operand:
    'write each flag as --FLAG=VALUE, even if its value is true or false, and write lists without spaces',
  'no-value': ({ flag }) => `write ${flag}=VALUE, or remove it`,
  'invalid-value': ({ expected }) => `correct it: it must be ${expected}`,
  'kept-comment': 'move the comment to a line of its own, because systemd makes it part of the value',
  // The variables must stay, because units fill their flags from them, and an empty `--data-dir` starts a member
  // without its data.
  'shadowed-variables': ({ shadowed }, etcd) => ({
    next: [
      ...shadowed
        .filter(({ isEqual }) => !isEqual)
        .map(
          ({ variable }) =>
            `${variable} differs from its flag: give it the value with which the member last ran`,
        ),
      `remove the ${shadowed.length > 1 ? 'flags' : 'flag'}, and keep ${formatList(shadowed.map(({ variable }) => variable))}`,
    ],
    commands: supervisorOf(etcd).etcdUnit === undefined ? [] : [hostCommand('systemctl', 'daemon-reload')],
  }),
  'flag-with-successor': ({ flag }) => message`remove ${setting(flag)}`,
  timeouts: message`set ${setting('election-timeout')} to at least 5 times ${setting('heartbeat-interval')} and at most ${electionMaxMs}, as on the other members`,
  'two-bootstrap-methods': 'remove one of the two',
  'no-advertised-url': message`add ${setting('advertise-client-urls')} with the URL at which clients reach this member`,
  'overlapping-listeners': ({ addresses: [one, other] }) =>
    `keep only one of ${one} and ${other}, or give them different ports`,
  'ignored-key': ({ key, isDuplicate, movesData }) =>
    isDuplicate ? describeDuplicate(key) : describeKeyCorrection(key) + (movesData ? movingHint : ''),
  'ignored-directories': ({ mistakes, meant, hasDataInBoth }) => {
    const correction = formatList(mistakes.map(describeDirectoryCorrection));
    return hasDataInBoth
      ? [
          'find out which directory has the right data, and delete neither',
          `to continue with ${meant}, stop etcd and ${correction}. Otherwise correct that line so that it names the directory that etcd uses`,
        ]
      : correction;
  },
};

function describeFlagCorrection({ spelling, hasBlank, problem }: RefusedFlag): string {
  if (hasBlank) {
    return `write ${spelling}=VALUE, without a blank`;
  }
  if (problem.replacement !== undefined) {
    return `replace ${spelling} with ${problem.replacement}`;
  }
  return `${problem.kind === 'unknown' ? 'correct or remove' : 'remove'} ${spelling}`;
}

export function describeKeyCorrection(ignored: KeyName): string {
  const { key, section, nearest, problem } = ignored;
  if (nearest !== undefined) {
    const place = nearest.section === undefined ? 'at the top level' : `under ${nearest.section}`;
    return nearest.section === section
      ? `rename ${key} to ${nearest.key}`
      : `replace ${key} with ${nearest.key} ${place}`;
  }
  if (problem?.replacement !== undefined) {
    return `replace ${key} with "${problem.replacement.slice(2).replace('=', ': ')}"`;
  }
  if (isProtection(ignored)) {
    return problem?.kind === 'not-yet'
      ? `upgrade to etcd ${problem.since} or later, which reads ${key}`
      : `do not rely on ${key}: look up how this version of etcd takes that setting`;
  }
  return problem === undefined
    ? `correct or remove ${key}`
    : `remove ${key}, which ${problem.kind === 'removed' ? 'was removed in' : 'needs'} etcd ${problem.since}`;
}

function describeDuplicate(ignored: KeyName): string {
  const { key, nearest } = ignored;
  return isProtection(ignored)
    ? `check that ${nearest?.key}${nearest?.section ? ` under ${nearest.section}` : ''} has the value that you want, because etcd reads only that key`
    : `remove ${key}, because ${nearest?.key} is set`;
}

function describeDirectoryCorrection(mistake: DirectoryMistake): string {
  switch (mistake.kind) {
    case 'key':
      return describeKeyCorrection(mistake.key);
    case 'comment':
      return `move "${mistake.comment}" to a line of its own`;
    case 'variable':
      return `begin that line with ${mistake.real}=`;
  }
}
