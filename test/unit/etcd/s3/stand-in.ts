import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';

export interface Reply {
  readonly status: number;
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
}

export const formatError = (status: number, code: string, message = ''): Reply => ({
  status,
  body: `<Error><Code>${code}</Code><Message>${message}</Message></Error>`,
});

/** Starts an HTTP server on loopback that responds with a text, a status or both. @returns its URL */
export async function startStandIn(
  t: TestContext,
  respond: (request: IncomingMessage, body: string) => string | number | Reply,
): Promise<string> {
  const server = createServer(async (request, response) => {
    const result = respond(request, await text(request));
    const { status, headers, body }: Reply =
      typeof result === 'object'
        ? result
        : { status: typeof result === 'number' ? result : 200, body: String(result) };
    response.writeHead(status, headers).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
