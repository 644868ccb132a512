import type { FlagSpec } from './shared/command.js';
import { fileFlag, identityFlag } from './shared/file-flag.js';
import { keyringFlags } from './shared/keyring-flags.js';
import { backupsFlag } from './shared/salvage-flags.js';

/** The inspector's own flags. They have a file of their own because every start parses them. */
export const inspectFlags: readonly FlagSpec[] = [
  {
    name: 'write',
    type: 'boolean',
    description: 'allow changes from the start; otherwise the inspector only reads until you type :write',
  },
  { name: 'read-only', type: 'boolean', description: 'forbid all changes; overrides --write and :write' },
  fileFlag,
  {
    ...backupsFlag,
    description:
      'a snapshot, or a directory of snapshots, to use for viewing the past and for recovering damaged data',
  },
  identityFlag,
  ...keyringFlags,
];
