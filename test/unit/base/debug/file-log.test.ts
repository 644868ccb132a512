import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { FileLog } from '../../../../source/base/debug/file-log.js';
import { InvariantError } from '../../../../source/base/errors/invariant-error.js';

function newPath(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-debug-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return join(directory, 'debug.log');
}

function thrownBy(act: () => unknown): unknown {
  try {
    return act();
  } catch (error) {
    return error;
  }
}

test('the names of an event and its fields are escaped too', (t) => {
  const path = newPath(t);
  new FileLog(path).event('a\x1b', { 'b\n': 1 });
  assert.match(readFileSync(path, 'utf8'), /\] a\\x1b b\\n=1\n$/u);
});

test('a field stays on its line, without control characters or URL credentials', (t) => {
  const path = newPath(t);
  new FileLog(path).event('dial', {
    endpoint: 'https://a:CANARY@db/?t=CANARY',
    reason: 'x\n\x1b\u202e"',
    no: undefined,
  });
  const [, line, end] = readFileSync(path, 'utf8').split('\n');
  assert.equal(
    line?.replace(/^.*?\] /u, ''),
    String.raw`dial endpoint=https://db/?… reason="x\\n\\x1b\\u{202e}\""`,
  );
  assert.equal(end, '');
});

test('an error is logged with its frames and causes, and without what its message quotes', (t) => {
  const path = newPath(t);
  const log = new FileLog(path);
  const circular = new Error('CANARY');
  circular.cause = circular;
  for (const error of [
    thrownBy(() => JSON.parse('CANARY')),
    thrownBy(() => BigInt('CANARY')),
    thrownBy(() => new URL('CANARY')),
    thrownBy(() => JSON.parse('null')['CANARY']),
    thrownBy(() => assert.equal('CANARY', 'other')),
    new ExpectedError('unexpected "CANARY"', { cause: thrownBy(() => readFileSync('/CANARY')) }),
    new AggregateError([new RangeError('CANARY'), 'CANARY']),
    new Error('a value holds a trace:\n    at CANARY (file.js:1:2)'),
    new InvariantError('a group is empty'),
    circular,
    'CANARY',
    { password: 'CANARY' },
  ]) {
    log.error('defect', error);
  }
  const text = readFileSync(path, 'utf8');
  assert.doesNotMatch(text, /CANARY/u);
  assert.equal(text.match(/\] defect /gu)?.length, 12);
  assert.match(text, /defect name=SyntaxError\n {4}at JSON\.parse.*\n {4}at .*file-log\.test\.ts:\d+:\d+/u);
  assert.match(text, /defect name=TypeError message="Cannot read properties of null"\n/u);
  assert.match(text, /caused-by name=Error code=ENOENT syscall=open\n/u);
  assert.match(text, /caused-by name=RangeError\n/u);
  assert.match(text, /defect name=InvariantError message="a group is empty"\n/u);
  assert.match(text, /defect thrown=object\n/u);
});

test('the file stays within its bound, and keeps the newest lines of every writer', (t) => {
  const path = newPath(t);
  const bytesMax = 8_000;
  const logs = [new FileLog(path, { bytesMax }), new FileLog(path, { bytesMax })];
  for (let id = 0; id < 1_000; id += 1) {
    logs[id % 2]?.event('request', { id });
    assert.ok(statSync(path).size < bytesMax + 100);
  }
  const [first, ...others] = readFileSync(path, 'utf8').trimEnd().split('\n');
  assert.match(first ?? '', /\] trimmed version=\S+ node=/u);
  assert.ok(others.length > 20);
  assert.deepEqual(
    others.map((line) => Number(/^\S+Z etcdscope\[\d+\] request id=(\d+)$/u.exec(line)?.[1])),
    others.map((_, index) => 1_000 - others.length + index),
  );
  assert.doesNotThrow(() => new FileLog(path));
});

test('a file that others may read becomes private', (t) => {
  const path = newPath(t);
  writeFileSync(path, '', { mode: 0o644 });
  new FileLog(path).event('exit');
  assert.equal(statSync(path).mode & 0o777, 0o600);
});
