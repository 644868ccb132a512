import { adaptBinding } from '../../../keymap/binding.js';
import { memberChangeBindings } from '../../../members/view/changes.js';
import { processBindings } from '../../../members/view/own/bindings.js';
import { domainEvent } from '../../reduce.js';
import type { Selection, SubjectAction } from './action.js';

/** In Overview, these keys repair, show a log and decode a Secret. */
const keysOfMembersPane = ['R', 'L', 'x'];

function limitToMembers(action: SubjectAction): SubjectAction {
  return action.keys.some((key) => keysOfMembersPane.includes(key))
    ? {
        ...action,
        isOffered: (selection) => selection.pane === 'members' && action.isOffered?.(selection) !== false,
      }
    : action;
}

/** The reducer of Members acts on the member under its cursor, so the cursor moves there first. */
export const memberActions: readonly SubjectAction[] = [...processBindings, ...memberChangeBindings]
  .map(
    (binding): SubjectAction =>
      adaptBinding(
        binding,
        ({ app, subject: { member = 0 } }: Selection) => ({
          ...app.members,
          cursor: member,
          gone: undefined,
        }),
        (events, { subject: { member = 0 } }) =>
          [{ type: 'cursor-placed', cursor: member } as const, ...events].map((event) =>
            domainEvent('members', event),
          ),
      ),
  )
  .map(limitToMembers);
