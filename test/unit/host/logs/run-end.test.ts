import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findRuns } from '../../../../source/host/logs/runs.js';

/** Builds the run of a unit from the lines that systemd writes after the program's last line. */
function endWith(...ofSystemd: readonly string[]) {
  const lines = [
    { text: 'Stopping is only a word in the output of the program', atMs: 1 },
    ...ofSystemd.map((text) => ({ text, atMs: 2, isOfSystemd: true })),
  ];
  return findRuns({ parts: [{ source: 'the journal of any', lines, isCut: false }] }).at(-1);
}

const killed = 'any.service: Main process exited, code=killed, status=9/KILL';
const clean = 'any.service: Deactivated successfully.';
const restarted = ['any.service: Scheduled restart job, restart counter is at 1.', 'Stopped any.service.'];
const failed = (result: string): string => `any.service: Failed with result '${result}'.`;

for (const [name, lines, expected] of [
  ['a run that continues', ['Started any.service.'], {}],
  ['a restart', ['Stopping any.service...', clean, 'Stopped any.service.'], { reason: 'planned' }],
  ['a restart during the start', [clean, 'Stopped any.service.'], { reason: 'planned' }],
  [
    'a stop that needs SIGKILL',
    ['Stopping any.service...', killed, failed('timeout')],
    { reason: 'planned' },
  ],
  [
    'a start timeout',
    ['any.service: start operation timed out. Terminating.', killed, failed('timeout'), ...restarted],
    { reason: 'start-timeout' },
  ],
  ['an OOM kill', [killed, failed('oom-kill'), ...restarted], { reason: 'oom-kill' }],
  ['a kill', [killed, failed('signal'), ...restarted], { reason: 'signal', signal: 'KILL' }],
  ['a watchdog', ['any.service: Watchdog timeout (limit 10s)!', killed], { reason: 'watchdog' }],
  ['a time limit', ['any.service: Service reached runtime time limit. Stopping.'], { reason: 'time-limit' }],
  [
    'a failure that the operator then stops',
    ['any.service: Main process exited, code=exited, status=1/FAILURE', 'Stopped any.service.'],
    { reason: 'exit', code: 1 },
  ],
  ['an exit with Restart=always', [clean, ...restarted], { reason: 'exit', code: 0 }],
] as const) {
  test(`systemd's lines show the end of ${name}`, () => {
    const run = endWith(...lines);
    const { entry: _, ...end } = run?.end ?? {};
    assert.deepEqual(end, expected);
    assert.equal(run?.isStopped, 'reason' in expected && expected.reason === 'planned');
  });
}
