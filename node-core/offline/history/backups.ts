/** Snapshots of the cluster. One inside the log's reach is a base; any has the values of keys at rest. */

import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { decodeRevisionKey, encodeRevisionKey } from '../../formats/schema/revision-key.js';
import { isDefect } from '../../ports/expected-error.js';
import { Cluster } from '../../storage/membership/cluster.js';
import { type DatabaseFile, openDatabaseFile } from '../open/database-file.js';
import { FileBackend } from '../open/file-backend.js';
import type { Names } from '../salvage/names.js';
import { type Base, readBase } from './solver/base.js';

export interface Backup {
  readonly file: DatabaseFile;
  readonly backend: FileBackend;
}

/** A backup that is missing, damaged, or of another history is passed over: the log then has its gaps. */
export class Backups {
  readonly #paths: readonly string[];
  readonly #memberId: bigint;
  #opened: Backup[] | undefined;
  #samples: readonly KeyValue[] = [];

  /** @param memberId the member whose log is read */
  constructor(paths: readonly string[], memberId: bigint) {
    this.#paths = paths;
    this.#memberId = memberId;
  }

  /** A backup must have each of these live keys that is not newer than itself. */
  setSamples(samples: Iterable<KeyValue>): void {
    this.#samples = [...samples];
  }

  /** Lists those whose last entry is in a range, oldest first. */
  listWithin(fromIndex: number, toIndex: number): Backup[] {
    const indexOf = ({ backend }: Backup) => backend.consistent.index;
    return this.#open()
      .filter((backup) => indexOf(backup) >= Math.max(1, fromIndex) && indexOf(backup) <= toIndex)
      .sort((one, other) => indexOf(one) - indexOf(other));
  }

  listFirst(count: number): Backup[] {
    return this.#open().slice(0, count);
  }

  readBase({ file, backend }: Backup, names: Names): Base | undefined {
    return unlessUnreadable(() => readBase(file.database, names, backend.consistent.index));
  }

  find(key: Uint8Array, modRevision: number): KeyValue | undefined {
    for (const { backend } of this.#open()) {
      const kv = unlessUnreadable(() => findVersion(backend, key, modRevision));
      if (typeof kv === 'object') {
        return kv;
      }
    }
    return undefined;
  }

  close(): void {
    for (const { file } of this.#opened?.splice(0) ?? []) {
      file.close();
    }
  }

  #open(): Backup[] {
    this.#opened ??= this.#paths.flatMap((path) => {
      const file = unlessUnreadable(() => openDatabaseFile(path));
      const backend = file && unlessUnreadable(() => this.#check(new FileBackend(file)));
      if (backend === undefined) {
        file?.close();
      }
      return file && backend ? [{ file, backend }] : [];
    });
    return this.#opened;
  }

  #check(backend: FileBackend): FileBackend | undefined {
    const versions = this.#samples.flatMap(({ key, modRevision, value }) => {
      const kv = findVersion(backend, key, modRevision);
      return kv === 'later' ? [] : [kv !== 'missing' && Buffer.compare(kv.value, value) === 0];
    });
    // A backup that is older than all samples agrees with any cluster, so its members decide.
    const members = versions.length > 0 ? [] : new Cluster(backend).members();
    const isForeign = members.length > 0 && members.every(({ id }) => id !== this.#memberId);
    return isForeign || versions.includes(false) ? undefined : backend;
  }
}

function findVersion(
  backend: FileBackend,
  key: Uint8Array,
  modRevision: number,
): KeyValue | 'missing' | 'later' {
  let result: 'missing' | 'later' = 'later';
  for (const entry of backend.range('key', { start: encodeRevisionKey(modRevision, 0, false) })) {
    const { main, tombstone } = decodeRevisionKey(entry.key);
    result = 'missing';
    if (main > modRevision) {
      break;
    }
    const kv = KeyValue.decode(entry.value);
    if (!tombstone && Buffer.compare(kv.key, key) === 0) {
      return { ...kv, key, value: new Uint8Array(kv.value) };
    }
  }
  return result;
}

function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isDefect(error)) {
      throw error;
    }
    return undefined;
  }
}
