import type { OwnFlagName } from '../../base/command-line/flag-names.js';
import type { ConnectionFlagName } from '../../etcd/connect/flags.js';

export type FlagName = OwnFlagName | ConnectionFlagName | `${'to' | 'dest'}-${ConnectionFlagName | 'prefix'}`;
