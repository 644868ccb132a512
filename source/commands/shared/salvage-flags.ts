import type { FlagSpec } from './command.js';

export const backupsDescription =
  'a snapshot, or a directory of snapshots (also s3://), to which the WAL is applied; backups from snapshot save --dir are found automatically';

export const backupsFlag: FlagSpec = {
  name: 'backups',
  type: 'string',
  placeholder: 'PATH',
  description: `for damaged data: ${backupsDescription}`,
};

export const guessesFlag: FlagSpec = {
  name: 'include-guessed',
  type: 'boolean',
  description:
    'for damaged data: include keys that are found only in unreachable pages; they may have been deleted long ago',
};
