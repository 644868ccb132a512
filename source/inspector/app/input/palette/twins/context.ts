import { ArgumentError } from '../parse-arguments.js';
import { createTwin } from './twin.js';

/** The actions of `context` that edit or print the saved contexts. */
const otherActions = ['show', 'save', 'remove'];

export const contextTwin = createTwin(
  { twins: ['context'], operands: '[list | [use] NAME | URL]', flags: [] },
  ({ contexts }, { operands: [action = '', ...rest], text }) => {
    const isAction = !contexts.names.includes(text);
    if (isAction && otherActions.includes(action)) {
      throw new ArgumentError(
        `The inspector only switches clusters. Run context ${action} on the command line.`,
      );
    }
    const name = isAction && ['use', 'list'].includes(action) ? rest.join(' ') : text;
    return [{ to: 'contexts', event: { type: 'clusters-wanted', name } }];
  },
);
