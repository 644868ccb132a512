import assert from 'node:assert/strict';
import { runsProbe } from '../../../../source/triage/collect/logs/runs-probe.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import { findEndingLimit } from '../../../../source/triage/evidence/logs/unit-limit.js';
import { crashLoopRule } from '../../../../source/triage/rules/logs/crash-loop.js';
import { observed, probedAtMs } from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { runOf, startingUnit, withUnit } from '../../../support/triage/unit-runs.js';
import { test } from '../../../support/untimed-test.js';

const find = (...args: Parameters<typeof withUnit>) => findEndingLimit(withUnit(...args));
const timedOut = runOf(92, 'start-timeout');

test('a unit that is still starting needs a second witness, and a timeout', () => {
  assert.equal(find(startingUnit, [runOf(30)]), 'start-timeout');
  assert.equal(find(startingUnit, [timedOut, runOf(1)]), 'start-timeout');
  assert.equal(find({ ...startingUnit, subState: 'stop-sigterm' }, [timedOut]), 'start-timeout');
  assert.equal(find(startingUnit, [runOf(92, 'planned'), runOf(1)]), undefined);
  assert.equal(find(startingUnit, [{ ...timedOut, servedMs: undefined }, runOf(1)]), undefined);
  assert.equal(find({ ...startingUnit, subState: 'start-post' }, [runOf(30)]), undefined);
  assert.equal(find({ subState: 'start' }, [runOf(30)]), undefined);
  assert.equal(find(undefined, [timedOut, runOf(1)]), undefined);
});

test('another limit counts from its second end, until it is removed or outlasted', () => {
  for (const limit of ['watchdog', 'time-limit'] as const) {
    const unit = { limits: { [limit]: '1min 30s' } };
    const twice = (age: number) => [runOf(age + 190, limit), runOf(age + 95, limit), runOf(age)];
    assert.equal(find(unit, twice(80)), limit);
    assert.equal(find(unit, twice(80).slice(1)), undefined);
    assert.equal(find({}, twice(80)), undefined);
    assert.equal(find(unit, twice(120)), undefined);
    assert.equal(find({ limits: { [limit]: '1d' } }, twice(80)), undefined);
    assert.equal(find(unit, twice(80).slice(1), 5), limit, 'the journal is cut');
  }
});

test('start timeouts are no crash loop once the unit is known to be active', () => {
  const run = {
    startMs: undefined,
    endMs: probedAtMs,
    hasServed: true,
    isStopped: false,
    limit: 'start-timeout',
    fatal: undefined,
    cause: undefined,
  } as const;
  const log = observed({ failedRuns: [run, run, run], restarts: undefined, slowRequests: undefined });
  const codes = [{}, undefined, startingUnit].map(
    (unit) =>
      crashLoopRule.judge(
        withLocal({ ...withUnit(unit, [runOf(30)]), hostLog: { ...log, readAtMs: probedAtMs } }),
      )[0]?.code,
  );
  assert.deepEqual(codes, ['member-restarted', 'member-keeps-crashing', undefined]);
});

test('the record of a serving member is read again only while its unit starts', async () => {
  const readHost = async () => ({ readMember: async () => observed({ runs: [], restarts: 0 }) });
  for (const unit of [{}, startingUnit]) {
    const before = withUnit(unit, [runOf(1)]);
    const later = { ...before, probedAtMs: probedAtMs + 60_000 };
    const { local } = await runsProbe.read(later, { previous: before, readHost } as never);
    assert.equal(local?.[0]?.runs !== findLocal(before)?.runs, unit === startingUnit);
  }
});
