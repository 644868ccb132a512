/** Finds the programs that use the most CPU time, disk I/O and memory, from two samples of all processes. */

import { safeText } from '../../base/text/safe-text.js';
import { findCounter, listPids, parseProcessStat, readKernelFile } from '../kernel-files.js';
import type { Resource } from './resources.js';

/** The processes of one program in one pod or unit. */
export interface Competitor {
  readonly name: string;
  /** The process that uses the most. */
  readonly pid: number;
  readonly processes: number;
  readonly owner: string | undefined;
  /** CPU cores, bytes of disk I/O per second, or resident bytes. */
  readonly amount: number;
}

/** `cpu` and `io` count since the start of the process. `io` is 0 if this user may not read it. */
interface ProcessSample extends Readonly<Record<Resource, number>> {
  readonly pid: number;
  readonly name: string;
  readonly cgroup: string;
}

const processesMax = 10_000;
const processesAtOnce = 32;

export async function sampleProcesses(root = ''): Promise<readonly ProcessSample[]> {
  const pids = (await listPids(`${root}/proc`)).slice(0, processesMax);
  const samples: ProcessSample[] = [];
  for (let start = 0; start < pids.length; start += processesAtOnce) {
    const reading = pids.slice(start, start + processesAtOnce).map((pid) => sampleProcess(root, pid));
    samples.push(...(await Promise.all(reading)).filter((sample) => sample !== undefined));
  }
  return samples;
}

async function sampleProcess(root: string, pid: number): Promise<ProcessSample | undefined> {
  const read = (name: string) => readKernelFile(`${root}/proc/${pid}/${name}`);
  const files = await Promise.all(['stat', 'io', 'status', 'cgroup'].map(read));
  const [stat = '', io = '', status = '', cgroup = ''] = files;
  const parsed = parseProcessStat(stat);
  return (
    parsed && {
      pid,
      name: parsed.name,
      cgroup,
      cpu: parsed.cpuSeconds,
      // These counters cover all disks, so the process may not use the disk of etcd at all.
      io: findCounter(io, 'read_bytes') + findCounter(io, 'write_bytes'),
      memory: findCounter(status, 'VmRSS') * 1024,
    }
  );
}

/** A program that uses less does not take the resource from etcd. */
const amountsMin: Readonly<Record<Resource, number>> = { cpu: 0.1, io: 1e6, memory: 100e6 };
const competitorsMax = 2;

/** Returns the largest users of a resource, the largest first. A process that began in between counts in full. */
export function rankCompetitors(
  resource: Resource,
  earlier: readonly ProcessSample[],
  later: readonly ProcessSample[],
  seconds: number,
): readonly Omit<Competitor, 'owner'>[] {
  const before = new Map(earlier.map((sample) => [sample.pid, sample[resource]]));
  const byAmount = (one: { amount: number }, other: { amount: number }) => other.amount - one.amount;
  const users = later
    .map((now) => ({
      ...now,
      amount: resource === 'memory' ? now.memory : (now[resource] - (before.get(now.pid) ?? 0)) / seconds,
    }))
    .filter(({ amount }) => amount > 0)
    .toSorted(byAmount);
  return [...Map.groupBy(users, ({ name, cgroup }) => name + cgroup).values()]
    .flatMap((group) =>
      group.slice(0, 1).map(({ name, pid }) => ({
        name: safeText(name),
        pid,
        processes: group.length,
        amount: group.reduce((total, { amount }) => total + amount, 0),
      })),
    )
    .filter(({ amount }) => amount >= amountsMin[resource])
    .toSorted(byAmount)
    .slice(0, competitorsMax);
}
