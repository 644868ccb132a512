import type { BucketName } from '../../formats/schema/buckets.js';

import { fromBytes, toBytes } from '../../formats/schema/byte-string.js';
import type { ConsistentPoint } from '../../storage/backend/types.js';
import { WriteBuffer } from '../../storage/backend/write-buffer.js';
import { SalvagedBackend } from '../salvage/backend.js';

/**
 * A backend that can return to a checkpoint. The bucket `key` stays as it is: it is only appended to, so its revisions
 * tell which changes came later.
 */
export class MomentBackend extends SalvagedBackend {
  #checkpoint: { readonly consistent: ConsistentPoint; readonly replaced: WriteBuffer } | undefined;

  checkpoint(): void {
    this.#checkpoint = { consistent: this.consistent, replaced: new WriteBuffer() };
  }

  /** The stores on this backend must not be used afterwards. */
  rollBack(): void {
    const { consistent = this.consistent, replaced = [] } = this.#checkpoint ?? {};
    this.#checkpoint = undefined;
    for (const [bucket, writes] of replaced) {
      for (const [key, value] of writes.writes()) {
        if (value === undefined) {
          this.delete(bucket, toBytes(key));
        } else {
          this.put(bucket, toBytes(key), value);
        }
      }
    }
    this.setConsistent(consistent);
  }

  override put(bucket: BucketName, key: Uint8Array, value: Uint8Array): void {
    this.#remember(bucket, key);
    super.put(bucket, key, value);
  }

  override delete(bucket: BucketName, key: Uint8Array): void {
    this.#remember(bucket, key);
    super.delete(bucket, key);
  }

  #remember(bucket: BucketName, key: Uint8Array): void {
    const replaced = bucket === 'key' ? undefined : this.#checkpoint?.replaced;
    if (replaced?.bucket(bucket).has(fromBytes(key)) === false) {
      replaced.set(bucket, fromBytes(key), this.get(bucket, key));
    }
  }
}
