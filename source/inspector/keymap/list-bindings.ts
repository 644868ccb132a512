import type { Binding, KeyPress } from './binding.js';

const moveNames = ['up', 'down', 'page-up', 'page-down', 'first', 'last'] as const;

type MoveName = (typeof moveNames)[number];

interface Move {
  readonly keys: readonly string[];
  readonly description: string;
  readonly direction: -1 | 1;
  /** In rows. Infinity reaches the end of any list. */
  readonly distance: number | 'page';
}

/** The keys of every list, page and dialog. */
const listMoves: Readonly<Record<MoveName, Move>> = {
  up: { keys: ['up', 'k'], description: 'up', direction: -1, distance: 1 },
  down: { keys: ['down', 'j'], description: 'down', direction: 1, distance: 1 },
  'page-up': { keys: ['pageup', 'ctrl+u'], description: 'a page up', direction: -1, distance: 'page' },
  'page-down': { keys: ['pagedown', 'ctrl+d'], description: 'a page down', direction: 1, distance: 'page' },
  first: {
    keys: ['g', 'home'],
    description: 'to the first row',
    direction: -1,
    distance: Number.POSITIVE_INFINITY,
  },
  last: {
    keys: ['G', 'end'],
    description: 'to the last row',
    direction: 1,
    distance: Number.POSITIVE_INFINITY,
  },
};

/** The page of a list whose reducer does not know its height. */
export const defaultPageSize = 10;

/** Pagers also turn the page with space. Lists that have no other use for it take these keys. */
export const pagerKeys: readonly string[] = [...listMoves['page-down'].keys, 'space'];

const stepOf = ({ direction, distance }: Move, pageSize: (direction: -1 | 1) => number): number =>
  direction * (distance === 'page' ? pageSize(direction) : distance);

/** Returns by how many rows a key moves, negative for up; undefined if it is no list key. */
export function findListStep({ name }: KeyPress, pageSize = defaultPageSize): number | undefined {
  const move = Object.values(listMoves).find(({ keys }) => keys.includes(name));
  return move && stepOf(move, () => pageSize);
}

/** False for letters and control keys, which a text field or a dialog may need for itself. */
export function isNavigationKey({ name }: KeyPress): boolean {
  return ['up', 'down', 'pageup', 'pagedown', 'home', 'end'].includes(name);
}

/** True for a binding that only moves the cursor or goes back. Menus leave it out. */
export const isMovement = ({ keys: [name = ''] }: Pick<Binding<never, never>, 'keys'>): boolean =>
  ['left', 'right', 'escape'].includes(name) || findListStep({ name, text: '' }) !== undefined;

interface ListOptions<State, Event> {
  /** Creates the event that moves the cursor. `by` may be infinite: the reducer stops at the ends. */
  readonly move: (by: number) => Event;
  readonly pageSize?: (state: State, direction: -1 | 1) => number;
  /** The fields of a binding that differ in this list. */
  readonly overrides?: { readonly [Name in MoveName]?: Partial<Binding<State, Event>> };
}

/** Creates the bindings of a list, with the actions `PREFIX.up`, `PREFIX.page-down` and so on. */
export function listBindings<State, Event>(
  prefix: string,
  { move, pageSize = () => defaultPageSize, overrides }: ListOptions<NoInfer<State>, NoInfer<Event>>,
): readonly Binding<State, Event>[] {
  return moveNames.map((name) => ({
    keys: listMoves[name].keys,
    action: `${prefix}.${name}`,
    description: listMoves[name].description,
    run: (state) => [move(stepOf(listMoves[name], (direction) => pageSize(state, direction)))],
    ...overrides?.[name],
  }));
}
