import { decodeRevisionKey, encodeRevisionKey } from '../../formats/schema/revision-key.js';
import type { BackendEntry } from '../../storage/backend/types.js';
import { decodeHead } from '../../storage/mvcc/key-value-decoding.js';
import { KeyNames } from '../salvage/key-names.js';
import { readCompactRevision } from './base.js';
import type { MomentBackend } from './moment-backend.js';
import type { Pace } from './pace.js';

/** The changes that a member stored while a revision was its newest. */
export interface MomentKeys {
  /** The number of keys that existed. */
  readonly count: number;
  /** The leases of these keys. */
  readonly leases: ReadonlySet<bigint>;
  /** The size of the changes in a database, roughly. */
  readonly bytes: number;
  /** 0 if there was no compaction. */
  readonly compactRevision: number;
  read(step: string): AsyncGenerator<BackendEntry, void>;
}

/** A revision key, the header of a leaf's element, and a share of the unused room in pages. */
const overheadBytes = 64;

/** Leaves out the later changes of a backend, and the changes that its last compaction removes. */
export async function selectKeys(backend: MomentBackend, revision: number, pace: Pace): Promise<MomentKeys> {
  const compactRevision = readCompactRevision(backend);
  const readAll = () => backend.range('key', { end: encodeRevisionKey(revision + 1, 0, false) });
  const names = new KeyNames();
  /** By key: its lease while it exists, and the position of its last change up to the compaction. */
  const [leases, compacted]: [(bigint | undefined)[], (number | undefined)[]] = [[undefined], [undefined]];
  /** By position: the size of the change. 0 if the compaction removes it. */
  const sizes: number[] = [];
  for (const { key, value } of readAll()) {
    const { main, tombstone } = decodeRevisionKey(key);
    const { keyStart, keyEnd, lease } = decodeHead(value);
    const id = names.idOf(value, keyStart, keyEnd);
    // The empty change of a restore has no key.
    leases[id] = tombstone || id === 0 ? undefined : lease;
    const replaced = main <= compactRevision ? compacted[id] : undefined;
    if (replaced !== undefined) {
      sizes[replaced] = 0;
    }
    if (main <= compactRevision) {
      compacted[id] = sizes.length;
    }
    sizes.push(tombstone && main < compactRevision ? 0 : value.length + overheadBytes);
    if (pace.isDue) {
      await pace.pause('selecting the changes', main / revision);
    }
  }
  const living = leases.filter((lease) => lease !== undefined);
  return {
    count: living.length,
    leases: new Set(living.filter((lease) => lease !== 0n)),
    bytes: sizes.reduce((sum, size) => sum + size, 0),
    compactRevision,
    async *read(step) {
      let position = 0;
      for (const entry of readAll()) {
        if (sizes[position] !== 0) {
          yield entry;
        }
        position += 1;
        if (pace.isDue) {
          await pace.pause(step, position / sizes.length);
        }
      }
    },
  };
}
