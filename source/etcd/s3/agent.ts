import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { BlockList, isIP } from 'node:net';
import { createSecureContext } from 'node:tls';
import { readSystemAuthorities } from '../../base/files/system-authorities.js';
import { lookupInChild } from '../../base/lookup-in-child.js';
import type { BucketOptions, StoreSettings } from './bucket.js';
import { S3Error } from './s3-error.js';

type Environment = BucketOptions['environment'];

export interface Route {
  readonly agent: HttpAgent;
  /** The proxy's host and port, without its password. */
  readonly proxy: string | undefined;
}

/** Creates the pool of connections to a server, with its CAs and its proxy. @throws S3Error */
export function createRoute(server: URL, settings: Partial<StoreSettings>, environment: Environment): Route {
  const proxy = parseProxy(settings.proxy ?? findProxy(server, environment));
  const options = {
    keepAlive: true,
    lookup: lookupInChild,
    ...(proxy && { proxyEnv: { http_proxy: proxy.href, https_proxy: proxy.href } }),
  };
  if (server.protocol === 'http:') {
    return { agent: new HttpAgent(options), proxy: proxy?.host };
  }
  const ca = [...readSystemAuthorities(environment), ...(settings.ca ? [settings.ca] : [])];
  const tls = {
    secureContext: createSecureContext({ ca, allowPartialTrustChain: Boolean(settings.ca) }),
    rejectUnauthorized: !settings.skipsVerification,
  };
  return { agent: new HttpsAgent({ ...options, ...tls }), proxy: proxy?.host };
}

function parseProxy(text: string | undefined): URL | undefined {
  const url = text ? URL.parse(text.includes('://') ? text : `http://${text}`) : undefined;
  if (url === null || (url !== undefined && !/^https?:$/u.test(url.protocol))) {
    throw new S3Error('the proxy for S3 is no http:// or https:// URL: correct HTTPS_PROXY or HTTP_PROXY.');
  }
  return url;
}

/** Follows Go's rules, as the other programs of a master do: Node's rules lack CIDRs, and proxy loopback too. */
export function findProxy(server: URL, environment: Environment): string | undefined {
  const read = (name: string): string | undefined => environment[name] || environment[name.toLowerCase()];
  const isSecure = server.protocol === 'https:';
  const exceptions = ['localhost', '127.0.0.0/8', '::1/128', ...(read('NO_PROXY') ?? '').split(/[\s,]+/u)];
  const host = server.hostname.replace(/^\[|\]$/gu, '');
  const port = server.port || (isSecure ? '443' : '80');
  return exceptions.some((entry) => isExcepted(entry.toLowerCase(), host, port))
    ? undefined
    : read(isSecure ? 'HTTPS_PROXY' : 'HTTP_PROXY');
}

function isExcepted(entry: string, host: string, port: string): boolean {
  const [, network = '', bits] = /^(.+)\/(\d+)$/u.exec(entry) ?? [];
  const version = isIP(host);
  if (version !== 0 && version === isIP(network) && Number(bits) <= (version === 4 ? 32 : 128)) {
    const list = new BlockList();
    const family = version === 4 ? 'ipv4' : 'ipv6';
    list.addSubnet(network, Number(bits), family);
    return list.check(host, family);
  }
  const name = entry.endsWith(`:${port}`) ? entry.slice(0, -port.length - 1) : entry;
  const suffix = `.${name.replace(/^\*?\./u, '')}`;
  return name === '*' || name.replace(/^\[|\]$/gu, '') === host || (name !== '' && host.endsWith(suffix));
}
