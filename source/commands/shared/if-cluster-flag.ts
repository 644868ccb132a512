import type { FlagSpec } from './command.js';

export const ifClusterFlag: FlagSpec = {
  name: 'if-cluster',
  type: 'string',
  placeholder: 'ID',
  description: 'refuse unless the cluster has this id (hexadecimal)',
};
