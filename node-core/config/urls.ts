/** Parses the URLs that a member listens on or advertises. */

import { isIP } from 'node:net';
import { ConfigError } from './errors.js';

export interface ListenUrl {
  /** In etcd's form: scheme, host and port, and nothing after the port. */
  readonly url: string;
  readonly isSecure: boolean;
  /** An IPv6 address has no brackets here. */
  readonly host: string;
  readonly port: number;
  /** The path of a `unix://` URL. Such a URL has no host and port. */
  readonly path?: string;
}

/** @param source the flag or variable, for messages @throws ConfigError */
export function parseUrls(source: string, text: string): ListenUrl[] {
  return text.split(',').map((part) => parseUrl(source, part.trim()));
}

function parseUrl(source: string, text: string): ListenUrl {
  const [, scheme, rest] = /^([a-z]+):\/\/(.*)$/.exec(text) ?? [];
  if (scheme === undefined || rest === undefined) {
    throw new ConfigError(`${source}: "${text}" is not a URL such as http://127.0.0.1:2379`);
  }
  if (scheme === 'unix' || scheme === 'unixs') {
    return { url: text, isSecure: scheme === 'unixs', host: '', port: 0, path: rest };
  }
  if (scheme !== 'http' && scheme !== 'https') {
    throw new ConfigError(`${source}: "${text}" must begin with http, https, unix or unixs`);
  }
  const [, bracketed, plain, portText] = /^(?:\[([^\]]+)\]|([^:/]*)):(\d{1,5})\/?$/.exec(rest) ?? [];
  const host = bracketed ?? plain;
  const port = Number(portText);
  if (host === undefined || port > 65_535 || Number.isNaN(port)) {
    throw new ConfigError(`${source}: "${text}" must have a host and a port, and no path`);
  }
  return { url: text.replace(/\/$/, ''), isSecure: scheme === 'https', host, port };
}

/** A URL to listen on needs an IP address, because host names are not resolved. @throws ConfigError */
export function requireAddresses(source: string, urls: readonly ListenUrl[]): void {
  for (const { url, host } of urls) {
    if (host !== 'localhost' && host !== '' && isIP(host) === 0) {
      throw new ConfigError(`${source}: "${url}" must have an IP address or localhost to listen on`);
    }
  }
}
