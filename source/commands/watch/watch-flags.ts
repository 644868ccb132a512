import { fromBytes } from '../../base/bytes/byte-string.js';
import { chooseFolds, showAll, type WatchFilter } from '../../keyspace/watch/filter.js';
import { parseTerms } from '../../keyspace/watch/filter-terms.js';
import { type FlagSpec, type FlagValues, UsageError } from '../shared/command.js';

/** The flags that each stand for one word of a filter, and how that word begins. */
const words: readonly (readonly [flag: FlagSpec, word: string])[] = [
  [
    {
      name: 'kind',
      type: 'string',
      placeholder: 'KIND[,KIND]',
      description: 'only these kinds, named as in kubectl: pods, deploy, widgets.acme.io',
    },
    'kind:',
  ],
  [
    {
      name: 'namespace',
      short: 'n',
      type: 'string',
      placeholder: 'NAME[,NAME]',
      description: 'only objects of these namespaces',
    },
    'ns:',
  ],
  [
    {
      name: 'type',
      type: 'string',
      placeholder: 'TYPE[,TYPE]',
      description: 'only these types: put, create, update, delete',
    },
    'type:',
  ],
  [
    {
      name: 'by',
      type: 'string',
      placeholder: 'WRITER[,WRITER]',
      description:
        'only changes by these writers, from managedFields; "nobody" selects changes without a writer',
    },
    'by:',
  ],
  [
    {
      name: 'regex',
      type: 'string',
      placeholder: 'PATTERN',
      description: 'only keys that match this regular expression in Go syntax',
    },
    're:',
  ],
];

export const filterFlags: readonly FlagSpec[] = [
  ...words.map(([flag]) => flag),
  {
    name: 'filter',
    type: 'string',
    placeholder: 'TERMS',
    description:
      'filter as / does in the inspector: "cart|web !canary -l app=web kind:pods -ns:test by:kubelet re:^/registry"',
  },
  {
    name: 'fold',
    type: 'boolean',
    description: 'count leases, events and other routine changes instead of printing them',
  },
];

/** @throws UsageError */
export function parseFilterFlags(flags: FlagValues, prefix: Uint8Array): WatchFilter {
  const typed = flags.get('filter');
  const flagTerms = words.flatMap(([{ name }, word]) => {
    const value = flags.get(name);
    return typeof value === 'string' ? [`${word}${value}`] : [];
  });
  const parsed = parseTerms(typeof typed === 'string' ? typed : '', flagTerms);
  if (parsed.terms === undefined) {
    throw new UsageError(`invalid filter: ${parsed.problem}`);
  }
  const folds = flags.has('fold') ? chooseFolds(fromBytes(prefix)) : showAll.folds;
  return { ...showAll, terms: parsed.terms, folds };
}
