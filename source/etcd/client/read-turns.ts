import type { Readable } from 'node:stream';

/** Longest time in milliseconds in which a stream may receive messages while other events wait. */
const turnMs = 4;

/**
 * Pauses a stream that brings more messages than the program can handle at once. Key presses, timers and other
 * calls get their turn, and the server waits meanwhile. Call it before the stream gets its other listeners.
 */
export function limitReadTurns(stream: Readable): void {
  let beganMs: number | undefined;
  stream.on('data', () => {
    if (beganMs === undefined) {
      beganMs = performance.now();
      setImmediate(() => {
        beganMs = undefined;
        stream.resume();
      });
    } else if (performance.now() - beganMs > turnMs) {
      stream.pause();
    }
  });
}
