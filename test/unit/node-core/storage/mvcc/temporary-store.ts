import type { TestContext } from 'node:test';
import { runToEnd } from '../../../../../node-core/ports/turns.js';
import type { Backend } from '../../../../../node-core/storage/backend/types.js';
import { createLessor } from '../../../../../node-core/storage/lease/lessor.js';
import type { Lessor } from '../../../../../node-core/storage/lease/types.js';
import { openMvccStore } from '../../../../../node-core/storage/mvcc/store.js';
import type {
  MvccStore,
  StoredKeyValue,
  StoreRangeResult,
} from '../../../../../node-core/storage/mvcc/types.js';
import { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { bytesOf, textOf } from '../../../../support/node-core/byte-strings.js';
import { testClock } from '../../../../support/node-core/clocks.js';
import { temporaryBackend } from '../../../../support/node-core/temporary-backend.js';

/** A store with short methods for tests. Texts are byte strings. Each call is a Raft entry of its own. */
export class TemporaryStore {
  readonly backend: Backend;
  readonly lessor: Lessor;
  readonly store: MvccStore;
  #index: number;

  constructor(backend: Backend) {
    this.backend = backend;
    this.lessor = createLessor(backend);
    this.store = openMvccStore(backend, this.lessor, testClock, {
      compaction: { batchRevisions: 10, pauseMs: 0 },
    });
    this.#index = this.store.applied.index;
  }

  /** @returns the new revision */
  put(key: string, value: string, lease = 0n): number {
    const writes = this.store.beginWrite(this.nextEntry());
    writes.put(bytesOf(key), bytesOf(value), lease);
    return writes.end();
  }

  /** @returns the deleted keys and values */
  delete(key: string, rangeEnd = ''): string[] {
    const writes = this.store.beginWrite(this.nextEntry());
    const { previous } = runToEnd(writes.deleteRange(bytesOf(key), bytesOf(rangeEnd), true));
    writes.end();
    return previous.map(describe);
  }

  compact(revision: number): Promise<void> {
    return this.store.compact(revision, this.nextEntry()).done;
  }

  range(key: string, rangeEnd = '', revision = 0, limit = 0): StoreRangeResult {
    return this.store.range(bytesOf(key), bytesOf(rangeEnd), { revision, limit, countOnly: false });
  }

  /** Returns `key=value` for each key in a range. */
  texts(key: string, rangeEnd = '', revision = 0, limit = 0): string[] {
    return this.range(key, rangeEnd, revision, limit).kvs.map(describe);
  }

  nextEntry(): { readonly index: number; readonly term: number } {
    this.#index += 1;
    return { index: this.#index, term: 1 };
  }
}

export async function temporaryStore(t: TestContext): Promise<TemporaryStore> {
  const temporary = new TemporaryStore(await temporaryBackend(t));
  t.after(() => temporary.store.close());
  return temporary;
}

export function describe(kv: StoredKeyValue): string {
  return `${textOf(kv.key)}=${textOf(KeyValue.decode(kv.bytes).value)}`;
}
