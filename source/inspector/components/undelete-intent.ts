import type { LoggedChange } from '../../keyspace/watch/log-entry.js';
import type { Intent } from '../state/intent.js';

/** Offers to bring back the key of a deletion, or the keys that were deleted with it. */
export const createUndeleteIntent = ({ key, revision, before }: LoggedChange): Intent => ({
  type: 'undelete-wanted',
  key,
  isDirectory: false,
  deletedAt: revision,
  value: before,
  revision: undefined,
});
