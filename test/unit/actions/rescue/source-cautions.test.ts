import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { writeDatabase } from '../../../../node-core/formats/bbolt/writer.js';
import { realDisk } from '../../../../node-core/ports/real-disk.js';
import { listSourceCautions } from '../../../../source/actions/rescue/source-cautions.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { test } from '../../../support/untimed-test.js';
import { assertObjections } from '../plans/effects/assert-checks.js';

test('a restore warns if it may turn authentication off', async (t) => {
  const data = await emptyFolder(t);
  const check = (isAuthEnabled?: boolean) => listSourceCautions({ data, wal: undefined }, { isAuthEnabled });
  assertObjections(await check(false));
  await mkdir(`${data}/member/snap`, { recursive: true });
  const file = await realDisk.open(`${data}/member/snap/db`, 'create');
  await writeDatabase(file, [
    { name: 'auth', entries: [{ key: Buffer.from('authEnabled'), value: Buffer.of(1) }] },
  ]);
  await file.close();
  assertObjections(await check(false), ['caution', /auth enable/u]);
  assertObjections(await check(true));
  assertObjections(await check(), ['caution', /on now, and unknown in the restored data/u]);
  await writeFile(`${data}/member/snap/db`, Buffer.alloc(16_384));
  assertObjections(await check(false), ['caution', /unknown in the present database \(.+\), and off/u]);
  assertObjections(await check(true));
});

test('a rescue names a second WAL, but not a link to the same WAL', async (t) => {
  const data = await emptyFolder(t);
  for (const name of ['member/wal', 'own']) {
    await mkdir(`${data}/${name}`, { recursive: true });
    await writeFile(`${data}/${name}/0000000000000000-0000000000000000.wal`, '');
  }
  await symlink('member/wal', `${data}/link`);
  const check = (name: string) => listSourceCautions({ data, wal: `${data}/${name}` }, undefined);
  assertObjections(await check('own'), ['caution', /member\/wal has a second WAL/u]);
  assertObjections(await check('link'));
});
