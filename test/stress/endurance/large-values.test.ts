import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { compareValues, prepareValue } from '../../../source/inspector/value/effects/thread.js';
import { comparePair } from '../../../source/inspector/value/history.js';
import { buildTextDocuments, detectNature, listFormats } from '../../../source/keyspace/values/document.js';
import { values } from '../../support/etcd/hostile-cluster.js';
import { entry, field, int, stored } from '../../support/kubernetes/wire-writer.js';

const { signal } = new AbortController();

const metadata = field(1, field(1, 'big'), field(3, 'default'), field(13, field(1, 'ReplicaSet'), int(6, 1)));
const data = Buffer.concat(Array.from({ length: 8_000 }, (_, at) => entry(2, `key-${at}`, `value ${at}`)));
const list = JSON.stringify(Array.from({ length: 7_000 }, (_, at) => ({ at, name: `näme ${at}` })));

const large: Readonly<Record<string, Uint8Array>> = {
  text: Buffer.from('some line\twith a tab\n'.repeat(10_000)),
  wide: Buffer.from('漢字😀 line\n'.repeat(13_000)),
  json: Buffer.from(list),
  'broken json': Buffer.from(list.slice(0, -10)),
  object: stored('v1', 'ConfigMap', metadata, data),
  binary: Buffer.alloc(300_000, 0xfe),
  encrypted: Buffer.from(`k8s:enc:aescbc:v1:key1:${'\x07'.repeat(300_000)}`),
};

describe('a large value, on a thread', () => {
  for (const [name, value] of Object.entries({ ...large, ...values })) {
    test(`has the same analysis as on the main thread: ${name}`, async () => {
      const expected = detectNature('/a', value);
      const nature = await prepareValue({ key: '/a', value }, signal);
      assert.deepEqual(nature.documents, buildTextDocuments(expected));
      assert.deepEqual(nature.owners, expected.owners);
      assert.equal(nature.isSecret, expected.isSecret);
      assert.equal(nature.kube?.kind, expected.kube?.kind);
    });
  }

  test('has the same diff as on the main thread', async () => {
    const { text, json, object, binary } = large;
    const changed = Buffer.from(list.replace('name 7"', 'name seven"'));
    const other = stored('v1', 'ConfigMap', metadata, data, entry(2, 'one-more', 'line'));
    for (const [before, after] of [
      [text, Buffer.from('a line\n'.repeat(29_000))],
      [json, changed],
      [object, other],
      [binary, text],
      [undefined, object],
      [values['tower'], undefined],
    ] as const) {
      const pair = { before, after };
      assert.deepEqual(await compareValues('/a', pair, signal), comparePair('/a', pair));
    }
    const secret = await compareValues('/registry/secrets/a/b', { before: text, after: json }, signal);
    assert.equal(secret.isSecret, true);
  });

  test('has the same formats as a small one', async () => {
    for (const [name, forms] of [
      ['text', ['text', 'hex', 'base64']],
      ['json', ['json', 'yaml', 'text', 'hex', 'base64']],
      ['object', ['yaml', 'json', 'hex', 'base64']],
      ['binary', ['hex', 'base64']],
    ] as const) {
      const nature = await prepareValue({ key: '/a', value: large[name] ?? data }, signal);
      assert.deepEqual(listFormats(nature), forms, name);
    }
  });

  test('is recognised as a secret by its key', async () => {
    const nature = await prepareValue({ key: '/registry/secrets/a/b', value: large['text'] ?? data }, signal);
    assert.equal(nature.isSecret, true);
  });

  test('leaves the original bytes in place, also if they are part of a larger buffer', async () => {
    const more = Buffer.concat([Buffer.from('before'), large['text'] ?? data]);
    const value = more.subarray(6);
    await prepareValue({ key: '/a', value }, signal);
    assert.equal(value.length, more.length - 6);
    assert.equal(more.toString('latin1', 0, 10), 'beforesome');
  });

  test('is no longer analysed once it is not needed', async () => {
    const controller = new AbortController();
    const preparing = prepareValue({ key: '/a', value: large['json'] ?? data }, controller.signal);
    controller.abort();
    await assert.rejects(preparing, /ended early|aborted/u);
  });
});
