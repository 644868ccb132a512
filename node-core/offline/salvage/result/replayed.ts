/** Builds the state from a sound base and all entries after it, with its whole history. */

import { Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../../formats/schema/byte-string.js';
import { ChangeTable } from '../../../storage/mvcc/change-table.js';
import { Replay } from '../../open/replay.js';
import { copyBuckets } from '../backend.js';
import { column } from '../database/change-rows.js';
import { type Building, encodeHead, type Result } from './result.js';
import { Tally } from './tally.js';

export function buildReplayed({ examination, choice, backend, isEndLost, openStores }: Building): Result {
  const { log, outline, names, progress } = examination.evidence;
  const { file, rows, changes, buckets, index, term } = choice.base.state;
  const isAlive = new Uint8Array(names.keys.values.length);
  const table = new ChangeTable();
  for (const row of changes) {
    const cell = (at: number) => rows.get(row, at);
    const key = cell(column.key);
    const version = cell(column.version);
    const revision = {
      main: cell(column.main),
      sub: cell(column.sub),
      tombstone: version === 0 && key !== 0,
    };
    backend.append(revision, { file, offset: cell(column.offset), length: cell(column.length) });
    table.add(
      revision,
      encodeHead(
        names.keys.at(key),
        cell(column.createRevision),
        version,
        names.leases.at(cell(column.lease)),
      ),
    );
    isAlive[key] = Number(version > 0);
  }
  copyBuckets(buckets, backend);
  backend.setConsistent({ index, term });
  const state = openStores(table.pack());
  const stopListening = state.store.onRevision((_, events) => {
    for (const { type, kv } of events) {
      isAlive[names.keys.idOf(fromBytes(kv.key))] = Number(type === Event_EventType.PUT);
    }
  });
  const replay = new Replay(state);
  const onProgress = progress.begin();
  for (const { position, entry } of log?.read(log.entries.countUpTo(index)) ?? []) {
    onProgress(position / (log?.entries.length ?? 1));
    replay.apply(outline.authEntries.get(position) ?? entry);
  }
  stopListening();
  const tally = new Tally();
  isAlive.forEach((alive, key) => {
    if (alive === 1) {
      tally.add(names.keys.at(key), isEndLost ? 'stale' : 'proven');
    }
  });
  return { state, tally, sources: [], doubts: [] };
}
