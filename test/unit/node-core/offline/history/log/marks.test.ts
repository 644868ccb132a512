import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { findMarks } from '../../../../../../node-core/offline/history/log/marks.js';
import { openCommittedLog } from '../../../../../../node-core/offline/history/log/open-committed-log.js';
import type { ProposalKind } from '../../../../../../node-core/server/apply/results.js';
import { encodeProposal } from '../../../../../../node-core/server/proposals/proposal-codec.js';
import { anonymous } from '../../../../../../node-core/storage/auth/types.js';
import { AlarmRequest, AlarmType, Request } from '../../../../../../proto/generated/etcdserverpb.js';
import { ClusterMemberAttrSetRequest } from '../../../../../../proto/generated/membershippb.js';
import {
  ConfChange,
  ConfChangeType,
  ConfState,
  Entry,
  EntryType,
  HardState,
} from '../../../../../../proto/generated/raftpb.js';
import { LogWriter } from '../../../../../support/node-core/log-writer.js';
import { identity } from './random-member.js';

/** An entry, or the voters of a snapshot after the entry before. */
type Logged = Partial<Entry> | { readonly voters: bigint[] };

/** Returns each mark but the file's end as a line. */
function listMarks(firstIndex: number, logged: readonly Logged[]): string[] {
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-marks-'));
  const writer = new LogWriter(directory, identity, 4_096);
  let last = Entry.create({ index: firstIndex - 1, term: 2 });
  for (const each of logged) {
    if ('voters' in each) {
      writer.records.snapshot({ ...last, confState: ConfState.create(each) });
    } else {
      last = Entry.create({ index: last.index + 1, term: last.term, ...each });
      writer.records.entry(last);
    }
  }
  writer.records.hardState(HardState.create({ term: last.term, commit: last.index }));
  writer.flush();
  writer.close();
  const marks = findMarks(openCommittedLog(directory), firstIndex, last.index);
  rmSync(directory, { recursive: true });
  return marks.flatMap((mark) => (mark.kind === 'file-end' ? [] : Object.values(mark).join(' ')));
}

const startMs = Date.UTC(2026, 0, 1);
/** etcd's pkg/idutil. */
const idOf = (member: bigint, atMs: number, count: number): bigint =>
  (member << 48n) + ((BigInt(atMs) % 2n ** 40n) << 8n) + BigInt(count);
const request = (id: bigint, kind: ProposalKind, body: Uint8Array): Logged => ({
  data: encodeProposal({ id, caller: anonymous, kind, body }),
});
const put = (id = 1n): Logged => request(id, 'put', Uint8Array.of(0x0a, 1, 0x61));
const start = (memberID: bigint, atMs = startMs, count = 1): Logged =>
  request(
    idOf(memberID, atMs, count),
    'clusterMemberAttrSet',
    ClusterMemberAttrSetRequest.encode({
      memberID,
      memberAttributes: { name: `m${memberID}`, clientUrls: [] },
    }),
  );
const alarm = (action: 0 | 1 | 2): Logged =>
  request(1n, 'alarm', AlarmRequest.encode({ action, memberID: 1n, alarm: AlarmType.NOSPACE }));
const change = (type: ConfChangeType, nodeId: bigint, fields = `"peerURLs":["http://m${nodeId}"]`) => ({
  type: EntryType.EntryConfChange,
  data: ConfChange.encode({ type, nodeId, context: Buffer.from(`{"id":${nodeId},${fields}}`) }),
});
const add = (id: bigint, fields?: string) => change(ConfChangeType.ConfChangeAddNode, id, fields);
const remove = (id: bigint) => change(ConfChangeType.ConfChangeRemoveNode, id);
const promote = (id: bigint) => add(id, '"isPromote":true');
const founding: readonly Logged[] = [{ ...add(1n), term: 1 }, { term: 2 }];

test('an empty entry is an election only if it begins a term', () => {
  assert.deepEqual(listMarks(10, [{}, put(), {}, { term: 4 }]), ['election 13 4']);
});

test('a start is dated by its id, and neither many reads nor a repeated announcement make one', () => {
  const path = '/0/members/2/attributes';
  const old = Request.encode({ id: idOf(2n, startMs, 1), method: 'PUT', path, val: '{"name":"old"}' });
  const afterReads = put(idOf(1n, startMs, 90_000_000));
  assert.deepEqual(
    listMarks(10, [start(1n), start(1n, startMs, 2), afterReads, start(1n, startMs + 900), { data: old }]),
    [`start 10 1 m1 ${startMs}`, `start 13 1 m1 ${startMs + 900}`, `start 14 2 old ${startMs}`],
  );
});

test('an alarm is marked when it changes', () => {
  assert.deepEqual(listMarks(1, [...founding, alarm(2), alarm(1), alarm(1), alarm(0), alarm(2), alarm(2)]), [
    'election 2 2',
    'alarm 4 NOSPACE 1 true',
    'alarm 7 NOSPACE 1 false',
  ]);
});

test('changes of membership that etcd refuses are no marks', () => {
  const learner = change(ConfChangeType.ConfChangeAddLearnerNode, 2n);
  const refused = [add(3n, '"peerURLs":["http://m1"]'), remove(9n), promote(1n)];
  assert.deepEqual(listMarks(1, [...founding, ...refused, learner, promote(2n), remove(2n), remove(2n)]), [
    'election 2 2',
    'membership 6 learner-added 2 false',
    'membership 7 promoted 2 false',
    'membership 8 removed 2 false',
  ]);
});

test('the id of a removed member cannot be added again, as with ErrIDRemoved of etcd', () => {
  assert.deepEqual(listMarks(1, [...founding, add(2n), remove(2n), add(2n)]), [
    'election 2 2',
    'membership 3 added 2 false',
    'membership 4 removed 2 false',
  ]);
});

test('without the beginning, a change is only a request unless a start or a snapshot decides it', () => {
  const logged = [
    add(2n),
    start(2n),
    add(3n),
    remove(4n),
    { voters: [1n, 2n] },
    remove(1n),
    remove(5n),
    add(6n),
  ];
  assert.deepEqual(listMarks(10, logged), [
    'membership 10 added 2 false',
    `start 11 2 m2 ${startMs}`,
    'membership 13 removed 4 true',
    'membership 14 removed 1 false',
    'membership 16 added 6 true',
  ]);
});
