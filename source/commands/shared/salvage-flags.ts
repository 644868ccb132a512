import type { FlagSpec } from './command.js';

export const backupsDescription =
  'a snapshot, or a directory of snapshots (also s3://), to which the WAL is applied; backups from snapshot save --dir, cron jobs and timers are found automatically';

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

export const listKeysFlag: FlagSpec = {
  name: 'list-keys',
  type: 'boolean',
  description: 'for damaged data: list in the plan every key whose value is not proven',
};

export const bumpFlag: FlagSpec = {
  name: 'bump-revision',
  type: 'string',
  placeholder: 'N',
  description:
    'raise the revision by N and drop the history, or 0 to keep both (default: 1000000000 if the revision may go back)',
};

export const skipHashFlag: FlagSpec = {
  name: 'skip-hash-check',
  type: 'boolean',
  description: 'accept a snapshot without a SHA-256, such as a database copied from a data directory',
};

export const dropAuthFlag: FlagSpec = {
  name: 'drop-auth',
  type: 'boolean',
  description: "continue although authentication is on in this host's data, and off in the restored data",
};

export const dropV2Flag: FlagSpec = {
  name: 'drop-v2-keys',
  type: 'boolean',
  description: "continue although this host's data has keys of etcd's v2 API, which are not restored",
};
