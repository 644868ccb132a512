import { safeText } from '../../base/text/safe-text.js';
import {
  type FieldSelection,
  mergeSelections,
  selectFields,
} from '../../kubernetes/codec/field-selection.js';
import { textAt } from '../../kubernetes/codec/tree.js';
import type { JsonPath } from '../../kubernetes/objects/json-path.js';
import type { ObjectKind } from '../../kubernetes/objects/kind.js';
import {
  parseFieldSelector,
  parseLabelSelector,
  type Selector,
  SelectorError,
} from '../../kubernetes/objects/selectors.js';
import { selectUnhealthy } from '../../kubernetes/objects/unhealthy.js';
import { type FlagValues, type Invocation, parseTextFlag, UsageError } from '../shared/command.js';
import { showsManagedFields } from '../shared/output/stored-value.js';
import { checkSyntax, parseOutputForm, parsePath } from './output-form.js';
import type { ObjectPrinter, PrintOptions } from './printers.js';
import { parseTargets, type Targets } from './targets.js';

/** Rows that are aligned together in a pipe or a file, where nobody waits for the first row. */
const alignedRowsMax = 10_000;

/** The options of `kube get`, as far as they can be checked without the cluster. */
export interface GetRequest {
  readonly targets: Targets;
  /** undefined for all. */
  readonly namespace: string | undefined;
  readonly labels: Selector | undefined;
  readonly fields: string | undefined;
  readonly eventTypes: Selector | undefined;
  readonly sortBy: SortKey | undefined;
  readonly isOnlyUnhealthy: boolean;
  readonly print: PrintOptions;
}

interface SortKey {
  readonly find: JsonPath;
  readonly selection: FieldSelection | undefined;
}

/** @throws UsageError */
export function parseGetRequest(
  { flags, repeated, io }: Invocation,
  operands: readonly string[],
): GetRequest {
  const namespace = parseNamespace(flags);
  const sortBy = parseTextFlag(flags, 'sort-by');
  return {
    targets: parseTargets(operands),
    namespace,
    labels: parseLabels(flags),
    fields: parseTextFlag(flags, 'field-selector'),
    eventTypes: parseEventTypes(repeated?.get('types')),
    sortBy: sortBy === undefined ? undefined : parseSortKey(sortBy),
    isOnlyUnhealthy: flags.has('unhealthy'),
    print: {
      output: parseOutputForm(parseTextFlag(flags, 'output')),
      withNamespace: namespace === undefined,
      withLabels: flags.has('show-labels'),
      labelColumns: repeated?.get('label-columns')?.flatMap((names) => names.split(',')) ?? [],
      withKind: flags.has('show-kind'),
      withTitles: !flags.has('no-headers'),
      showsSecrets: flags.has('show-secrets'),
      showsManagedFields: showsManagedFields(flags),
      alignedRowsMax: io.stdout.isTTY === true || flags.has('watch') ? 0 : alignedRowsMax,
      nowMs: io.now,
    },
  };
}

/** Returns undefined for all namespaces. As in kubectl, `-A` wins over `-n`. */
export const parseNamespace = (flags: FlagValues): string | undefined =>
  flags.has('all-namespaces') ? undefined : (parseTextFlag(flags, 'namespace') ?? 'default');

/** @throws UsageError */
export function parseLabels(flags: FlagValues): Selector | undefined {
  const labels = parseTextFlag(flags, 'selector');
  return labels === undefined ? undefined : checkSyntax(SelectorError, () => parseLabelSelector(labels));
}

/** @throws UsageError */
export const parseFields = (text: string, kind: ObjectKind): Selector =>
  checkSyntax(SelectorError, () => parseFieldSelector(text, kind));

/** As in `kubectl events`, the case does not matter. @throws UsageError */
function parseEventTypes(values: readonly string[] | undefined): Selector | undefined {
  const types = values?.flatMap((value) => value.toLowerCase().split(','));
  if (types?.some((type) => type !== 'normal' && type !== 'warning')) {
    throw new UsageError('--types takes Normal, Warning or both');
  }
  return (
    types && {
      selection: selectFields(['type']),
      matches: (event) => types.includes(textAt(event, 'type').toLowerCase()),
    }
  );
}

function parseSortKey(text: string): SortKey {
  const path = /^\{?\.?([\w.]+)\}?$/u.exec(text)?.[1];
  return { find: parsePath(text), selection: path === undefined ? undefined : selectFields([path]) };
}

/** The way to read the objects of one kind: the fields to decode, and the objects to leave out. */
export interface KindReading {
  readonly selection: FieldSelection | undefined;
  readonly selectors: readonly Selector[];
}

/** @throws UsageError for a field that objects of the kind are not selected by */
export function planReading(request: GetRequest, kind: ObjectKind, printer: ObjectPrinter): KindReading {
  const { labels, fields, eventTypes, sortBy, isOnlyUnhealthy, print } = request;
  if (eventTypes !== undefined && kind.kind !== 'Event') {
    throw new UsageError(`--types selects events, not ${safeText(kind.plural)}`);
  }
  const selectors: readonly Selector[] = [
    ...(labels === undefined ? [] : [labels]),
    ...(fields === undefined ? [] : [parseFields(fields, kind)]),
    ...(eventTypes === undefined ? [] : [eventTypes]),
    ...(isOnlyUnhealthy ? [selectUnhealthy(kind, print.nowMs)] : []),
  ];
  const selections = [
    ...selectors.map(({ selection }) => selection),
    ...(print.withLabels || print.labelColumns.length > 0 ? [selectFields(['metadata.labels'])] : []),
    ...(sortBy === undefined ? [] : [sortBy.selection]),
  ];
  return { selection: selections.reduce(mergeSelections, printer.selectionOf(kind)), selectors };
}
