/** Limits for one connection, against clients that use too much of the server. */
export interface ConnectionLimits {
  /** Streams that may be open at once. Further ones are refused, and clients try them again. */
  readonly maxStreams: number;
  /** Receive window of the connection, in bytes. */
  readonly connectionWindowBytes: number;
  /** Receive window of each stream, in bytes. */
  readonly streamWindowBytes: number;
  /** Size of a request's header fields, by the rules of RFC 9113 §6.5.2. */
  readonly maxHeaderListBytes: number;
  /** Size of an encoded field block. */
  readonly maxHeaderBlockBytes: number;
  /** Number of frames for one field block. */
  readonly maxHeaderBlockFrames: number;
  /** Size of all responses that the client has not read. Above it, new streams are refused. */
  readonly maxQueuedBytes: number;
  /** Size of a stream's unsent response above which its service pauses. */
  readonly streamQueueBytes: number;
  /** Size of the framed output above which DATA waits in its stream. */
  readonly outputBytes: number;
  /** Streams that the client cancels, or that the server resets because of the client's errors. */
  readonly resets: RateBound;
  /** PING, SETTINGS, PRIORITY and unknown frames, and empty DATA frames. */
  readonly controlFrames: RateBound;
}

export interface RateBound {
  readonly burst: number;
  readonly perSecond: number;
}

/**
 * The limits are far above the needs of a busy client, but stop a hostile client. Clients may cancel many
 * calls at once when a context ends, and grpc-go measures its bandwidth with a ping for each round trip.
 */
export const defaultLimits: ConnectionLimits = {
  maxStreams: 65_536,
  connectionWindowBytes: 4 << 20,
  streamWindowBytes: 1 << 20,
  maxHeaderListBytes: 64 << 10,
  maxHeaderBlockBytes: 128 << 10,
  maxHeaderBlockFrames: 128,
  maxQueuedBytes: 1 << 30,
  streamQueueBytes: 64 << 10,
  outputBytes: 256 << 10,
  resets: { burst: 100_000, perSecond: 10_000 },
  controlFrames: { burst: 100_000, perSecond: 10_000 },
};
