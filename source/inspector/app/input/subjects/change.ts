import { createUndeleteIntent } from '../../../components/undelete-intent.js';
import { advise } from '../../../keymap/refusal.js';
import { type SubjectAction, send } from './action.js';

export const changeActions: readonly SubjectAction[] = [
  {
    keys: ['u'],
    action: 'watch.undelete',
    changes: 'cluster',
    target: 'deleted',
    description: 'undelete the key, or all keys that were deleted with it',
    hint: 'undelete',
    disabled: ({ subject: { change } }) => {
      if (change?.type !== 'deleted') {
        return ['Select a deletion first.', advise('F', 'twice to list only deletions')];
      }
      return (
        change.isBeforeBreak && [
          "etcd's history broke after this deletion.",
          advise('h', "for the key's present history"),
        ]
      );
    },
    run: ({ subject: { change } }) => (change === undefined ? [] : send(createUndeleteIntent(change))),
  },
];
