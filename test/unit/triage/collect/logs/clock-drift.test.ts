import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEntry } from '../../../../../source/host/logs/entry.js';
import { listClockDrifts } from '../../../../../source/triage/collect/logs/clock-drift.js';
import { judgeCluster } from '../../../../../source/triage/rules/judge-etcd.js';
import {
  clusterOf,
  memberId,
  membersOf,
  observed,
  probedAtMs,
} from '../../../../support/triage/cluster-evidence.js';

const peer = memberId(3).toString(16);
const zap = (drift: string, fields = {}): string =>
  JSON.stringify({
    level: 'warn',
    msg: 'prober found high clock drift',
    'remote-peer-id': peer,
    'clock-drift': drift,
    rtt: '1.2ms',
    ...fields,
  });
const capnslog = `2026-11-21 10:42:01.000000 W | rafthttp: the clock difference against peer ${peer} is too high [40.0003s > 1s]`;

/** The lines are 30 s apart. */
function judge(lines: readonly string[], lastAgeMs = 10_000) {
  const entries = lines.map((text, at) =>
    parseEntry({ text, atMs: probedAtMs - lastAgeMs - (lines.length - 1 - at) * 30_000 }),
  );
  const log = {
    failedRuns: [],
    restarts: undefined,
    slowRequests: undefined,
    clockDrifts: listClockDrifts(entries, probedAtMs),
  };
  const evidence = clusterOf(membersOf(3), { hostLog: { ...observed(log), readAtMs: probedAtMs } });
  return judgeCluster(evidence).find(({ code }) => code === 'clock-ahead');
}

test('a drift that etcd keeps logging is a remark that names the peer', () => {
  for (const line of [zap('39.998s'), capnslog]) {
    const finding = judge([line, line]);
    assert.equal(finding?.severity, 'ok');
    assert.match(finding.title, /40s ahead of m3/u);
  }
});

test('late responses, a failed probe and a corrected clock are no drift', () => {
  assert.equal(judge([zap('40s')]), undefined);
  assert.equal(judge([zap('1.5s'), zap('4s')]), undefined);
  assert.equal(judge([zap('40s'), zap('40s')], 120_000), undefined);
  for (const fields of [{ rtt: '5s' }, { error: 'i/o timeout' }, { 'remote-peer-id': {} }]) {
    assert.equal(judge([zap('2s', fields), zap('2s', fields)]), undefined);
  }
});
