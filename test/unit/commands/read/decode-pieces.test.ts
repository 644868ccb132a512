import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { splitPieces } from '../../../../source/commands/read/decode-pieces.js';
import { entry, field, stored } from '../../../support/kubernetes/wire-writer.js';

/** A value that contains text like another key with its value. */
const tricky = stored(
  'v1',
  'ConfigMap',
  field(1, field(1, 'a')),
  entry(2, 'x', 'a\n/registry/b\n{"a":1}\nk8s\0'),
);
const widget = Buffer.from('{"apiVersion":"acme.io/v1","kind":"Widget","text":"a\\n/b"}');
const lineFeed = Buffer.from('\n');

const pieces = (...parts: readonly (string | Buffer)[]): readonly (readonly [string | undefined, string])[] =>
  splitPieces(Buffer.concat(parts.flatMap((part) => [Buffer.from(part), lineFeed]))).map(({ key, value }) => [
    key,
    value.toString('latin1'),
  ]);
const text = (value: Buffer): string => value.toString('latin1');

describe('the values of an input', () => {
  test('are those that get prints, with keys and without', () => {
    assert.deepEqual(
      pieces('/registry/a', tricky, '/registry/b', widget, '/registry/c', 'hello', '/registry/d', tricky),
      [
        ['/registry/a', text(tricky)],
        ['/registry/b', text(widget)],
        ['/registry/c', 'hello'],
        ['/registry/d', text(tricky)],
      ],
    );
    assert.deepEqual(pieces(tricky, widget, tricky), [
      [undefined, text(tricky)],
      [undefined, text(widget)],
      [undefined, text(tricky)],
    ]);
  });

  test('continue after a damaged one', () => {
    const cut = tricky.subarray(0, 25);
    assert.deepEqual(pieces('/registry/a', cut, '/registry/b', widget), [
      ['/registry/a', text(cut)],
      ['/registry/b', text(widget)],
    ]);
  });

  test('are one where it is a text with slashes, or JSON of several lines', () => {
    for (const one of ['first\n/second\n/third', '{\n "a": 1,\n "b": "/x"\n}']) {
      assert.equal(pieces(one).length, 1, one);
    }
  });

  test('are those in the JSON of etcdctl and of etcdscope', () => {
    const kv = { key: Buffer.from('/a').toString('base64'), value: tricky.toString('base64'), version: 1 };
    const theirs = JSON.stringify({ header: { revision: 7 }, kvs: [kv], count: 1 });
    assert.deepEqual(pieces(theirs), [['/a', text(tricky)]]);
    assert.deepEqual(pieces(JSON.stringify({ header: { revision: 7 } })), []);
    const ours = {
      kvs: [
        { key: '/a', valueBase64: tricky.toString('base64') },
        { key: '/b', value: text(widget) },
      ],
      count: 2,
    };
    assert.deepEqual(pieces(JSON.stringify(ours)), [
      ['/a', text(tricky)],
      ['/b', text(widget)],
    ]);
  });

  test('are those in base64, as jq takes them out of that JSON: one a line, quoted or wrapped', () => {
    const [one, other] = [tricky.toString('base64'), widget.toString('base64')];
    const both = [
      [undefined, text(tricky)],
      [undefined, text(widget)],
    ];
    assert.deepEqual(pieces(`${one}\n${other}`), both);
    assert.deepEqual(pieces(`"${one}"\r\n"${other}"`), both);
    const wrapped = one.replace(/.{76}/gu, '$&\n');
    assert.notEqual(wrapped, one);
    assert.deepEqual(pieces(wrapped), [[undefined, text(tricky)]]);
    // It only begins like base64 of JSON.
    assert.deepEqual(pieces('eyes'), [[undefined, 'eyes\n']]);
  });

  test('are found after lines that etcdctl and kubectl print next to them', () => {
    const kv = { key: Buffer.from('/a').toString('base64'), value: tricky.toString('base64') };
    const answer = JSON.stringify({ header: { revision: 7 }, kvs: [kv], count: 1 });
    const warning =
      '{"level":"warn","ts":"2026-12-22T10:42:07.000Z","msg":"retrying of unary invoker failed"}';
    const notes = `Defaulted container "etcd" out of: etcd, init\n${warning}\n${warning}`;
    assert.deepEqual(pieces(notes, answer), [['/a', text(tricky)]]);
    assert.deepEqual(pieces(notes, '/a', tricky), [['/a', text(tricky)]]);
  });
});
