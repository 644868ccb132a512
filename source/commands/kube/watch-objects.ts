import { safeText } from '../../base/text/safe-text.js';
import { UnreadableTally } from '../../kubernetes/codec/unreadable-tally.js';
import type {
  ObjectChange,
  ObjectRange,
  ObjectSource,
  ObjectWatchMessage,
} from '../../kubernetes/objects/object-source.js';
import type { Invocation } from '../shared/command.js';
import { queueMessages } from '../shared/message-queue.js';
import { writeHint } from '../shared/output/hint.js';
import { write } from '../shared/output/write.js';
import { type GetRequest, type KindReading, planReading } from './get-request.js';
import { createPrinter, type ObjectPrinter } from './printers.js';
import {
  describeUnchecked,
  dropExceptions,
  isSelected,
  type ReadObject,
  readObject,
  readPages,
} from './read-objects.js';

/** `kube get -w`: the objects, then each object again when it changes, until the operator stops it. */
export async function watchObjects(
  { io }: Invocation,
  request: GetRequest,
  source: ObjectSource,
  range: ObjectRange,
): Promise<number> {
  const printer = createPrinter(request.print, 'stream', false);
  const reading = planReading(request, range.kind, printer);
  while (!io.signal.aborted) {
    const revision = await printAll(source, range, reading, printer, io);
    for await (const { message } of receiveMessages(source, range, revision, io.signal)) {
      if (message.kind === 'lost') {
        await writeHint(io, 'changes were compacted before they could be read: all objects follow again\n');
        break;
      }
      if (message.kind === 'refused') {
        throw message.error;
      }
      if (message.kind === 'interrupted') {
        await writeHint(io, `interrupted: ${safeText(message.error.message)} Retrying …\n`);
      }
      if (message.kind === 'changes') {
        const unchecked = new UnreadableTally();
        const changed = message.changes.flatMap((change) =>
          readChange(change, range, reading, request.isOnlyUnhealthy, unchecked),
        );
        await write(
          io.stdout,
          printer.print(await dropExceptions(source, changed, reading.selectors, io.signal)),
        );
        await writeHint(io, uncheckedText(unchecked));
      }
    }
  }
  return 0;
}

async function printAll(
  source: ObjectSource,
  range: ObjectRange,
  { selection, selectors }: KindReading,
  printer: ObjectPrinter,
  { stdout, stderr, signal }: Invocation['io'],
): Promise<number> {
  let revision = 0;
  const unchecked = new UnreadableTally();
  for await (const page of readPages(source, range, selection, selectors, unchecked, signal)) {
    ({ revision } = page);
    await write(stdout, printer.print(page.objects));
  }
  await write(stderr, uncheckedText(unchecked));
  return revision;
}

const uncheckedText = (unchecked: UnreadableTally): string =>
  unchecked.count === 0 ? '' : `${describeUnchecked(unchecked)}\n`;

/**
 * An object that changed and matches, or the last state of an object that was deleted or no longer matches.
 * @param showsLeaving true for the new state of an object that no longer matches: a pod that has recovered
 */
function readChange(
  change: ObjectChange,
  { kind }: ObjectRange,
  { selection, selectors }: KindReading,
  showsLeaving: boolean,
  unchecked: UnreadableTally,
): readonly ReadObject[] {
  const stored = [change.kind === 'written' ? change.object : undefined, change.previous];
  const states = stored.flatMap((each) => (each === undefined ? [] : [readObject(kind, each, selection)]));
  // Both values are of one object, which counts once.
  const fitting = states.find((each, at) =>
    isSelected(each, selectors, at === 0 ? unchecked : new UnreadableTally()),
  );
  return fitting === undefined ? [] : showsLeaving ? states.slice(0, 1) : [fitting];
}

const receiveMessages = (source: ObjectSource, range: ObjectRange, revision: number, signal: AbortSignal) =>
  queueMessages<ObjectWatchMessage>(
    (listener) => {
      const ending = new AbortController();
      source.watch(range, revision, listener, ending.signal);
      return () => ending.abort();
    },
    (message) => (message.kind === 'changes' ? message.changes.length : 0),
    signal,
  );
