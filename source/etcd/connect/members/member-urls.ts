import type { HostEtcd } from '../../distributions/installation.js';

/** The peer URLs of `--initial-cluster` by name. The flag repeats a name for each of its URLs. */
export function parseInitialCluster({ settings }: HostEtcd): ReadonlyMap<string, readonly string[]> {
  const urlsByName = new Map<string, readonly string[]>();
  for (const pair of (settings?.get('initial-cluster') ?? '').split(',')) {
    const [, member, url] = /^\s*([^=]+)=(\S+)\s*$/u.exec(pair) ?? [];
    if (member !== undefined && url !== undefined) {
      urlsByName.set(member, [...(urlsByName.get(member) ?? []), url]);
    }
  }
  return urlsByName;
}

/**
 * Drops what does not matter when URLs are compared: `http://10.0.0.1:2380/` and `HTTPS://10.0.0.1:2380` are
 * the same place.
 */
export function plainUrl(url: string): string {
  return url
    .toLowerCase()
    .replace(/^https?:\/\//u, '')
    .replace(/\/+$/u, '');
}

export const sharesUrl = (urls: readonly string[], others: readonly string[]): boolean =>
  urls.some((url) => others.map(plainUrl).includes(plainUrl(url)));
