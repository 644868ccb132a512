import assert from 'node:assert/strict';
import { readdir, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyFolder } from '../../../support/empty-folder.js';
import { runProgram } from '../../../support/program/run-program.js';
import { test } from '../../../support/untimed-test.js';

const backup = join(
  import.meta.dirname,
  '../../../fixtures/released/a45f4ba/backups/etcdscope-48276a8f75b6a87-20261231T125736Z-rev14.db',
);

test('a restore says that authentication and v2 keys are unknown if the old data cannot be read', async (t) => {
  const [root, parent] = [await emptyFolder(t), await emptyFolder(t)];
  const restore = async (name: string) => {
    const words = ['snapshot', 'restore', backup, `--data-dir=${parent}/${name}`];
    const { code, stderr } = await runProgram(words, { env: { ETCDSCOPE_ROOT: root, HOME: root } });
    assert.equal(code, 0, stderr);
    return stderr;
  };
  await restore('old');
  assert.doesNotMatch(await restore('next-to-sound-data'), /unknown/u);
  await truncate(`${parent}/old/member/snap/db`, 100);
  const withoutDatabase = await restore('without-database');
  assert.match(withoutDatabase, /warning: authentication is unknown in \S+\/old \(.+\)/u);
  assert.doesNotMatch(withoutDatabase, /v2/u);
  const wal = `${parent}/old/member/wal`;
  await truncate(join(wal, (await readdir(wal))[0] ?? ''), 10);
  assert.match(
    await restore('without-wal'),
    /warning: it is unknown whether \S+\/old has keys of the v2 API \(.+\)/u,
  );
});
