import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { removeManagedFields } from '../../kubernetes/codec/managed-fields.js';
import { maskSecrets } from '../../kubernetes/codec/mask.js';
import { messageAt, unmaskedMessageAt } from '../../kubernetes/codec/message.js';
import { type KubeMap, textAt } from '../../kubernetes/codec/tree.js';
import { UnreadableTally } from '../../kubernetes/codec/unreadable-tally.js';
import { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { explainStoredForm } from '../../kubernetes/objects/conversion.js';
import { type DescribedPart, describeObject } from '../../kubernetes/objects/describe-object.js';
import { describeHelmHistory } from '../../kubernetes/objects/helm-history.js';
import type { ObjectRange, ObjectSource } from '../../kubernetes/objects/object-source.js';
import {
  eventSource,
  eventTable,
  isEventAbout,
  readEventTimes,
} from '../../kubernetes/objects/tables/events.js';
import { helmReleases } from '../../kubernetes/objects/tables/helm.js';
import { isOfNetworkPlugin } from '../../kubernetes/objects/tables/network-plugins.js';
import { ageSince } from '../../kubernetes/objects/tables/read-fields.js';
import type { Invocation } from '../shared/command.js';
import { kubectlStyle, tableText } from '../shared/output/table.js';
import { linesText, write } from '../shared/output/write.js';
import { describeMissing, findRanges, listOtherStores, rootOf } from './get.js';
import { parseLabels, parseNamespace } from './get-request.js';
import { withDecryptedObjects } from './open-objects.js';
import { fullName } from './printers.js';
import {
  describeUnchecked,
  type ReadObject,
  type ReadPage,
  readPages,
  unreadableExitCode,
} from './read-objects.js';
import { parseTargets } from './targets.js';

/** `kube describe`: a summary of each object, with its events. */
export async function runDescribe(invocation: Invocation, operands: readonly string[]): Promise<number> {
  const { flags, io } = invocation;
  const targets = parseTargets(operands);
  const namespace = parseNamespace(flags);
  const selectors = [parseLabels(flags) ?? []].flat();
  const unchecked = new UnreadableTally();
  return withDecryptedObjects(
    invocation,
    async ({ source, past, target }) => {
      const missing: ObjectRange[] = [];
      let printed = 0;
      let isComplete = true;
      const ranges = await findRanges(targets, namespace, source, invocation);
      const otherStores = listOtherStores(ranges, target);
      await write(io.stderr, linesText(otherStores));
      for (const range of ranges) {
        const found = await describeAll(
          readPages(source, range, undefined, selectors, unchecked, io.signal),
          source,
          invocation,
          printed === 0 ? '' : '\n\n',
        );
        printed += found.count;
        isComplete &&= found.isComplete;
        if (found.count === 0 && range.name !== undefined) {
          missing.push(range);
        }
      }
      if (missing.length > 0) {
        throw new ExpectedError(missing.map(describeMissing).join('; '));
      }
      if (unchecked.count > 0) {
        await write(io.stderr, `${describeUnchecked(unchecked)}\n`);
        return unreadableExitCode;
      }
      const isEmpty = printed === 0 && past.gaps.isEmpty && otherStores.length === 0;
      await write(io.stderr, isEmpty ? 'No resources found\n' : '');
      return isComplete ? 0 : unreadableExitCode;
    },
    rootOf(targets),
  );
}

interface Description {
  readonly text: string;
  /** False when the object, or an event that may be about it, could not be read. */
  readonly isComplete: boolean;
}

async function describeAll(
  pages: AsyncIterable<ReadPage>,
  source: ObjectSource,
  invocation: Invocation,
  before: string,
): Promise<{ readonly count: number; readonly isComplete: boolean }> {
  const { stdout } = invocation.io;
  let count = 0;
  let isComplete = true;
  for await (const { objects } of pages) {
    for (const read of objects) {
      const description = await describe(read, source, invocation);
      await write(stdout, (count === 0 ? before : '\n\n') + description.text);
      count += 1;
      isComplete &&= description.isComplete;
    }
  }
  return { count, isComplete };
}

async function describe(
  read: ReadObject,
  source: ObjectSource,
  { flags, io }: Invocation,
): Promise<Description> {
  const { kind, object, problem = '' } = read;
  if (object === undefined) {
    return { text: `${safeText(fullName(read))}: ${safeText(problem)}\n`, isComplete: false };
  }
  const showsSecrets = flags.has('show-secrets');
  const shown = showsSecrets ? object : maskSecrets(object);
  const parts = describeObject(kind, removeManagedFields(shown.tree), io.now(), showsSecrets);
  const unchecked = new UnreadableTally();
  const events =
    kind === helmReleases
      ? (await describeHelmHistory(source, read.stored, io.signal)).map(formatPart).join('')
      : await describeEvents(read, source, unchecked, io, showsSecrets);
  const remarks = [read.problem, explainStoredForm(kind, object.tree)].flatMap((text) =>
    text === undefined ? [] : [`\nNote: ${safeText(text)}\n`],
  );
  return {
    text: [...parts.map(formatPart), events, ...remarks].join(''),
    isComplete: unchecked.count === 0 && read.problem === undefined,
  };
}

function formatPart({ title, rows }: DescribedPart): string {
  const indent = title === '' ? '' : '  ';
  const gap = rows.every(([label]) => label === '') ? 0 : 2;
  const cells = rows.map(([label, text]) => [
    label === '' ? indent : `${indent}${safeText(label)}:`,
    safeText(text),
  ]);
  const table = tableText({ columns: [], rows: cells }, { gap, widthMin: 0, trimsLines: false });
  return `${title === '' ? '' : `\n${safeText(title)}:\n`}${table}`;
}

/** Events about the object, newest last. Events of objects without a namespace are in `default`. */
async function describeEvents(
  { kind, stored, object }: ReadObject,
  source: ObjectSource,
  unchecked: UnreadableTally,
  { now, signal }: Invocation['io'],
  showsSecrets: boolean,
): Promise<string> {
  const events = new KindCatalog().findServed('', 'events');
  if (events === undefined || kind.plural === 'events' || isOfNetworkPlugin(kind)) {
    return '';
  }
  const uid = textAt(object?.tree, 'metadata', 'uid');
  const subject = { kind: kind.kind, name: stored.name, uid };
  const { selection } = eventTable;
  const isAbout = { selection, matches: (event: KubeMap) => isEventAbout(event, subject) };
  const range = { kind: events, namespace: stored.namespace || 'default' };
  const found = [];
  for await (const { objects } of readPages(source, range, selection, [isAbout], unchecked, signal)) {
    found.push(...objects.flatMap((each) => (each.object === undefined ? [] : [each.object.tree])));
  }
  const rows = found
    .map((event) => ({ event, times: readEventTimes(event) }))
    .toSorted((one, other) => Date.parse(one.times.last) - Date.parse(other.times.last))
    .map(({ event, times: { first, last, count } }) => {
      const age = ageSince(last, now());
      const since = count > 1 ? ` (${count} times since ${ageSince(first, now())})` : '';
      const message = (showsSecrets ? unmaskedMessageAt(event) : messageAt(event))
        .trim()
        .replace(/\s*\n\s*/gu, ' ');
      return [
        `  ${age}${since}`,
        textAt(event, 'type'),
        textAt(event, 'reason'),
        eventSource(event),
        message,
      ];
    });
  const columns = ['  LAST SEEN', 'TYPE', 'REASON', 'FROM', 'MESSAGE'];
  const text = tableText(
    { columns, rows: rows.map((row) => row.map((cell) => safeText(cell))) },
    kubectlStyle,
  );
  const rest = unchecked.count === 0 ? '' : `  ${safeText(unchecked.describe('event'))}\n`;
  return rows.length === 0 && rest === ''
    ? '\nEvents: none\n'
    : `\nEvents:\n${rows.length === 0 ? '' : text}${rest}`;
}
