import { isIpv6 } from '../../host/network/address-syntax.js';

/** The address of a member. */
export interface HostAndPort {
  /** Name or IP address, without brackets. */
  readonly host: string;
  readonly port: number;
  readonly secure: boolean;
}

const defaultPort = 2379;

/**
 * Parses `http://HOST[:PORT]` or `https://…`. undefined for anything else, also with a path or credentials.
 */
export function parseEndpointUrl(text: string): HostAndPort | undefined {
  const match = /^(https?):\/\/(\[[^\]/@]+\]|[^:/@[\]\s?#]+)(?::(\d{1,5}))?\/?$/u.exec(text);
  if (match === null || !URL.canParse(text)) {
    return undefined;
  }
  const [, scheme, hostText = '', portText] = match;
  const host = hostText.startsWith('[') ? hostText.slice(1, -1) : hostText;
  const port = portText === undefined ? defaultPort : Number(portText);
  const bracketsFit = hostText.startsWith('[') === isIpv6(host);
  return bracketsFit && port > 0 ? { host, port, secure: scheme === 'https' } : undefined;
}

/** Parses `unix://PATH` or `unix:PATH`, and `unixs` for TLS. undefined for anything else. */
export function parseSocketUrl(text: string): (HostAndPort & { readonly socketPath: string }) | undefined {
  const [, secure, socketPath] = /^unix(s?):(?:\/\/|(?!\/\/))(.+)$/u.exec(text) ?? [];
  if (socketPath === undefined) {
    return undefined;
  }
  // Go's client takes the socket's file name for the server's name. It is HOST:PORT by convention.
  const [, host = '', port = 0] = /([^/]*?)(?::(\d+))?$/u.exec(socketPath) ?? [];
  return { host, port: Number(port), secure: secure === 's', socketPath };
}

/** Formats an address in the one form that is used everywhere: `https://10.0.0.1:2379`. */
export function formatEndpointUrl({ host, port, secure }: HostAndPort): string {
  const scheme = secure ? 'https' : 'http';
  return `${scheme}://${isIpv6(host) ? `[${host}]` : host}:${port}`;
}
