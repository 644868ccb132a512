import { accessOperations } from './access.js';
import { clusterOperations } from './cluster.js';
import { fileOperations } from './files.js';
import { keyOperations } from './keys.js';
import type { Operation } from './operation.js';
import { recoveryOperations } from './recovery.js';

export const operations: readonly Operation[] = [
  ...keyOperations,
  ...fileOperations,
  ...recoveryOperations,
  ...clusterOperations,
  ...accessOperations,
];
