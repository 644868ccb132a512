import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readdir, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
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

const cluster = '--initial-cluster=m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380';

/** A host of a cluster of two, whose old data is `ahead` revisions after the backup. */
async function createHost(t: TestContext, ahead?: number) {
  const root = await emptyFolder(t);
  const restore = (directory: string, ...flags: readonly string[]) =>
    runProgram(['snapshot', 'restore', backup, `--data-dir=${root}/${directory}`, '--name=m1', ...flags], {
      env: { ETCDSCOPE_ROOT: root, HOME: root },
    });
  if (ahead !== undefined) {
    assert.equal((await restore('old', `--bump-revision=${ahead}`, '--mark-compacted')).code, 0);
  }
  return {
    restore: (...flags: readonly string[]) => restore('new', cluster, ...flags),
    isRestored: () => existsSync(`${root}/new`),
  };
}

test('with several members, each host asks for the same bump, whatever data it has', async (t) => {
  for (const ahead of [undefined, 5, 700_000_000]) {
    const host = await createHost(t, ahead);
    const { code, stderr } = await host.restore('--yes');
    assert.deepEqual([code, host.isRestored()], [1, false]);
    const flags = /(--bump-revision \d+ --mark-compacted)$/mu.exec(stderr)?.[1] ?? assert.fail(stderr);
    const { stdout } = await host.restore(...flags.split(' '));
    assert.match(stdout, /^restored .* at revision 1,000,000,014 /u);
    assert.match(stdout, /for m2, too, .*--bump-revision 1000000000 --mark-compacted/u);
  }
});

test('a host that needs a larger bump restores nothing, and prints no command for itself alone', async (t) => {
  const host = await createHost(t, 1_000_000_001);
  for (const flags of [[], ['--bump-revision=1000000000', '--mark-compacted']]) {
    const { code, stderr } = await host.restore(...flags);
    assert.deepEqual([code, host.isRestored()], [1, false]);
    assert.match(stderr, /every member again with --bump-revision 2000000000 --mark-compacted/u);
    assert.doesNotMatch(stderr, /snapshot restore/u);
  }
  assert.equal((await host.restore('--bump-revision=2000000000', '--mark-compacted')).code, 0);
});
