import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { readBoundedFile, readBoundedFileSync } from '../../../../node-core/shared/bounded-read.js';

const directory = mkdtempSync(join(tmpdir(), 'bounded-read-'));
after(() => rmSync(directory, { recursive: true }));

function makePipe(name: string): string {
  const path = join(directory, name);
  execFileSync('mkfifo', [path]);
  return path;
}

test('a file that is too large is refused before it is read', async () => {
  const path = join(directory, 'sparse');
  writeFileSync(path, '');
  truncateSync(path, 600e6);
  const before = process.memoryUsage().arrayBuffers;
  await assert.rejects(readBoundedFile(path, 500e6), { code: 'EFBIG' });
  assert.ok(process.memoryUsage().arrayBuffers - before < 50e6);
});

for (const read of [readBoundedFile, readBoundedFileSync]) {
  test(`${read.name} reads up to the limit, and names what it refuses`, async () => {
    const path = join(directory, 'file');
    writeFileSync(path, 'x'.repeat(102_400));
    assert.equal((await read(path, 102_400)).length, 102_400);
    assert.equal((await read('/dev/null', 1)).length, 0);
    for (const [refused, error] of [
      [path, { code: 'EFBIG', message: 'it is larger than 99 KiB' }],
      ['/dev/zero', { code: 'EFBIG' }],
      [directory, { code: 'EISDIR', message: 'it is a directory' }],
      [join(directory, 'absent'), { code: 'ENOENT' }],
    ] as const) {
      await assert.rejects(async () => read(refused, 101_376), error);
    }
  });

  test(`${read.name} reads more than a pipe holds from a writer that starts later`, async () => {
    const path = makePipe(read.name);
    spawn('sh', ['-c', 'head -c 300000 /dev/zero > "$0"', path]);
    assert.equal((await read(path, 1_000_000)).length, 300_000);
  });
}

test('a pipe without a writer is refused', async () => {
  await assert.rejects(readBoundedFile(makePipe('lonely'), 1), /a pipe that no program writes to/u);
});

test('the signal ends the wait for a silent writer', async () => {
  const path = makePipe('silent');
  const writer = openSync(path, constants.O_RDWR);
  const stop = new AbortController();
  const reading = readBoundedFile(path, 1, stop.signal);
  stop.abort(new Error('stopped'));
  await assert.rejects(reading, /stopped/u);
  closeSync(writer);
});
