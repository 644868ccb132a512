import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Engine, EngineOptions } from '../../../node-core/storage/backend/engine.js';
import { openLmdbEngine } from '../../../node-core/storage/backend/lmdb-engine.js';
import { WriteBuffer } from '../../../node-core/storage/backend/write-buffer.js';
import { temporaryDirectory } from '../node-core/temporary-backend.js';
import { SimulatedDisk } from './simulated-disk.js';
import { SimulatedDatabases } from './simulated-engine.js';
import { SimulatedEntropy } from './simulated-entropy.js';

const random = new SimulatedEntropy(1);
const drawKey = () => random.drawBytes(random.drawBelow(3)).map((byte) => byte % 5);
const plain = (bytes: Uint8Array | undefined) => bytes && [...bytes];

function drawBatch(): WriteBuffer {
  const batch = new WriteBuffer();
  for (let write = random.drawBelow(20); write >= 0; write -= 1) {
    const value = random.drawBelow(3) === 0 ? undefined : random.drawBytes(4);
    const key = Uint8Array.of(1, ...drawKey());
    batch.set('key', Buffer.from(key).toString('latin1'), value);
  }
  return batch;
}

test('the simulated database reads as LMDB does, also in older views', async (t) => {
  const disk = new SimulatedDisk(new SimulatedEntropy(2));
  const engines = [
    await openLmdbEngine(temporaryDirectory(t)),
    await new SimulatedDatabases().open(disk, '/backend'),
  ] as const;
  const read = ({ get, range }: Pick<Engine, 'get' | 'range'>, [key, start, end]: readonly Uint8Array[]) => ({
    value: plain(get('key', key ?? new Uint8Array(0))),
    entries: [...range('key', start ?? new Uint8Array(0), end)].map((entry) => [
      plain(entry.key),
      plain(entry.value),
    ]),
  });
  for (let round = 0; round < 60; round += 1) {
    const views = engines.map((engine) => engine.openView());
    const keys = [drawKey(), drawKey(), drawKey()].map((key) => Uint8Array.of(1, ...key));
    const before = engines.map((engine) => read(bind(engine), keys));
    const batch = drawBatch();
    for (const engine of engines) {
      await engine.write(batch);
    }
    const [real, simulated] = engines.map((engine) => read(bind(engine), keys));
    assert.deepEqual(simulated, real);
    assert.deepEqual(
      views.map((view) => read(bind(view), keys)),
      before,
    );
    for (const view of views) {
      view.close();
    }
  }
  await Promise.all(engines.map((engine) => engine.close()));
});

test('a power cut leaves a whole batch, and never less than was acknowledged', async () => {
  const kept = new Set<number | undefined>();
  for (let seed = 1; seed <= 20; seed += 1) {
    const disk = new SimulatedDisk(new SimulatedEntropy(seed));
    const databases = new SimulatedDatabases();
    const engine = await databases.open(disk, '/backend');
    await engine.write(batchOf(1));
    disk.cutPowerAt(2);
    await assert.rejects(engine.write(batchOf(2)), { code: 'EIO' });
    disk.restart();
    const again = await databases.open(disk, '/backend');
    const values = ['a', 'b'].map((key) => again.get('key', Buffer.from(key))?.[0]);
    assert.equal(values[0], values[1]);
    kept.add(values[0]);
  }
  assert.deepEqual([...kept].sort(), [1, 2]);
});

test('a power cut may damage a draft, until an ordinary engine has written a batch', async () => {
  const outcomes = new Set<unknown>();
  for (let seed = 1; seed <= 100; seed += 1) {
    const disk = new SimulatedDisk(new SimulatedEntropy(seed));
    const databases = new SimulatedDatabases();
    const write = async (value: number, options: EngineOptions) => {
      const engine = await databases.open(disk, '/backend', options);
      await engine.write(batchOf(value));
      await engine.close();
    };
    const readAfterPowerCut = async () => {
      disk.cutPower();
      disk.restart();
      const engine = await databases.open(disk, '/backend');
      return engine.get('key', Buffer.from('a'))?.[0];
    };
    await write(1, { isDraft: true });
    await write(2, { isDraft: true });
    if (seed % 2 === 0) {
      outcomes.add(await readAfterPowerCut().catch(({ message }: Error) => /is damaged/.test(message)));
    } else {
      await write(3, {});
      assert.equal(await readAfterPowerCut(), 3);
    }
  }
  assert.deepEqual(outcomes, new Set([undefined, 2, true]));
});

function batchOf(value: number): WriteBuffer {
  const batch = new WriteBuffer();
  batch.set('key', 'a', Uint8Array.of(value));
  batch.set('key', 'b', Uint8Array.of(value));
  return batch;
}

function bind(reader: Pick<Engine, 'get' | 'range'>): Pick<Engine, 'get' | 'range'> {
  return { get: reader.get.bind(reader), range: reader.range.bind(reader) };
}
