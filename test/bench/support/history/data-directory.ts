/** Writes the data directory of a member that has served a control plane until now. etcd 3.6 starts on it. */

import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DatabaseEntry } from '../../../../node-core/formats/bbolt/entry.js';
import { encodeMemberJson } from '../../../../node-core/formats/membership/member-json.js';
import {
  encodeRaftSnapshot,
  raftSnapshotName,
  type SnapshotPlace,
} from '../../../../node-core/formats/raft-snapshot.js';
import { type BucketName, bucketNames } from '../../../../node-core/formats/schema/buckets.js';
import { encodeLease, leaseKey } from '../../../../node-core/formats/schema/lease-record.js';
import { encodeCompactRevision, encodeCounter, metaKeys } from '../../../../node-core/formats/schema/meta.js';
import { encodeRevisionKey } from '../../../../node-core/formats/schema/revision-key.js';
import { walSegmentBytes } from '../../../../node-core/formats/wal/segment-size.js';
import type { ProposalKind } from '../../../../node-core/server/apply/results.js';
import { encodeProposal } from '../../../../node-core/server/proposals/proposal-codec.js';
import { encodeConfStateJson } from '../../../../node-core/storage/membership/conf-state-json.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { ConfState, Entry, HardState } from '../../../../proto/generated/raftpb.js';
import { writeFileAt } from '../../../support/node-core/databases.js';
import { LogWriter } from '../../../support/node-core/log-writer.js';
import { ControlPlane, eventSeconds } from './control-plane.js';

const identity = { clusterId: 0xcdf8_1819_4e3a_8c32n, memberId: 0x8e9e_05c5_2164_694dn };
const member = {
  id: identity.memberId,
  name: 'default',
  peerUrls: ['http://127.0.0.1:2380'],
  clientUrls: [],
  isLearner: false,
};
const caller = { username: 'kube-apiserver-etcd-client', authRevision: 1 };
const term = 5;
const confState = ConfState.create({ voters: [member.id] });
/** Measured on the files. The newest file is to be nearly full, as it is at its worst. */
const bytesPerSecond = 9_950;

export interface WrittenLog {
  /** The revision before the log's first entry. */
  readonly firstRevision: number;
  /** The Unix time after its last entry. */
  readonly endSecond: number;
}

/** The log's first files are purged, and the database is compacted at its last revision. */
export async function writeDataDirectory(directory: string, logBytes: number): Promise<WrittenLog> {
  const seconds = Math.floor(logBytes / bytesPerSecond);
  const startSecond = Math.floor(Date.now() / 1_000) - seconds;
  const plane = new ControlPlane();
  for (let second = startSecond - eventSeconds; second < startSecond; second += 1) {
    plane.run(second);
  }
  const log = new MemberLog(join(directory, 'member', 'wal'), plane.revision + 500);
  const firstRevision = plane.revision;
  plane.propose = (kind, body, id) => log.append(kind, body, id);
  for (let second = startSecond; second < startSecond + seconds; second += 1) {
    plane.run(second);
    log.flush(second);
  }
  plane.compact(plane.revision);
  const place = { index: log.index, term, confState };
  log.finish(place);
  const snap = join(directory, 'member', 'snap');
  mkdirSync(snap);
  writeFileSync(join(snap, raftSnapshotName(place)), encodeRaftSnapshot(place, [member]));
  const contents = listContents(plane, place);
  await writeFileAt(
    join(snap, 'db'),
    bucketNames.map((name) => ({ name, entries: contents[name] ?? [] })),
  );
  return { firstRevision, endSecond: startSecond + seconds };
}

class MemberLog {
  index: number;
  readonly #writer: LogWriter;

  constructor(directory: string, index: number) {
    this.index = index;
    this.#writer = new LogWriter(directory, identity, walSegmentBytes);
    this.#writer.cut(index + 1, this.#hardState);
    rmSync(this.#writer.paths[0] ?? '');
  }

  get #hardState(): HardState {
    return HardState.create({ term, vote: member.id, commit: this.index });
  }

  /** As on a quiet cluster, each entry has a hard state of its own. */
  append(kind: ProposalKind, body: Uint8Array, id: bigint): void {
    this.index += 1;
    const data = encodeProposal({ id, caller, kind, body });
    this.#writer.records.entry(Entry.create({ term, index: this.index, data }));
    this.#writer.records.hardState(this.#hardState);
  }

  flush(second: number): void {
    this.#writer.flush();
    if (this.#writer.offset >= walSegmentBytes) {
      this.#writer.cut(this.index + 1, this.#hardState);
      utimesSync(this.#writer.paths.at(-2) ?? '', second, second);
    }
  }

  finish(place: SnapshotPlace): void {
    this.#writer.records.snapshot(place);
    this.#writer.flush();
    this.#writer.close();
  }
}

function listContents(
  plane: ControlPlane,
  place: SnapshotPlace,
): Partial<Record<BucketName, DatabaseEntry[]>> {
  const compaction = encodeCompactRevision(plane.revision);
  return {
    cluster: [{ key: Buffer.from('clusterVersion'), value: Buffer.from('3.6.0') }],
    key: [...plane.keys.values()]
      .sort((one, other) => one.modRevision - other.modRevision)
      .map((kv) => ({ key: encodeRevisionKey(kv.modRevision, 0, false), value: KeyValue.encode(kv) })),
    lease: [...plane.leases.keys()].map((id) => ({
      key: leaseKey(id),
      value: encodeLease({ id, ttlSeconds: eventSeconds, remainingTtlSeconds: 0 }),
    })),
    members: [{ key: Buffer.from(member.id.toString(16)), value: Buffer.from(encodeMemberJson(member)) }],
    meta: [
      { key: metaKeys.confState, value: Buffer.from(encodeConfStateJson(confState)) },
      { key: metaKeys.consistentIndex, value: encodeCounter(place.index) },
      { key: metaKeys.finishedCompaction, value: compaction },
      { key: metaKeys.scheduledCompaction, value: compaction },
      { key: metaKeys.storageVersion, value: Buffer.from('3.6.0') },
      { key: metaKeys.term, value: encodeCounter(term) },
    ],
  };
}
