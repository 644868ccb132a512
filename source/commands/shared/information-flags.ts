import type { FlagSpec } from './command.js';

export const debugFlag: FlagSpec = {
  name: 'debug',
  type: 'string',
  placeholder: 'FILE',
  description:
    'append requests, durations, errors and stack traces to FILE; values and secrets are never logged',
  environment: 'ETCDSCOPE_DEBUG',
};

/** The flags of every command. */
export const informationFlags: readonly FlagSpec[] = [
  debugFlag,
  { name: 'help', short: 'h', type: 'boolean', description: 'show this help' },
  { name: 'version', type: 'boolean', description: 'show the version' },
];
