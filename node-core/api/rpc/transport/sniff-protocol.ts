import type { Socket } from 'node:net';
import { clientPreface } from '../../../formats/http2.js';

/**
 * Detects the protocol of a connection by its first bytes, without consuming them. `PRI` and `POST` differ
 * only in the second byte, so this may need more than one chunk.
 */
export function sniffProtocol(socket: Socket, decide: (protocol: 'http1' | 'http2') => void): void {
  let seen = Buffer.alloc(0);
  const onData = (chunk: Buffer) => {
    seen = Buffer.concat([seen, chunk]);
    const start = seen.toString('latin1', 0, clientPreface.length);
    if (start !== clientPreface && clientPreface.startsWith(start)) {
      return;
    }
    socket.off('data', onData);
    socket.pause();
    socket.unshift(seen);
    decide(start === clientPreface ? 'http2' : 'http1');
    socket.resume();
  };
  socket.on('data', onData);
}

/** First byte of a TLS handshake. No HTTP request begins with it. */
const handshakeByte = 0x16;

/** Detects whether a connection begins with TLS, without consuming its first bytes. */
export function sniffTls(socket: Socket, decide: (isTls: boolean) => void): void {
  socket.on('error', ignoreError);
  socket.once('data', (chunk) => {
    socket.pause();
    socket.unshift(chunk);
    socket.off('error', ignoreError);
    const isTls = Buffer.from(chunk)[0] === handshakeByte;
    decide(isTls);
    // A TLS server resumes the socket itself.
    if (!isTls) {
      socket.resume();
    }
  });
}

function ignoreError(_error: Error): void {}
