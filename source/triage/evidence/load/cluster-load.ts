/** Averages the load between consecutive samples over a longer interval. */

import { sumOf } from '../../../base/collections.js';
import { safeText } from '../../../base/text/safe-text.js';
import { type CodeRate, sumCodes } from '../../../etcd/metrics/failure-codes.js';
import type { Load } from '../../../etcd/metrics/load.js';
import { type ClientTraffic, compareClients } from './evidence.js';

/** The load between two samples. */
export interface LoadStep {
  readonly seconds: number;
  readonly members: readonly MemberStep[];
  readonly clients: readonly ClientTraffic[];
  /** Why the connections could not be read. */
  readonly clientProblem?: string | undefined;
  /** True if this user does not see the processes that hold the connections. */
  readonly lacksProcesses?: boolean;
}

export interface MemberStep {
  readonly name: string;
  /** May cover more than the step, if the member missed a sample. */
  readonly load?: Load | undefined;
  readonly watchers?: number | undefined;
  readonly hasRestarted?: boolean;
  /** Why there is no load. */
  readonly problem?: string;
}

/** Rates are per second. A figure is undefined if no member reported it. */
export interface LoadFigures {
  readonly requests: number | undefined;
  readonly sentBytes: number | undefined;
  readonly receivedBytes: number | undefined;
  /** At the end of the interval. */
  readonly watchers: number | undefined;
}

export interface MemberLoad extends LoadFigures {
  readonly name: string;
  readonly hasRestarted: boolean;
  /** Why its metrics are missing for the interval, or for a part of it. */
  readonly problem: string | undefined;
}

interface MethodLoad {
  readonly name: string;
  readonly requests: number;
  readonly failures: number;
  readonly codes: readonly CodeRate[];
}

export interface ClusterLoad extends LoadFigures, Pick<LoadStep, 'clientProblem' | 'lacksProcesses'> {
  readonly seconds: number;
  readonly members: readonly MemberLoad[];
  /** The busiest first. */
  readonly methods: readonly MethodLoad[];
  readonly clients: readonly ClientTraffic[];
  /** Bytes per second that etcd has counted, but that no sampled connection has carried. */
  readonly unattributedBytes: number | undefined;
}

const sumKnown = <Item>(
  items: readonly Item[],
  read: (item: Item) => number | undefined,
): number | undefined =>
  items.some((item) => read(item) !== undefined) ? sumOf(items, (item) => read(item) ?? 0) : undefined;

const groupByName = <Item extends { readonly name: string }>(items: readonly Item[]) => [
  ...Map.groupBy(items, ({ name }) => name),
];

/** Returns the newest steps that together last about `seconds`. */
export function takeLastSteps(steps: readonly LoadStep[], seconds: number): readonly LoadStep[] {
  let covered = 0;
  const first = steps.findLastIndex((step) => {
    covered += step.seconds;
    return covered >= seconds - 0.5;
  });
  return steps.slice(Math.max(0, first));
}

export function averageSteps(steps: readonly LoadStep[]): ClusterLoad {
  const seconds = sumOf(steps, (step) => step.seconds);
  const memberSteps = steps.flatMap((step) => step.members);
  const members = groupByName(memberSteps).map(([name, own]) => averageMember(name, own, seconds));
  const clients = averageClients(steps, seconds);
  const [sentBytes, receivedBytes] = (['sentBytes', 'receivedBytes'] as const).map((field) =>
    sumKnown(members, (member) => member[field]),
  );
  const findRest = (total: number, field: 'sentBytes' | 'receivedBytes'): number =>
    Math.max(0, total - sumOf(clients, (client) => client[field]));
  return {
    seconds,
    requests: sumKnown(members, (member) => member.requests),
    sentBytes,
    receivedBytes,
    watchers: sumKnown(members, (member) => member.watchers),
    members,
    methods: averageMethods(memberSteps, seconds),
    clients,
    unattributedBytes:
      sentBytes === undefined || receivedBytes === undefined
        ? undefined
        : findRest(sentBytes, 'sentBytes') + findRest(receivedBytes, 'receivedBytes'),
    clientProblem: steps.findLast((step) => step.clientProblem !== undefined)?.clientProblem,
    lacksProcesses: steps.at(-1)?.lacksProcesses === true,
  };
}

function averageMember(name: string, steps: readonly MemberStep[], seconds: number): MemberLoad {
  const loads = steps.flatMap(({ load }) => load ?? []);
  const average = (read: (load: Load) => number | undefined): number | undefined =>
    sumKnown(loads, (load) => {
      const rate = read(load);
      return rate && (rate * load.seconds) / seconds;
    });
  return {
    name,
    requests: average(({ calls }) => calls && sumOf([...calls.values()], ({ requests }) => requests)),
    sentBytes: average((load) => load.clientSentBytes),
    receivedBytes: average((load) => load.clientReceivedBytes),
    watchers: steps.at(-1)?.watchers,
    hasRestarted: steps.some((step) => step.hasRestarted),
    problem: steps.find((step) => step.problem !== undefined)?.problem,
  };
}

function averageMethods(steps: readonly MemberStep[], seconds: number): readonly MethodLoad[] {
  const calls = steps.flatMap(({ load }) =>
    [...(load?.calls ?? [])].map(([name, rates]) => ({
      name,
      ...rates,
      share: (load?.seconds ?? 0) / seconds,
    })),
  );
  return groupByName(calls)
    .map(([name, own]) => ({
      name: safeText(name),
      requests: sumOf(own, ({ requests, share }) => requests * share),
      failures: sumOf(own, ({ failures, share }) => failures * share),
      codes: sumCodes(own),
    }))
    .filter(({ requests, failures }) => requests + failures > 0)
    .toSorted((one, other) => other.requests - one.requests);
}

function averageClients(steps: readonly LoadStep[], seconds: number): readonly ClientTraffic[] {
  const clients = steps.flatMap((step) =>
    step.clients.map((each) => ({ ...each, share: step.seconds / seconds })),
  );
  return groupByName(clients)
    .map(([name, own]) => ({
      name,
      owner: own.at(-1)?.owner,
      connections: Math.max(...own.map(({ connections }) => connections)),
      sentBytes: sumOf(own, ({ sentBytes, share }) => sentBytes * share),
      receivedBytes: sumOf(own, ({ receivedBytes, share }) => receivedBytes * share),
    }))
    .toSorted(compareClients);
}
