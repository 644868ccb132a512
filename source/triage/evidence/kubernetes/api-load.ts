/**
 * Relates an API server's requests to etcd to the users whose requests it was serving. This is only a correlation,
 * because the API server does not count its requests to etcd by user.
 */

import { sumOf } from '../../../base/collections.js';
import { safeText } from '../../../base/text/safe-text.js';
import { createSeriesParser, type Series } from '../../../etcd/metrics/parse-series.js';
import type { ApiRequest, KubeconfigEvidence, KubernetesEvidence } from './evidence.js';

/** Counters since the start of the API server. Each key is a verb or an operation, a space, and a resource. */
export interface ApiCounters {
  readonly atMs: number;
  readonly startedAt: number | undefined;
  readonly toEtcd: ReadonlyMap<string, number>;
  readonly fromUsers: ReadonlyMap<string, number>;
}

interface SampledUser extends ApiRequest {
  /** The number of samples that had such a request. */
  readonly samples: number;
  /** Requests per second to etcd of this type for this resource, for all users. Undefined if no metric names the resource. */
  readonly etcdRequests: number | undefined;
  /** False if hardly any request of this type reached etcd, for example because the watch cache served them. */
  readonly mayReachEtcd: boolean;
}

export interface ApiLoad {
  /** Requests to etcd per second, the most first. */
  readonly resources: readonly {
    readonly resource: string;
    readonly operation: string;
    readonly requests: number;
  }[];
  readonly samples: number;
  /** The most often sampled first. */
  readonly users: readonly SampledUser[];
}

const etcdRequests = 'etcd_request_duration_seconds_count';
const apiRequests = 'apiserver_request_total';
const startTime = 'process_start_time_seconds';
const parseSeries = createSeriesParser([etcdRequests, apiRequests, startTime]);

const joinGroup = (resource: string, group: string | undefined): string =>
  safeText(group ? `${resource}.${group}` : resource);

/** Returns undefined if the page has no requests to etcd. */
export function readApiCounters(page: string, atMs: number): ApiCounters | undefined {
  const byName = Map.groupBy(parseSeries(page) ?? [], ({ name }) => name);
  const sumBy = (all: readonly Series[], label: string): ReadonlyMap<string, number> => {
    const sums = new Map<string, number>();
    for (const { labels, value } of all) {
      // Before Kubernetes 1.34, the label `type` has the resource and its group.
      const resource = joinGroup(labels.get('resource') ?? labels.get('type') ?? '', labels.get('group'));
      const key = `${safeText(labels.get(label) ?? '')} ${resource}`;
      sums.set(key, (sums.get(key) ?? 0) + value);
    }
    return sums;
  };
  const toEtcd = byName.get(etcdRequests);
  return (
    toEtcd && {
      atMs,
      startedAt: byName.get(startTime)?.[0]?.value,
      toEtcd: sumBy(toEtcd, 'operation'),
      fromUsers: sumBy(byName.get(apiRequests) ?? [], 'verb'),
    }
  );
}

const parseRejections = createSeriesParser(['apiserver_flowcontrol_rejected_requests_total']);

/** The requests of a FlowSchema that were rejected since the API server's start. 0 if the page does not say. */
export const countRejections = (page: string, flowSchema: string): number =>
  sumOf(parseRejections(page) ?? [], ({ labels, value }) =>
    labels.get('flow_schema') === flowSchema ? value : 0,
  );

export const dumpPath = '/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1';

/**
 * Parses `dump_requests`. Watches and requests without a resource are left out. Undefined for any other page.
 * @param level selects the requests of one priority level
 */
export function parseRequestDump(page: string, level?: string): readonly ApiRequest[] | undefined {
  const [titles = [], ...rows] = page.split('\n').map((line) => line.split(',').map((cell) => cell.trim()));
  if (!titles.includes('UserName')) {
    return undefined;
  }
  return rows.flatMap((cells) => {
    const read = (title: string): string => cells[titles.indexOf(title)] ?? '';
    const group = /^\/apis\/([^/]+)\//u.exec(read('APIPath'))?.[1];
    // A comma in a name shifts the cells.
    const isIntact = cells.length === titles.length && read('APIPath').startsWith('/api');
    const isSelected = level === undefined || read('PriorityLevelName') === level;
    return isIntact && isSelected && read('Resource') !== '' && read('Verb') !== 'watch'
      ? {
          user: safeText(read('UserName')),
          verb: safeText(read('Verb')),
          resource: joinGroup(read('Resource'), group),
        }
      : [];
  });
}

/** Kubernetes 1.28 added the running requests to `dump_requests`, together with the column for their start. */
export const hasRunningRequests = (page: string): boolean => /^.*\bStartTime,/u.test(page);

/** Maps API verbs and etcd operations to `list`, `get` or `write`. Undefined for the others, such as watches. */
function classify(verb: string): string | undefined {
  const name = verb.toLowerCase();
  if (name === 'list' || name === 'get') {
    return name;
  }
  return /^(?:create|post|update|put|patch|apply|delete|deletecollection)$/u.test(name) ? 'write' : undefined;
}

function measureRates(earlier: ApiCounters, later: ApiCounters, field: 'toEtcd' | 'fromUsers') {
  const seconds = (later.atMs - earlier.atMs) / 1000;
  const before = earlier.startedAt === later.startedAt ? earlier[field] : undefined;
  return [...later[field]].map(([key, count]) => {
    const [operation = '', resource = ''] = key.split(' ');
    return { resource, operation, requests: Math.max(0, count - (before?.get(key) ?? 0)) / seconds };
  });
}

/** Below this share of the users' requests, the requests to etcd are probably the API server's own. */
const reachingShareMin = 0.05;

export function measureApiLoad(
  earlier: ApiCounters,
  later: ApiCounters,
  samples: readonly (readonly ApiRequest[])[],
): ApiLoad {
  const toEtcd = measureRates(earlier, later, 'toEtcd');
  const fromUsers = measureRates(earlier, later, 'fromUsers');
  const sumRates = (rates: typeof toEtcd, { verb, resource }: ApiRequest): number | undefined => {
    const own = rates.filter((rate) => rate.resource === resource);
    const alike = own.filter(({ operation }) => classify(operation) === classify(verb));
    return own.length === 0 ? undefined : alike.reduce((sum, { requests }) => sum + requests, 0);
  };
  const seen = new Map<string, ApiRequest & { samples: number }>();
  for (const sample of samples) {
    for (const [key, request] of new Map(sample.map((each) => [Object.values(each).join(' '), each]))) {
      seen.set(key, { ...request, samples: (seen.get(key)?.samples ?? 0) + 1 });
    }
  }
  const users = [...seen.values()].map((user): SampledUser => {
    const rate = sumRates(toEtcd, user);
    const mayReachEtcd = rate === undefined || rate > reachingShareMin * (sumRates(fromUsers, user) ?? 0);
    return { ...user, etcdRequests: rate, mayReachEtcd };
  });
  return {
    resources: toEtcd
      .filter(({ requests }) => requests > 0)
      .toSorted((one, other) => other.requests - one.requests),
    samples: samples.length,
    users: users.toSorted((one, other) => other.samples - one.samples),
  };
}

/** The administrator's kubeconfig comes before the caller's. */
export const findThrottled = ({ kubeconfigs }: KubernetesEvidence): KubeconfigEvidence | undefined =>
  kubeconfigs?.find(({ throttledBy }) => throttledBy !== undefined);
