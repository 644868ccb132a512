import type { FlagSpec } from './command.js';

export const otherClusterFlag: FlagSpec = {
  name: 'allow-other-cluster',
  type: 'boolean',
  description: 'accept a backup of another cluster, for example to seed staging from a production backup',
};
