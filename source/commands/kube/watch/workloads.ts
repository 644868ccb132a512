import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import type { ObjectRange, ObjectSource } from '../../../kubernetes/objects/object-source.js';
import type { Selector } from '../../../kubernetes/objects/selectors.js';
import { TailFollower } from '../../../kubernetes/tail/follow.js';
import { pacePictures, TailPicture } from '../../../kubernetes/tail/tail-picture.js';
import type { CommandIo, Invocation } from '../../shared/command.js';
import { unreadableExitCode } from '../read-objects.js';
import { TailJournal } from './journal.js';
import { TailScreen } from './screen.js';

interface WorkloadsRequest {
  readonly source: ObjectSource;
  readonly ranges: readonly ObjectRange[];
  readonly namespace: string | undefined;
  readonly labels: Selector | undefined;
  /** The words for what is followed. */
  readonly subject: string;
  readonly isJson: boolean;
}

interface TailOutput {
  /** Shortest time between two pictures, in milliseconds. */
  readonly intervalMs: number;
  show(picture: TailPicture): Promise<void>;
}

function chooseOutput(io: CommandIo, { isJson, subject }: WorkloadsRequest, isOnce: boolean): TailOutput {
  const isScreen = io.stdout.isTTY === true && io.env['TERM'] !== 'dumb' && !isJson && !isOnce;
  return isScreen ? new TailScreen(io, subject) : new TailJournal(io, isJson, isOnce);
}

/** A picture is made after each change, and at least this often: ages grow, and pods become overdue. */
const quietMs = 1_000;

/** The first picture follows the read within this time. */
const readingMs = 50;

/** Shows the view by workload until the signal is aborted. A slow reader gets fewer pictures, and nothing queues up. */
export async function showWorkloads({ io, flags }: Invocation, request: WorkloadsRequest): Promise<number> {
  const { source, namespace, labels, ranges } = request;
  const isOnce = flags.has('once');
  const output = chooseOutput(io, request, isOnce);
  const targets = ranges.map(({ kind, name }) => ({ kind: kind.kind, name }));
  const ended = new AbortController();
  const signal = AbortSignal.any([io.signal, ended.signal]);
  let wake = (): void => undefined;
  const follower = new TailFollower({
    ...{ source, namespace, labels, signal, nowMs: io.now },
    sleep: (delayMs) => (delayMs === 0 ? setImmediate() : sleep(delayMs, undefined, { signal })),
    onChange: () => wake(),
  });
  const pause = (delayMs: number): Promise<void> =>
    sleep(delayMs, undefined, { signal }).catch(() => undefined);
  const showPictures = async (): Promise<number> => {
    while (!signal.aborted) {
      const changed = new Promise<void>((resolve) => {
        wake = resolve;
      });
      const picture = new TailPicture(follower, targets, io.now());
      const tookMs = io.now() - picture.nowMs;
      await output.show(picture);
      if (picture.views !== undefined && isOnce) {
        return picture.gaps.length > 0 ? unreadableExitCode : 0;
      }
      await pause(picture.views === undefined ? readingMs : pacePictures(output.intervalMs, tookMs));
      await Promise.race([changed, pause(quietMs - output.intervalMs)]);
    }
    return 0;
  };
  const [code] = await Promise.all(
    [showPictures(), follower.run()].map((each) => each.finally(() => ended.abort())),
  );
  return code ?? 0;
}
