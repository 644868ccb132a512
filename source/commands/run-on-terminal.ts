import { lowerV8WorkerPriority } from '../../node-core/shared/thread-priority.js';
import type { EtcdClient } from '../etcd/client/api.js';
import { saveSettings } from '../inspector/config/settings-file.js';
import { setCallerFlags } from '../messages/caller.js';
import { ScreenRepairs } from './change/repair/on-screen.js';
import { createClusters, nameShownSource, type StartedCluster } from './cluster/clusters.js';
import type { CommandIo, Invocation } from './shared/command.js';
import { identityFlag } from './shared/file-flag.js';
import { loadCheckedSettings } from './shared/ignored-findings.js';
import { yieldToScreen } from './shared/progress.js';
import { backupsFlag } from './shared/salvage-flags.js';

/** Delay of work that the first frame does not need. */
const deferredWorkMs = 1_000;

/** Ink is loaded only when the inspector runs. */
export const loadInspector = () => import('../inspector/app/run.js');

export const isTerminal = ({ stdout }: CommandIo): boolean => stdout.isTTY === true && process.stdin.isTTY;

export const canDraw = (io: CommandIo): boolean => isTerminal(io) && io.env['TERM'] !== 'dumb';

/** Runs the inspector until it ends. Needs a terminal that can draw. @returns the exit code */
export async function runOnTerminal(
  client: EtcdClient,
  invocation: Invocation,
  target: StartedCluster & { readonly notes: readonly string[] },
): Promise<number> {
  setCallerFlags(target.commandFlags);
  const { flags, io } = invocation;
  const { runInspector } = await loadInspector();
  const kept = await loadCheckedSettings(io);
  setTimeout(() => void finishStart(), deferredWorkMs).unref();
  // The inspector names no store, so only encrypted backups of this host need a fetcher.
  const fetcher = flags.has(identityFlag.name)
    ? (await import('./shared/backup-fetcher.js')).fetcherOf({ flags, io })
    : undefined;
  const backups = flags.get(backupsFlag.name)?.toString();
  yieldToScreen(io);
  const repairs = new ScreenRepairs(invocation);
  return runInspector({
    client,
    contextName: target.contextName,
    source: nameShownSource(target.source),
    commandFlags: target.commandFlags,
    notes: target.notes,
    readHost: target.readHost,
    registryRoot: target.registryRoot,
    openKeyring: target.openKeyring,
    openHistory: target.openHistory,
    ownMembers: target.ownMembers,
    file: target.file,
    backups,
    clusters: createClusters({ ...target, backups }, flags, io),
    writable: flags.has('write') && !flags.has('read-only'),
    forbidsWrites: flags.has('read-only'),
    stdin: process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    environment: io.env,
    fetcher,
    user: target.options.user,
    runRepair: repairs.run,
    onExit: () => repairs.finish(),
    settingsStore: { ...kept, save: (settings) => saveSettings(kept.file, settings) },
  });
}

/**
 * Loads the parts of the program that effects import dynamically, so that no key press waits for them, and
 * the inspector keeps working when an upgrade replaces its files. It bounds the heap last: V8 refuses
 * compiled code after that.
 */
async function finishStart(): Promise<void> {
  try {
    const heap = await import('../base/heap-bounds.js');
    await import('../inspector/actions/effects/report.js');
    await import('../inspector/triage/effects/followed-kubernetes.js');
    await import('../actions/plans/find-snapshot.js');
    heap.boundHeap();
    heap.collectOnMainThread();
    heap.allocateYoung();
    heap.optimizeOnlyHotCode();
    heap.shrinkHeapWhenCalm();
    lowerV8WorkerPriority();
  } catch {
    // The program's files were replaced while it runs: it keeps working, but uses more memory.
  }
}
