import { isIP } from 'node:net';
import { minuteMs } from '../../../base/text/quantities.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { HostFiles } from '../../../host/host-files.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { findRuns } from '../../../host/logs/runs.js';
import { readEtcdLog } from '../logs/etcd-log.js';

/** etcd reports an unreachable peer every five seconds. */
const recentMs = 10_000;
/** Go reports the status with which a proxy refuses a tunnel as the error. */
export const isProxyError = (message: string): boolean =>
  /proxyconnect|Forbidden|Bad Gateway|Service Unavailable|Proxy Authentication Required/u.test(message);

/**
 * True for errors that do not pass by themselves. A peer that has only just started causes others, such as a refused
 * connection.
 */
const isLasting = (message: string): boolean =>
  isProxyError(message) || /dial tcp: lookup |x509: /u.test(message);

const readLastRun = async (host: HostFiles, etcd: HostEtcd) =>
  findRuns(await readEtcdLog(host, etcd)).at(-1)?.entries ?? [];

/** Quotes the errors with which etcd fails to reach these members, as behind a proxy in its environment. */
export async function findDialErrors(
  host: HostFiles,
  etcd: HostEtcd,
  members: readonly KnownMember[],
  nowMs: number,
): Promise<ReadonlyMap<KnownMember, string>> {
  const entries = members.length === 0 ? [] : await readLastRun(host, etcd);
  const errors = entries.filter(({ atMs = 0, message }) => nowMs - atMs < recentMs && isLasting(message));
  return new Map(
    members.flatMap((member) => {
      const id = member.id?.toString(16);
      const entry = errors.findLast(
        ({ message, fields }) =>
          id !== undefined && (fields?.['remote-peer-id'] === id || message.includes(id)),
      );
      return entry === undefined ? [] : [[member, quoteLine(entry)] as const];
    }),
  );
}

/** The kubelet starts a member that fails at least every five minutes. */
const callPauseMaxMs = 6 * minuteMs;

/**
 * Finds peers that connect from another address than their certificate names, so that etcd rejects them. Maps each of
 * `addresses` to the address from which the connection came.
 */
export async function findRejectedCallers(
  host: HostFiles,
  etcd: HostEtcd,
  addresses: readonly string[],
  nowMs: number,
): Promise<ReadonlyMap<string, string>> {
  const entries = addresses.length === 0 ? [] : await readLastRun(host, etcd);
  const rejections = entries.filter(
    ({ atMs = 0, message }) =>
      nowMs - atMs < callPauseMaxMs &&
      /^rejected connection.*(?:does not match any of DNSNames|certificate is valid for)/u.test(message),
  );
  return new Map(
    addresses.flatMap((address) => {
      const entry = rejections.findLast(({ fields }) => [fields?.['ip-addresses']].flat().includes(address));
      const caller = String(entry?.fields?.['remote-addr']).replace(/^\[|\]?:\d+$/gu, '');
      return isIP(caller) === 0 || caller === address ? [] : [[address, caller] as const];
    }),
  );
}
