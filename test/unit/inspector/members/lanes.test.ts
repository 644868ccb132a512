import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asciiText } from '../../../../source/base/text/ascii-text.js';
import { clockTime, hourMs, minuteMs } from '../../../../source/base/text/quantities.js';
import { rowText, rowWidth } from '../../../../source/base/text/rows.js';
import { initialMembers } from '../../../../source/inspector/members/reduce.js';
import { membersPane } from '../../../../source/inspector/members/view/pane.js';
import { laneRows } from '../../../../source/inspector/members/view/past/lanes.js';
import type { RecentPast } from '../../../../source/triage/result/recent/recent-past.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { clusterOf, memberId, membersOf } from '../../../support/triage/cluster-evidence.js';
import {
  eventAgo,
  killedLeader,
  memberPast,
  pastEndMs,
  pastOf,
} from '../../../support/triage/recent-pasts.js';

const draw = (past: RecentPast, columns = 76): readonly string[] =>
  laneRows(past, 0, { columns, rows: 20 }).map(rowText);

function view(recent: RecentPast, members: number, columns: number, rows: number, cursor = 0) {
  const evidence = clusterOf(membersOf(members));
  const state = { ...initialMembers, evidence, findings: judgeCluster(evidence), recent, cursor };
  return membersPane.view(state, { columns, rows }, { nowMs: pastEndMs });
}

test('a kill of the last minute has its outage, election and restart at 80 columns, also in ASCII', () => {
  const [, m1 = '', m2 = '', m3 = '', legend = ''] = draw(killedLeader).map(asciiText);
  assert.match(m1, /m1 +#+x+R=+ up since /u);
  assert.match(m2, /m2 +=+E#+ up since /u);
  assert.match(m3, /m3 +=+ up since /u);
  assert.match(legend, /# leader +.*= follower.*x down.*R restart.*E election/u);
  assert.ok(m1.endsWith(clockTime(pastEndMs - 30_000)));
});

test('what no source proves is unknown, and an election without a winner is in no lane', () => {
  const past = pastOf({
    members: [memberPast(1, [['up', 5 * minuteMs, 0]])],
    events: [eventAgo('election', 'leader elected', 2 * minuteMs)],
  });
  const [axis = '', lane = ''] = draw(past);
  assert.match(lane, /m1 +·+─+ /u);
  assert.match(axis, /1h .* 30m .* E .* now/u);
  assert.equal(lane.indexOf('─'), axis.indexOf('5m ─', axis.indexOf('15m') + 3));
});

test('an event whose time is hardly known gets no place', () => {
  const time = { earliestMs: pastEndMs - 40 * minuteMs, latestMs: pastEndMs - minuteMs };
  const events = [{ ...eventAgo('election', 'leader elected', 0), time }];
  assert.doesNotMatch(draw(pastOf({ members: [memberPast(1, [])], events })).join('\n'), /E/u);
});

test('an outage of one second shows after most of an hour', () => {
  const downMs = 50 * minuteMs;
  const periods = [
    ['follower', hourMs, downMs],
    ['down', downMs, downMs - 1_000],
    ['follower', downMs - 1_000, 0],
  ] as const;
  assert.match(draw(pastOf({ members: [memberPast(1, periods)] }))[1] ?? '', /═×+═/u);
});

test('a time that is only a bound says "at least"', () => {
  const since = { atMs: pastEndMs - 6_000, precision: 'at-least' } as const;
  const past = pastOf({
    members: [
      { ...memberPast(1, [['leader', 6_000, 0]]), upSince: since },
      memberPast(2, [['down', 6_000, 0]]),
    ],
    leader: { id: memberId(1), since },
  });
  const { title, lines } = view(past, 2, 76, 19);
  assert.match(rowText(title), /m1 leader for at least 6s/u);
  assert.match(
    lines.map(({ row }) => rowText(row)).join('\n'),
    /up for at least 6s\n.*down for at least 6s/u,
  );
});

test('each member has its lane at 80×24, and the selected member in any pane that has lanes', () => {
  for (const count of [1, 3, 5, 7]) {
    const members = Array.from({ length: count }, (_, at) => memberPast(at + 1, [['follower', hourMs, 0]]));
    const listLanes = (columns: number, rows: number): readonly string[] => {
      const { lines } = view(pastOf({ members }), count, columns, rows, count - 1);
      assert.ok(lines.every(({ row }) => rowWidth(row) <= columns));
      return lines.slice(0, rows).flatMap(({ row }) => /(m\d) +═/u.exec(rowText(row))?.[1] ?? []);
    };
    assert.equal(listLanes(76, 19).length, count);
    for (let rows = 1; rows < 19; rows += 1) {
      assert.equal(listLanes(20 + 5 * rows, rows).at(-1) ?? `m${count}`, `m${count}`);
    }
  }
});

test('a cluster without TLS gets no green sign for it', () => {
  const plain = membersOf(3).map((each) => ({
    ...each,
    certificate: { known: true, value: undefined } as const,
  }));
  const evidence = clusterOf(plain);
  const state = { ...initialMembers, evidence, findings: judgeCluster(evidence) };
  const spans = membersPane
    .view(state, { columns: 116, rows: 35 }, { nowMs: 0 })
    .lines.flatMap(({ row }) => row);
  assert.equal(spans[spans.findIndex(({ text }) => text.startsWith('no TLS')) - 1]?.tone, 'plain');
});
