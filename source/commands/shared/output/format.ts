import type { FlagSpec, FlagValues } from '../command.js';

export const formatFlag: FlagSpec = {
  name: 'write-out',
  short: 'w',
  type: 'string',
  choices: ['table', 'json', 'simple'],
  description:
    'output format: table, json (stable field names, 64-bit ids as text) or simple; -o and --json also work',
};

/** The formats that etcdctl's printers make. Only the commands that etcdctl has, too, accept them. */
export const etcdctlFormats: readonly string[] = ['fields', 'protobuf'];

/** The flag of the commands that print only what etcdctl prints. */
export const etcdctlFormatFlag: FlagSpec = {
  ...formatFlag,
  choices: ['simple', 'table', 'json', ...etcdctlFormats],
  description: 'output format, as in etcdctl',
};

export const hasEtcdctlFormat = (flags: FlagValues): boolean =>
  etcdctlFormats.some((format) => format === flags.get(formatFlag.name));
