import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { FrameParser } from '../../../node-core/api/http2/frame-parser.js';
import { encodeFields } from '../../../node-core/api/http2/hpack-encoder.js';
import { FrameReader } from '../../../node-core/api/rpc/transport/frame.js';
import { clientPreface, FrameType } from '../../../node-core/formats/http2.js';
import { eventually } from '../../support/eventually.js';
import { data, frame, request, settingsPayload, uint32 } from '../../support/node-core/raw-frames.js';
import { frameMessage } from '../../support/wire/raw-call.js';

const streamId = 1;
const largestWindow = 2 ** 31 - 1;
const initialWindowSetting = 4;
const firstConnectionWindow = 65_535;
const messageBoundBytes = 1 << 30;

/**
 * A single call on a new connection. The client announces large windows, but only reads when the test tells
 * it to.
 */
export class SlowClient {
  readonly #socket: Socket;
  readonly messages: Uint8Array[] = [];
  #isEnded = false;

  /**
   * @param path the path of the method
   * @param message the request
   * @param ends true if no other request follows
   */
  static async call(address: string, path: string, message: Uint8Array, ends: boolean): Promise<SlowClient> {
    const [host = '', port] = address.split(':');
    const socket = connect(Number(port), host);
    await once(socket, 'connect');
    return new SlowClient(socket, [headersOf(path), data(streamId, frameMessage(message), ends)]);
  }

  private constructor(socket: Socket, call: readonly Buffer[]) {
    this.#socket = socket;
    const reader = new FrameReader(messageBoundBytes, '');
    const parser = new FrameParser(2 ** 24, (type, flags, id, payload) => {
      if (type === FrameType.DATA) {
        reader.push(Buffer.from(payload), (message) => this.messages.push(message));
      }
      this.#isEnded ||= id === streamId && (flags & 1) !== 0;
    });
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => parser.push(chunk));
    socket.pause();
    socket.write(Buffer.concat([greeting, ...call]));
  }

  /** Reads until the call has ended. */
  async readToEnd(): Promise<void> {
    this.#socket.resume();
    await eventually('the answer is all there', () => this.#isEnded || this.#socket.closed);
  }

  read(): void {
    this.#socket.resume();
  }

  /** Disconnects without a message, like a machine that loses its power. */
  vanish(): void {
    this.#socket.resetAndDestroy();
  }
}

/** The largest possible windows, so that the server is only limited by the unread socket. */
const greeting = Buffer.concat([
  Buffer.from(clientPreface),
  frame(FrameType.SETTINGS, 0, 0, settingsPayload([initialWindowSetting, largestWindow])),
  frame(FrameType.WINDOW_UPDATE, 0, 0, uint32(largestWindow - firstConnectionWindow)),
]);

function headersOf(path: string): Buffer {
  return request(
    streamId,
    false,
    encodeFields([
      [':method', 'POST'],
      [':scheme', 'http'],
      [':path', path],
      [':authority', 'a'],
      ['content-type', 'application/grpc'],
      ['te', 'trailers'],
    ]),
  );
}
