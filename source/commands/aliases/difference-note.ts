import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { stateDirectory } from '../../base/files/state-directory.js';
import { userHome } from '../../base/files/user-home.js';
import type { Invocation } from '../shared/command.js';
import { write } from '../shared/output/write.js';

interface Difference {
  readonly id: string;
  readonly commands: readonly string[];
  /** True for a line that etcdctl would run, too. */
  readonly applies: (invocation: Invocation) => boolean;
  readonly text: string;
}

/** The command lines that mean something else than in etcdctl. */
const differences: readonly Difference[] = [
  {
    id: 'watch-prefix',
    commands: ['watch'],
    applies: ({ operands, flags }) =>
      operands.length === 1 &&
      !/\/$|^pods$/u.test(operands[0] ?? '') &&
      !flags.has('prefix') &&
      !flags.has('exact'),
    text: 'watch follows all keys that begin with KEY; --exact follows one',
  },
  {
    id: 'json',
    commands: ['get', 'watch'],
    applies: ({ flags }) => flags.get('write-out') === 'json',
    text: '-w json has other fields, and keys and values are text, not base64',
  },
  {
    id: 'hex',
    commands: ['get', 'watch', 'put', 'del'],
    applies: ({ flags }) => flags.has('hex'),
    text: '--hex also reads KEY as hexadecimal',
  },
  {
    id: 'defrag-all',
    commands: ['defrag'],
    applies: ({ operands, flags }) =>
      operands.length === 0 && !flags.has('cluster') && !flags.has('data-dir'),
    text: 'defrag covers all members, not only --endpoints; name a member to limit it',
  },
  {
    id: 'member-learner',
    commands: ['member'],
    applies: ({ operands, flags }) =>
      operands[0] === 'add' && flags.has('peer-urls') && !flags.has('learner') && !flags.has('wait'),
    text: 'member add always adds a learner; --wait promotes it once it has caught up',
  },
];

/** Tells the user about each difference once. A file in the state directory remembers that. */
export async function noteDifferences(command: string, invocation: Invocation): Promise<void> {
  const { stderr, env } = invocation.io;
  for (const { id, commands, applies, text } of differences) {
    const directory =
      commands.includes(command) && applies(invocation) && join(stateDirectory(env, userHome()), 'noted');
    if (directory !== false && !existsSync(join(directory, id))) {
      await write(
        stderr,
        `note: unlike in etcdctl, ${text}. The drop-in does as etcdctl does: see etcdscope ctl ${command} --help\n`,
      );
      await makeDirectory(directory)
        .then(() => writeFile(join(directory, id), ''))
        // Without a writable home, the note is repeated.
        .catch(() => undefined);
    }
  }
}
