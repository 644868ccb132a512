import { safeText } from '../../base/text/safe-text.js';
import type {
  ObjectChange,
  ObjectRange,
  ObjectSource,
  ObjectWatchMessage,
} from '../../kubernetes/objects/object-source.js';
import type { Invocation } from '../shared/command.js';
import { queueMessages } from '../shared/message-queue.js';
import { write } from '../shared/output/write.js';
import { type GetRequest, type KindReading, planReading } from './get-request.js';
import { createPrinter, type ObjectPrinter } from './printers.js';
import { isSelected, type ReadObject, readObject, readPages } from './read-objects.js';

/** `kube get -w`: the objects, then each one again when it changes, until the operator stops it. */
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
        await write(
          io.stderr,
          'changes were compacted before they could be read: all objects follow again\n',
        );
        break;
      }
      if (message.kind === 'refused') {
        throw message.error;
      }
      if (message.kind === 'interrupted') {
        await write(io.stderr, `interrupted: ${safeText(message.error.message)} Retrying …\n`);
      }
      if (message.kind === 'changes') {
        const changed = message.changes.flatMap((change) => readChange(change, range, reading));
        await write(io.stdout, printer.print(changed));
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
  { stdout, signal }: Invocation['io'],
): Promise<number> {
  let revision = 0;
  for await (const page of readPages(source, range, selection, selectors, signal)) {
    ({ revision } = page);
    await write(stdout, printer.print(page.objects));
  }
  return revision;
}

/** An object that changed and fits, and the last state of one that was deleted or no longer fits. */
function readChange(
  change: ObjectChange,
  { kind }: ObjectRange,
  { selection, selectors }: KindReading,
): readonly ReadObject[] {
  const stored = [change.kind === 'written' ? change.object : undefined, change.previous];
  const fitting = stored
    .flatMap((each) => (each === undefined ? [] : [readObject(kind, each, selection)]))
    .find((each) => isSelected(each, selectors));
  return fitting === undefined ? [] : [fitting];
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
