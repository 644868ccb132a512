import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readdir, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { crc32, deflateRawSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { findNewestSnapshot } from '../../../../source/etcd/snapshots/list-snapshots.js';
import { sampleDatabase, withHash } from '../../../support/etcd/snapshots.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { runProgram } from '../../../support/program/run-program.js';

const snapshot = withHash(await sampleDatabase('3.6.0'));
/** The sample has 700 puts, and etcd's first revision is 1. */
const revision = 701;

/** Packs as Go's archive/zip does: the checksum follows the data, and the header has an extra field with the time. */
function zip(content: Uint8Array, checksum = crc32(content)): Buffer {
  const header = Buffer.from('504b03041400080008000000215a00000000000000000000000002000900', 'hex');
  const time = Buffer.from('555405000100000000', 'hex');
  const rest = Buffer.concat([Buffer.from('PK\x07\x08'), Buffer.alloc(200_000)]);
  rest.writeUInt32LE(checksum, 4);
  return Buffer.concat([header, Buffer.from('db'), time, deflateRawSync(content), rest]);
}

async function directoryWith(t: TestContext, files: Readonly<Record<string, Uint8Array>>): Promise<string> {
  const directory = temporaryDirectory(t);
  for (const [name, bytes] of Object.entries(files)) {
    await writeFile(join(directory, name), bytes);
  }
  return directory;
}

test('the list reads compressed backups, and leaves no copy of them', async (t) => {
  const directory = await directoryWith(t, {
    'a.gz': gzipSync(snapshot),
    'b.zst': zstdCompressSync(snapshot),
    'c.zip': zip(snapshot),
    'changed.zip': zip(snapshot, 7),
    'cut.gz': gzipSync(snapshot).subarray(0, 5_000),
    'cut.zip': zip(snapshot).subarray(0, 5_000),
    'half.gz': gzipSync(snapshot.subarray(0, 40_960)),
    'logs.gz': gzipSync('a line of a log, which is no database\n'),
    'old.xz': Buffer.from([0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00, 0x00, 0x04]),
  });
  const list = async (TMPDIR: string) => {
    const { stdout } = await runProgram(['snapshot', 'list', directory, '-w', 'json'], { env: { TMPDIR } });
    const files: readonly { path: string; kind: string; revision?: number }[] = JSON.parse(stdout).files;
    return Object.fromEntries(files.map((file) => [basename(file.path), file.revision ?? file.kind]));
  };
  const room = temporaryDirectory(t);
  assert.deepEqual(await list(room), {
    'a.gz': revision,
    'b.zst': revision,
    'c.zip': revision,
    'changed.zip': 'broken',
    'cut.gz': 'broken',
    'cut.zip': 'broken',
    'half.gz': 'broken',
    'logs.gz': 'foreign',
    'old.xz': 'compressed',
  });
  assert.deepEqual(await readdir(room), []);
  assert.equal((await list(join(room, 'missing')))['a.gz'], 'compressed', 'a lack of room is no damage');
});

test('a compressed file that is no database does not count as a backup', async (t) => {
  const directory = await directoryWith(t, {
    'logs.gz': gzipSync('a line of a log, which is no database\n'),
  });
  assert.equal((await findNewestSnapshot(directory, async () => true, Date.now())).file, undefined);
});

test('a backup of k3s is restored without unzip, and a drill calls a cut one bad', async (t) => {
  const directory = await directoryWith(t, {
    'a.zip': zip(snapshot),
    'cut.zip': zip(snapshot).subarray(0, 5_000),
  });
  const run = (...words: string[]) => runProgram(['snapshot', ...words], { env: { TMPDIR: directory } });
  const data = join(directory, 'data');
  const restored = await run('restore', join(directory, 'a.zip'), '--data-dir', data, '-w', 'json');
  assert.equal(JSON.parse(restored.stdout).revision, revision);
  assert.ok(existsSync(join(data, 'member/snap/db')));

  const drilled = await run('drill', join(directory, 'cut.zip'));
  assert.equal(drilled.code, 1);
  assert.match(drilled.stderr, /would not bring the cluster back: .*cut\.zip is damaged/u);
  assert.deepEqual((await readdir(directory)).toSorted(), ['a.zip', 'cut.zip', 'data']);
});
