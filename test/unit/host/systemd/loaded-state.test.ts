import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLoadedState } from '../../../../source/host/systemd/loaded-state.js';

test('systemctl show says whether a unit needs a reload, and how long its start may take', () => {
  assert.deepEqual(parseLoadedState('TimeoutStartUSec=1min 30s\nLoadState=loaded\nNeedDaemonReload=yes\n'), {
    needsReload: true,
    startTimeout: '1min 30s',
  });
  assert.deepEqual(parseLoadedState('TimeoutStartUSec=infinity\nLoadState=loaded\nNeedDaemonReload=no\n'), {
    needsReload: false,
    startTimeout: undefined,
  });
});

test('the defaults that systemctl prints for an unknown unit are no state', () => {
  assert.equal(
    parseLoadedState('TimeoutStartUSec=1min 30s\nLoadState=not-found\nNeedDaemonReload=no\n'),
    undefined,
  );
  assert.equal(parseLoadedState(''), undefined);
});
