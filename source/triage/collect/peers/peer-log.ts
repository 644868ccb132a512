/** Reads what this host's member logs about its peers: the calls that fail, and the calls that it rejects. */

import { isIP } from 'node:net';
import { minuteMs } from '../../../base/text/quantities.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { Entry } from '../../../host/logs/entry.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { findRuns } from '../../../host/logs/runs.js';
import type { DialError, RejectedCalls } from '../../evidence/peers/evidence.js';
import { readEtcdLog } from '../logs/etcd-log.js';
import { readRefusal } from './certificate-refusal.js';

export const readLastRun = async (host: HostFiles, etcd: HostEtcd): Promise<readonly Entry[]> =>
  findRuns(await readEtcdLog(host, etcd)).at(-1)?.entries ?? [];

/** etcd reports an unreachable peer every five seconds. */
const recentMs = 10_000;

/** Go reports the status with which a proxy refuses a tunnel as the error. */
export const isProxyError = (message: string): boolean =>
  /proxyconnect|Forbidden|Bad Gateway|Service Unavailable|Proxy Authentication Required/u.test(message);

/** Finds an error that does not pass by itself. A peer that has only just started causes others, such as a refusal. */
export function findDialError(
  entries: readonly Entry[],
  id: bigint | undefined,
  nowMs: number,
): DialError | undefined {
  const hex = id?.toString(16);
  const entry = entries.findLast(
    ({ atMs = 0, message, fields }) =>
      hex !== undefined &&
      nowMs - atMs < recentMs &&
      (fields?.['remote-peer-id'] === hex || message.includes(hex)) &&
      (isProxyError(message) || message.includes('dial tcp: lookup ') || readRefusal(message) !== undefined),
  );
  return entry && { line: quoteLine(entry), refusal: readRefusal(entry.message) };
}

/** The kubelet starts a member that fails at least every five minutes. */
const callPauseMaxMs = 6 * minuteMs;

export interface Caller {
  /** The host names and IP addresses of a member. */
  readonly hosts: readonly string[];
  /** True if it calls only once at each of its starts, as a member that tries to join. */
  readonly isJoining: boolean;
}

/** Finds the calls of a member that etcd has rejected, by their source or by the addresses in their certificate. */
export function findRejectedCalls(
  entries: readonly Entry[],
  { hosts, isJoining }: Caller,
  others: readonly string[],
  nowMs: number,
): RejectedCalls | undefined {
  const calls = entries
    .filter(({ message }) => /^rejected connection(?! on client)/u.test(message))
    .flatMap((entry) => {
      const { source, names } = readCaller(entry);
      const refusal = readRefusal(entry.message);
      const isOtherSource = !hosts.includes(source);
      const isOfMember = isOtherSource
        ? refusal?.reason === 'address' &&
          !others.includes(source) &&
          names.some((name) => hosts.includes(name))
        : refusal !== undefined || entry.message.includes('first record does not look like a TLS handshake');
      return isOfMember && isIP(source) !== 0 ? [{ entry, source, refusal, isOtherSource }] : [];
    });
  const last = calls.at(-1);
  if (last === undefined || nowMs - (last.entry.atMs ?? 0) > (isJoining ? callPauseMaxMs : recentMs)) {
    return undefined;
  }
  const { entry, ...call } = last;
  const alike = calls.filter(
    ({ source, refusal }) => source === call.source && refusal?.reason === call.refusal?.reason,
  );
  return { ...call, count: alike.length, line: quoteLine(entry) };
}

/** zap has fields for these. capnslog writes `from "ADDRESS:PORT" (error "…", ServerName "", IPAddresses […], DNSNames […])`. */
function readCaller({ message, fields }: Entry): {
  readonly source: string;
  readonly names: readonly string[];
} {
  const address = fields?.['remote-addr'] ?? /^rejected connection from "([^"]+)"/u.exec(message)?.[1];
  const names =
    fields === undefined
      ? (/ IPAddresses \[.*/u.exec(message)?.[0].match(/(?<=[[ ]")[^"]+/gu) ?? [])
      : [fields['ip-addresses'], fields['dns-names']].flat().map(String);
  return { source: String(address).replace(/^\[|\]?:\d+$/gu, ''), names };
}
