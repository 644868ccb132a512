import { type ChildProcess, spawn } from 'node:child_process';
import { cpuSeconds, listDescendants, memoryUse } from './process-usage.js';

const sampleEveryMs = 20;

/** The resources that a run used. They are sampled, so the end of the run may be missing. */
export interface Usage {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly residentMegabytes: number;
}

export interface Run {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** True to add the processes that it starts. */
  readonly hasChildren?: boolean;
  /** Resolves when the work is done, for a program that continues. Otherwise the run ends with the program. */
  readonly untilDone?: (child: ChildProcess) => Promise<unknown>;
}

/** Runs a program, and ends it when its work is done. @throws Error if it fails */
export async function measureRun({ command, args, env, hasChildren, untilDone }: Run): Promise<Usage> {
  const started = performance.now();
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'ignore'], ...(env && { env }) });
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
  const pid = child.pid ?? 0;
  const cpu = new Map<number, number>();
  let residentBytes = 0;
  const sample = (): void => {
    try {
      const pids = [pid, ...(hasChildren === true ? listDescendants(pid) : [])];
      for (const each of pids) {
        cpu.set(each, cpuSeconds(each));
      }
      const bytes = pids.reduce((sum, each) => sum + memoryUse(each).residentBytes, 0);
      residentBytes = Math.max(residentBytes, bytes);
    } catch {
      // A process has ended since it was listed.
    }
  };
  const timer = setInterval(sample, sampleEveryMs);
  if (untilDone === undefined) {
    child.stdout?.resume();
    await exited;
  } else {
    await Promise.race([untilDone(child), exited]);
    sample();
  }
  const seconds = (performance.now() - started) / 1_000;
  clearInterval(timer);
  child.stdin?.end();
  const code = await exited;
  if (code !== 0) {
    throw new Error(`${command} ended with ${String(code)}`);
  }
  return {
    seconds,
    cpuSeconds: [...cpu.values()].reduce((sum, each) => sum + each, 0),
    residentMegabytes: residentBytes / 1e6,
  };
}
