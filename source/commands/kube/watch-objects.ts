import { sleep } from '../../base/sleep.js';
import { safeText } from '../../base/text/safe-text.js';
import { UnreadableTally } from '../../kubernetes/codec/unreadable-tally.js';
import { placeOf } from '../../kubernetes/objects/etcd-objects.js';
import { describeHistoryGap } from '../../kubernetes/objects/history-gap.js';
import { Informer } from '../../kubernetes/objects/informer.js';
import type { ObjectChange, ObjectRange, ObjectSource } from '../../kubernetes/objects/object-source.js';
import type { Invocation } from '../shared/command.js';
import { queueMessages } from '../shared/message-queue.js';
import { writeHint } from '../shared/output/hint.js';
import { write } from '../shared/output/write.js';
import { type GetRequest, type KindReading, planReading } from './get-request.js';
import { createPrinter, writePrinted } from './printers.js';
import {
  describeUnchecked,
  dropExceptions,
  isSelected,
  type ReadObject,
  readObject,
  readPages,
} from './read-objects.js';

/** Lists, changes and notices wait in one queue, so that a slow reader gets them in order. */
interface Output {
  readonly changes?: number;
  print(): Promise<void>;
}

/** `kube get -w`: the objects, then each object again when it changes, until the operator stops it. */
export async function watchObjects(
  { io }: Invocation,
  request: GetRequest,
  source: ObjectSource,
  range: ObjectRange,
): Promise<number> {
  const printer = createPrinter(request.print, 'stream', false);
  const reading = planReading(request, range.kind, printer);
  const printAll = async (signal: AbortSignal): Promise<number> => {
    const { selection, selectors } = reading;
    let revision = 0;
    const unchecked = new UnreadableTally();
    for await (const page of readPages(source, range, selection, selectors, unchecked, signal)) {
      ({ revision } = page);
      await writePrinted(io.stdout, printer, printer.print(page.objects));
    }
    await write(io.stderr, uncheckedText(unchecked));
    return revision;
  };
  const printChanges = async (changes: readonly ObjectChange[]): Promise<void> => {
    const unchecked = new UnreadableTally();
    const changed = changes.flatMap((change) =>
      readChange(change, range, reading, request.isOnlyUnhealthy, unchecked),
    );
    await writePrinted(
      io.stdout,
      printer,
      printer.print(await dropExceptions(source, changed, reading.selectors, io.signal)),
    );
    await write(io.stderr, changes.map((change) => describeBareDeletion(change, source, range)).join(''));
    await writeHint(io, uncheckedText(unchecked));
  };
  const follow = (enqueue: (output: Output) => void): (() => void) => {
    const ending = new AbortController();
    const hint = (text: string): void => enqueue({ print: () => writeHint(io, `${text}\n`) });
    new Informer({
      sleep,
      ...{ source, ranges: [range], nowMs: io.now, signal: AbortSignal.any([io.signal, ending.signal]) },
      list: (signal) =>
        new Promise((resolve, reject) => enqueue({ print: () => printAll(signal).then(resolve, reject) })),
      onUpdate: (update) =>
        update.kind === 'changes' &&
        enqueue({ changes: update.changes.length, print: () => printChanges(update.changes) }),
      onGap: (gap) => hint(`${describeHistoryGap(gap)}; all objects follow again`),
      onState: (state) =>
        state.kind === 'cut' && hint(`interrupted: ${safeText(state.error.message)} Retrying …`),
    })
      .run()
      .catch((error: unknown) => enqueue({ print: () => Promise.reject(error) }));
    return () => ending.abort();
  };
  for await (const { message } of queueMessages<Output>(follow, ({ changes = 0 }) => changes, io.signal)) {
    await message.print();
  }
  return 0;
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

/** A deletion has no row if its previous value is compacted. Empty for any other change. */
function describeBareDeletion(change: ObjectChange, { root }: ObjectSource, { kind }: ObjectRange): string {
  if (change.kind !== 'deleted' || change.previous !== undefined) {
    return '';
  }
  const { namespace, name } = placeOf(change.key, root, kind);
  const object = safeText(`${kind.singular} ${namespace === '' ? '' : `${namespace}/`}${name}`);
  return `${object} was deleted; etcd no longer has its last state\n`;
}
