import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { LogHistory } from '../../../../../../node-core/offline/history/log-history.js';
import {
  HistoryKeeper,
  type OpenedLog,
} from '../../../../../../node-core/offline/history/thread/history-keeper.js';
import {
  RangeResponse,
  ResponseHeader,
  StatusResponse,
} from '../../../../../../proto/generated/etcdserverpb.js';
import { Entry, HardState } from '../../../../../../proto/generated/raftpb.js';
import { EtcdError } from '../../../../../../source/etcd/client/errors.js';
import { LogWriter } from '../../../../../support/node-core/log-writer.js';
import { identity } from '../log/random-member.js';

const unused = () => assert.fail('the keeper only closes a history');

/** A member whose log has the entries 1 to 3, each in a file of its own. */
function setUp(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-keeper-'));
  const writer = new LogWriter(directory, identity, 4_096);
  t.after(() => {
    writer.close();
    rmSync(directory, { recursive: true });
  });
  const append = (index: number): void => {
    writer.records.entry(Entry.create({ index, term: 2 }));
    writer.cut(index + 1, HardState.create({ term: 2, commit: index }));
  };
  [1, 2, 3].forEach(append);
  const cluster = {
    index: 3,
    term: 2,
    isRoot: true,
    closed: 0,
    nowMs: statSync(directory).mtimeMs,
    onPause() {},
  };
  const header = () => ResponseHeader.create({ clusterId: identity.clusterId, raftTerm: cluster.term });
  const close = async () => {
    cluster.closed += 1;
  };
  const history: LogHistory = { reach: unused, range: unused, changes: unused, marks: unused, close };
  const keeper = new HistoryKeeper({
    readLive: async () => RangeResponse.create({ header: header() }),
    readStatus: async () => {
      const { index, term: raftTerm, isRoot } = cluster;
      const status = StatusResponse.create({
        header: header(),
        raftIndex: index,
        raftAppliedIndex: index,
        raftTerm,
      });
      return isRoot ? status : Promise.reject(new EtcdError('permission-denied', 'refused', ''));
    },
    pause: async () => cluster.onPause(),
    nowMs: () => cluster.nowMs,
    findSources: async () => ({
      walDirectories: [join(directory, 'none'), directory],
      backups: [],
      isServed: false,
      absence: '',
    }),
    createHistory: () => history,
  });
  const use = <T>(work: (opened: OpenedLog) => T) => keeper.use(async (opened) => work(opened), t.signal);
  return { writer, append, cluster, use };
}

const readLast = ({ log }: OpenedLog): number => log.lastIndex;

test('a call is repeated on the rest of the log if a file is purged under it', async (t) => {
  const { writer, cluster, use } = setUp(t);
  const indexes = await use(async ({ log }) => {
    while (log.extendBack()) {}
    rmSync(writer.paths[0] ?? '', { force: true });
    await turn();
    return [...log.read(log.firstIndex, log.lastIndex)].map(({ index }) => index);
  });
  assert.deepEqual([indexes, cluster.closed], [[2, 3], 1]);
});

test('a member that is a moment behind is waited for, and one that stays behind is given up', async (t) => {
  const { append, cluster, use } = setUp(t);
  Object.assign(cluster, { index: 4, onPause: () => append(4) });
  assert.equal(await use(readLast), 4);
  Object.assign(cluster, { index: 5, nowMs: cluster.nowMs + 60_000, onPause() {} });
  await assert.rejects(use(readLast), /ends at entry 4, and the cluster is at entry 5/u);
});

test('without the right to read the status, only a log that was just written in this term counts', async (t) => {
  const { cluster, use } = setUp(t);
  Object.assign(cluster, { isRoot: false, term: 3 });
  await assert.rejects(use(readLast), /role root/u);
  cluster.term = 2;
  assert.equal(await use(readLast), 3);
  cluster.nowMs += 3_600_000;
  await assert.rejects(use(readLast), /role root/u);
});
