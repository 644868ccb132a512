import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEntry } from '../../../../../source/host/logs/entry.js';
import { listLeaderlessTimes } from '../../../../../source/triage/collect/logs/slow/leaderless-times.js';
import { sumUpSlowRequests } from '../../../../../source/triage/collect/logs/slow/slow-requests.js';
import { judgeCluster } from '../../../../../source/triage/rules/judge-etcd.js';
import {
  clusterOf,
  hostOf,
  membersOf,
  observed,
  probedAtMs,
} from '../../../../support/triage/cluster-evidence.js';

/** The messages are from etcd 3.6. */
const logAt = (secondsAgo: number, msg: string, fields = {}) =>
  parseEntry({
    atMs: undefined,
    text: JSON.stringify({
      level: 'info',
      ts: new Date(probedAtMs - secondsAgo * 1_000).toISOString(),
      msg,
      ...fields,
    }),
  });

const elected = (secondsAgo: number) =>
  logAt(secondsAgo, 'raft.node: b71f75320dc06a6c elected leader 23284278a2d8a0e6 at term 2');
const lost = (secondsAgo: number) =>
  logAt(secondsAgo, 'raft.node: b71f75320dc06a6c lost leader 23284278a2d8a0e6 at term 2');
const inactive = (secondsAgo: number, id: string) =>
  logAt(secondsAgo, 'peer became inactive (message send to peer failed)', { 'peer-id': id });
const slowReads = (secondsAgo: number) =>
  Array.from({ length: 250 }, () =>
    logAt(secondsAgo, 'apply request took too long', {
      took: '2.9s',
      prefix: 'read-only range ',
      request: 'key:"/registry/health" ',
    }),
  );

function judge(...entries: readonly ReturnType<typeof logAt>[]): readonly string[] {
  const slowRequests = sumUpSlowRequests('', entries, listLeaderlessTimes(entries, probedAtMs));
  const hostLog = {
    ...observed({ failedRuns: [], restarts: undefined, slowRequests }),
    readAtMs: probedAtMs,
  };
  return judgeCluster(clusterOf(membersOf(3), { host: hostOf(), hostLog }))
    .filter(({ rule }) => rule === 'slow-requests')
    .map(({ severity, title }) => `${severity}: ${title}`);
}

const remark = 'ok: 250 requests on m1 waited because of an outage';
const warning = 'warning: m1 logged 250 slow requests in the last 10 minutes';

test('requests that waited for a lost quorum are a remark, but later slow requests are a warning', () => {
  const outage = [elected(590), lost(300), ...slowReads(260), elected(232)];
  assert.deepEqual(judge(...outage), [remark]);
  assert.deepEqual(
    judge(...outage.slice(1)),
    [remark],
    'the end of a long log begins in the middle of a term',
  );
  assert.deepEqual(judge(...outage, ...slowReads(100)), [warning, remark]);
});

test('a short election is an outage only if the leader went down', () => {
  const judgeWith = (id: string) =>
    judge(elected(590), lost(300), elected(298), ...slowReads(298), inactive(296, id));
  assert.deepEqual(judgeWith('23284278a2d8a0e6'), [remark]);
  assert.deepEqual(judgeWith('cc4a03f30001902d'), [warning]);
});

test('requests right after the member’s own start are consequences of its outage', () => {
  const start = [logAt(305, 'starting an etcd server'), elected(300)];
  assert.deepEqual(judge(...start, ...slowReads(285)), [remark]);
  assert.deepEqual(judge(...start, ...slowReads(200)), [warning]);
});

test('an outage does not excuse the requests that waited for the disk', () => {
  const sync = logAt(260, 'slow fdatasync', { took: '40s' });
  assert.deepEqual(judge(elected(590), lost(300), sync, ...slowReads(260), elected(258)), [warning]);
});
