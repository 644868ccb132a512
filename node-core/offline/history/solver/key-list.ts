import type { KeyValueHead } from '../../../storage/mvcc/key-value-decoding.js';
import { type Column, IntColumn, NumberColumn } from './column.js';

/** The keys of a backup or of the live cluster without their values, by the ids of their names. */
export class KeyList {
  /** 0 for a key that does not exist. */
  readonly mod: Column;
  readonly created: Column;
  readonly version: Column;
  /** The id of the lease's name. */
  readonly lease: Column;

  constructor(capacity?: number) {
    this.mod = new NumberColumn(capacity);
    this.created = new NumberColumn(capacity);
    this.version = new NumberColumn(capacity);
    this.lease = new IntColumn(capacity);
  }

  set(
    key: number,
    head: Pick<KeyValueHead, 'modRevision' | 'createRevision' | 'version'>,
    lease: number,
  ): void {
    this.mod.set(key, head.modRevision);
    this.created.set(key, head.createRevision);
    this.version.set(key, head.version);
    // A column without leases stays unwritten, and takes no memory.
    if (lease !== this.lease.get(key)) {
      this.lease.set(key, lease);
    }
  }

  /** Lists the keys that were written last up to a revision, newest first. All ids are below `keyEnd`. */
  listNewest(keyEnd: number, revision: number, count: number): number[] {
    const { mod } = this;
    const newest: number[] = [];
    for (let key = 1, least = 0; key < keyEnd; key += 1) {
      if (mod.get(key) > least && mod.get(key) <= revision) {
        newest.push(key);
        newest.sort((one, other) => mod.get(other) - mod.get(one));
        least = mod.get(newest.splice(count)[0] ?? 0);
      }
    }
    return newest;
  }
}
