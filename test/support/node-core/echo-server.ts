import type { TestContext } from 'node:test';
import { toStatus } from '../../../node-core/api/rpc/errors.js';
import type { MethodHandler, StreamContext } from '../../../node-core/api/rpc/transport/call.js';
import {
  type Listener,
  type ListenerOptions,
  openListener,
} from '../../../node-core/api/rpc/transport/listener.js';
import { RpcError, StatusCode } from '../../../node-core/api/rpc/transport/status.js';
import { realClock } from '../../../node-core/ports/real-clock.js';

export const maxReceiveBytes = 1_000;

/** Calls that are only responded when the test says so. */
export interface HeldCalls {
  /** Answers the waiting calls of `/test.Echo/Held`. */
  answer(): void;
  readonly count: number;
  readonly closed: number;
  /** The stream of the last call of `/test.Echo/Stream`. */
  stream: StreamContext | undefined;
}

const pieceBytes = 50_000;

/** Returns a message of a million bytes in pieces. It repeats the request, and its first piece is empty. */
function inPieces(request: Uint8Array): Uint8Array[] {
  const whole = Buffer.alloc(1_000_000, request);
  const starts = Array.from({ length: whole.length / pieceBytes }, (_, i) => i * pieceBytes);
  return [Buffer.alloc(0), ...starts.map((start) => whole.subarray(start, start + pieceBytes))];
}

/** Starts a service that returns its requests, with a method for each kind of call that etcd has. */
export async function startEchoServer(
  t: TestContext,
  options: Partial<ListenerOptions> = {},
): Promise<{ readonly listener: Listener; readonly held: HeldCalls }> {
  let waiting: (() => void)[] = [];
  const held = {
    count: 0,
    closed: 0,
    stream: undefined as StreamContext | undefined,
    answer() {
      for (const answer of waiting) {
        answer();
      }
      waiting = [];
    },
  };
  const services = new Map<string, MethodHandler>([
    ['/test.Echo/Now', { kind: 'unary', handle: (request) => request }],
    [
      '/test.Echo/Huge',
      { kind: 'unary', handle: () => Array<Uint8Array>(2 ** 15).fill(Buffer.alloc(2 ** 16)) },
    ],
    ['/test.Echo/Pieces', { kind: 'unary', handle: (request) => inPieces(request) }],
    [
      '/test.Echo/Held',
      {
        kind: 'unary',
        handle: (request, context) => {
          held.count += 1;
          context.onClose(() => {
            held.closed += 1;
          });
          return new Promise((resolve) => waiting.push(() => resolve(request)));
        },
      },
    ],
    [
      '/test.Echo/Fail',
      {
        kind: 'unary',
        handle: () => {
          throw new RpcError(StatusCode.FAILED_PRECONDITION, 'not today: 100 %');
        },
      },
    ],
    [
      '/test.Echo/Stream',
      {
        kind: 'bidirectional',
        handle: (context) => {
          held.stream = context;
          return { message: (bytes) => void context.send(bytes), end: () => context.finish() };
        },
      },
    ],
  ]);
  const listener = await openListener({
    host: '127.0.0.1',
    port: 0,
    tls: undefined,
    clock: realClock,
    grpc: { services, clock: realClock, maxReceiveBytes, toStatus },
    http: async ({ method, path, query }) => ({
      status: 200,
      headers: { 'content-type': 'text/plain' },
      body: `${method} ${path} ${query.get('q') ?? ''}`,
    }),
    ...options,
  });
  t.after(() => listener.close());
  return { listener, held };
}
