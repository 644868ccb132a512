import { WatchResponse } from '../../../../proto/generated/etcdserverpb.js';
import { Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import type { StartRevision, WatchMessage, WatchSubscription } from '../../../etcd/client/api.js';
import { describeDiscontinuity } from '../../../etcd/client/continuity/discontinuity.js';
import { startAt } from '../../../etcd/client/watch-start.js';
import { showLine, splitLine } from '../../../etcd/txn-text/split-line.js';
import { argumentByteString } from '../../shared/argument-bytes.js';
import { prefixRange } from '../../shared/key-range.js';
import { describeError, isLoginFailure } from '../cluster/describe-error.js';
import { type ParsedArguments, parseArguments } from '../command-line/parse.js';
import type { Context } from '../context.js';
import { badArguments, ExitError, exitCodes, generalError } from '../exit-error.js';
import { enumName, quote } from '../go/format.js';
import { readLines } from '../input.js';
import { runChild } from '../run-child.js';

interface WatchRequest {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly startRevision: StartRevision;
  readonly prevKv: boolean;
  readonly printsProgress: boolean;
  /** Runs for each event; may be empty. */
  readonly command: readonly string[];
}

export async function watch(context: Context): Promise<void> {
  const { ETCDCTL_WATCH_KEY: key, ETCDCTL_WATCH_RANGE_END: end } = context.io.env;
  if (!key && end) {
    throw badArguments(`ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=${quote(end)}`);
  }
  const preset = [key, end].flatMap((each) => each || []).map(argumentByteString);
  if (context.flags.bool('interactive')) {
    return watchInteractively(context, preset);
  }
  const request = parseRequest({ ...context, operands: context.operands.map(argumentByteString) }, preset);
  await (await startWatch(request, context)).cancelled;
  throw new ExitError(exitCodes.interrupted, 'watch is canceled by the server');
}

/** @param preset key and end of the range from the variables. They and the operands have a character for each byte. */
function parseRequest({ operands, dashAt, flags }: ParsedArguments, preset: readonly string[]): WatchRequest {
  const typed = operands.slice(0, dashAt);
  if (dashAt === operands.length) {
    throw badArguments('bad number of arguments (found separator --, but no commands)');
  }
  if (preset.length > 0 && typed.length > 0) {
    throw badArguments('bad number of arguments (found conflicting environment key)');
  }
  const [key, end, extra] = [...preset, ...typed].map(toBytes);
  if (key === undefined) {
    throw badArguments('bad number of arguments');
  }
  const rangeEnd = extra === undefined ? end : undefined;
  if (rangeEnd !== undefined && flags.bool('prefix')) {
    throw badArguments('`range_end` and `--prefix` are mutually exclusive');
  }
  return {
    ...(flags.bool('prefix') ? prefixRange(key) : { key, rangeEnd: rangeEnd ?? new Uint8Array() }),
    startRevision: startAt(flags.int('rev')),
    prevKv: flags.bool('prev-kv'),
    printsProgress: flags.bool('progress-notify'),
    command: operands.slice(typed.length).map(showLine),
  };
}

/** Far more than a key, a range, flags and a command to run. */
const argumentsMax = 100_000;

function splitWatchLine(bytes: Buffer): readonly string[] {
  const args = [...splitLine(fromBytes(bytes)).take(argumentsMax + 1)];
  if (args.length > argumentsMax) {
    throw badArguments(`a line has more than ${argumentsMax} arguments`);
  }
  return args;
}

async function watchInteractively(context: Context, preset: readonly string[]): Promise<never> {
  await context.connect();
  const failure = Promise.withResolvers<never>();
  const watches: RunningWatch[] = [];
  async function readCommands(): Promise<never> {
    for await (const bytes of readLines(context.io)) {
      const text = bytes.toString().slice(0, -1);
      const [name, ...argv] = splitWatchLine(bytes);
      if (name === 'progress') {
        await Promise.race([Promise.all(watches.map(({ created }) => created)), failure.promise]);
        watches.at(-1)?.subscription.requestProgress?.();
      } else if (name === undefined) {
        await context.warn(`Invalid command: ${text} (watch and progress supported)`);
      } else if (name !== 'watch' || argv.length + preset.length === 0) {
        await context.warn(
          `Invalid command ${text} (${name === 'watch' ? 'command type or key is not provided' : 'only support watch'})`,
        );
      } else {
        const request = parseRequest(parseArguments(argv, context.flags.specs), preset);
        const running = await startWatch({ ...request, printsProgress: true }, context);
        running.cancelled.catch(failure.reject);
        watches.push(running);
      }
    }
    throw new ExitError(exitCodes.invalidInput, 'error reading watch request line: EOF');
  }
  return Promise.race([readCommands(), failure.promise]);
}

interface RunningWatch {
  readonly subscription: WatchSubscription;
  /** Resolves when the server has created or refused the watch. */
  readonly created: Promise<void>;
  /** Resolves when the server has ended the watch, and all is printed. Rejects when the program must end. */
  readonly cancelled: Promise<void>;
}

async function startWatch(request: WatchRequest, context: Context): Promise<RunningWatch> {
  const { client } = await context.connect();
  const { signal } = context.io;
  const [created, cancelled] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  signal.throwIfAborted();
  signal.addEventListener('abort', () => cancelled.reject(signal.reason));
  let printing = Promise.resolve();
  const enqueue = (work: () => Promise<void>): void => {
    printing = printing.then(work);
    printing.catch(cancelled.reject);
  };
  const cancel = (reason: string, response: WatchResponse): void => {
    subscription.cancel();
    created.resolve();
    enqueue(async () => {
      await context.warn(`watch was canceled (${reason})`);
      await context.print(context.printer.watch(response));
      cancelled.resolve();
    });
  };
  const onResponse = (response: WatchResponse): void => {
    if (response.canceled) {
      cancel('etcdserver: mvcc: required revision has been compacted', response);
    } else if (response.events.length > 0 || request.printsProgress) {
      enqueue(() => printResponse(response, request, context));
    }
  };
  const onMessage = (message: WatchMessage): void => {
    if (message.kind === 'created') {
      created.resolve();
    } else if (message.kind === 'reset') {
      enqueue(() => context.warn(`Warning: ${describeDiscontinuity(message.discontinuity)}`));
    } else if (message.kind === 'interrupted' && message.error.kind !== 'no-leader') {
      enqueue(() => context.warn(`Warning: ${message.error.message}`));
    } else if ('error' in message && isLoginFailure(message.error)) {
      cancelled.reject(message.error);
    } else if ('error' in message) {
      cancel(describeError(message.error), WatchResponse.create({ canceled: true }));
    }
  };
  const subscription = client.watch({ ...request, onResponse }, onMessage);
  return { subscription, created: created.promise, cancelled: cancelled.promise };
}

async function printResponse(
  response: WatchResponse,
  { command }: WatchRequest,
  context: Context,
): Promise<void> {
  const revision = String(response.header?.revision ?? 0);
  if (response.events.length === 0) {
    await context.say(`progress notify: ${revision}`);
  }
  await context.print(context.printer.watch(response));
  for (const { type, kv } of command.length === 0 ? [] : response.events) {
    const variables = {
      ETCD_WATCH_REVISION: revision,
      ETCD_WATCH_EVENT_TYPE: quote(enumName(Event_EventType, type)),
      ETCD_WATCH_KEY: quote(kv?.key ?? ''),
      ETCD_WATCH_VALUE: quote(kv?.value ?? ''),
    };
    await runChild(command, variables, context.io).catch((error: unknown) => {
      throw generalError(`command [${command.map(quote).join(' ')}] error (${describeError(error)})`);
    });
  }
}
