/** `:watch`, `:tail` and `:top`. On the command line, `tail` is an alias of `watch`, and both also take a kind. */

import { toBytes } from '../../../../../base/bytes/byte-string.js';
import { findNearestWord } from '../../../../../base/text/nearest-word.js';
import { parseKeyOrLiteral } from '../../../../../base/text/parse-key-text.js';
import { safeText } from '../../../../../base/text/safe-text.js';
import { parseMoment } from '../../../../../keyspace/history/parse-moment.js';
import type { ObjectKind } from '../../../../../kubernetes/objects/kind.js';
import { topDimensions } from '../../../../watch/top.js';
import { type AppEvent, type AppState, createNotice } from '../../../reduce.js';
import { explainNoRegistry, hasKubernetes } from '../../../registry-root.js';
import { send } from '../../subjects/action.js';
import { ArgumentError, type Arguments, type Flag, refuseTogether } from '../parse-arguments.js';
import {
  checkFilter,
  findKind,
  isNamespaceList,
  joinFilter,
  readNamespaces,
  selectionFlags,
  splitNamespaces,
  toFilterTerms,
} from './selection.js';
import { createTwin, focusPane, prefixFlag, revisionFlag } from './twin.js';

/** Each of these flags stands for a term of Watch's filter, which begins with `word`. */
const termFlags: readonly (Flag & { readonly word: string })[] = [
  { name: 'kind', value: 'KIND[,KIND]', word: 'kind:' },
  { name: 'type', value: 'TYPE[,TYPE]', word: 'type:' },
  { name: 'by', value: 'WRITER[,WRITER]', word: 'by:' },
  { name: 'regex', value: 'PATTERN', word: 're:' },
];

/** The pod tail has nothing for these flags, so they choose Watch. */
const logFlags: readonly Flag[] = [
  ...termFlags,
  revisionFlag,
  prefixFlag,
  { name: 'log' },
  { name: 'prev-kv' },
];

const flags: readonly Flag[] = [
  ...selectionFlags,
  { name: 'exclude', value: 'TEXT[,TEXT]' },
  { name: 'filter', value: 'TERMS' },
  { name: 'since', value: 'TIME' },
  ...logFlags,
];

export const filterWatch = (text: string): readonly AppEvent[] => [
  { to: 'watch', event: { type: 'filter-begun' } },
  { to: 'watch', event: { type: 'filter-typed', text } },
  { to: 'watch', event: { type: 'filter-entered' } },
];

const watchPrefix = (text: string): AppEvent => ({
  to: 'watch',
  event: { type: 'watch-prefix', prefix: toBytes(parseKeyOrLiteral(text)) },
});

function beginInPast({ ui }: AppState, typed: Arguments): readonly AppEvent[] {
  refuseTogether(typed, 'rev', 'since');
  const revision = typed.flags.get('rev');
  const text = revision ?? typed.flags.get('since');
  if (text === undefined) {
    return [];
  }
  if (revision !== undefined && !/^\d+$/u.test(revision)) {
    throw new ArgumentError(`--rev takes a revision, not ${revision}. For a time, use --since.`);
  }
  const parsed = parseMoment(text, ui.nowMs);
  if (parsed.kind === 'refused') {
    throw new ArgumentError(parsed.reason);
  }
  return [{ to: 'time', event: { type: 'moment-wanted', text, use: 'log' } }];
}

/** Returns the names of all namespaces; undefined unless triage has read them all. */
function listNamespaces({ triage: { kubernetes } }: AppState): readonly string[] | undefined {
  const read = kubernetes.kind === 'judged' ? kubernetes.evidence.namespaces : undefined;
  return read === undefined || read.total === 0 || read.items.length < read.total
    ? undefined
    : read.items.map(({ name }) => name);
}

/** The view opens all the same, because the operator may wait for a name that does not exist yet. */
function warnOfUnknown(
  noun: string,
  names: readonly string[],
  known: readonly string[] | undefined,
): readonly AppEvent[] {
  const unknown = names.find((name) => known?.includes(name) === false);
  if (unknown === undefined) {
    return [];
  }
  const near = findNearestWord(unknown, known ?? []);
  const text = `There is no ${noun} ${unknown}.${near === undefined ? '' : ` Did you mean ${near}?`}`;
  return [createNotice('warning', safeText(text))];
}

function showLog(
  state: AppState,
  typed: Arguments,
  prefix: string,
  terms: readonly string[],
): readonly AppEvent[] {
  if (typed.flags.has('unhealthy')) {
    throw new ArgumentError('--unhealthy works only in the pod tail, as in :tail pods --unhealthy.');
  }
  const namespaces = readNamespaces(typed) ?? [];
  const ofFlags = termFlags.flatMap(({ name, word }) =>
    // A term ends at a blank.
    typed.flags.has(name) ? [word + typed.flags.get(name)?.replaceAll(' ', String.raw`\x20`)] : [],
  );
  const ofNamespaces = namespaces.length === 0 ? '' : `ns:${namespaces.join(',')}`;
  const filter = joinFilter([...terms, ofNamespaces, ...ofFlags, typed.flags.get('filter') ?? ''], typed);
  const problem = state.watch.parseTerms?.(filter).problem;
  if (problem !== undefined) {
    throw new ArgumentError(`Invalid filter: ${problem}.`);
  }
  const unknownKinds =
    typed.flags
      .get('kind')
      ?.split(',')
      .filter((word) => findKind(state, word) === undefined) ?? [];
  const isBare = prefix === '' && typed.flags.size === 0 && filter === '';
  return [
    ...(isBare ? [] : [watchPrefix(prefix)]),
    ...(filter === '' ? [] : filterWatch(filter)),
    focusPane('watch'),
    ...warnOfUnknown('namespace', namespaces, listNamespaces(state)),
    ...warnOfUnknown(
      'kind',
      unknownKinds,
      state.objects.catalog?.kinds.map(({ plural }) => plural),
    ),
    ...beginInPast(state, typed),
  ];
}

const needsLog = (typed: Arguments): boolean => logFlags.some(({ name }) => typed.flags.has(name));

function showPods(
  state: AppState,
  typed: Arguments,
  namespaces: readonly string[],
  words: readonly string[],
) {
  const obstacle = explainNoRegistry(state);
  if (obstacle !== undefined) {
    throw new ArgumentError(`${obstacle} To follow keys, type :watch PREFIX.`);
  }
  const filter = checkFilter(joinFilter([...toFilterTerms(words), typed.flags.get('filter') ?? ''], typed));
  return [
    ...send({ type: 'tail-pods', namespaces, filter, onlyUnhealthy: typed.flags.has('unhealthy') }),
    ...warnOfUnknown('namespace', namespaces, listNamespaces(state)),
    ...beginInPast(state, typed),
  ];
}

const tailedKinds = ['Pod', 'Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob'];

/** Follows `pods web`, `deploy/web` or `nodes`. Pods and their workloads are shown in the pod tail. */
function followKind(state: AppState, typed: Arguments, kind: ObjectKind): readonly AppEvent[] {
  const [first = '', ...others] = typed.operands;
  const names = [first.split('/')[1] ?? '', ...others.map((word) => word.replace(/^\w+\//u, ''))].filter(
    Boolean,
  );
  return tailedKinds.includes(kind.kind) && !needsLog(typed)
    ? showPods(state, typed, readNamespaces(typed) ?? [], names)
    : showLog(state, typed, '', [`kind:${kind.plural}`, ...toFilterTerms(names)]);
}

/** As on the command line, a kind is meant unless `--prefix` is given, or a directory has that name. */
function findFollowedKind(
  state: AppState,
  { operands: [first = ''], flags }: Arguments,
): ObjectKind | undefined {
  const [word = ''] = first.split('/');
  const isKey = flags.has('prefix') || first.endsWith('/');
  return isKey || state.keys.tree.directories.get('')?.children.find(word) !== undefined
    ? undefined
    : findKind(state, word);
}

function watchKeys(state: AppState, typed: Arguments): readonly AppEvent[] {
  if (typed.operands.length > 1 && typed.operands.every((word) => word.startsWith('/'))) {
    throw new ArgumentError('Watch follows one prefix, and no range. Put a prefix with blanks in quotes.');
  }
  return showLog(state, typed, typed.text, []);
}

export const watchTwin = createTwin(
  { twins: ['watch', 'kube watch'], operands: '[PREFIX | KIND [NAME...]]', flags, takesText: true },
  (state, typed) => {
    const kind = hasKubernetes(state) ? findFollowedKind(state, typed) : undefined;
    return kind === undefined ? watchKeys(state, typed) : followKind(state, typed, kind);
  },
);

/** A namespace can have the name of a kind, such as `ingress`. */
const mayBeNamespace = (state: AppState, word: string): boolean =>
  listNamespaces(state)?.includes(word) !== false;

export const tailTwin = createTwin(
  { twins: ['watch', 'kube watch'], operands: '[NAMESPACE[,NAMESPACE] | KIND [NAME...] | PREFIX]', flags },
  (state, typed) => {
    const [first, ...words] = typed.operands;
    const chosen = readNamespaces(typed);
    if (first === undefined) {
      return needsLog(typed) ? watchKeys(state, typed) : showPods(state, typed, chosen ?? [], []);
    }
    const kind = findFollowedKind(state, typed);
    const isNamespace =
      isNamespaceList(first) && chosen === undefined && kind?.kind !== 'Pod' && mayBeNamespace(state, first);
    if (kind !== undefined && !isNamespace) {
      return followKind(state, typed, kind);
    }
    if (needsLog(typed) || first.includes('/')) {
      return watchKeys(state, typed);
    }
    return chosen === undefined && !/[!=|:]/u.test(first)
      ? showPods(state, typed, splitNamespaces(first), words)
      : showPods(state, typed, chosen ?? [], typed.operands);
  },
);

const topOrders = ['events', 'bytes'] as const;

export const topTwin = createTwin(
  {
    twins: ['top'],
    operands: '[PREFIX]',
    flags: [
      { name: 'by', value: topDimensions.join('|'), choices: topDimensions },
      { name: 'sort', value: topOrders.join('|'), choices: topOrders },
    ],
    takesText: true,
  },
  (_, { text, flags }) => [
    ...(text === '' ? [] : [watchPrefix(text)]),
    focusPane('watch'),
    {
      to: 'watch',
      event: {
        type: 'top-opened',
        by: topDimensions.find((each) => each === flags.get('by')),
        sortBy: topOrders.find((each) => each === flags.get('sort')),
      },
    },
  ],
);
