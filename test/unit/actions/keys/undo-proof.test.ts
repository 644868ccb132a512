import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRescuedClusterId } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { listLoggedRuns } from '../../../../source/actions/keys/earlier-runs.js';
import { findRestore, type RestoreFacts } from '../../../../source/actions/keys/find-restore.js';
import { joinRevisions } from '../../../../source/actions/plans/revision-ranges.js';
import { formatProof, parseProof } from '../../../../source/actions/plans/undo-proof.js';
import { hexId } from '../../../../source/base/text/quantities.js';
import { prefixRange } from '../../../../source/commands/shared/key-range.js';
import { bytes } from '../../../support/etcd/connect.js';
import { listUndos, testOnBundledServer, type UndoStage } from '../../../support/undo/stage.js';

const elsewhere = { home: 'elsewhere' };

const putMany = ({ put }: UndoStage, prefix: string, count: number) =>
  Promise.all(Array.from({ length: count }, (_, index) => put(`${prefix}${100 + index}`, 'x')));

const findWayOn = (said: string): string =>
  /run etcdscope (undo .* --allow-unproven)/u.exec(said)?.[1] ?? assert.fail(said);

testOnBundledServer('an undo needs a proof', {
  'a plan that does not run prints no undo, but says that there is one': async (stage) => {
    await putMany(stage, '/dry/', 101);
    for (const line of ['put /dry/100 y', 'del /dry/100', 'del /dry/ --prefix', 'mv /dry/ /wet/ --prefix']) {
      for (const said of [
        await stage.run(`${line} --dry-run --yes`),
        await stage.run(`${line} --dry-run -w json`),
        await stage.run(line, { declines: true }),
      ]) {
        assert.match(said, /Can be undone/u);
        assert.doesNotMatch(said, /etcdscope undo/u);
      }
    }
  },

  'a command without a proof or a logged run is refused, and names the way on': async (stage) => {
    const revision = await stage.put('/never/1', 'x');
    await stage.remove('/never/1');
    const said = await stage.run(`undo ${revision} del /never/ --prefix --yes`);
    assert.deepEqual(await stage.read('/never/'), {});
    await stage.run(findWayOn(said));
    assert.deepEqual(await stage.read('/never/'), { '/never/1': 'x' });
  },

  "on another host, other clients' deletions before and after the change stay": async (stage) => {
    await putMany(stage, '/far/', 3);
    const undo = await stage.change('del /far/ --prefix', { atPrompt: () => stage.remove('/far/100') });
    await stage.put('/far/101', 'new');
    await stage.remove('/far/101');
    await stage.run(undo, elsewhere);
    assert.deepEqual(await stage.read('/far/'), { '/far/102': 'x' });
  },

  // Without the audit log, the early command knows as little about the run as after a kill.
  "the early command finds the run's transactions, and no other client's": async (stage) => {
    for (const [prefix, line] of [
      ['/del/', 'del /del/ --prefix'],
      ['/mv/', 'mv /mv/ /moved/ --prefix'],
    ] as const) {
      await Promise.all([putMany(stage, `${prefix}a/`, 110), putMany(stage, `${prefix}b/`, 20)]);
      const before = await stage.read(`${prefix}a/`);
      const atPrompt = () => stage.client.kv.deleteRange(prefixRange(bytes(`${prefix}b/`)));
      const [early = '', final] = listUndos(await stage.run(line, { atPrompt }));
      assert.notEqual(final, undefined);
      const said = await stage.run(early, elsewhere);
      assert.deepEqual(await stage.read(prefix), before, said);
      assert.doesNotMatch(said, /--allow-unproven/u);
    }
    assert.deepEqual(await stage.read('/moved/'), {});
  },

  "the early command leaves another run's deletion of the same keys": async (stage) => {
    await putMany(stage, '/twice/', 120);
    const atPrompt = () => stage.run('del /twice/ --prefix --yes', { home: 'other' });
    const [early = '', final] = listUndos(await stage.run('del /twice/ --prefix', { atPrompt }));
    assert.equal(final, undefined);
    await stage.run(early, elsewhere);
    assert.deepEqual(await stage.read('/twice/'), {});
  },

  'the audit log proves the small transactions of a killed run': async (stage) => {
    const large = 'x'.repeat(300_000);
    await Promise.all(['1', '2', '3'].map((name) => stage.put(`/large/${name}`, large)));
    const [early = ''] = listUndos(await stage.run('cp /large/ /larger/ --prefix --yes'));
    const log = join(stage.directory, 'home/etcdscope/audit.log');
    await writeFile(log, (await readFile(log, 'utf8')).replace(/.*\n$/u, ''));
    const said = await stage.run(early);
    assert.deepEqual(Object.keys(await stage.read('/larger/')), ['/larger/3']);
    await stage.run(findWayOn(said));
    assert.deepEqual(await stage.read('/larger/'), {});
  },

  'an import changes no lease unasked': async ({ client, directory, run }) => {
    const { id } = await client.lease.grant({ ttl: 600 });
    await client.kv.put({ key: bytes('/leader'), value: bytes('a'), lease: id });
    const file = join(directory, 'keys.json');
    const kvs = [{ key: btoa('/leader'), value: btoa('b') }];
    await writeFile(file, JSON.stringify({ header: { revision: 1 }, count: 1, kvs }));
    const readLease = async () => (await client.kv.range({ key: bytes('/leader') })).kvs[0]?.lease;
    assert.match(await run(`import ${file} --yes`), /--overwrite/u);
    assert.equal(await readLease(), id);
    await run(`import ${file} --overwrite --yes`);
    assert.equal(await readLease(), 0n);
  },
});

test('a proof keeps its revisions, and stays short', () => {
  const proof = { raft: { term: 2, index: 40 }, writes: joinRevisions([12, 13, 14, 17]), isComplete: true };
  assert.equal(formatProof(proof), '2.40.12x3,3');
  assert.deepEqual(parseProof('2.40.12x3,3'), { ...proof, seal: undefined });
  const writes = joinRevisions(Array.from({ length: 5_000 }, (_, index) => 1_000 + 3 * index));
  const long = formatProof({ ...proof, writes, isComplete: false, seal: 'ab' });
  assert.ok(long.length < 220);
  const parsed = parseProof(long);
  assert.deepEqual(parsed?.writes, writes.slice(0, parsed?.writes.length));
  assert.deepEqual([parsed?.isComplete, parsed?.seal], [false, 'ab']);
});

test('a restore to before the change is found, but a restart, an election and a later backup are not', () => {
  const judge = (status: RestoreFacts['statuses'][number], more: Partial<RestoreFacts> = {}) =>
    findRestore({
      planned: 900,
      proof: { raft: { term: 5, index: 1_000 }, writes: [[901, 901]] },
      revision: status.revision,
      statuses: [status],
      otherClusterId: undefined,
      isCompacted: false,
      ...more,
    }) !== undefined;
  assert.equal(judge({ term: 5, raftIndex: 1_001, revision: 901 }), false);
  assert.equal(judge({ term: 7, raftIndex: 1_104, revision: 1_000 }), false);
  assert.equal(judge({ term: 2, raftIndex: 14, revision: 960 }), false);
  assert.equal(judge({ term: 2, raftIndex: 4, revision: 900 }), true);
  assert.equal(judge({ term: 2, raftIndex: 5, revision: 901 }), true);
  assert.equal(judge({ term: 9, raftIndex: 5_020, revision: 5_900 }), true);
  assert.equal(judge({ term: 2, raftIndex: 4, revision: 1_000_900 }, { isCompacted: true }), true);
  const rescued = (revision: number) => ({ otherClusterId: createRescuedClusterId(revision, 1) });
  assert.equal(judge({ term: 2, raftIndex: 4, revision: 950 }, rescued(900)), true);
  assert.equal(judge({ term: 2, raftIndex: 4, revision: 950 }, rescued(901)), false);
});

test('a logged run without revisions has made every revision of its span only before 0.5.0', () => {
  const line = { cluster: hexId(1n), action: 'change-keys', outcome: 'done', planned_revision: 5 };
  const listWrites = (fields: object) =>
    listLoggedRuns(JSON.stringify({ ...line, applied: 2_000_000, last_revision: 20_005, ...fields }), 1n)[0]
      ?.proof.writes;
  assert.deepEqual(listWrites({}), [[6, 20_005]]);
  assert.deepEqual(listWrites({ proof: '2.9.6.abcdef0123' }), [[6, 6]]);
  assert.deepEqual(listWrites({ undone_revision: 3 }), []);
});
