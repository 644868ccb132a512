import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RequestOp } from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { loadCommands, loadInspector } from '../../../../source/commands/registry.js';
import type { EtcdClient, WatchMessage } from '../../../../source/etcd/client/api.js';
import { storedBytesOf } from '../../../../source/kubernetes/codec/decryption-record.js';
import { readEncryption } from '../../../../source/kubernetes/codec/envelope.js';
import { createDecryptingClient } from '../../../../source/kubernetes/encryption/decrypting-client.js';
import { KindCatalog } from '../../../../source/kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../../../source/kubernetes/objects/etcd-objects.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { collect } from '../../../support/collect.js';
import { eventually } from '../../../support/eventually.js';
import { encryptValue, testKey } from '../../../support/kubernetes/encryption.js';
import { openGiven, secretJson, secretKey } from './open.js';

const key = testKey('aesgcm');
const open = () => openGiven({ secrets: [key] });
const encrypted = encryptValue(key, `${secretKey}`, secretJson);
const foreign = encryptValue(testKey('aesgcm', 'gone'), `${secretKey}`, secretJson);
const kvOf = (value: Uint8Array) => KeyValue.create({ key: secretKey, value });

function createClient(values: readonly Uint8Array[], listeners: ((message: WatchMessage) => void)[] = []) {
  const range = async () => ({ kvs: values.map(kvOf), count: values.length });
  const txn = async () => ({
    responses: [{ responseTxn: { responses: [{ responseRange: await range() }] } }],
  });
  async function* rangeStream() {
    yield await range();
  }
  const watch: EtcdClient['watch'] = (_, listener) => {
    listeners.push(listener);
    return { cancel() {} };
  };
  return { kv: { range, txn, rangeStream }, watch } as unknown as EtcdClient;
}

test('each kind of read delivers plaintext, or the stored bytes with the reason', async () => {
  const { kv } = createDecryptingClient(createClient([encrypted, foreign]), open);
  const [chunk] = await collect(kv.rangeStream({}));
  const nested = (await kv.txn({})).responses[0]?.responseTxn?.responses[0]?.responseRange;
  for (const response of [await kv.range({}), chunk, nested]) {
    const values = response?.kvs.map(({ value }) => value) ?? [];
    assert.deepEqual(values, [secretJson, foreign]);
    assert.deepEqual(values.map(storedBytesOf), [encrypted, foreign]);
    assert.equal(readEncryption(foreign)?.failure, 'keys.json has no key of this name');
  }
});

test('a large page of objects is delivered in parts, in order, and only its last part ends the response', async () => {
  const values = Array.from({ length: 601 }, (_, at) => [encrypted, foreign, secretJson][at % 3] ?? foreign);
  const source = new EtcdObjects(createDecryptingClient(createClient(values), open), '/registry/');
  const kind = new KindCatalog().find('secrets') ?? assert.fail();
  const pages = await collect(source.readPages({ kind }));
  const delivered = pages.flatMap(({ objects }) => objects.map(({ value }) => value));
  assert.deepEqual(
    delivered,
    values.map((value) => (value === foreign ? foreign : secretJson)),
  );
  assert.deepEqual(delivered.map(storedBytesOf), values);
  assert.ok(pages.length > 1);
  assert.equal(
    pages.findIndex(({ hasNextPart }) => !hasNextPart),
    pages.length - 1,
  );
});

test('plain values open no keyring, and nothing can be written', async () => {
  const { kv } = createDecryptingClient(createClient([secretJson]), () => assert.fail('opened'));
  await kv.range({});
  const put = RequestOp.create({
    requestPut: {
      key: secretKey,
      value: secretJson,
      lease: 0n,
      prevKv: false,
      ignoreValue: false,
      ignoreLease: false,
    },
  });
  const nested = RequestOp.create({ requestTxn: { compare: [], success: [], failure: [put] } });
  for (const write of [() => kv.put({}), () => kv.deleteRange({}), () => kv.txn({ success: [nested] })]) {
    await assert.rejects(write, /does not write/u);
  }
});

test('a watch keeps its order, changes no shared event, and is silent after its end', async () => {
  const listeners: ((message: WatchMessage) => void)[] = [];
  const client = createDecryptingClient(createClient([], listeners), open);
  const seen: WatchMessage[] = [];
  const cancelled = client.watch({ key: secretKey }, () => assert.fail('delivered'));
  client.watch({ key: secretKey }, (message) => seen.push(message));
  const change = (value: Uint8Array): WatchMessage => ({
    kind: 'events',
    revision: 2,
    receivedMs: 0,
    events: [{ type: 0, kv: kvOf(value), prevKv: kvOf(value) }],
  });
  const messages = [change(encrypted), { kind: 'progress', revision: 3 } as const];
  for (const listener of listeners) {
    messages.forEach(listener);
  }
  cancelled.cancel();
  await eventually('both messages arrive', () => seen.length === 2);
  assert.deepEqual(seen, [change(secretJson), messages[1]]);
  assert.deepEqual(messages[0], change(encrypted));
});

test('a suggested command carries the keys exactly if it needs them', async () => {
  const flags = { ...noCommandFlags, keyring: ['--token-file=token'] };
  for (const command of [await loadInspector(), ...(await loadCommands())]) {
    const [flag, twice] = command.flags.filter(({ name }) => name === 'token-file');
    const words = [command.name, ...(flag?.actions?.slice(-1) ?? [])].filter(Boolean);
    const isCarried = commandText(onExamined(...words), flags).includes('--token-file');
    // A rescue needs them only for `--at`, which is never suggested.
    const isNeeded = flag !== undefined && command.name !== 'rescue';
    assert.deepEqual([isCarried, twice], [isNeeded, undefined], command.name);
  }
});
