import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SuspendTerminal } from 'ink';
import { TerminalLender } from '../../../../source/inspector/app/terminal/lender.js';

const interrupt = { kind: 'signal', signal: 'SIGINT' } as const;

test('an interrupt is for the program that has the terminal, also when it is heard after its end', async () => {
  const lending = new TerminalLender();
  lending.setSuspend((async (use: () => Promise<void>) => use()) as SuspendTerminal);
  assert.equal(lending.isForBorrower(interrupt), false);
  const during = await lending.lend(async () => lending.isForBorrower(interrupt));
  assert.deepEqual([during, lending.isForBorrower(interrupt)], [true, true]);
  assert.equal(lending.isForBorrower({ kind: 'signal', signal: 'SIGTERM' }), false);
});
