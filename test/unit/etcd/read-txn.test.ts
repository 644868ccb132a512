import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseComparison } from '../../../source/etcd/txn-text/comparison.js';
import { readTxn } from '../../../source/etcd/txn-text/read-txn.js';
import { parseRequest } from '../../../source/etcd/txn-text/request.js';

const unlimited = { requireOperations: () => Promise.resolve() };
const text = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString('latin1');

async function* repeatEndlessly(head: string, piece: string) {
  yield Buffer.from(head);
  for (const chunk = Buffer.from(piece.repeat(65_536 / piece.length)); ;) {
    yield chunk;
  }
}

test('an endless line reaches the limit of the input', async () => {
  await assert.rejects(readTxn(repeatEndlessly('\nput a ', 'b'), unlimited), /larger than 64 MiB/u);
});

test("an endless part ends before it has twice the server's limit", async () => {
  for (const [head, line] of [
    ['', 'mod("a") = "0"\n\x20'],
    ['\n', 'put a b\n'],
    ['\n\n', 'get abc\n'],
  ] as const) {
    const requireOperations = async (count: number) => {
      if (count > 15_000) {
        throw new RangeError(String(count));
      }
    };
    await assert.rejects(
      readTxn(repeatEndlessly(head, line), { requireOperations }),
      (error) => error instanceof RangeError && Number(error.message) <= 30_000,
    );
  }
});

test('a long transaction ends at its third empty line, wherever its chunks are cut', async () => {
  const input = Buffer.from(`\n${`put a ${'b'.repeat(700)}\r\n`.repeat(100)} \r\nget a\n\n`);
  async function* generate(size: number) {
    for (let at = 0; at < input.length; at += size) {
      yield input.subarray(at, at + size);
    }
    assert.fail('Nothing after the third part is awaited.');
  }
  for (const size of [1, 7, 708, 65_536]) {
    const { success, failure } = await readTxn(generate(size), unlimited);
    assert.deepEqual([success.length, success[99]?.requestPut?.value.length, failure.length], [100, 700, 1]);
  }
});

test("flags are read as by Go's pflag", () => {
  const { key, value, lease, prevKv } = parseRequest('put --lease 1f - --prev-kv -- --v').requestPut ?? {};
  assert.deepEqual([text(key), text(value), lease, prevKv], ['-', '--v', 31n, true]);
  const range = parseRequest('get --keys-only --keys-only=F --limit=3 a').requestRange;
  assert.deepEqual([range?.keysOnly, range?.limit], [false, 3]);
  for (const flag of ['-p', '--other', '--limit', '--limit=x', '--prefix=maybe', '--=1']) {
    assert.throws(() => parseRequest(`get a ${flag}`), /invalid txn request/u, flag);
  }
});

test('a flag counts after any number of operands, which put ignores', () => {
  const put = parseRequest(`put k v${' more'.repeat(200_000)} --prev-kv`).requestPut;
  assert.deepEqual([text(put?.value), put?.prevKv], ['v', true]);
  assert.throws(() => parseRequest('del a b c d'), /needs one argument/u);
});

test("Go's escapes are decoded between plain text", () => {
  const { value } = parseRequest(String.raw`put k "a\x00\101\\\"é\u00e9\U0001F600z"`).requestPut ?? {};
  assert.equal(text(value), 'a\0A\\"\xe9\xc3\xa9\xf0\x9f\x98\x80z');
});

test('an error does not quote a huge line', () => {
  assert.throws(() => parseRequest(`set ${'a '.repeat(500_000)}`), /request: \(1\.0 MB of text\)$/u);
});

test('a comparison takes both kinds of quotes, and ignores the text after its value', () => {
  const { key, value } = parseComparison('val( `a"`)  != \t"b\\"" rest');
  assert.deepEqual([text(key), text(value)], ['a"', 'b"']);
  for (const line of [
    'val',
    'val(a) = "b"',
    'val("a")= "b"',
    'val("a") ="b"',
    'val("a") = "b',
    'val("a") = `b',
  ]) {
    assert.throws(() => parseComparison(line), /malformed comparison/u, line);
  }
});

test('millions of escapes in a comparison do not overflow the stack', () => {
  const line = `size("a") = "${'\\n'.repeat(8_000_000)}`;
  assert.throws(() => parseComparison(line), /malformed comparison/u);
});
