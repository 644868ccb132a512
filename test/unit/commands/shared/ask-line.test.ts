import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { askLine, requireYes } from '../../../../source/commands/shared/ask-line.js';

/** A terminal on which `typed` is typed after a question. */
function ask(typed: string): { readonly answer: Promise<string>; readonly screen: () => string } {
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  const stderr = Object.assign(new PassThrough(), { isTTY: true, columns: 80 });
  let screen = '';
  stderr.on('data', (chunk) => {
    screen += String(chunk);
  });
  const signal = new AbortController().signal;
  const io = { stdin, stdout: new PassThrough(), stderr, env: {}, signal, now: () => 0 };
  const answer = askLine('Continue? ', 'nothing was done', io);
  stdin.write(typed);
  return { answer, screen: () => screen };
}

test('an answer is the first line of what is typed or pasted', async () => {
  assert.equal(await ask('\r').answer, '');
  assert.equal(await ask('yes\rno\rno\r').answer, 'yes');
});

for (const [name, key] of [
  ['ctrl+c', '\x03'],
  ['ctrl+d', '\x04'],
] as const) {
  test(`${name} ends the question with the message of the command, on a line of its own`, async () => {
    const { answer, screen } = ask(key);
    await assert.rejects(answer, { message: 'nothing was done' });
    assert.match(screen(), /Continue\? .*\n$/su);
  });
}

/** Sends each chunk once a prompt shows, and ends the input at the next prompt. @returns the outcome */
async function confirm(chunks: readonly string[], hasNoDefault = false): Promise<string> {
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  const stderr = Object.assign(new PassThrough(), { isTTY: true, columns: 80 });
  const waiting = [...chunks];
  let prompts = 0;
  stderr.on('data', (chunk) => {
    if (String(chunk).includes('Continue?')) {
      prompts += 1;
      const next = waiting.shift();
      setImmediate(() => (next === undefined ? stdin.end() : stdin.write(next)));
    }
  });
  const { signal } = new AbortController();
  const io = { stdin, stdout: new PassThrough(), stderr, env: {}, signal, now: () => 0 };
  const outcome = await requireYes({ question: 'Continue?', declined: 'declined', hasNoDefault }, io).then(
    () => 'confirmed',
    (error: Error) => error.message,
  );
  return `${outcome} at prompt ${prompts}`;
}

test('a typed yes confirms; no, Enter, ctrl+c, ctrl+d and the end of input decline', async () => {
  for (const typed of ['y\r', ' YES \r', 'yes\r\n', 'yes\n']) {
    assert.equal(await confirm([typed]), 'confirmed at prompt 1', JSON.stringify(typed));
  }
  for (const chunks of [['n\r'], ['No\r'], ['\r'], ['\x03'], ['\x04'], []]) {
    assert.equal(await confirm(chunks), 'declined at prompt 1', JSON.stringify(chunks));
  }
});

test('pasted lines neither confirm nor decline', async () => {
  for (const pasted of ['systemctl start etcd\r', 'yes\rls\r', 'y\ny\n', '\rls\r', 'no\r\nls']) {
    assert.equal(await confirm([pasted, 'yes\r']), 'confirmed at prompt 2', JSON.stringify(pasted));
    assert.equal(await confirm([pasted, '\r']), 'declined at prompt 2', JSON.stringify(pasted));
  }
});

test('Enter asks again when the question has no default', async () => {
  assert.equal(await confirm(['\r', 'yes\r'], true), 'confirmed at prompt 2');
});
