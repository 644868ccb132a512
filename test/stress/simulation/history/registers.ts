/** A request of a client to a register. Times count all starts and ends, so no two are equal. */
export interface Operation {
  readonly kind: 'read' | 'write';
  readonly register: number;
  /** No two writes have the same value. A register is 0 before its first write. */
  value: number;
  readonly start: number;
  /** Undefined if there was no response: a write may then take effect at any time, or never. */
  end: number | undefined;
}

/** A write with the reads that returned its value. */
interface Cluster {
  readonly write: Operation;
  /** The earliest end and the latest start among them. */
  firstEnd: number;
  lastStart: number;
}

/**
 * Checks that the responses are possible if each request took effect at one moment between its start and its
 * end. For registers whose writes all differ, that can be decided from the times alone (Gibbons and Korach,
 * "Testing Shared Memories", 1997): a value must be in the register from the first end to the last start of its
 * cluster, so two such times may not overlap, and no other cluster may lie in one.
 * @returns a sentence about the requests that contradict each other, or undefined
 */
export function findContradiction(operations: readonly Operation[]): string | undefined {
  const registers = Map.groupBy(operations, ({ register }) => register);
  for (const ofRegister of registers.values()) {
    const found = findInRegister(ofRegister);
    if (found !== undefined) {
      return found;
    }
  }
  return undefined;
}

function findInRegister(operations: readonly Operation[]): string | undefined {
  const register = operations[0]?.register ?? 0;
  const before: Operation = { kind: 'write', register, value: 0, start: -2, end: -1 };
  const clusters = new Map<number, Cluster>();
  for (const write of [before, ...operations.filter(({ kind }) => kind === 'write')]) {
    const firstEnd = write.end ?? Number.POSITIVE_INFINITY;
    clusters.set(write.value, { write, firstEnd, lastStart: write.start });
  }
  const seen = new Set<number>();
  for (const read of operations) {
    if (read.kind === 'write' || read.end === undefined) {
      continue;
    }
    const cluster = clusters.get(read.value);
    if (cluster === undefined || read.end < cluster.write.start) {
      return `${describe(read)}, before it was written`;
    }
    seen.add(read.value);
    cluster.firstEnd = Math.min(cluster.firstEnd, read.end);
    cluster.lastStart = Math.max(cluster.lastStart, read.start);
  }
  const counted = [...clusters.values()].filter(
    ({ write }) => write.end !== undefined || seen.has(write.value),
  );
  return findOverlap(counted);
}

function findOverlap(clusters: readonly Cluster[]): string | undefined {
  const lasting = clusters.filter(({ firstEnd, lastStart }) => firstEnd < lastStart);
  lasting.sort((a, b) => a.firstEnd - b.firstEnd);
  for (const [position, cluster] of lasting.entries()) {
    const next = lasting[position + 1];
    if (next !== undefined && next.firstEnd < cluster.lastStart) {
      return contradict(cluster, next);
    }
  }
  for (const brief of clusters.filter(({ firstEnd, lastStart }) => firstEnd > lastStart)) {
    const around = lasting.find(
      ({ firstEnd, lastStart }) => firstEnd < brief.lastStart && brief.firstEnd < lastStart,
    );
    if (around !== undefined) {
      return contradict(around, brief);
    }
  }
  return undefined;
}

function contradict(one: Cluster, other: Cluster): string {
  const times = ({ write, firstEnd, lastStart }: Cluster) =>
    `${describe(write)}, and was there from ${firstEnd} to ${lastStart}`;
  return `${times(one)}; ${times(other)}`;
}

function describe({ kind, register, value, start, end }: Operation): string {
  return `a ${kind} of ${value} in register ${register} took from ${start} to ${end ?? 'no response'}`;
}
