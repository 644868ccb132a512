import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { formatNumber } from '../../base/text/quantities.js';

/** The maximum number of events that wait while the reader of the output is slow. More than this end the command. */
const waitingEventsMax = 500_000;

export interface Queued<Message> {
  readonly message: Message;
  /** The number of events that are queued behind it. */
  readonly behind: number;
}

/**
 * Turns the callbacks of a watch into an async sequence that ends with `signal`.
 * @param subscribe starts the watch, and returns the function that cancels it. `pace` resolves once the queue is empty
 */
export async function* queueMessages<Message>(
  subscribe: (listener: (message: Message) => void, pace: () => Promise<void>) => () => void,
  countEvents: (message: Message) => number,
  signal: AbortSignal,
): AsyncGenerator<Queued<Message>> {
  const queue: Message[] = [];
  let waiting = 0;
  let wake = (): void => undefined;
  let drained: PromiseWithResolvers<void> | undefined;
  const listener = (message: Message): void => {
    queue.push(message);
    waiting += countEvents(message);
    wake();
  };
  const cancel = subscribe(listener, async () => {
    if (queue.length > 0) {
      drained ??= Promise.withResolvers();
      await drained.promise;
    }
  });
  const onAbort = (): void => wake();
  signal.addEventListener('abort', onAbort);
  try {
    while (!signal.aborted) {
      const message = queue.shift();
      if (message === undefined) {
        drained?.resolve();
        drained = undefined;
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      } else if (waiting > waitingEventsMax) {
        throw new ExpectedError(
          `${formatNumber(waiting)} events are queued for output: the reader of the output is too slow; ` +
            'write to a file, or follow a smaller prefix',
        );
      } else {
        waiting -= countEvents(message);
        yield { message, behind: waiting };
      }
    }
  } finally {
    signal.removeEventListener('abort', onAbort);
    cancel();
  }
}
