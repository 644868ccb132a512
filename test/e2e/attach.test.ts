import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../support/eventually.js';
import { freePorts } from '../support/network/free-ports.js';
import { bundle } from '../support/program/bundle.js';
import { openCommand } from '../support/program/terminal.js';

// A container's terminal has the size 0 by 0, and its output is lost, until kubectl attaches and sets the size.
// 80 by 24 is also the size that the program assumes until then.
for (const [columns, rows] of [
  [80, 24],
  [100, 30],
] as const) {
  test(`a client of ${columns} by ${rows} that attaches after the start gets the whole screen`, async (t) => {
    const [unused] = await freePorts(1);
    const program = [process.execPath, bundle, '--endpoints', `127.0.0.1:${unused}`];
    const terminal = openCommand('/bin/sh', ['-c', 'stty rows 0 cols 0 && exec "$@"', 'sh', ...program]);
    t.after(() => terminal.kill('SIGKILL'));
    const { emulator } = terminal;
    await terminal.see(/0:?Overview/u);
    await eventually('the last mode to be set', () => emulator.modes.mouseTrackingMode !== 'none');
    emulator.reset();
    terminal.resize(columns, rows);
    await eventually('the alternate screen', () => emulator.buffer.active.type === 'alternate');
    await terminal.see(/0:?Overview.*q quit/su);
    assert.ok(emulator.modes.bracketedPasteMode);
    assert.notEqual(emulator.modes.mouseTrackingMode, 'none');
  });
}
