/** The arguments of a kind: `:pods -n shop -l app=web` as in kubectl, and `:pods shop app=web` or `:pods /dns` as in k9s. */

import type { AppEvent, AppState } from '../../../reduce.js';
import { findRegistryRoot } from '../../../registry-root.js';
import {
  ArgumentError,
  type Arguments,
  type Flag,
  parseArguments,
  refuseTogether,
  type Syntax,
} from '../parse-arguments.js';
import {
  checkFilter,
  joinFilter,
  readNamespaces,
  selectionFlags,
  splitNamespaces,
  toFilterTerms,
} from './selection.js';
import { revisionFlag, type Twin } from './twin.js';

const flags: readonly Flag[] = [
  ...selectionFlags,
  { name: 'watch', short: 'w' },
  { name: 'at', value: 'TIME' },
  revisionFlag,
];

const ofNamespaces: Syntax = { twins: ['kube get'], operands: '[NAMESPACE[,NAMESPACE]] [FILTER]', flags };
const ofCluster: Syntax = { ...ofNamespaces, operands: '[NAME] [FILTER]' };

/** Shows the objects of a kind, in the namespaces that were chosen last. */
export const showKind = (state: AppState, name: string): readonly AppEvent[] => [
  {
    to: 'objects',
    event: {
      type: 'objects-wanted',
      root: findRegistryRoot(state) ?? '',
      target: { by: 'name', name, argument: '' },
    },
  },
];

/** The first operand is a namespace, or the name of a cluster-wide object. After `-n` or `-A`, all operands filter. */
function readScope(typed: Arguments, isNamespaced: boolean) {
  const namespaces = readNamespaces(typed);
  const [first = '', ...others] = typed.operands;
  if (isNamespaced && namespaces !== undefined) {
    return {
      argument: namespaces.join(','),
      terms: toFilterTerms(typed.operands),
      isEverywhere: namespaces.length === 0,
    };
  }
  if (typed.flags.has('namespace')) {
    throw new ArgumentError('This kind has no namespaces.');
  }
  if (!/^[^!][^=|]*$/u.test(first)) {
    return { argument: '', terms: typed.operands, isEverywhere: false };
  }
  return {
    argument: isNamespaced ? splitNamespaces(first).join(',') : first,
    terms: others,
    isEverywhere: false,
  };
}

export function createKindTwin(name: string, isNamespaced: boolean): Twin {
  const syntax = isNamespaced ? ofNamespaces : ofCluster;
  return {
    syntax,
    run(state, text) {
      // All that follows a slash is a filter, as if it were typed after `/`.
      const [, line = '', slashed = ''] = /^(.*?)(?:(?:^|\s)\/(.*))?$/su.exec(text) ?? [];
      const typed = parseArguments(line, syntax);
      const { argument, terms, isEverywhere } = readScope(typed, isNamespaced);
      refuseTogether(typed, 'at', 'rev');
      const moment = typed.flags.get('at') ?? typed.flags.get('rev');
      const wanted = {
        type: 'objects-wanted',
        root: findRegistryRoot(state) ?? '',
        target: { by: 'name', name, argument, ...(isEverywhere && { namespaces: [] }) },
        rows: {
          filter: checkFilter(joinFilter([...terms, slashed], typed)),
          onlyUnhealthy: typed.flags.has('unhealthy'),
        },
      } as const;
      return [
        { to: 'objects', event: wanted },
        ...(moment === undefined
          ? []
          : [{ to: 'time', event: { type: 'moment-wanted', text: moment, use: 'past' } } as const]),
      ];
    },
  };
}
