import { type SubjectAction, send } from './action.js';

export const changeActions: readonly SubjectAction[] = [
  {
    keys: ['u'],
    action: 'watch.undelete',
    changes: 'cluster',
    description: 'undelete the key, or all keys that were deleted with it',
    hint: 'undelete',
    disabled: ({ subject }) =>
      subject.change?.type === 'deleted'
        ? undefined
        : 'Select a deletion first. Press F twice to list only deletions.',
    run: ({ subject: { change } }) =>
      change === undefined
        ? []
        : send({
            type: 'undelete-wanted',
            key: change.key,
            isDirectory: false,
            deletedAt: change.revision,
            value: change.before,
            revision: undefined,
          }),
  },
];
