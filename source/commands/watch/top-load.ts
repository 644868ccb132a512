/**
 * `top --by method` and `top --by client`: shows all requests, including reads, which no watch reports. The figures
 * include this program's own few requests.
 */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { clockTime, secondMs } from '../../base/text/quantities.js';
import {
  averageSteps,
  type ClusterLoad,
  type LoadFigures,
  type LoadStep,
} from '../../triage/evidence/load/cluster-load.js';
import type { LoadSampler } from '../../triage/probe.js';
import {
  describeClientScope,
  explainMissingLoad,
  type LoadDimension,
  listLoadRemarks,
  summarizeLoad,
  tabulateLoad,
  tabulateMembers,
} from '../../triage/report/load-table.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { createPrinter, type JsonFields } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { ApiSampler, formatApiLoad, toApiJson } from './top-kubernetes.js';
import { formatLoadTable, roundRate, sleep, type TopOptions } from './top-options.js';

type LoadOptions = TopOptions<LoadDimension>;

export async function showTopLoad(
  sampler: LoadSampler,
  options: LoadOptions,
  invocation: Invocation,
): Promise<number> {
  const { io, flags } = invocation;
  const { by, seconds, limit, isOnce } = options;
  const printer = createPrinter(invocation);
  const apiSampler = flags.has('kubernetes') ? await ApiSampler.open(io) : undefined;
  const problem = explainMissingLoad(averageSteps([await sampler.takeSample()]), by);
  if (problem !== undefined && !io.signal.aborted) {
    throw new ExpectedError(problem);
  }
  await printer.hint(`counting for ${seconds} s …\n`);
  do {
    const endMs = io.now() + seconds * secondMs;
    const [load, api] = await Promise.all([
      measureUntil(endMs, sampler, io),
      apiSampler?.measureUntil(endMs),
    ]);
    if (io.signal.aborted) {
      break;
    }
    await printer.printRecords([
      {
        json: () => ({ ...toLoadJson(load, options, endMs), apiServer: api && toApiJson(api, limit) }),
        text: () => formatLoad(load, options, endMs) + (api === undefined ? '' : formatApiLoad(api, limit)),
      },
    ]);
  } while (!isOnce);
  return 0;
}

async function measureUntil(endMs: number, sampler: LoadSampler, io: CommandIo): Promise<ClusterLoad> {
  const steps: LoadStep[] = [];
  for (let isLast = false; !isLast;) {
    const leftMs = endMs - io.now();
    isLast = leftMs < 1.5 * sampler.pauseMs;
    await sleep(isLast ? leftMs : sampler.pauseMs, io.signal);
    if (io.signal.aborted) {
      break;
    }
    steps.push(await sampler.takeSample());
  }
  return averageSteps(steps);
}

function formatLoad(load: ClusterLoad, { by, limit }: LoadOptions, atMs: number): string {
  const scope = by === 'client' ? describeClientScope(load) : 'requests to all members';
  const head = `${clockTime(atMs)}  ${scope}, over ${Math.round(load.seconds)} s`;
  const problem = explainMissingLoad(load, by);
  if (problem !== undefined) {
    return linesText([head, problem, '']);
  }
  const members =
    by === 'method' && load.members.length > 1 ? `\n${formatLoadTable(tabulateMembers(load), Infinity)}` : '';
  return [
    linesText([head, summarizeLoad(load, by)].filter((line) => line !== '')),
    formatLoadTable(tabulateLoad(load, by), limit),
    members,
    linesText([...listLoadRemarks(load, by), '']),
  ].join('');
}

const round = (rate: number | undefined): number | undefined => rate && roundRate(rate);

const toFiguresJson = (figures: Partial<LoadFigures>) => ({
  requestsPerSecond: round(figures.requests),
  sentBytesPerSecond: round(figures.sentBytes),
  receivedBytesPerSecond: round(figures.receivedBytes),
  watchers: figures.watchers,
});

function toLoadJson(load: ClusterLoad, { by, limit }: LoadOptions, atMs: number): JsonFields {
  const rows =
    by === 'method'
      ? load.methods.map((row) => ({
          name: row.name,
          ...toFiguresJson(row),
          failuresPerSecond: round(row.failures),
          codes: row.codes.map(({ code, rate }) => ({ name: code, failuresPerSecond: round(rate) })),
        }))
      : load.clients.map((row) => ({
          name: row.name,
          owner: row.owner,
          connections: row.connections,
          ...toFiguresJson(row),
        }));
  const problem = explainMissingLoad(load, by);
  return {
    time: new Date(atMs).toISOString(),
    seconds: roundRate(load.seconds),
    by,
    ...toFiguresJson(load),
    unattributedBytesPerSecond: by === 'client' ? round(load.unattributedBytes) : undefined,
    members: load.members.map((member) => ({
      name: member.name,
      ...toFiguresJson(member),
      complete: !member.hasRestarted && member.problem === undefined,
    })),
    names: rows.length,
    rows: rows.slice(0, limit),
    remarks: problem === undefined ? listLoadRemarks(load, by) : [problem],
  };
}
