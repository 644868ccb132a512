import { connectionFlags as flagTable } from '../../etcd/connect/flags.js';
import type { FlagSpec } from './command.js';

/** The flags of every command that connects. */
export const connectionFlags: readonly FlagSpec[] = [
  ...flagTable,
  {
    name: 'context',
    type: 'string',
    placeholder: 'CONTEXT',
    description: 'connect to this saved context, even if ETCDCTL_* variables are set; see etcdscope context',
  },
];
