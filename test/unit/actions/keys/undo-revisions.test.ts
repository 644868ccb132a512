/** Runs on the bundled server. `test/integration/commands/undo-revisions.test.ts` has the cases that need etcd itself. */

import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DeleteRangeRequest, PutRequest, RequestOp } from '../../../../proto/generated/etcdserverpb.js';
import { hexId } from '../../../../source/base/text/quantities.js';
import { bytes } from '../../../support/etcd/connect.js';
import { scaleRounds } from '../../../support/rounds.js';
import { testSeed } from '../../../support/seeded-random.js';
import { playHistory } from '../../../support/undo/play-history.js';
import { findUndo, testOnBundledServer } from '../../../support/undo/stage.js';

const elsewhere = { home: 'elsewhere' };

/** The fixtures are from six changes of the release 0.4.0, of which it has undone the last two. This is what etcd saw. */
const releasedHistory: readonly Readonly<Record<string, string | undefined>>[] = [
  { '/limit': '100' },
  { '/jobs/1': 'a' },
  { '/jobs/2': 'b' },
  { '/limit': '200' },
  { '/copy/1': 'a', '/copy/2': 'b' },
  { '/limit': 'a', '/copy/1': undefined },
  { '/jobs/1': undefined, '/jobs/2': undefined },
  { '/jobs/1': 'new' },
  { '/limit': undefined },
  { '/limit': 'a' },
  { '/jobs/1': undefined },
];

testOnBundledServer('undo judges by revisions', {
  // This case needs the first revisions of the cluster.
  'the lines of 0.4.0 work with its audit log, also after its own undos': async ({
    client,
    directory,
    run,
    read,
  }) => {
    for (const writes of releasedHistory) {
      const success = Object.entries(writes).map(([key, value]) =>
        RequestOp.create(
          value === undefined
            ? { requestDeleteRange: DeleteRangeRequest.create({ key: bytes(key) }) }
            : { requestPut: PutRequest.create({ key: bytes(key), value: bytes(value) }) },
        ),
      );
      await client.kv.txn({ success });
    }
    const readFixture = (name: string) => readFile(`test/fixtures/printed-undos/0.4.0-${name}`, 'utf8');
    const cluster = hexId((await client.maintenance.status()).header?.clusterId ?? 0n);
    await mkdir(join(directory, 'home/etcdscope'), { recursive: true });
    const log = (await readFixture('audit.log')).replaceAll('cdf818194e3a8c32', cluster);
    await writeFile(join(directory, 'home/etcdscope/audit.log'), log);
    for (const line of (await readFixture('lines.txt')).split('\n').slice(0, 4).toReversed()) {
      assert.doesNotMatch(await run(line.replace('etcdscope ', '')), /▲|left as it is/u);
    }
    assert.deepEqual(await read('/'), { '/limit': '100', '/jobs/1': 'a', '/jobs/2': 'b' });
  },

  "a deletion by another client at the change's prompt is not undone": async ({
    put,
    change,
    run,
    remove,
    read,
  }) => {
    await Promise.all([put('/both/1', 'x'), put('/both/2', 'x')]);
    await run(await change('del /both/ --prefix', { atPrompt: () => remove('/both/1') }));
    assert.deepEqual(await read('/both/'), { '/both/2': 'x' });
  },

  'the undo of a copy keeps a key whose later move was not taken back': async (stage) => {
    const { put, change, run, remove, read } = stage;
    await Promise.all([put('/moved/a/1', 'x'), put('/moved/a/2', 'x')]);
    const copy = await change('cp /moved/a/ /moved/b/ --prefix --yes');
    const move = await change('mv /moved/a/ /moved/b/ --prefix --overwrite --yes');
    await put('/moved/a/1', 'other');
    await remove('/moved/a/1');
    await run(move);
    assert.match(await run(copy), /left as it is.*\/moved\/b\/1/u);
    assert.deepEqual(await read('/moved/'), { '/moved/a/2': 'x', '/moved/b/1': 'x' });
  },

  'an undo continues after put --from-revision, and after an own key has expired': async (stage) => {
    const { client, put, change, run, read } = stage;
    await put('/chain', 'old');
    const undos = [await change('del /chain --yes')];
    const { id } = await client.lease.grant({ ttl: 600 });
    await run(`put /chain leased --lease ${id.toString(16)} --yes`);
    await client.lease.revoke(id);
    undos.unshift(await change('put /chain first --yes'));
    await run(`put /chain --from-revision ${(await put('/chain', 'bad')) - 1} --yes`);
    for (const undo of undos) {
      await run(undo);
    }
    assert.deepEqual(await read('/chain'), { '/chain': 'old' });
  },

  'puts are undone without their audit log, newest first': async ({ put, change, run, read }) => {
    await put('/far', '0');
    const [first, second] = [await change('put /far 1 --yes'), await change('put /far 2 --yes')];
    await run(first, elsewhere);
    assert.deepEqual(await read('/far'), { '/far': '2' });
    await run(second, elsewhere);
    assert.match(await run(first, { home: 'third' }), /another client has changed it/u);
    await run(first, elsewhere);
    assert.deepEqual(await read('/far'), { '/far': '0' });
  },

  'a put prints one undo command, and none unless it has written': async ({ put, run }) => {
    assert.equal(findUndo(await run('put /once mine', { declines: true })), undefined);
    assert.equal(
      findUndo(await run('put /once mine', { atPrompt: () => put('/once', 'theirs') })),
      undefined,
    );
    assert.equal((await run('put /once asked')).match(/etcdscope undo/gu)?.length, 1);
    assert.deepEqual((await run('put /once yes --yes')).match(/Undo|etcdscope undo/gu), [
      'Undo',
      'etcdscope undo',
    ]);
  },

  'the undo of a put leaves a key that another client has created again': async (stage) => {
    const undo = await stage.change('put /again mine --yes');
    await stage.remove('/again');
    await stage.put('/again', 'theirs');
    await stage.run(undo, elsewhere);
    assert.deepEqual(await stage.read('/again'), { '/again': 'theirs' });
  },

  'without the audit log, a write of the same value stays': async (stage) => {
    const undo = await stage.change('put /keep on --yes');
    await stage.put('/keep', 'on');
    await stage.run(undo, elsewhere);
    assert.deepEqual(await stage.read('/keep'), { '/keep': 'on' });
  },

  'without the audit log, other changes are undone too, and only on their cluster': async (stage) => {
    await stage.put('/any/1', 'x');
    for (const line of ['del /any/1', 'del /any/ --prefix', 'cp /any/1 /any/2', 'mv /any/1 /any/2']) {
      const undo = await stage.change(`${line} --yes`);
      const changed = await stage.read('/any/');
      assert.match(
        await stage.run(undo.replace(/(?<=--if-cluster=)\w+/u, '1'), elsewhere),
        /--allow-other-cluster/u,
      );
      assert.deepEqual(await stage.read('/any/'), changed);
      assert.doesNotMatch(await stage.run(undo, elsewhere), /▲/u);
      assert.deepEqual(await stage.read('/any/'), { '/any/1': 'x' }, line);
    }
  },

  'generated histories end as in the model': async (stage) => {
    for (let round = 0; round < scaleRounds(10); round += 1) {
      await playHistory(stage, testSeed() + round, 6);
    }
  },
});
