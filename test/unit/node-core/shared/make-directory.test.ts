import assert from 'node:assert/strict';
import { mkdtemp, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { makeDirectory } from '../../../../node-core/shared/make-directory.js';

const root = await mkdtemp(join(tmpdir(), 'make-directory-test-'));
after(() => rm(root, { recursive: true }));

test('missing directories are made for their owner alone, and the topmost is named', async () => {
  const path = join(root, 'a', 'b', 'c');
  assert.equal(await makeDirectory(path), join(root, 'a'));
  for (const made of [path, join(root, 'a', 'b'), join(root, 'a')]) {
    assert.equal((await stat(made)).mode & 0o777, 0o700);
  }
  assert.equal(await makeDirectory(path), undefined);
  assert.equal(await makeDirectory('/'), undefined);
});

test('several callers may make the same directory at once', async () => {
  const path = join(root, 'shared', 'deep', 'deeper');
  await Promise.all(Array.from({ length: 10 }, () => makeDirectory(path)));
  assert.ok((await stat(path)).isDirectory());
});

test('a link to a directory is one; a link to nothing, and a file, are not', async () => {
  await symlink(root, join(root, 'link'));
  assert.equal(await makeDirectory(join(root, 'link')), undefined);
  await symlink(join(root, 'nowhere'), join(root, 'dangling'));
  await assert.rejects(makeDirectory(join(root, 'dangling', 'below')), { code: 'EEXIST' });
  await writeFile(join(root, 'file'), '');
  await assert.rejects(makeDirectory(join(root, 'file')), { code: 'EEXIST' });
  await assert.rejects(makeDirectory(join(root, 'file', 'below')), { code: 'ENOTDIR' });
});
