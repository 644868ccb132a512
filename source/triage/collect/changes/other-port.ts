/** Distinguishes a typo in the port of `--etcd-servers` from a move of the API server to a second etcd on the same host. */

import { minuteMs } from '../../../base/text/quantities.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { readComponentLog } from '../../../host/logs/component-log.js';
import type { Run } from '../../../host/logs/runs.js';
import { listListeningSockets } from '../../../host/network/sockets.js';
import { isController, staticPods } from '../../evidence/changes/evidence.js';
import { findLastRenewal } from '../../evidence/changes/parts.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';
import type { Comparison } from './context.js';

const listPorts = (urls = ''): readonly number[] =>
  urls.split(',').flatMap((url) => parseEndpointUrl(url)?.port ?? []);

export interface PortChange {
  /** The values of `--etcd-servers`. */
  readonly earlier: string | undefined;
  readonly present: string | undefined;
  readonly changedAtMs: number;
  /** The runs of the API server since the change. */
  readonly runs: readonly Run[];
}

/** True if another etcd may listen at the new port, or the API server has used one there. */
export async function isMovedToOtherPort(
  comparison: Comparison,
  { earlier, present, changedAtMs, runs }: PortChange,
): Promise<boolean> {
  const { host, etcd } = comparison;
  const settings = findHostEtcd(etcd)?.settings;
  const known = [
    earlier,
    ...['client', 'client-http', 'peer', 'metrics'].map((kind) => settings?.get(`listen-${kind}-urls`)),
    ...etcd.members.flatMap(({ peerUrls }) => peerUrls),
  ].flatMap((urls) => listPorts(urls));
  const ports = listPorts(present);
  if (ports.length === 0 || ports.some((port) => known.includes(port))) {
    return false;
  }
  // A mounted disk has no sockets.
  const sockets = await listListeningSockets(await host.actualPath('/proc')).catch(() => []);
  return (
    sockets.some(({ port }) => ports.includes(port)) ||
    runs.some(hasReachedEtcd) ||
    (await hasLedElsewhere(comparison, changedAtMs))
  );
}

/** An API server without etcd ends after 20 s, before it serves or has logged much. */
const hasReachedEtcd = ({ entries, isCut, fatal }: Run): boolean =>
  (isCut && fatal === undefined) || entries.some(({ message }) => message.startsWith('Serving securely on '));

/**
 * True if a controller's log shows that it held its lease long after the last renewal in this etcd, so that it wrote to
 * another etcd. The API server's own log is soon displaced by its crashes, but a controller keeps running.
 */
async function hasLedElsewhere({ host, kubernetes }: Comparison, changedAtMs: number): Promise<boolean> {
  const verdicts = staticPods.filter(isController).map(async (program) => {
    const sinceMs = Math.max(changedAtMs, findLastRenewal(program, kubernetes) ?? Infinity) + minuteMs;
    return (await readComponentLog(host, program)).runs
      .flatMap(({ entries }) => entries)
      .some(
        ({ message, atMs = 0 }) => atMs > sinceMs && /(?:acquired|failed to renew) lease/iu.test(message),
      );
  });
  return (await Promise.all(verdicts)).includes(true);
}
