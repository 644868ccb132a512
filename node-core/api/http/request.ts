/** A plain HTTP request, over HTTP/1 or HTTP/2. */
export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  /** Returns the first value of a header. @param name in lower case */
  header(name: string): string | undefined;
  /** The body, in chunks as they arrive. It can be read only once. */
  readonly body: AsyncIterable<Uint8Array>;
  /** The subject's common name in the client certificate, if the server has verified it. */
  commonName(): string | undefined;
  /** Calls the listener once when the reply has been sent or the client has disconnected. */
  onClose(listener: () => void): void;
}

export interface HttpReply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Pieces are sent as fast as the client reads them. */
  readonly body: string | AsyncIterable<string>;
}

export type HttpHandler = (request: HttpRequest) => Promise<HttpReply>;

/** The parts of a request that its connection provides. */
export type HttpTransport = Pick<HttpRequest, 'header' | 'body' | 'commonName' | 'onClose'>;

async function* emptyBody(): AsyncGenerator<Uint8Array> {}

const bareTransport: HttpTransport = {
  header: () => undefined,
  body: emptyBody(),
  commonName: () => undefined,
  onClose: () => undefined,
};

/** @param target the request target as sent, such as `/health?serializable=true` */
export function parseHttpRequest(method: string, target: string, transport = bareTransport): HttpRequest {
  const mark = target.indexOf('?');
  return {
    method,
    path: mark < 0 ? target : target.slice(0, mark),
    query: new URLSearchParams(mark < 0 ? '' : target.slice(mark + 1)),
    header: (name) => transport.header(name),
    body: transport.body,
    commonName: () => transport.commonName(),
    onClose: (listener) => transport.onClose(listener),
  };
}
