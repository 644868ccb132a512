import { copyCommand } from '../change/copy.js';
import {
  type Command,
  type FlagSpec,
  type Invocation,
  parseTextFlag,
  UsageError,
} from '../shared/command.js';
import type { FlagName } from '../shared/flag-name.js';
import { parseCountFlag } from '../shared/numbers.js';

const ownFlags: readonly FlagSpec[] = [
  {
    name: 'prefix',
    type: 'string',
    placeholder: 'PREFIX',
    canBeEmpty: true,
    description: 'copy the keys below this prefix (default: all keys)',
  },
  { name: 'no-dest-prefix', type: 'boolean', description: 'remove the --prefix from the keys on the target' },
  {
    name: 'dest-password',
    type: 'string',
    placeholder: 'PASSWORD',
    description: 'password of --dest-user; visible in the process list, so prefer --dest-password-file',
  },
  {
    name: 'dest-insecure-transport',
    type: 'boolean',
    description: 'allow a target without TLS (default true); =false requires TLS',
    isOnByDefault: true,
  },
  {
    name: 'rev',
    type: 'string',
    placeholder: 'REVISION',
    description:
      'replicate only the changes from this revision on; older keys are not copied, and nothing is compared',
  },
];

export const makeMirrorCommand: Command = {
  ...copyCommand,
  name: 'make-mirror',
  summary: "run etcdscope copy with etcdctl's arguments",
  operands: 'DESTINATION',
  flags: [
    ...ownFlags,
    ...copyCommand.flags
      .filter(({ name }) => name !== 'to' && name !== 'hex')
      .map((flag) => ({
        ...flag,
        name: flag.name.replace(/^to-/u, 'dest-') as FlagName,
        description: flag.description.replace('--to-', '--dest-'),
      })),
  ],
  examples: {
    'etcdscope make-mirror --prefix /app/ https://10.0.0.9:2379 --dry-run':
      'the same as etcdscope copy /app/ --to https://10.0.0.9:2379 --dry-run',
  },
  run: (invocation) => copyCommand.run(toCopy(invocation)),
};

function toCopy(invocation: Invocation): Invocation {
  const { operands, flags: given } = invocation;
  if (parseCountFlag(given, 'rev', 0) > 1 && (given.has('once') || given.has('replace'))) {
    throw new UsageError('--rev only repeats changes, so it excludes --once and --replace');
  }
  if (given.has('no-dest-prefix') && parseTextFlag(given, 'dest-prefix')) {
    throw new UsageError('use only one of --dest-prefix and --no-dest-prefix');
  }
  const flags = new Map([...given].map(([name, value]) => [name.replace(/^dest-/u, 'to-'), value]));
  flags.delete('hex');
  if (flags.get('max-txn-ops') === '0') {
    // In etcdctl, 0 sets no limit.
    flags.delete('max-txn-ops');
  }
  flags.set('to', operands[0] ?? '');
  if (given.has('no-dest-prefix')) {
    flags.set('to-prefix', '');
  } else if (flags.get('to-prefix') === '') {
    flags.delete('to-prefix');
  }
  // The name is repeated in suggested commands, so the password must not stay in it.
  const [, user, password] = /^([^:]*):(.*)$/su.exec(parseTextFlag(given, 'dest-user') ?? '') ?? [];
  if (user !== undefined && password !== undefined && !given.has('dest-password')) {
    flags.set('to-user', user).set('to-password', password);
  }
  return { ...invocation, operands: [parseTextFlag(given, 'prefix') ?? ''], flags };
}
