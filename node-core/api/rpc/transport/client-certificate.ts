import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/**
 * The subject's common name in the client's certificate. Empty if the certificate has none. Undefined without a
 * certificate that this server's CA has signed.
 */
export function verifiedCommonName(socket: Socket | TLSSocket | undefined): string | undefined {
  if (!(socket instanceof TLSSocket) || !socket.authorized) {
    return undefined;
  }
  const { subject } = socket.getPeerCertificate();
  const name: string | string[] | undefined = subject?.CN;
  return (Array.isArray(name) ? name.at(-1) : name) ?? '';
}
