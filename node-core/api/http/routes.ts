/** Maps HTTP paths to health checks, metrics and the JSON gateway. */

import type { Member } from '../../server/member.js';
import { formatMetrics, type Metric } from './exposition.js';
import { Health } from './health.js';
import { memberMetrics } from './metrics.js';
import { processFileLimit } from './process-files.js';
import { onlyGet, pageNotFound, textError } from './replies.js';
import type { HttpHandler, HttpReply, HttpRequest } from './request.js';

type Route = (request: HttpRequest) => HttpReply | Promise<HttpReply>;

const json = { 'content-type': 'application/json' };
const metricsType = { 'content-type': 'text/plain; version=0.0.4; charset=utf-8; escaping=underscores' };

export interface RouteOptions {
  /** Returns the text that a client would get for a failure. */
  readonly describeFailure: (error: unknown) => string;
  /** The metrics of gRPC calls, for `/metrics`. */
  readonly callMetrics: () => readonly Metric[];
  /** Serves the paths below `/v3/`. Paths below `/v3beta/` are treated as if they began with `/v3/`. */
  readonly gateway?: HttpHandler | undefined;
}

/** Serves plain HTTP on the client port. */
export function clientRoutes(member: Member, options: RouteOptions): HttpHandler {
  const { gateway } = options;
  const pages = serveRoutes(member, [
    ...monitoringRoutes(member, options),
    ['/version', restrictToGet(() => ({ status: 200, headers: json, body: versionJson(member) }))],
    ['/debug/vars', restrictToGet(() => debugVariables())],
  ]);
  return gateway === undefined ? pages : routeToGateway(member, gateway, pages);
}

/** Serves the ports of `--listen-metrics-urls`. */
export function metricsRoutes(member: Member, options: RouteOptions): HttpHandler {
  return serveRoutes(member, monitoringRoutes(member, options));
}

function monitoringRoutes(member: Member, { describeFailure, callMetrics }: RouteOptions): [string, Route][] {
  const health = new Health(member, describeFailure);
  return [
    ['/health', restrictToGet((request) => health.check(request))],
    ['/livez', restrictToGet((request) => health.checkLiveness(request))],
    ['/readyz', restrictToGet((request) => health.checkReadiness(request))],
    ['/metrics', () => metricsPage([...memberMetrics(member), ...health.metrics(), ...callMetrics()])],
  ];
}

function routeToGateway(member: Member, gateway: HttpHandler, pages: HttpHandler): HttpHandler {
  return async (request) => {
    const path = request.path.replace(/^\/v3beta\//, '/v3/');
    if (path === '/v3') {
      return { status: 307, headers: { location: '/v3/' }, body: '' };
    }
    if (!path.startsWith('/v3/')) {
      return pages(request);
    }
    if (member.auth.trustsCertificates && (request.commonName() ?? '') !== '') {
      return textError(
        400,
        'CommonName of client sending a request against gateway will be ignored and not used as expected',
      );
    }
    return gateway({ ...request, path });
  };
}

function metricsPage(metrics: readonly Metric[]): HttpReply {
  return { status: 200, headers: metricsType, body: formatMetrics(metrics) };
}

function restrictToGet(route: Route): Route {
  return (request) => (request.method === 'GET' ? route(request) : onlyGet);
}

/** Serves a port whose HTTP is on another port. */
export async function replyNotFound(): Promise<HttpReply> {
  return pageNotFound;
}

function serveRoutes(member: Member, routes: readonly [string, Route][]): HttpHandler {
  const byPath = new Map(routes);
  return async (request) => {
    const route = byPath.get(request.path) ?? findParentRoute(byPath, request.path);
    await member.suspension;
    return route === undefined ? pageNotFound : route(request);
  };
}

/** Finds the parent of paths such as `/livez/serializable_read`. The parent knows its checks. */
function findParentRoute(routes: ReadonlyMap<string, Route>, path: string): Route | undefined {
  const [, parent] = /^(\/livez|\/readyz)\/[a-z_]+$/.exec(path) ?? [];
  return parent === undefined ? undefined : routes.get(parent);
}

function versionJson(member: Member): string {
  return JSON.stringify({
    etcdserver: member.version,
    etcdcluster: member.clusterVersion() ?? 'not_decided',
    storage: member.storageVersion() ?? 'unknown',
  });
}

/**
 * `/debug/vars` in the format of Go's expvar: the command line, the limit for open files, and memory. Memory
 * has the names of Go's runtime where Node measures the same thing.
 */
function debugVariables(): HttpReply {
  const variables: [string, unknown][] = [
    ['cmdline', [process.argv0, ...process.execArgv, ...process.argv.slice(1)]],
    ['file_descriptor_limit', processFileLimit() ?? 0],
    ['memstats', readMemoryUsage()],
  ];
  const lines = variables.map(([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`);
  return {
    status: 200,
    headers: { 'content-type': 'application/json; charset=utf-8' },
    body: `{\n${lines.join(',\n')}\n}\n`,
  };
}

function readMemoryUsage(): Readonly<Record<string, number>> {
  const { rss, heapTotal, heapUsed, external } = process.memoryUsage();
  return {
    Alloc: heapUsed,
    Sys: rss,
    HeapAlloc: heapUsed,
    HeapSys: heapTotal,
    HeapInuse: heapUsed,
    OtherSys: external,
  };
}
