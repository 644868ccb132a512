import type { KeyValueHead } from '../../../storage/mvcc/key-value-decoding.js';
import { Column } from './column.js';

/** The keys of a backup or of the live cluster without their values, by the ids of their names. */
export class KeyList {
  /** 0 for a key that does not exist. */
  readonly mod = new Column(Float64Array);
  readonly created = new Column(Float64Array);
  readonly version = new Column(Float64Array);
  /** The id of the lease's name. */
  readonly lease = new Column(Int32Array);

  set(
    key: number,
    head: Pick<KeyValueHead, 'modRevision' | 'createRevision' | 'version'>,
    lease: number,
  ): void {
    this.mod.set(key, head.modRevision);
    this.created.set(key, head.createRevision);
    this.version.set(key, head.version);
    this.lease.set(key, lease);
  }
}
