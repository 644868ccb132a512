/** Joins the lines of each slow request, decides where its time went, and sums the requests up. */

import { isPlainName } from '../../../../base/text/plain-name.js';
import { minuteMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import type { Entry } from '../../../../host/logs/entry.js';
import {
  type Delay,
  type LeaderlessTime,
  largeResponseBytes,
  type SlowGroup,
  type SlowRequests,
  verySlowMs,
} from '../../../evidence/logs/evidence.js';
import { ownCountKey } from '../../../evidence/writes/evidence.js';
import { parseSlowLine, type SlowLine } from './slow-line.js';

/** The lines of one request follow each other within this time, also where the log has only whole seconds. */
const slackMs = 1_500;

/** True for this program's own request that counts keys. Go escapes the zero byte of its key in two ways. */
const isOwnCount = ({ key }: SlowLine): boolean => key?.replace(/\\[0x]00/gu, '\0') === ownCountKey;

/** A member notices a lost leader late. After an outage, it catches up while all its clients reconnect. */
const outageMarginMs = { before: 3_000, after: 30_000 };

export function sumUpSlowRequests(
  source: string,
  entries: readonly Entry[],
  outages: readonly LeaderlessTime[] = [],
): SlowRequests | undefined {
  const lines = entries.flatMap((entry) => parseSlowLine(entry) ?? []).filter((line) => !isOwnCount(line));
  const syncs = lines.filter(({ kind }) => kind === 'sync').slice(-1_000);
  const all = joinLines(lines.filter(({ kind }) => kind !== 'sync')).map((request) => ({
    ...request,
    name: [request.operation ?? 'request', findPrefix(request)].join(' ').trim(),
    delay: findDelay(request, syncs),
  }));
  // A stalled disk can be the cause of an outage.
  const findOutage = ({ delay, endMs, tookMs }: (typeof all)[number]) =>
    outages.find(
      ({ fromMs, toMs }) =>
        delay !== 'disk' &&
        endMs >= fromMs - outageMarginMs.before &&
        endMs - tookMs <= toMs + outageMarginMs.after,
    );
  const requests = all.filter((request) => findOutage(request) === undefined);
  const times = [...new Set(all.flatMap((request) => findOutage(request) ?? []))];
  const groups = [...Map.groupBy(requests, ({ name, delay }) => `${delay} ${name}`).values()].flatMap(sumUp);
  const verySlow = requests.filter(({ tookMs }) => tookMs >= verySlowMs);
  const minutes = new Set(verySlow.map(({ endMs }) => Math.floor(endMs / minuteMs))).size;
  return all.length === 0
    ? undefined
    : {
        source: safeText(source),
        groups: groups.toSorted((one, other) => other.totalMs - one.totalMs),
        verySlow: { count: verySlow.length, minutes },
        syncsMs: syncs.map(({ tookMs }) => tookMs),
        ...(times.length > 0 && { inOutages: { count: all.length - requests.length, times } }),
      };
}

const order: readonly SlowLine['kind'][] = ['apply', 'trace', 'stats'];

/** The lines share no id. A line continues a recent request of the same kind and key that it can follow. */
function joinLines(lines: readonly SlowLine[]): readonly SlowLine[] {
  const requests: SlowLine[] = [];
  for (const line of lines) {
    const from = Math.max(0, requests.length - 200);
    const at = requests.slice(from).findLastIndex((request) => isContinuedBy(request, line));
    const request = at < 0 ? undefined : requests[from + at];
    requests[request === undefined ? requests.length : from + at] = {
      ...line,
      key: request?.key ?? line.key,
      isRange: request?.isRange === true || line.isRange === true,
      responseBytes: request?.responseBytes ?? line.responseBytes,
      step: request?.step ?? line.step,
    };
  }
  return requests;
}

function isContinuedBy(request: SlowLine, line: SlowLine): boolean {
  // A trace has a key as it is, and the other lines escape it.
  const plain = (key: string): string | undefined => /^[ -[\]-~]*/u.exec(key)?.[0];
  return (
    order.indexOf(request.kind) < order.indexOf(line.kind) &&
    request.operation === line.operation &&
    line.endMs - request.endMs < slackMs &&
    // Each line measures the time of the previous line, and more.
    line.tookMs >= request.tookMs - 5 &&
    (request.key === undefined || line.key === undefined || plain(request.key) === plain(line.key))
  );
}

/** etcd logs a sync only if it takes over a second, so the time of shorter slow syncs counts as `agreement`. */
function findDelay(request: SlowLine, syncs: readonly SlowLine[]): Delay {
  const { operation, step = '', isRange, responseBytes = 0, endMs, tookMs } = request;
  const isReadingKeys = /^(?:range keys|count revisions|filter|assemble)/u.test(step);
  const isWaiting = step.startsWith('agreement among') || step === 'process raft request';
  // Without a limit etcd reads all keys of a range. With one it still counts them.
  if (
    (responseBytes >= largeResponseBytes && !isWaiting) ||
    (isReadingKeys && isRange && step !== 'range keys from bolt db')
  ) {
    return 'size';
  }
  const overlaps = (sync: SlowLine): boolean =>
    sync.endMs - sync.tookMs < endMs && sync.endMs + slackMs > endMs - tookMs;
  if (syncs.some(overlaps)) {
    return 'disk';
  }
  if (operation === 'authenticate') {
    return 'authentication';
  }
  // etcd deletes all keys of a lease in one transaction, and applies nothing else meanwhile.
  if (operation === 'leaserevoke' && tookMs >= verySlowMs) {
    return 'lease';
  }
  // 3.4 writes no traces by default. A read of one key has nothing else to wait for.
  return isWaiting || (step === '' && operation === 'range' && !isRange) ? 'agreement' : 'unknown';
}

/**
 * Returns the prefix under which a request is shown: the first two directories of its key, or three for a group of
 * custom resources. The prefix ends before a name that may be a secret.
 */
function findPrefix({ key, isRange }: SlowLine): string {
  if (key === undefined) {
    return '';
  }
  const root = key.startsWith('/') ? '/' : '';
  const names = key.slice(root.length).split('/');
  const depth = names[1]?.includes('.') === true ? 3 : 2;
  const isLeaf = names.length <= depth && names.at(-1) !== '';
  // The last name of a range is a prefix, and Kubernetes' only key outside a directory is no secret.
  const shown = isLeaf && !isRange && key !== 'compact_rev_key' ? names.slice(0, -1) : names.slice(0, depth);
  const hidden = shown.findIndex((name) => !isPlainName(name));
  const kept = shown.slice(0, hidden < 0 ? undefined : hidden).filter((name) => name !== '');
  const isWhole = hidden < 0 && isLeaf && shown.length === names.length;
  const text = root + kept.join('/') + (isWhole || kept.length === 0 ? '' : '/');
  return safeText(hidden >= 0 || text === '' ? `${text}…` : text);
}

function sumUp(requests: readonly (SlowLine & { name: string; delay: Delay })[]): readonly SlowGroup[] {
  const clients = Map.groupBy(
    requests.flatMap(({ client }) => client ?? []),
    (client) => client,
  );
  return requests.slice(0, 1).map(({ name, delay }) => ({
    request: name,
    delay,
    count: requests.length,
    totalMs: requests.reduce((total, { tookMs }) => total + tookMs, 0),
    longestMs: Math.max(...requests.map(({ tookMs }) => tookMs)),
    largestBytes: Math.max(0, ...requests.map(({ responseBytes = 0 }) => responseBytes)),
    clients: [...clients]
      .toSorted(([, one], [, other]) => other.length - one.length)
      .map(([client]) => client),
  }));
}
