import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { parsePartName } from '../../../../../source/etcd/snapshots/gardener/part-name.js';
import {
  DamagedDeltaError,
  type DeltaEvent,
  readDelta,
} from '../../../../../source/etcd/snapshots/gardener/read-delta.js';
import { pack, suffixes } from '../../../../support/etcd/gardener.js';
import { withHash } from '../../../../support/etcd/snapshots.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';

/** Events as etcdbrctl 0.44 wrote them. */
const json = `[${[
  '{"etcdEvent":{"kv":{"key":"L2wvMQ==","create_revision":8,"mod_revision":8,"version":1,"value":"djE=","lease":7587899856587875854}},"time":"2026-12-27T13:01:13.673976672Z"}',
  '{"etcdEvent":{"kv":{"key":"L2VtcHR5","create_revision":9,"mod_revision":9,"version":1}},"time":"2026-12-27T13:01:13.722467576Z"}',
  '{"etcdEvent":{"type":1,"kv":{"key":"L2svMQ==","mod_revision":10}},"time":"2026-12-27T13:01:13.745231357Z"}',
].join(',')}]`;

const expected = [
  'put /l/1=v1 created 8 at 8 version 1 lease 7587899856587875854',
  'put /empty= created 9 at 9 version 1 lease 0',
  'delete /k/1= created 0 at 10 version 0 lease 0',
];

const describe = ({ isDeletion, kv }: DeltaEvent): string =>
  `${isDeletion ? 'delete' : 'put'} ${kv.key}=${kv.value} created ${kv.createRevision} at ${kv.modRevision} version ${kv.version} lease ${kv.lease}`;

async function read(pieces: Iterable<Uint8Array>, suffix = ''): Promise<string[]> {
  const part = parsePartName(`Incr-00000008-00000010-1798376473${suffix}`);
  assert.ok(part);
  const events: string[] = [];
  for await (const batch of readDelta(part, Readable.from(pieces, { highWaterMark: 1 }))) {
    events.push(...batch.map(describe));
  }
  return events;
}

test('reads the events in each compression, also a byte at a time', async () => {
  for (const suffix of suffixes) {
    const packed = pack(withHash(Buffer.from(json)), suffix);
    assert.deepEqual(await read([packed], suffix), expected);
    assert.deepEqual(
      await read(
        [...packed].map((byte) => Uint8Array.of(byte)),
        suffix,
      ),
      expected,
    );
  }
});

test('reads JSON with whitespace, as other encoders write it', async () => {
  const spaced = `${json.replace(/[[{,]|":/gu, '$& \r\n\t').replace(']', '\n]')}\n`;
  assert.deepEqual(await read([withHash(Buffer.from(spaced))]), expected);
});

test('refuses events that a right hash covers, but etcd cannot have sent', async () => {
  const faults: readonly (readonly [string, string, RegExp])[] = [
    ['"mod_revision":9', '"mod_revision":10', /revision 10 in place of 9/u],
    ['"mod_revision":8', '"mod_revision":7', /revision 7 in place of 8/u],
    ['"mod_revision":10', '"mod_revision":9', /does not end at the revision in its name/u],
    [']', '', /does not end/u],
    [']', '][', /not a list/u],
    ['"type":1', '"type":2', /not a list/u],
    ['7587899856587875854', '9587899856587875854', /not a list/u],
    ['djE=', 'd*E=', /not a list/u],
    ['"key":"L2VtcHR5",', '', /not a list/u],
    ['"version":1', '"version":1.5', /not a list/u],
  ];
  for (const [right, wrong, message] of faults) {
    await assert.rejects(read([withHash(Buffer.from(json.replace(right, wrong)))]), message, wrong);
  }
});

test('endless input is refused after a bounded part of it', async () => {
  const endless = function* (beginning: string, filler: string): Generator<Uint8Array> {
    yield Buffer.from(beginning);
    for (const piece = Buffer.alloc(1 << 20, filler); ;) {
      yield piece;
    }
  };
  await assert.rejects(read(endless('[', '\0')), /not a list/u);
  await assert.rejects(read(endless('[{"etcdEvent":', '[')), /not a list/u);
  await assert.rejects(read(endless('[{"etcdEvent":{"kv":{"key":"', 'A')), /an event of more than 64/u);
});

test("a store's failure is not taken for damage", async () => {
  const failure = new Error('the connection was cut');
  for (const suffix of suffixes) {
    const cut = function* (): Generator<Uint8Array> {
      yield pack(withHash(Buffer.from(json)), suffix).subarray(0, 50);
      throw failure;
    };
    await assert.rejects(read(cut(), suffix), failure);
  }
});

test('random damage is reported, or changes nothing', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const damage = (bytes: Buffer): Buffer => {
    const at = random.below(bytes.length);
    const inserted = random.pick([
      [],
      [random.below(256)],
      [...Buffer.from(random.pick([...'{}[],"\\:-0e']))],
    ]);
    const rest = random.chance(10) ? bytes.length : at + random.below(3);
    return Buffer.concat([bytes.subarray(0, at), Buffer.from(inserted), bytes.subarray(rest)]);
  };
  const tolerate = (error: unknown): readonly string[] => {
    assert.ok(error instanceof DamagedDeltaError, `TEST_SEED=${seed}: ${error}`);
    return expected;
  };
  for (let round = 0; round < scaleRounds(1_000); round += 1) {
    const suffix = random.pick(suffixes);
    const damaged = damage(pack(withHash(Buffer.from(json)), suffix));
    assert.deepEqual(await read([damaged], suffix).catch(tolerate), expected, `TEST_SEED=${seed}`);
    await read([withHash(damage(Buffer.from(json)))]).catch(tolerate);
  }
});
