import type { FlagSpec } from './command.js';

/** The flag of the commands that can also read a file. */
export const fileFlag: FlagSpec = {
  name: 'file',
  type: 'string',
  placeholder: 'FILE',
  description:
    "read this snapshot (a path or s3://BUCKET/KEY) or a stopped member's data directory, instead of a cluster",
};

/** The flag of all commands that read backups. */
export const identityFlag: FlagSpec = {
  name: 'identity',
  type: 'string',
  placeholder: 'FILE',
  description: 'decrypt backups with the age private key in this file',
};
