/** The commands that search, measure or export keys. */

import { parseKeyOrLiteral } from '../../../../../base/text/parse-key-text.js';
import type { KeysEvent } from '../../../../keys/reduce.js';
import type { AppEvent, AppState } from '../../../reduce.js';
import { send } from '../../subjects/action.js';
import { ArgumentError } from '../parse-arguments.js';
import { answerDialog, createTwin, focusPane, prefixFlag } from './twin.js';

function searchKeys(...events: readonly KeysEvent[]): readonly AppEvent[] {
  const all: readonly KeysEvent[] = [{ type: 'search-begun' }, ...events, { type: 'search-entered' }];
  return [focusPane('keys'), ...all.map((event) => ({ to: 'keys', event }) as const)];
}

/** The cursor's directory narrows a search only while the user can see it. */
const isTreeHidden = ({ ui, keys }: AppState): boolean => ui.focus !== 'keys' || keys.search !== undefined;

const searchEverywhere: KeysEvent = { type: 'search-widened', isEverywhere: true };

export const searchValues = (state: AppState, text: string): readonly AppEvent[] =>
  searchKeys(
    { type: 'search-switched' },
    { type: 'search-typed', text },
    { type: 'search-widened', isEverywhere: isTreeHidden(state) },
  );

export const searchTwin = createTwin(
  {
    twins: ['search'],
    operands: 'TEXT [PREFIX]',
    flags: [{ name: 'exact' }, { name: 'value', value: 'TEXT' }],
    takesText: true,
  },
  (_, { operands, text, flags }) => {
    const [pattern = '', second = ''] = operands;
    const hasPrefix = operands.length === 2 && second.startsWith('/');
    const names = hasPrefix ? pattern : text;
    const widened = hasPrefix ? { ...searchEverywhere, prefix: parseKeyOrLiteral(second) } : searchEverywhere;
    const value = flags.get('value');
    if (value === undefined && names === '') {
      throw new ArgumentError('Type the text to search for.');
    }
    if (value === undefined) {
      return searchKeys({ type: 'search-typed', text: names }, widened);
    }
    if (names !== '') {
      throw new ArgumentError(
        'The inspector searches either names or values. For a prefix, type :search "" PREFIX --value TEXT.',
      );
    }
    return searchKeys({ type: 'search-switched' }, { type: 'search-typed', text: value }, widened);
  },
);

export const damagedTwin = createTwin(
  { twins: ['damaged'], operands: '[PREFIX]', flags: [], takesText: true },
  (state, { text }) =>
    searchKeys({
      type: 'search-widened',
      isEverywhere: isTreeHidden(state),
      findsDamage: true,
      ...(text !== '' && { prefix: parseKeyOrLiteral(text) }),
    }),
);

export const showUsage = (argument: string): readonly AppEvent[] => [
  focusPane('keys'),
  { to: 'keys', event: { type: 'usage-wanted', argument } },
];

const usageGroups = ['prefix', 'kind', 'namespace', 'key'];

export const usageTwin = createTwin(
  {
    twins: ['du'],
    operands: '[key|kind|namespace|PREFIX]',
    flags: [{ name: 'by', value: usageGroups.join('|'), choices: usageGroups }],
    takesText: true,
  },
  (_, { text, flags }) => {
    const by = flags.get('by') ?? 'prefix';
    if (by !== 'prefix' && text !== '') {
      throw new ArgumentError(`The inspector takes either a prefix or --by ${by}.`);
    }
    return showUsage(by === 'prefix' ? text : by);
  },
);

/** With a file alone, it saves the log of Watch. With a prefix before the file, it exports keys. */
export const exportTwin = createTwin(
  { twins: ['export'], operands: '[PREFIX] FILE', flags: [prefixFlag], takesText: true },
  ({ ui }, { operands, text, flags }) => {
    const [prefix = '', file = ''] = operands;
    const hasPrefix = flags.has('prefix') || (operands.length > 1 && /^$|^\/|\/$/u.test(prefix));
    if (text === '' || (hasPrefix && operands.length !== 2)) {
      throw new ArgumentError('Type a file, or a prefix and a file. Put a name with blanks in quotes.');
    }
    if (!hasPrefix) {
      return [{ to: ui.focus === 'tail' ? 'tail' : 'watch', event: { type: 'export-asked', file: text } }];
    }
    const key = parseKeyOrLiteral(prefix);
    return [
      ...send({ type: 'change-keys', action: 'export', key, isPrefix: true, revision: ui.moment?.revision }),
      ...answerDialog(file),
    ];
  },
);
