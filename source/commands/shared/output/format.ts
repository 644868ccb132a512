import type { FlagSpec } from '../command.js';

export const formatFlag: FlagSpec = {
  name: 'write-out',
  short: 'w',
  type: 'string',
  choices: ['table', 'json', 'simple'],
  description: 'output format: table, json (stable field names, 64-bit ids as text) or simple',
};
