/** Tunes V8's heap for long reads. */

import { constants, type PerformanceEntry, PerformanceObserver, performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isWholeProcess } from './current-run.js';

/**
 * Largest size of the young generation, in bytes. V8 needs it twice. V8 starts with this size, but after a
 * flood of objects it grows to sixteen times of it and stays there. Frequent collections also free the
 * buffers of responses sooner, which live outside the heap.
 */
const youngBytesMax = 8_000_000;

/**
 * Growth of the old generation before a garbage collection, in percent of its live objects. By default V8
 * lets it grow to several times their size, and the process never returns that memory.
 */
const oldGrowthPercent = 40;
const restGrowthPercent = 30;

/** Buffers count as growth. With 40 % of its small heap, a transfer spends half of its CPU time on collections. */
const transferGrowthPercent = 200;

let isBounded = false;
/** True from the start of V8's incremental marking until the next collection. */
let isMarking = false;

/** V8's flags outlast a run, and would slow down the other work of a shared process. */
function tuneHeap(flag: string): void {
  if (isWholeProcess()) {
    setFlagsFromString(flag);
  }
}

const findYoungSpace = () => getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');

function noteCollections(entries: readonly PerformanceEntry[]): void {
  const { detail } = (entries.at(-1) ?? {}) as { readonly detail?: { readonly kind: number } };
  isMarking = detail === undefined ? isMarking : detail.kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL;
}

const markingObserver = new PerformanceObserver((list) => noteCollections(list.getEntries()));

/**
 * Keeps V8's young generation small. Its limit can be set only when a process starts, but its growth
 * factor can change at any time. So this stops the growth once the space is large enough, and allows it again
 * after V8 has shrunk it.
 */
function boundYoungHeap(): void {
  let grows = true;
  const observer = new PerformanceObserver(() => {
    const mayGrow = (findYoungSpace()?.space_size ?? 0) < (isRelaxed ? floodYoungBytesMax : youngBytesMax);
    if (mayGrow === grows) {
      return;
    }
    grows = mayGrow;
    tuneHeap(`--semi-space-growth-factor=${grows ? 2 : 1}`);
  });
  observer.observe({ entryTypes: ['gc'] });
}

/**
 * Limits the memory of this process while it reads a large part of a cluster, or a flood of changes. A search
 * of 300,000 keys takes 110 MB instead of 236, and half as much CPU time again.
 */
export function boundHeap(): void {
  boundTransferHeap();
  setOldGrowth();
}

/** As `boundHeap`, for gigabytes that pass through buffers. A stricter bound stays. */
export function boundTransferHeap(): void {
  if (!isBounded && isWholeProcess()) {
    isBounded = true;
    boundYoungHeap();
    markingObserver.observe({ entryTypes: ['gc'] });
    tuneHeap(`--heap-growing-percent=${transferGrowthPercent}`);
  }
}

/** As `boundHeap`, for long work that gives no observer a turn. A salvage of 2 GB takes 430 MB instead of 650. */
export function boundBusyHeap(): void {
  isBounded = true;
  tuneHeap('--semi-space-growth-factor=1');
  tuneHeap(`--heap-growing-percent=${oldGrowthPercent}`);
}

/**
 * Makes the main thread move objects alone. Otherwise each collection waits for V8's workers, which get no core on a
 * busy host. V8 reads these flags only to count the tasks of a pause, so they can change at any time.
 */
export function collectOnMainThread(): void {
  for (const phase of ['scavenge', 'compaction', 'pointer-update']) {
    tuneHeap(`--no-parallel-${phase}`);
  }
}

/**
 * After a long read, V8 would permanently allocate that code's objects in the old generation. Each later change
 * would then stay in memory, with its response, until a full collection.
 */
export function allocateYoung(): void {
  tuneHeap('--no-allocation-site-pretenuring');
}

/**
 * V8 compiles a function after 8 calls, optimizes it after 400, and again after 3,000. For code that runs a few times a
 * second, that costs more CPU time and memory than it saves. The loops of a flood or a search reach these counts within
 * moments.
 */
export function optimizeOnlyHotCode(): void {
  tuneHeap('--invocation-count-for-feedback-allocation=32');
  tuneHeap('--invocation-count-for-maglev=10000');
  tuneHeap('--invocation-count-for-turbofan=60000');
}

/** A process that takes a larger share of a core is not at rest, even if nobody uses it. */
const restCpuShareMax = 0.08;
let isResting = false;
let lastUsage = { cpuMs: 0, atMs: 0 };

/**
 * At rest, V8 optimizes nothing, and lets less garbage accumulate. Functions that were first called before
 * `optimizeOnlyHotCode` keep their low counts, and would be optimized one after another for minutes.
 * @param isUnused true while nobody waits for the program. Call this about once a second, and at each input.
 */
export function restWhenUnused(isUnused: boolean): void {
  const isAtRest = isBounded && isUnused && !isRelaxed && measureCpuShare() <= restCpuShareMax;
  if (isAtRest !== isResting) {
    isResting = isAtRest;
    // The filter `~` matches no function. With `--no-maglev`, V8 would stop counting calls permanently.
    tuneHeap(`--maglev-filter=${isAtRest ? '~' : '*'}`);
    tuneHeap(`--turbo-filter=${isAtRest ? '~' : '*'}`);
    setOldGrowth();
  }
}

/** Returns the share of a core that all threads have used since the last call. */
function measureCpuShare(): number {
  const { user, system } = process.cpuUsage();
  const before = lastUsage;
  lastUsage = { cpuMs: (user + system) / 1_000, atMs: performance.now() };
  return (lastUsage.cpuMs - before.cpuMs) / (lastUsage.atMs - before.atMs);
}

function setOldGrowth(): void {
  const calmPercent = isResting ? restGrowthPercent : oldGrowthPercent;
  tuneHeap(`--heap-growing-percent=${isRelaxed ? floodGrowthPercent : calmPercent}`);
}

/** A collection of last resort takes about 0.1 s for 50 MB of live objects. */
const calm = { checkEveryMs: 2_000, busyShareMax: 0.1, heapBytesMax: 100_000_000 } as const;
/** A cluster at rest makes the process grow by less. After a flood, over half of the heap is garbage. */
const regrowth = { bytesMin: 40_000_000, heapBytesMax: 200_000_000 } as const;

/**
 * Returns unused memory to the system: at the first calm moment, and at rest whenever the process has grown much. The
 * young generation grows to 32 MB at the start and in a flood, and only a collection of last resort shrinks it.
 */
export function shrinkHeapWhenCalm(): void {
  // V8 also collects an idle heap by itself. Its second collection in a row takes as long, and frees almost nothing.
  tuneHeap('--memory-reducer-gc-count=1');
  let before = performance.eventLoopUtilization();
  /** The smallest size of the process since it was last shrunk. Undefined before the first calm moment. */
  let leastBytes: number | undefined;
  setInterval(() => {
    const { utilization } = performance.eventLoopUtilization(before);
    before = performance.eventLoopUtilization();
    endFinishedFlood();
    if (leastBytes !== undefined) {
      leastBytes = shrinkRegrownHeap(leastBytes);
    } else if (utilization <= calm.busyShareMax && !isRelaxed) {
      shrinkHeap(calm.heapBytesMax);
      leastBytes = process.memoryUsage.rss();
    }
  }, calm.checkEveryMs).unref();
}

/** @returns the new value of `leastBytes` */
function shrinkRegrownHeap(leastBytes: number): number {
  const bytes = process.memoryUsage.rss();
  const isShrunk = isResting && bytes - leastBytes >= regrowth.bytesMin && shrinkHeap(regrowth.heapBytesMax);
  return isShrunk ? process.memoryUsage.rss() : Math.min(leastBytes, bytes);
}

/** @returns false if the heap is too large for one pause */
function shrinkHeap(heapBytesMax: number): boolean {
  const isSmall = isBounded && getHeapStatistics().used_heap_size <= heapBytesMax;
  if (isSmall) {
    collect({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  }
  return isSmall;
}

const floodGrowthPercent = 150;
/** The changes that wait for a tick are garbage before they have survived two collections. */
const floodYoungBytesMax = 32_000_000;
let isRelaxed = false;
let floodedMs = 0;

/**
 * A flood of pod changes would cause a full collection every second, which key presses wait for. While it lasts, about
 * 100 MB more make them rare and short.
 */
export function relaxHeap(isFlood: boolean): void {
  floodedMs = isFlood ? performance.now() : floodedMs;
  if (isBounded && isFlood !== isRelaxed) {
    isRelaxed = isFlood;
    setOldGrowth();
    tuneHeap(isFlood ? '--no-compact' : '--compact');
  }
}

/** If a flood ends at once, no later change reports its end. */
function endFinishedFlood(): void {
  if (performance.now() - floodedMs >= calm.checkEveryMs) {
    relaxHeap(false);
  }
}

const sweepEveryBytes = 8 << 20;
let unsweptBytes = 0;

/**
 * Counts the bytes of a stream's buffers, and frees the used buffers every few megabytes. They live outside
 * the heap, and a transfer allocates so little inside it that V8 would keep about 100 MB of them.
 */
export function sweepBuffers(bytes: number): void {
  unsweptBytes += bytes;
  if (unsweptBytes < sweepEveryBytes) {
    return;
  }
  unsweptBytes = 0;
  collect({ type: 'minor' });
}

/**
 * Collects the young generation now if it is half full, so that the collection interrupts nothing that the user waits
 * for. While V8 marks the old generation, it would answer this request by marking all the rest in one pause.
 */
export function collectWhileIdle(): void {
  noteCollections(markingObserver.takeRecords());
  const young = isBounded && !isMarking ? findYoungSpace() : undefined;
  if (young !== undefined && young.space_used_size > young.space_available_size) {
    collect({ type: 'minor' });
  }
}

/** The options of V8's function `gc`. */
type Collection =
  | { readonly type: 'minor' }
  | { readonly type: 'major'; readonly execution: 'sync'; readonly flavor: 'last-resort' };

let collectGarbage: ((collection: Collection) => void) | undefined;

function collect(collection: Collection): void {
  if (collectGarbage === undefined) {
    setFlagsFromString('--expose-gc');
    collectGarbage = runInNewContext('gc');
  }
  collectGarbage?.(collection);
}
