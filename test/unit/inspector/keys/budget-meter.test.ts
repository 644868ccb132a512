import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowText, rowWidth } from '../../../../source/base/text/rows.js';
import { initialApp } from '../../../../source/inspector/app/reduce.js';
import { selectStatus, statusRows } from '../../../../source/inspector/app/screen/status-rows.js';
import { BudgetMeter } from '../../../../source/inspector/effects/budget-meter.js';
import { initialKeys, reduceKeys } from '../../../../source/inspector/keys/reduce.js';
import { Budget } from '../../../../source/keyspace/tree/budget.js';
import { FakeClock } from '../../../support/inspector/fake-clock.js';
import { VersionedCluster } from './versioned-cluster.js';

test('the meter reports each change of the used budget, until all of it has recovered', () => {
  const clock = new FakeClock(0);
  const told: number[] = [];
  const rates = { requestsPerSecond: 10, keysPerSecond: 1_000, savedSeconds: 2 };
  const budget = new Budget(rates, { nowMs: clock.nowMs, sleep: () => Promise.resolve() }, () =>
    meter.recordSpending(),
  );
  const services = {
    client: new VersionedCluster(),
    signal: new AbortController().signal,
    environment: {},
    nowMs: clock.nowMs,
    after: (delayMs: number, callback: () => void) => clock.after(delayMs, callback),
  };
  const meter = new BudgetMeter(budget, services, (percent) => told.push(percent));

  budget.countKeysVisited(1_250);
  budget.countKeysVisited(250);
  // 1,500 of 2,000 are spent, and 1,000 recover each second.
  while (clock.runNext(10_000)) {}
  assert.deepEqual(told, [63, 13, 0]);
  budget.countKeysVisited(1_000);
  while (clock.runNext(20_000)) {}
  assert.deepEqual(told, [63, 13, 0, 38, 0]);
});

test('the status line shows the used budget, at any width', () => {
  const lineOf = (percent: number, columns: number): string => {
    const keys = reduceKeys(initialKeys, { type: 'budget-used', percent }).state;
    const ui = {
      ...initialApp.ui,
      facts: { contextName: 'prod-a', source: 'flags', writable: false, endpoints: [] },
    };
    const { left, right } = statusRows(selectStatus({ ...initialApp, ui, keys }), columns);
    assert.ok(rowWidth(left) + rowWidth(right) < columns);
    return rowText([...left, ...right]);
  };
  assert.doesNotMatch(lineOf(0, 120), /budget/u);
  assert.match(lineOf(4, 120), /read budget {3}4 % {2}RO/u);
  assert.doesNotMatch(lineOf(4, 80), /budget/u);
  assert.match(lineOf(100, 80), /budget 100 % {2}RO/u);
});
