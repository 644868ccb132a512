import { randomBytes } from 'node:crypto';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { createSelfSigned } from '../../../node-core/config/self-signed.js';
import { ApiHandler, type ApiOptions } from './handler.js';

export interface ServedApi {
  readonly url: string;
  /** A kubeconfig that trusts this server alone, and has its token. */
  readonly kubeconfig: string;
  close(): Promise<void>;
}

const certificateMs = 30 * 86_400_000;
/** Clocks of one machine agree; a clock that is set back a little must not lock a client out. */
const clockSlackMs = 3_600_000;
const loopback = '127.0.0.1';

/**
 * Listens on loopback, with a certificate and a token that are generated for this run: other users of the
 * machine cannot read. Rejects with the `ErrnoException` of the port.
 */
export async function serveApi(options: Omit<ApiOptions, 'token'>, port: number): Promise<ServedApi> {
  const token = randomBytes(24).toString('base64url');
  const nowMs = options.nowMs();
  const { cert, key } = createSelfSigned({
    hosts: [loopback, 'localhost'],
    notBeforeMs: nowMs - clockSlackMs,
    notAfterMs: nowMs + certificateMs,
    serial: BigInt(`0x${randomBytes(12).toString('hex')}`),
  });
  const handler = new ApiHandler({ ...options, token });
  const server = createServer({ cert, key }, (request, response) => {
    void handler.handle(request, response);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, loopback, resolve);
  });
  const { port: actualPort } = server.address() as AddressInfo;
  const url = `https://${loopback}:${actualPort}`;
  return {
    url,
    kubeconfig: kubeconfigText(url, cert, token),
    close: async () => {
      handler.close();
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      server.closeAllConnections();
      await closed;
    },
  };
}

/** JSON is YAML, too, and every client reads it. */
function kubeconfigText(url: string, certificate: string, token: string): string {
  const authority = Buffer.from(certificate).toString('base64');
  const name = 'etcdscope';
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server: url, 'certificate-authority-data': authority } }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  };
  return `${JSON.stringify(config, undefined, 2)}\n`;
}
