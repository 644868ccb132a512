/** The acknowledged writes, and the histories that they belong to. */

export interface Write {
  readonly key: string;
  /** The host whose member acknowledged it. */
  readonly host: string;
  readonly clusterId: string;
  readonly revision: number;
  readonly startMs: number;
  readonly endMs: number;
}

/**
 * A line of writes in which each one sees the one before. A cluster with a new id begins a new history, and so does a
 * cluster that lacks the last write of its id.
 */
export interface History {
  readonly first: Write;
  last: Write;
}

export class Ledger {
  readonly writes: Write[] = [];
  readonly histories: History[] = [];

  /** The keys that a write reads in its transaction: the last of each history. */
  listMarkers(): readonly string[] {
    return this.histories.map(({ last }) => last.key);
  }

  /**
   * @param hasMarker for each key that `listMarkers` returned at the start of the write, whether the write saw it
   * @returns the history that had replaced the write's own before the write started. Then two clusters take writes.
   */
  record(write: Write, hasMarker: readonly boolean[]): History | undefined {
    this.writes.push(write);
    // A history that began after the start has no marker, and cannot be ruled out.
    const index = this.histories.findLastIndex(
      ({ first }, at) => first.clusterId === write.clusterId && hasMarker[at] !== false,
    );
    const history = this.histories[index];
    if (history === undefined) {
      this.histories.push({ first: write, last: write });
      return undefined;
    }
    history.last = write;
    return this.histories.slice(index + 1).find(({ first }) => first.endMs < write.startMs);
  }
}
