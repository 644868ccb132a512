import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { listPids, parseProcessStat, readKernelFile } from '../kernel-files.js';

/** The start times of processes, by pid. They tell a process from a later one with the same pid. */
type Processes = ReadonlyMap<number, number>;

const graceMs = 5_000;
const pollMs = 100;

/**
 * Sends SIGTERM to a child and its descendants, and SIGKILL to those that still run after 5 s. A process group would
 * be simpler, but Node creates one only with a new session, which has no terminal.
 */
export async function endProcessTree(child: ChildProcess): Promise<void> {
  const { pid = 0 } = child;
  const stat = await readStat(pid);
  // Without the /proc of this PID namespace, only the child is known.
  if (stat?.parentPid !== process.pid) {
    child.kill('SIGTERM');
    setTimeout(() => child.kill('SIGKILL'), graceMs).unref();
    return;
  }
  let running = await signalTree(new Map([[pid, stat.startSeconds]]), 'SIGTERM');
  const deadlineMs = performance.now() + graceMs;
  while (running.size > 0 && performance.now() < deadlineMs) {
    await sleep(pollMs);
    running = await dropEnded(running);
  }
  await signalTree(running, 'SIGKILL');
}

/** Each process is frozen before its children are listed, so that it cannot start another one meanwhile. */
async function signalTree(roots: Processes, signal: NodeJS.Signals): Promise<Processes> {
  const tree = new Map<number, number>();
  for (let added = roots; added.size > 0; added = await findOtherChildren(tree)) {
    for (const [pid, startSeconds] of added) {
      send(pid, 'SIGSTOP');
      tree.set(pid, startSeconds);
    }
  }
  for (const each of [signal, 'SIGCONT'] as const) {
    for (const pid of tree.keys()) {
      send(pid, each);
    }
  }
  return tree;
}

async function findOtherChildren(parents: Processes): Promise<Processes> {
  const children = new Map<number, number>();
  for (const pid of await listPids('/proc')) {
    const stat = parents.has(pid) ? undefined : await readStat(pid);
    if (stat !== undefined && parents.has(stat.parentPid)) {
      children.set(pid, stat.startSeconds);
    }
  }
  return children;
}

async function dropEnded(processes: Processes): Promise<Processes> {
  const stats = await Promise.all([...processes.keys()].map(readStat));
  return new Map([...processes].filter(([, start], index) => stats[index]?.startSeconds === start));
}

const readStat = async (pid: number) => parseProcessStat(await readKernelFile(`/proc/${pid}/stat`));

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has ended, or runs as another user.
  }
}
