import { Connection } from '../../../../../node-core/api/http2/connection.js';
import { encodeFields } from '../../../../../node-core/api/http2/hpack-encoder.js';
import { type ConnectionLimits, defaultLimits } from '../../../../../node-core/api/http2/limits.js';
import type { ServerStream } from '../../../../../node-core/api/http2/stream.js';
import { FrameType } from '../../../../../node-core/formats/http2.js';
import { type Frame, hello, parseFrames } from '../../../../support/node-core/raw-frames.js';

export const okHeaders: Buffer = encodeFields([[':status', '200']]);

/** The events that a stream of the server has received. */
export interface Served {
  readonly stream: ServerStream;
  body: string;
  ended: boolean;
  closed: number;
  writable: number;
}

/** The client's side of a connection without a socket. */
export class Peer {
  readonly connection: Connection;
  readonly served: Served[] = [];
  nowMs = 0;

  constructor(
    limits: Partial<ConnectionLimits> = {},
    serve: (stream: ServerStream) => void = () => undefined,
  ) {
    this.connection = new Connection({
      limits: { ...defaultLimits, ...limits },
      nowMs: () => this.nowMs,
      onOutput: () => undefined,
      onRequest: (stream) => {
        const served: Served = { stream, body: '', ended: false, closed: 0, writable: 0 };
        this.served.push(served);
        stream.listen({
          data: (chunk) => {
            served.body += chunk.toString('latin1');
          },
          end: () => {
            served.ended = true;
          },
          writable: () => {
            served.writable += 1;
          },
          closed: () => {
            served.closed += 1;
          },
        });
        serve(stream);
      },
    });
  }

  /** Opens a connection and exchanges the settings. */
  static open(limits: Partial<ConnectionLimits> = {}, serve?: (stream: ServerStream) => void): Peer {
    const peer = new Peer(limits, serve);
    peer.send(hello);
    peer.read();
    return peer;
  }

  send(...parts: readonly Buffer[]): void {
    this.connection.receive(Buffer.concat(parts));
  }

  /** Returns all frames that the server has written since the last call. */
  read(): Frame[] {
    const output: Buffer[] = [];
    for (let taken = this.connection.takeOutput(); taken.length > 0; taken = this.connection.takeOutput()) {
      output.push(...taken);
    }
    return parseFrames(Buffer.concat(output));
  }

  /** Returns the server's reaction: `goaway CODE`, `reset STREAM CODE`, or an empty text. */
  verdict(): string {
    const verdicts = this.read().flatMap(({ type, streamId, payload }) => {
      if (type === FrameType.GOAWAY) {
        return [`goaway ${payload.readUInt32BE(4)}`];
      }
      return type === FrameType.RST_STREAM ? [`reset ${streamId} ${payload.readUInt32BE(0)}`] : [];
    });
    return verdicts.join(', ');
  }
}
