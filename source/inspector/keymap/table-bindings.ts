/** The shortcuts that choose and order the rows, in Objects and in the pod tail. */

import type { Binding } from './binding.js';
import { advise } from './refusal.js';

export type TableEvent =
  | { readonly type: 'unwell-toggled' }
  | { readonly type: 'namespace-toggled' }
  | { readonly type: 'column-sorted' }
  | { readonly type: 'sort-reversed' };

interface TableOptions<State> {
  /** The plural of what a row stands for: `pods`. */
  readonly noun: string;
  /** Completes "after the last column, …". */
  readonly unsorted: string;
  readonly isSorted: (state: State) => boolean;
  readonly hasAllNamespaces: (state: State) => boolean;
  readonly explainNoNamespace: (state: State) => string | undefined;
}

export function tableBindings<State>(
  prefix: string,
  { noun, unsorted, isSorted, hasAllNamespaces, explainNoNamespace }: TableOptions<State>,
): readonly Binding<State, TableEvent>[] {
  return [
    {
      keys: ['P'],
      action: `${prefix}.problems`,
      description: `show only unhealthy ${noun}, or all ${noun} again`,
      hint: 'problems',
      run: () => [{ type: 'unwell-toggled' }],
    },
    {
      keys: ['n'],
      action: `${prefix}.namespace`,
      isOnRow: true,
      description: `show only the ${noun} in the namespace of the selected row, or all namespaces again`,
      hint: (state) => (hasAllNamespaces(state) ? 'namespace' : 'all namespaces'),
      disabled: explainNoNamespace,
      run: () => [{ type: 'namespace-toggled' }],
    },
    {
      keys: ['s'],
      action: `${prefix}.sort`,
      description: `sort by the next column; after the last column, ${unsorted}`,
      hint: 'sort',
      run: () => [{ type: 'column-sorted' }],
    },
    {
      keys: ['S'],
      action: `${prefix}.reverse`,
      description: 'reverse the order',
      hint: 'reverse',
      disabled: (state) => (isSorted(state) ? undefined : [advise('s', 'first, to sort by a column')]),
      run: () => [{ type: 'sort-reversed' }],
    },
  ];
}
