/** Node looks up a SRV record only by its absolute name. etcd also tries the search domains of resolv.conf. */

import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { errorCode } from './disk-error.js';

export const isMissingRecord = (error: unknown): boolean =>
  ['ENOTFOUND', 'ENODATA'].includes(errorCode(error) ?? '');

/** Lists the names in the order of Go's resolver. Source: resolv.conf(5). */
export function listSearchNames(record: string, configuration: string, ownName: string): readonly string[] {
  if (record.endsWith('.')) {
    return [record];
  }
  const findLast = (pattern: RegExp) => [...configuration.matchAll(pattern)].at(-1)?.[1];
  const domains =
    findLast(/^[ \t]*(?:search|domain)[ \t]+([^#;\n]*)/gmu) ?? ownName.replace(/^[^.]*\.?/u, '');
  const dotsMin = Number(findLast(/^[ \t]*options[ \t].*\bndots:(\d+)/gmu) ?? 1);
  const searched = (domains.match(/[^\s.]\S*/gu) ?? []).map((domain) => `${record}.${domain}`);
  return record.split('.').length > dotsMin ? [record, ...searched] : [...searched, record];
}

/** Returns the first answer. Only a missing record leads to the next name, and any other failure rejects. */
export async function searchSrv<T>(record: string, resolve: (name: string) => Promise<T>): Promise<T> {
  const configuration = await readFile('/etc/resolv.conf', 'utf8').catch(() => '');
  const [first = record, ...others] = listSearchNames(record, configuration, hostname());
  return others.reduce(
    (earlier, name) =>
      earlier.catch((error: unknown) => (isMissingRecord(error) ? resolve(name) : Promise.reject(error))),
    resolve(first),
  );
}
