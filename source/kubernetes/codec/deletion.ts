import { type KubeMap, textAt } from './tree.js';

/** True for an object that was deleted, but stays until its finalizers or its grace period have ended. */
export const isBeingDeleted = (object: KubeMap): boolean =>
  textAt(object, 'metadata', 'deletionTimestamp') !== '';
