import { type ChildProcess, spawn } from 'node:child_process';
import { cpuSeconds, memoryUse } from './process-usage.js';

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
  /** Resolves when the work is done, for a program that continues. Otherwise the run ends with the program. */
  readonly untilDone?: (child: ChildProcess) => Promise<unknown>;
}

/** Runs a program, and ends it when its work is done. @throws Error if it fails */
export async function measureRun({ command, args, env, untilDone }: Run): Promise<Usage> {
  const started = performance.now();
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'ignore'], ...(env && { env }) });
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
  const pid = child.pid ?? 0;
  let cpu = 0;
  let residentBytes = 0;
  const sample = (): void => {
    try {
      cpu = cpuSeconds(pid);
      residentBytes = Math.max(residentBytes, memoryUse(pid).residentBytes);
    } catch {
      // The process has ended. The `exit` event follows.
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
  return { seconds, cpuSeconds: cpu, residentMegabytes: residentBytes / 1e6 };
}
