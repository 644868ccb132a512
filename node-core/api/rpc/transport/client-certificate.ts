import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/**
 * The subject's common name in the client's certificate. Undefined if there is none, or if this server's CA
 * did not sign it.
 */
export function verifiedCommonName(socket: Socket | TLSSocket | undefined): string | undefined {
  if (!(socket instanceof TLSSocket) || !socket.authorized) {
    return undefined;
  }
  const { subject } = socket.getPeerCertificate();
  const name: string | string[] | undefined = subject?.CN;
  return Array.isArray(name) ? name.at(-1) : name;
}
