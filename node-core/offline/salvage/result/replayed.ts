/** Builds the state from a sound base and all entries after it, with its whole history. */

import { Event_EventType } from '../../../../proto/generated/mvccpb.js';
import type { PackedIndex } from '../../../storage/mvcc/change-table.js';
import { KeyRecord } from '../../../storage/mvcc/key-record.js';
import { EntryReplay } from '../../replay/replay.js';
import { copyBuckets } from '../backend.js';
import { column } from '../database/change-rows.js';
import { cellAt, type StoredState } from '../database/stored-state.js';
import type { Names } from '../names.js';
import { packIndex } from './key-index.js';
import { Proof } from './proof.js';
import type { Building, Result } from './result.js';
import { Tally } from './tally.js';

export async function buildReplayed({
  examination,
  choice,
  backend,
  isEndLost,
  openStores,
}: Building): Promise<Result> {
  const { log, names, progress } = examination.evidence;
  const { file, rows, changes, buckets, index, term } = choice.base.state;
  const isAlive = new Uint8Array(names.keys.count);
  const isCovered = new Uint8Array(names.keys.count);
  const proof = new Proof(choice.base, examination.evidence);
  for (const row of changes) {
    const key = rows.get(row, column.key);
    isAlive[key] = Number(rows.get(row, column.version) > 0);
    isCovered[key] = Number(
      proof.coversStored(key, {
        checksum: rows.get(row, column.checksum),
        lease: rows.get(row, column.lease),
      }),
    );
    backend.append(
      {
        main: rows.get(row, column.main),
        sub: rows.get(row, column.sub),
        tombstone: isAlive[key] === 0 && key !== 0,
      },
      { file, offset: rows.get(row, column.offset), length: rows.get(row, column.length) },
    );
  }
  copyBuckets(buckets, backend);
  backend.setConsistent({ index, term });
  const state = openStores(indexHistory(choice.base.state, names, progress.begin()));
  const stopListening = state.store.onRevision((_, events) => {
    for (const { type, kv } of events) {
      const key = names.keys.idOf(kv.key);
      isAlive[key] = Number(type === Event_EventType.PUT);
      isCovered[key] = Number(proof.coversLogged(key));
    }
  });
  const replay = new EntryReplay(state);
  const onProgress = progress.begin();
  for (const { position, entry } of log?.read(log.entries.countUpTo(index)) ?? []) {
    onProgress(position / (log?.entries.length ?? 1));
    replay.apply(entry);
    // The watches keep the events until they get a turn.
    await undefined;
  }
  stopListening();
  const tally = new Tally();
  isAlive.forEach((alive, key) => {
    if (alive === 1) {
      const current = isCovered[key] === 1 ? 'proven' : 'unverified';
      tally.add(names.keys.at(key), isEndLost ? 'stale' : current);
    }
  });
  return { state, tally, sources: [], doubts: [] };
}

function indexHistory(state: StoredState, names: Names, onProgress: (share: number) => void): PackedIndex {
  // The positions of each key's changes, as linked lists.
  const firsts = new Int32Array(names.keys.count).fill(-1);
  const nexts = new Int32Array(state.changes.length);
  for (let position = nexts.length - 1; position >= 0; position -= 1) {
    const key = cellAt(state, position, column.key);
    nexts[position] = firsts[key] ?? -1;
    firsts[key] = position;
  }
  return packIndex(
    names,
    (key) => {
      let record: KeyRecord | undefined;
      let lease = 0;
      for (let position = firsts[key] ?? -1; position >= 0; position = nexts[position] ?? -1) {
        const main = cellAt(state, position, column.main);
        const sub = cellAt(state, position, column.sub);
        // The empty change of a restore is no deletion.
        const version = key === 0 ? 1 : cellAt(state, position, column.version);
        if (record === undefined) {
          record = new KeyRecord(main, sub, cellAt(state, position, column.createRevision), version);
        } else if (version > 0) {
          record.put(main, sub);
        } else if (record.alive) {
          record.delete(main, sub);
        }
        lease = cellAt(state, position, column.lease);
      }
      return record && { record, lease };
    },
    onProgress,
  );
}
