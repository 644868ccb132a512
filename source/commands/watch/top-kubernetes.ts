/** `top --kubernetes`: shows which resources and users are behind the requests of this host's API server. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { Json } from '../../base/text/json-output.js';
import { perSecond, secondMs } from '../../base/text/quantities.js';
import { openHost } from '../../host/host-files.js';
import {
  type ApiCounters,
  type ApiLoad,
  dumpPath,
  hasRunningRequests,
  measureApiLoad,
  parseRequestDump,
  readApiCounters,
} from '../../triage/evidence/kubernetes/api-load.js';
import type { ApiRequest } from '../../triage/evidence/kubernetes/evidence.js';
import { openApiServer, type ReadPage } from '../../triage/probe-kubernetes.js';
import type { CommandIo } from '../shared/command.js';
import { linesText } from '../shared/output/write.js';
import { formatLoadTable, roundRate, sleep } from './top-options.js';

/** The samples of an interval, at most five a second. */
const samplesMax = 20;

export interface ApiInterval extends ApiLoad {
  /** Sentences about the sources that are missing. */
  readonly problems: readonly string[];
}

export class ApiSampler {
  readonly #readPage: ReadPage;
  readonly #io: CommandIo;
  #counters: ApiCounters;

  private constructor(readPage: ReadPage, io: CommandIo, counters: ApiCounters) {
    this.#readPage = readPage;
    this.#io = io;
    this.#counters = counters;
  }

  /** @throws ExpectedError if the API server's metrics cannot be read */
  static async open(io: CommandIo): Promise<ApiSampler> {
    const readPage = await openApiServer(openHost(io.env), io.signal);
    const counters = typeof readPage === 'string' ? readPage : await readCounters(readPage, io);
    if (typeof readPage === 'string' || typeof counters === 'string') {
      throw new ExpectedError(
        `This host's API server cannot be asked: ${counters}. Run top --kubernetes as root on a control plane node whose API server is running.`,
      );
    }
    return new ApiSampler(readPage, io, counters);
  }

  /** Samples the running requests until `endMs`, and then reads the counters. */
  async measureUntil(endMs: number): Promise<ApiInterval> {
    const io = this.#io;
    const pauseMs = Math.max(secondMs / 5, (endMs - io.now()) / samplesMax);
    const samples: (readonly ApiRequest[])[] = [];
    const problems: string[] = [];
    for (
      let dueMs = io.now();
      dueMs < endMs - 1 && !io.signal.aborted;
      dueMs = Math.max(dueMs + pauseMs, io.now())
    ) {
      await sleep(dueMs - io.now(), io.signal);
      const page = await this.#readPage(dumpPath);
      const requests = 'text' in page ? parseRequestDump(page.text) : undefined;
      if (requests === undefined) {
        problems.push(
          `The users cannot be sampled: ${'text' in page ? 'the list of requests has no users' : page.problem}.`,
        );
        break;
      }
      if (samples.length === 0 && 'text' in page && !hasRunningRequests(page.text)) {
        problems.push(
          'Most users are missing: before Kubernetes 1.28, the API server lists only queued requests.',
        );
      }
      samples.push(requests);
    }
    await sleep(endMs - io.now(), io.signal);
    const [earlier, later] = [this.#counters, await readCounters(this.#readPage, io)];
    if (typeof later === 'string') {
      // Without the counters, users could be blamed for requests that the watch cache serves.
      return {
        resources: [],
        samples: 0,
        users: [],
        problems: [`The API server's metrics are missing: ${later}.`],
      };
    }
    this.#counters = later;
    if (later.startedAt !== earlier.startedAt) {
      problems.push('The API server has restarted, so its requests before the restart are missing.');
    }
    return { ...measureApiLoad(earlier, later, samples), problems };
  }
}

async function readCounters(readPage: ReadPage, io: CommandIo): Promise<ApiCounters | string> {
  const page = await readPage('/metrics');
  return 'text' in page
    ? (readApiCounters(page.text, io.now()) ?? 'its metrics do not count requests to etcd')
    : page.problem;
}

const cachedShown = 3;

export function formatApiLoad({ resources, samples, users, problems }: ApiInterval, limit: number): string {
  const byResource = {
    names: ['RESOURCE', 'OPERATION'],
    figures: ['REQUESTS'],
    rows: resources.map(({ resource, operation, requests }) => [resource, operation, perSecond(requests)]),
  };
  const byUser = {
    names: ['USER', 'REQUEST'],
    figures: ['SAMPLES', 'IN ETCD'],
    rows: users
      .filter(({ mayReachEtcd }) => mayReachEtcd)
      .map((each) => [
        each.user,
        `${each.verb} ${each.resource}`,
        `${each.samples} of ${samples}`,
        perSecond(each.etcdRequests ?? Number.NaN),
      ]),
  };
  const cached = users
    .filter(({ mayReachEtcd }) => !mayReachEtcd)
    .slice(0, cachedShown)
    .map((each) => `  ${each.user}: ${each.verb} ${each.resource}, in ${each.samples} of ${samples} samples`);
  const sections = [
    resources.length > 0 &&
      `Requests to etcd from this host's API server:\n${formatLoadTable(byResource, limit)}`,
    resources.length === 0 && samples > 0 && "This host's API server has sent no request to etcd.\n",
    byUser.rows.length > 0 &&
      `Users with running requests. This is a correlation: IN ETCD counts all users.\n${formatLoadTable(byUser, limit)}`,
    byUser.rows.length === 0 &&
      resources.length > 0 &&
      samples > 0 &&
      `No user can be named: these requests ended between the ${samples} samples of running requests.\n`,
    cached.length > 0 &&
      linesText([
        'These requests hardly reach etcd, for example because the watch cache serves them:',
        ...cached,
      ]),
    problems.length > 0 && linesText(problems),
  ];
  return sections.flatMap((section) => (section === false ? [] : `${section}\n`)).join('');
}

export const toApiJson = ({ resources, samples, users, problems }: ApiInterval, limit: number): Json => ({
  resources: resources
    .slice(0, limit)
    .map(({ requests, ...names }) => ({ ...names, requestsPerSecond: roundRate(requests) })),
  samples,
  users: users.slice(0, limit).map(({ etcdRequests, ...user }) => ({
    ...user,
    etcdRequestsPerSecond: etcdRequests && roundRate(etcdRequests),
  })),
  problems,
});
