import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLoadedState } from '../../../../source/host/systemd/loaded-state.js';

test('systemctl show says whether a unit needs a reload, and how long its start may take', () => {
  assert.deepEqual(
    parseLoadedState(
      'TimeoutStartUSec=1min 30s\nLoadState=loaded\nNeedDaemonReload=yes\nType=notify\nSubState=start\nWatchdogUSec=30s\nRuntimeMaxUSec=1d\nNotifyAccess=main\nMainPID=7\n',
    ),
    {
      needsReload: true,
      activity: 'active',
      startTimeout: '1min 30s',
      watchdog: '30s',
      runtimeMax: '1d',
      subState: 'start',
      type: 'notify',
      notifierPid: 7,
    },
  );
  assert.deepEqual(
    parseLoadedState(
      'TimeoutStartUSec=infinity\nLoadState=loaded\nNeedDaemonReload=no\nWatchdogUSec=0\nNotifyAccess=all\nMainPID=7\n',
    ),
    {
      needsReload: false,
      activity: 'active',
      startTimeout: undefined,
      watchdog: undefined,
      runtimeMax: undefined,
      subState: undefined,
      type: undefined,
      notifierPid: undefined,
    },
  );
});

test('a unit that systemd is about to start differs from one that stays down', () => {
  for (const [lines, activity] of [
    ['SubState=start\nJob=71', 'active'],
    ['SubState=auto-restart\nJob=', 'restarting'],
    ['SubState=dead\nJob=71', 'restarting'],
    ['SubState=dead\nJob=', 'stopped'],
    ['SubState=failed\nJob=', 'stopped'],
  ]) {
    assert.equal(parseLoadedState(`LoadState=loaded\n${lines}\n`)?.activity, activity, lines);
  }
});

test('the defaults that systemctl prints for an unknown unit are no state', () => {
  assert.equal(
    parseLoadedState('TimeoutStartUSec=1min 30s\nLoadState=not-found\nNeedDaemonReload=no\n'),
    undefined,
  );
  assert.equal(parseLoadedState(''), undefined);
});
