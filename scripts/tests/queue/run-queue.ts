import { type Job, runOnIdleCores } from '../idle-cores.js';
import type { Entry } from './entries.js';

/** This share of the queue also starts after the deadline, so that a slow machine cannot pass without it. */
const minimumShare = 0.05;

/** kine, the larger build, takes about six minutes of CPU time. */
const buildLimitMinutes = 30;
const buildWeight = 2;

export interface QueuePorts {
  readonly isPastDeadline: () => boolean;
  /** Each of these resolves with false if it failed, and ends when its signal fires. */
  readonly build: (command: string, signal: AbortSignal) => Promise<boolean>;
  readonly play: (entry: Entry, signal: AbortSignal) => Promise<boolean>;
  /** Stops the whole queue. */
  readonly signal: AbortSignal;
}

export interface QueueResult {
  /** The entries that ran are the first `ranCount` of the queue. */
  readonly ranCount: number;
  readonly failed: readonly Entry[];
}

export async function runQueue(entries: readonly Entry[], ports: QueuePorts): Promise<QueueResult> {
  const builds = new Map<string, Promise<boolean>>();

  async function runWithin(
    minutes: number,
    run: (signal: AbortSignal) => Promise<boolean>,
  ): Promise<boolean> {
    const limit = new AbortController();
    const timer = setTimeout(() => limit.abort(`it did not end within ${minutes} minutes`), minutes * 60_000);
    const hasPassed = await run(AbortSignal.any([ports.signal, limit.signal])).finally(() =>
      clearTimeout(timer),
    );
    return hasPassed && !limit.signal.aborted;
  }

  function buildOnce(command: string): Promise<boolean> {
    const build =
      builds.get(command) ?? runWithin(buildLimitMinutes, (signal) => ports.build(command, signal));
    builds.set(command, build);
    return build;
  }

  async function runEntry(entry: Entry): Promise<boolean> {
    const isBuilt = (await Promise.all(entry.builds.map(buildOnce))).every(Boolean);
    return (
      isBuilt && !ports.signal.aborted && runWithin(entry.limitMinutes, (signal) => ports.play(entry, signal))
    );
  }

  function* listJobs(): Generator<Job<Entry | undefined>> {
    for (const [index, entry] of entries.entries()) {
      if (ports.signal.aborted || (index >= minimumShare * entries.length && ports.isPastDeadline())) {
        return;
      }
      const isBuilding = entry.builds.some((command) => !builds.has(command));
      const weight = entry.weight + (isBuilding ? buildWeight : 0);
      yield { weight, run: async () => ((await runEntry(entry)) ? undefined : entry) };
    }
  }

  const results = await runOnIdleCores(listJobs());
  return { ranCount: results.length, failed: results.filter((entry) => entry !== undefined) };
}
