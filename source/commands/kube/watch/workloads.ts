import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { type FollowOptions, TailFollower } from '../../../kubernetes/tail/follow.js';
import { TailSelection } from '../../../kubernetes/tail/selection.js';
import { pacePictures, TailPicture } from '../../../kubernetes/tail/tail-picture.js';
import type { CommandIo, Invocation } from '../../shared/command.js';
import type { OpenObjects } from '../open-objects.js';
import { unreadableExitCode } from '../read-objects.js';
import { ChangeSelector, type SelectionRequest } from './change-selector.js';
import { TailChanges } from './changes.js';
import { TailJournal } from './journal.js';
import { type TailPast, TailReplay } from './replay.js';
import { TailScreen } from './screen.js';

interface WorkloadsRequest extends SelectionRequest {
  readonly namespace: string | undefined;
  /** The changes to print before the present. */
  readonly past: TailPast | undefined;
  /** The words for what is followed. */
  readonly subject: string;
  readonly isJson: boolean;
}

interface TailOutput {
  /** Shortest time between two pictures, in milliseconds. */
  readonly intervalMs: number;
  show(picture: TailPicture): Promise<void>;
}

const canRedraw = ({ stdout, env }: CommandIo): boolean => stdout.isTTY === true && env['TERM'] !== 'dumb';

/** A picture is made after each change, and at least this often: ages grow, and pods become overdue. */
const quietMs = 1_000;

/** The first picture follows the read within this time. */
const readingMs = 50;

/** Shows the view by workload until the signal is aborted. A slow reader gets fewer pictures, and nothing queues up. */
export async function showWorkloads(
  objects: OpenObjects,
  { io, flags }: Invocation,
  request: WorkloadsRequest,
): Promise<number> {
  const { source, namespace, selectors, ranges, past, isJson, nameParts } = request;
  const isOnce = flags.has('once');
  const journal = new TailJournal(io, isJson, isOnce && past === undefined);
  // A screen that is redrawn would cover the past.
  const isScreen = canRedraw(io) && !isJson && past === undefined;
  const changes =
    isScreen && !isOnce
      ? new TailChanges(objects, new ChangeSelector(request, flags.has('unhealthy'), true), io)
      : undefined;
  const output: TailOutput = isScreen ? new TailScreen(objects.client, io, request, changes) : journal;
  const targets = ranges.map(({ kind, name }) => ({
    kind: kind.kind,
    name,
    isPart: kind.kind === 'Pod' && nameParts.includes(name ?? ''),
  }));
  const selection = new TailSelection(targets, flags.has('unhealthy'), request.excluded);
  const ended = new AbortController();
  const signal = AbortSignal.any([io.signal, ended.signal]);
  let wake = (): void => undefined;
  const options: FollowOptions = {
    ...{ source, selectors, signal, nowMs: io.now },
    namespaces: namespace === undefined ? [] : [namespace],
    sleep: (delayMs) => (delayMs === 0 ? setImmediate() : sleep(delayMs, undefined, { signal })),
    onChange: () => wake(),
  };
  const replay = past && new TailReplay({ io, past, options, selection, journal });
  let pastRead: Promise<void> | undefined;
  const follower: TailFollower = new TailFollower({
    ...options,
    earlier: await replay?.run(),
    onChanges: (some, receivedMs) => changes?.take(some, receivedMs),
    onRead: (revision) => {
      const gap = follower.historyGaps.at(-1);
      if (pastRead !== undefined && gap !== undefined) {
        changes?.markGap(gap, revision);
      }
      pastRead ??= changes?.readPast(revision, signal).then(() => wake());
    },
  });
  const pause = (delayMs: number): Promise<void> =>
    sleep(delayMs, undefined, { signal }).catch(() => undefined);
  const showPictures = async (): Promise<number> => {
    while (!signal.aborted) {
      const changed = new Promise<void>((resolve) => {
        wake = resolve;
      });
      await changes?.update(signal);
      const picture = new TailPicture(follower, selection, io.now());
      const tookMs = io.now() - picture.nowMs;
      await output.show(picture);
      if (picture.views !== undefined && isOnce) {
        return picture.gaps.length > 0 || replay?.isComplete === false ? unreadableExitCode : 0;
      }
      await pause(picture.views === undefined ? readingMs : pacePictures(output.intervalMs, tookMs));
      await Promise.race([changed, pause(quietMs - output.intervalMs)]);
    }
    return 0;
  };
  const [code] = await Promise.all(
    [showPictures(), follower.run()].map((each) => each.finally(() => ended.abort())),
  );
  await pastRead;
  return code ?? 0;
}
