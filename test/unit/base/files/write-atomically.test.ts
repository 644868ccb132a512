import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, test } from 'node:test';
import { writeFileAtomically } from '../../../../source/base/files/write-atomically.js';

const directory = await mkdtemp(join(tmpdir(), 'write-whole-test-'));
after(() => rm(directory, { recursive: true }));

test('a file that is replaced is the old one until it is whole, and its owner alone reads the new one', async () => {
  const path = join(directory, 'replaced');
  await writeFile(path, 'old', { mode: 0o644 });
  const given = await writeFileAtomically(path, 'replace', async (file) => {
    await file.writeFile('ne');
    assert.equal(await readFile(path, 'utf8'), 'old');
    await file.writeFile('w');
    return 7;
  });
  assert.equal(given, 7);
  assert.equal(await readFile(path, 'utf8'), 'new');
  assert.equal((await stat(path)).mode & 0o777, 0o600);
});

test('a failed write leaves the old file, and no other file', async () => {
  const path = join(directory, 'kept');
  await writeFile(path, 'old');
  const before = await readdir(directory);
  const failing = writeFileAtomically(path, 'replace', async (file) => {
    await file.writeFile('half');
    throw new Error('no more');
  });
  await assert.rejects(failing, /no more/);
  assert.equal(await readFile(path, 'utf8'), 'old');
  assert.deepEqual(await readdir(directory), before);
});

test('a new file takes no name that is in use', async () => {
  const path = join(directory, 'taken');
  await writeFile(path, 'mine');
  const before = await readdir(directory);
  await assert.rejects(
    writeFileAtomically(path, 'new', (file) => file.writeFile('yours')),
    { code: 'EEXIST' },
  );
  assert.equal(await readFile(path, 'utf8'), 'mine');
  assert.deepEqual(await readdir(directory), before);
});

test('a later write removes what a killed one has left, and no file that is still written', async () => {
  const path = join(directory, 'snapshot.db');
  const draft = (letter: string) => `${path}.${letter.repeat(36)}.part`;
  const [abandoned, present, others] = [draft('a'), draft('b'), `${path}.mine.part`];
  for (const file of [abandoned, present, others]) {
    await writeFile(file, 'half');
  }
  const hourAgo = new Date(Date.now() - 3_600_000);
  await utimes(abandoned, hourAgo, hourAgo);
  await utimes(others, hourAgo, hourAgo);
  await writeFileAtomically(path, 'replace', (file) => file.writeFile('whole'));
  const left = (await readdir(directory)).filter((name) => name.startsWith('snapshot.db')).toSorted();
  assert.deepEqual(left, [path, present, others].map((file) => basename(file)).toSorted());
});
