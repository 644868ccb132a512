/** Counts gRPC calls for `/metrics`. */

import type { Clock } from '../../../ports/clock.js';
import { Histogram, usualBoundsSeconds } from '../../../server/metrics/histogram.js';
import { toStatus } from '../errors.js';
import type { MethodHandler, ServiceTable, StreamContext, StreamReceiver } from './call.js';
import { type Message, sizeOfMessage } from './message.js';
import { StatusCode } from './status.js';

/** The kinds of calls as gRPC's metrics name them. */
const callTypes = { unary: 'unary', 'server-stream': 'server_stream', bidirectional: 'bidi_stream' } as const;

/** The calls of one method since the server started. */
export class MethodStatistics {
  /** Service and method as gRPC names them, such as `/etcdserverpb.KV/Range`. */
  readonly path: string;
  /** The name of the service, such as `etcdserverpb.KV`. */
  readonly service: string;
  readonly method: string;
  readonly type: (typeof callTypes)[keyof typeof callTypes];
  started = 0;
  messagesReceived = 0;
  messagesSent = 0;
  bytesReceived = 0;
  bytesSent = 0;
  /** Number of calls by status code. */
  readonly handled = new Map<StatusCode, number>();
  /** Duration of the calls. Undefined if it is not measured. */
  readonly durations: Histogram | undefined;
  readonly #clock: Clock;

  constructor(path: string, kind: MethodHandler['kind'], { clock, hasDurations }: CountOptions) {
    this.#clock = clock;
    this.path = path;
    this.durations = hasDurations ? new Histogram(usualBoundsSeconds) : undefined;
    const [, service = '', method = ''] = path.split('/');
    this.service = service;
    this.method = method;
    this.type = callTypes[kind];
  }

  /** @returns the start time for `countEnd` */
  countStart(): number {
    this.started += 1;
    return this.#clock.monotonicMs();
  }

  countReceived(bytes: number): void {
    this.messagesReceived += 1;
    this.bytesReceived += bytes;
  }

  countSent(bytes: number): void {
    this.messagesSent += 1;
    this.bytesSent += bytes;
  }

  /** @returns the duration of the call in milliseconds */
  countEnd(code: StatusCode, beganMs: number): number {
    const durationMs = this.#clock.monotonicMs() - beganMs;
    this.durations?.observeMs(durationMs);
    this.handled.set(code, (this.handled.get(code) ?? 0) + 1);
    return durationMs;
  }
}

export interface CountedServices {
  readonly services: ServiceTable;
  readonly methods: readonly MethodStatistics[];
}

export interface CountOptions {
  readonly clock: Clock;
  /** Collects the durations of the calls in a histogram for each method. */
  readonly hasDurations: boolean;
  readonly slowCalls: SlowCalls;
}

export interface SlowCalls {
  /** Duration after which a unary call is slow. */
  readonly afterMs: number;
  readonly log: (call: SlowCall) => void;
}

export interface SlowCall {
  readonly path: string;
  readonly durationMs: number;
  readonly requestBytes: number;
  /** Undefined for a call that has failed. */
  readonly responseBytes: number | undefined;
}

/** Wraps services so that their calls are counted. */
export function countCalls(services: ServiceTable, options: CountOptions): CountedServices {
  const methods: MethodStatistics[] = [];
  const counting = [...services].map(([path, handler]) => {
    const statistics = new MethodStatistics(path, handler.kind, options);
    methods.push(statistics);
    return [path, wrapHandler(handler, statistics, options.slowCalls)] as const;
  });
  return { services: new Map(counting), methods };
}

function wrapHandler(
  handler: MethodHandler,
  statistics: MethodStatistics,
  slowCalls: SlowCalls,
): MethodHandler {
  switch (handler.kind) {
    case 'unary':
      return {
        kind: 'unary',
        handle: (request, context) =>
          countResponse(() => handler.handle(request, context), request.length, statistics, slowCalls),
      };
    case 'server-stream':
      return {
        kind: 'server-stream',
        handle: (request, context) => {
          statistics.countReceived(request.length);
          handler.handle(request, new CountedContext(context, statistics));
        },
      };
    case 'bidirectional':
      return {
        kind: 'bidirectional',
        handle: (context) =>
          wrapReceiver(handler.handle(new CountedContext(context, statistics)), statistics),
      };
  }
}

function countResponse(
  handle: () => Message | Promise<Message>,
  requestBytes: number,
  statistics: MethodStatistics,
  slowCalls: SlowCalls,
): Message | Promise<Message> {
  const beganMs = statistics.countStart();
  statistics.countReceived(requestBytes);
  const countEnd = (code: StatusCode, responseBytes?: number) => {
    const durationMs = statistics.countEnd(code, beganMs);
    if (durationMs > slowCalls.afterMs) {
      slowCalls.log({ path: statistics.path, durationMs, requestBytes, responseBytes });
    }
  };
  const countSuccess = (response: Message) => {
    const bytes = sizeOfMessage(response);
    statistics.countSent(bytes);
    countEnd(StatusCode.OK, bytes);
  };
  const countFailure = (error: unknown) => countEnd(toStatus(error).code);
  try {
    const response = handle();
    if (response instanceof Promise) {
      response.then(countSuccess, countFailure);
    } else {
      countSuccess(response);
    }
    return response;
  } catch (error) {
    countFailure(error);
    throw error;
  }
}

function wrapReceiver(receiver: StreamReceiver, statistics: MethodStatistics): StreamReceiver {
  return {
    message: (bytes) => {
      statistics.countReceived(bytes.length);
      receiver.message(bytes);
    },
    end: () => receiver.end(),
  };
}

/** Counts the messages of a stream and its status. A stream that the client leaves counts as cancelled. */
class CountedContext implements StreamContext {
  readonly #context: StreamContext;
  readonly #statistics: MethodStatistics;
  #code: StatusCode = StatusCode.CANCELLED;

  constructor(context: StreamContext, statistics: MethodStatistics) {
    this.#context = context;
    this.#statistics = statistics;
    const beganMs = statistics.countStart();
    context.onClose(() => statistics.countEnd(this.#code, beganMs));
  }

  metadata(name: string): string | undefined {
    return this.#context.metadata(name);
  }

  commonName(): string | undefined {
    return this.#context.commonName();
  }

  onClose(listener: () => void): void {
    this.#context.onClose(listener);
  }

  onWritable(listener: () => void): void {
    this.#context.onWritable(listener);
  }

  send(message: Message): boolean {
    this.#statistics.countSent(sizeOfMessage(message));
    return this.#context.send(message);
  }

  finish(error?: unknown): void {
    this.#code = error === undefined ? StatusCode.OK : toStatus(error).code;
    this.#context.finish(error);
  }
}
