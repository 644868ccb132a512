/** Commands that are running while etcd is restored from an older snapshot. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

/** The snapshot has the revision 2, and etcd the revision 5. */
async function setUp(t: TestContext) {
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const home = temporaryDirectory(t);
  const env = { HOME: home, XDG_STATE_HOME: home, XDG_CONFIG_HOME: home };
  const snapshot = join(home, 'snapshot.db');
  await etcd.etcdctl('put', '/app/a', 'saved');
  await etcd.etcdctl('snapshot', 'save', snapshot);
  for (const key of ['/app/a', '/app/b', '/app/c']) {
    await etcd.etcdctl('put', key, 'lost');
  }
  const toArguments = (line: string) => [...line.split(' '), `--endpoints=${etcd.endpoints[0]}`];
  return {
    etcd,
    restore: () => etcd.restore(snapshot),
    run: (line: string) => runProgram(toArguments(line), { env }),
    start: (line: string) => {
      const running = startProgram(toArguments(line), { env });
      t.after(() => running.signal('SIGKILL'));
      return running;
    },
  };
}

const readKeys = async (etcd: RunningEtcd, prefix: string) =>
  (await etcd.etcdctl('get', prefix, '--prefix', '--keys-only')).match(/\S+/gu) ?? [];

test('streams warn on stderr and continue, and a waiting lock ends', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, start, restore } = await setUp(t);
  const lock = start('lock /app --ttl=600 --yes');
  await lock.see('waiting for /app/a', 'stderr');
  const watch = start('watch /app/ --rev=3 -w json');
  const fields = start('watch /app/a --rev=3 -w fields');
  const elect = start('elect /app --listen');
  const top = start('top --interval=1s -w json');
  await Promise.all([watch.see('lost'), fields.see('lost'), elect.see('lost'), top.see('"rows"')]);
  await restore();
  for (const each of [watch, fields, elect, top, lock]) {
    await each.see('went back from 6 to 2', 'stderr');
  }
  await elect.see('saved');
  await etcd.etcdctl('put', '/app/a', 'afterwards');
  await Promise.all([watch, fields, elect].map((each) => each.see('afterwards')));
  watch.signal('SIGINT');
  const { code, stdout, stderr } = await watch.finished;
  const lines = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.equal(code, 0);
  assert.match(stderr, /to resume: .*--rev=4/u);
  assert.deepEqual(
    lines.filter(({ type }) => type === 'reset'),
    [{ type: 'reset', continuity: 'broken', seenRevision: 6, revision: 2 }],
  );
  assert.equal(lines.findLast(({ type }) => type === 'put').replayed, undefined);
  assert.match((await lock.finished).stderr, /session expired/u);
});

test('a mirror ends when its source is restored, and a copy when its target is', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [restored, other] = await Promise.all([setUp(t), setUp(t)]);
  const mirror = restored.start(
    `make-mirror --prefix=/app/ --dest-prefix=/mirror/ --rev=3 --yes ${other.etcd.endpoints[0]}`,
  );
  await other.run('watch /mirror/ --rev=2 --max-events=3');
  const line = `copy /app/ --to-prefix=/copy/ --yes --to=${restored.etcd.endpoints[0]}`;
  const copy = other.start(line);
  await copy.see('following /app/');
  await restored.restore();
  const [mirrored, copied] = await Promise.all([mirror.finished, copy.finished]);
  assert.deepEqual([mirrored.code, copied.code], [3, 3]);
  assert.match(mirrored.stderr, /the source has lost data or was restored/u);
  assert.doesNotMatch(mirrored.stderr, /continues from there/u);
  assert.match(copied.stderr, /not the cluster of the plan \(the revision went back/u);
  assert.deepEqual(await readKeys(other.etcd, '/mirror/'), ['/mirror/a', '/mirror/b', '/mirror/c']);
  assert.deepEqual(await readKeys(restored.etcd, '/copy/'), []);
  assert.equal((await other.run(`${line} --once`)).code, 0);
});
