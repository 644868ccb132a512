/** The state of a key at a revision. `compacted` means that it can no longer be read. */
export type Presence = 'present' | 'absent' | 'compacted';

/**
 * The result of a search for an earlier life of a key: a generation in etcd's terms, from creation to deletion.
 */
export interface AbsenceFound {
  /** The last revision of an earlier life. Undefined when none was found. */
  readonly lifeEnd: number | undefined;
  /**
   * The oldest revision that can be read: 1 when nothing was compacted. Exact only when no life was found.
   */
  readonly oldest: number;
  /** The number of revisions in between that were not checked. A short life could hide there. */
  readonly unseen: number;
  /** Set if the WAL was searched. It shows whether the life ended with its lease. */
  readonly logged?: { readonly isLeaseEnd: boolean };
}

/** The number of extra checks that look for a short life in the gaps. */
const fillsMax = 24;

/**
 * Finds the life that a key had before it was absent. etcd has no index of a key's revisions, and a key can
 * come and go between any two of them, so this checks chosen revisions. It goes further and further back,
 * then searches for the exact end of a life or of the readable history, and then checks the widest gaps.
 *
 * It does no I/O: `next` says which revision to read, and `recordPresence` takes the result.
 */
export class AbsenceSearch {
  /**
   * Revisions at which the key was absent, ascending. All are newer than a life that was found, and than the
   * compaction.
   */
  #absent: readonly number[];
  /** The newest revision at which an earlier life was seen. */
  #life: number | undefined;
  /** The newest revision that is known to be compacted. It begins with 0, which does not exist. */
  #gone = 0;
  #fillsLeft = fillsMax;

  constructor(absentAt: number) {
    this.#absent = [absentAt];
  }

  /** The next revision to check. Undefined when the search is over. */
  next(): number | undefined {
    const floor = this.#life ?? this.#gone;
    const lowest = this.#lowest;
    if (lowest - floor > 1) {
      return this.#isGalloping ? this.#further(lowest) : middle(floor, lowest);
    }
    if (this.#fillsLeft === 0) {
      return undefined;
    }
    const gap = this.#widestGap();
    if (gap === undefined) {
      return undefined;
    }
    this.#fillsLeft -= 1;
    return middle(...gap);
  }

  recordPresence(revision: number, seen: Presence): void {
    switch (seen) {
      case 'absent':
        this.#absent = [...this.#absent, revision].sort((one, other) => one - other);
        return;
      case 'present':
        this.#life = Math.max(this.#life ?? 0, revision);
        break;
      case 'compacted':
        this.#gone = Math.max(this.#gone, revision);
        if (this.#life !== undefined && this.#life <= this.#gone) {
          this.#life = undefined;
        }
    }
    const floor = this.#life ?? this.#gone;
    this.#absent = this.#absent.filter((each, index, all) => each > floor || index === all.length - 1);
  }

  get found(): AbsenceFound {
    const unseen = this.#gaps().reduce((sum, [from, to]) => sum + to - from - 1, 0);
    return { lifeEnd: this.#life, oldest: this.#gone + 1, unseen };
  }

  get #lowest(): number {
    return this.#absent[0] ?? 1;
  }

  get #isGalloping(): boolean {
    return this.#life === undefined && this.#gone === 0;
  }

  /** Returns a revision twice as far back as the oldest that was checked. */
  #further(lowest: number): number {
    const from = this.#absent.at(-1) ?? lowest;
    return Math.max(1, from - Math.max(1, 2 * (from - lowest)));
  }

  #gaps(): readonly (readonly [from: number, to: number])[] {
    return this.#absent.slice(1).map((to, index) => [this.#absent[index] ?? to, to] as const);
  }

  /** Returns the widest gap, and the newest if several are equally wide. */
  #widestGap(): readonly [from: number, to: number] | undefined {
    const width = ([from, to]: readonly [number, number]): number => to - from;
    const widest = Math.max(2, ...this.#gaps().map(width));
    return this.#gaps().findLast((gap) => width(gap) === widest);
  }
}

export function middle(low: number, high: number): number {
  return low + Math.floor((high - low) / 2);
}
