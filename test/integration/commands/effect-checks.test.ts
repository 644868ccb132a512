import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { measureWrites } from '../../../source/actions/plans/effects/write-volume.js';
import { parseArguments } from '../../../source/commands/parse.js';
import { findCommand } from '../../../source/commands/registry.js';
import { connectionFlags } from '../../../source/commands/shared/connection-flags.js';
import { prefixRange } from '../../../source/commands/shared/key-range.js';
import { runWithReplanning } from '../../../source/commands/shared/replan.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type EtcdOptions, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { freePorts } from '../../support/network/free-ports.js';
import { startProxy } from '../../support/network/tcp-proxy.js';
import { longTimeoutVariablesFor } from '../../support/timeouts.js';

interface Script {
  readonly input?: string;
  /** Runs whenever the command waits for its confirmation. If it resolves to false, the operator declines. */
  readonly atPrompt?: () => Promise<unknown>;
}

async function openStage(t: TestContext, options: EtcdOptions) {
  const etcd = await startEtcd(options);
  const client = connect(t, { endpoints: etcd.endpoints });
  t.after(() => etcd.stop());
  /** Returns the exit code and all output. `~` is the directory of the test. */
  const run = async (line: string, { input = '', atPrompt }: Script = {}): Promise<string> => {
    const [name = '', ...rest] = line.split(' ').map((word) => word.replace(/^~/u, etcd.directory));
    const command = await findCommand(name)?.load();
    assert.ok(command !== undefined, line);
    const [stdin, stdout] = [
      Object.assign(new PassThrough(), { isTTY: atPrompt !== undefined }),
      new PassThrough(),
    ];
    let said = '';
    stdin.write(input);
    stdout.setEncoding('utf8').on('data', async (text: string) => {
      said += text;
      const [, answer] = /Type (\S+) to confirm/u.exec(text) ?? [];
      if (answer !== undefined) {
        stdin.write((await atPrompt?.()) === false ? 'no\n' : `${answer}\n`);
      }
    });
    const endpoints = line.includes('--endpoints') ? [] : [`--endpoints=${etcd.endpoints.join()}`];
    const parsed = parseArguments([...rest, ...endpoints], [...command.flags, ...connectionFlags], command);
    const env = { ...longTimeoutVariablesFor(name), XDG_STATE_HOME: etcd.directory };
    const io = { stdin, stdout, stderr: stdout, env, signal: t.signal, now: Date.now };
    return runWithReplanning(command, { ...parsed, rest, io }).then(
      (code) => `exit ${code}: ${said}`,
      (error: unknown) =>
        error instanceof ExpectedError ? `refused: ${error.message}\n${said}` : Promise.reject(error),
    );
  };
  const succeed = async (line: string, script?: Script) => {
    const said = await run(line, script);
    assert.match(said, /^exit 0/u);
    return said;
  };
  const put = async (key: string, value: string, lease = 0n) =>
    (await client.kv.put({ key: bytes(key), value: bytes(value), lease })).header?.revision ?? 0;
  return {
    etcd,
    client,
    run,
    succeed,
    put,
    undo: (plan: string) => succeed(`${/^ {4}etcdscope (.*)$/mu.exec(plan)?.[1]} --yes`),
    compact: async () => client.kv.compact({ revision: await put('other', 'x') }),
    count: async (prefix: string) =>
      (await client.kv.range({ ...prefixRange(bytes(prefix)), countOnly: true })).count,
    read: async () =>
      (await client.kv.range(prefixRange(bytes('/')))).kvs.map(
        ({ key, value, lease }) => `${Buffer.from(key)}=${Buffer.from(value)} ${lease}`,
      ),
    writeKeys: (prefix: string, sizes: readonly number[]) => {
      const kvs = sizes.map((size, index) => ({
        key: btoa(`${prefix}${index}`),
        value: btoa('x'.repeat(size)),
      }));
      return writeFile(
        join(etcd.directory, 'keys.json'),
        JSON.stringify({ header: { revision: 1 }, count: kvs.length, kvs }),
      );
    },
  };
}

type Stage = Awaited<ReturnType<typeof openStage>>;

async function openTunnel(t: TestContext, stage: Stage) {
  const tunnel = await startProxy(stage.etcd.endpoints[0] ?? '');
  t.after(tunnel.stop);
  return {
    flag: `--endpoints=${tunnel.endpoint}`,
    async compactWhileCut(work?: () => Promise<void>) {
      await tunnel.cut();
      await work?.();
      await stage.client.kv.compact({ revision: await raiseRevision(stage) });
      await tunnel.restore();
    },
  };
}

/** Leaves no key behind that could tell two stores apart. */
async function raiseRevision({ client, put }: Stage): Promise<number> {
  await put('other', 'x');
  return (await client.kv.deleteRange({ key: bytes('other') })).header?.revision ?? 0;
}

/** Starts a new store with the same cluster id and a higher revision. */
async function becomeTwin(stage: Stage, firstKey = 'other'): Promise<void> {
  const revision = await raiseRevision(stage);
  await stage.etcd.terminate();
  await stage.etcd.removeData(0);
  await stage.etcd.restart();
  await eventuallySucceeds('the twin responds', stage.read);
  for (let reached = await stage.put(firstKey, 'production'); reached <= revision;) {
    reached = await raiseRevision(stage);
  }
}

function testOn(
  options: EtcdOptions,
  name: string,
  use: (stage: Stage, t: TestContext) => Promise<void>,
): void {
  test(`etcd ${options.version}: ${name}`, async (t) => {
    if (haveEtcd(t, options.version)) {
      await use(await openStage(t, options), t);
    }
  });
}

const repeat = (count: number, size: number): number[] =>
  Array.from({ length: Math.ceil(count) }, () => size);
const quotaBytes = 12e6;
const withQuota = [`--quota-backend-bytes=${quotaBytes}`];

/** etcd compares its quota with the size at the last commit, which a hash forces. */
async function commitAndMeasure({ client }: Stage): Promise<number> {
  await client.maintenance.hash();
  return (await client.maintenance.status()).dbSize;
}

/** Four committed writes replace the last leaf. */
async function assertWritable({ client, put }: Stage): Promise<void> {
  for (let write = 0; write <= 4; write += 1) {
    await client.maintenance.hash();
    await put('other', 'still works');
  }
}

testOn(
  { version: '3.6' },
  'the estimated space of writes is within a tenth of what they take',
  async (stage) => {
    const measure = async () => {
      // A hash commits the backend first.
      await stage.client.maintenance.hash();
      await stage.put('other', 'x');
      await stage.client.maintenance.hash();
      return (await stage.client.maintenance.status()).dbSizeInUse;
    };
    // The estimate reserves these bytes for a lease and for large revisions, which the keys of a new cluster lack.
    const reservedBytes = 16;
    for (const size of [100, 700, 1_300, 2_050, 4_100, 30_000]) {
      const sizes = repeat(Math.min(4_000, 4e6 / size), size + reservedBytes);
      const before = await measure();
      await stage.writeKeys(`/${size}/`, sizes);
      await stage.succeed('import ~/keys.json --yes');
      const ratio = measureWrites(sizes.length, size + 9).storedBytes / ((await measure()) - before);
      assert.ok(ratio > 0.9 && ratio < 1.1, `${size} B: ${ratio}`);
    }
  },
);

for (const version of chooseVersions(etcdVersions)) {
  for (const size of [2_050, 60_000, 400_000]) {
    // Copies of a leaf of large values exceed the reserve, and depend on when etcd commits and which pages it reuses.
    // Each import of such values thus gets one commit, and a file without free pages.
    const isLarge = size === 400_000;
    testOn(
      { version, flags: isLarge ? [...withQuota, '--backend-batch-interval=1h'] : withQuota },
      `imports of ${size} B values use the quota, and never fill it`,
      async (stage) => {
        let round = 0;
        for (let total = quotaBytes; total >= size; round += 1) {
          await stage.writeKeys(`/${round}/`, repeat(total / size, size));
          const said = await stage.run('import ~/keys.json --yes');
          assert.match(said, /^exit 0|^refused: .*of its quota/u);
          total *= said.startsWith('exit 0') ? 1 : 0.6;
          if (isLarge) {
            assert.ok((await commitAndMeasure(stage)) < quotaBytes, said);
            await stage.client.maintenance.defragment();
          }
        }
        await stage.put('other', 'still works');
        // The last value was refused for its own size and twelve copies.
        const unusedBytes = Math.max(0.2 * quotaBytes, 14 * size);
        assert.ok((await stage.client.maintenance.status()).dbSize > quotaBytes - unusedBytes);
      },
    );
  }

  for (const size of [700_000, 1_000_000, 1_400_000]) {
    testOn(
      { version, flags: withQuota },
      `single values of ${size} B never fill the quota`,
      async (stage) => {
        let said = 'exit 0';
        for (let round = 0; said.startsWith('exit 0'); round += 1) {
          await stage.writeKeys(`/${round}/`, [size]);
          said = await stage.run('import ~/keys.json --yes');
          assert.ok((await commitAndMeasure(stage)) < quotaBytes, said);
        }
        await assertWritable(stage);
        assert.match(said, /^refused: .*of its quota/u);
      },
    );
  }

  testOn({ version, flags: withQuota }, 'a large value fits after small values', async (stage) => {
    await stage.writeKeys('/a/', repeat(100, 10_000));
    await stage.succeed('import ~/keys.json --yes');
    await stage.writeKeys('/b/', [1e6]);
    await stage.succeed('import ~/keys.json --yes');
    await assertWritable(stage);
  });

  testOn(
    { version, flags: withQuota },
    'space that is taken during the prompt stops the change',
    async (stage) => {
      await stage.writeKeys('/b/', repeat(100, 60_000));
      const fill = async () => {
        await stage.writeKeys('/a/', repeat(100, 60_000));
        await stage.succeed('import ~/keys.json --yes');
        await stage.client.maintenance.hash();
      };
      assert.match(await stage.run('import ~/keys.json', { atPrompt: fill }), /^refused: .*of its quota/u);
      assert.equal(await stage.count('/b/'), 0);
    },
  );

  testOn({ version }, 'a copy that follows its source stops before the target is full', async (source, t) => {
    const target = await openStage(t, { version, flags: withQuota });
    await source.put('/a/first', 'x');
    const copy = source.run(`copy /a/ --to ${target.etcd.endpoints[0]} --yes`);
    await eventually('the first key on the target', async () => (await target.count('/a/first')) === 1);
    for (let index = 0; index < 300; index += 1) {
      await source.put(`/a/${index}`, 'x'.repeat(60_000));
    }
    assert.match(await copy, /^exit 3: .*of its quota: raise/su);
    await target.put('other', 'still works');
  });

  testOn(
    { version, flags: ['--max-txn-ops=16'] },
    'requests beyond the limits are refused by the plan',
    async (stage, t) => {
      await stage.writeKeys('/a/', [...repeat(200, 1), 3e6]);
      assert.match(
        await stage.run('import ~/keys.json --yes'),
        /^refused: .*\/a\/200 .*--max-request-bytes/u,
      );
      const large = 'x'.repeat(9e6);
      for (const input of [
        `\nput /k ${large}\n\n\n`,
        `\nput /k "${large}"\n\n\n`,
        `val("k") = "${large}"\n\nput /k v\n\n\n`,
      ]) {
        assert.match(await stage.run('txn --dry-run', { input }), /^refused: .*--max-request-bytes/u);
      }
      const puts = (count: number) =>
        `\n${repeat(count, 0)
          .map((_, index) => `put /${index} v\n`)
          .join('')}\n\n`;
      assert.match(await stage.run('txn --dry-run', { input: puts(17) }), /^refused: .*--max-txn-ops/u);
      const source = await openStage(t, { version, flags: ['--max-request-bytes=5000000'] });
      await source.writeKeys('/a/', [1, 3e6]);
      await source.succeed('import ~/keys.json --yes');
      assert.match(
        await source.run(`copy /a/ --to ${stage.etcd.endpoints[0]} --once --yes`),
        /^exit 3: .*\/a\/1 .*--max-request-bytes/su,
      );
      assert.equal(await stage.count('/'), 0);
      await stage.succeed('txn --yes', { input: puts(16) });
      await stage.put('/16', 'v');
      await stage.etcd.etcdctl('del', '/', '--prefix');
      await stage.succeed('undelete / --prefix --yes');
      assert.equal(await stage.count('/'), 17);
    },
  );

  testOn({ version }, 'no key is lost once its way back is gone', async (stage) => {
    await Promise.all([stage.put('/a/0', 'one'), stage.put('/b/0', 'two'), stage.writeKeys('/a/', [5])]);
    const before = await stage.read();
    for (const line of [
      'del /a/ --prefix',
      'del /a/0',
      'put /a/0 new',
      'mv /a/0 /b/0 --overwrite',
      'import ~/keys.json',
    ]) {
      assert.match(
        await stage.run(line, { atPrompt: stage.compact }),
        /^refused: .*compacted after the plan/u,
        line,
      );
    }
    await stage.succeed('snapshot save ~/one.db');
    await stage.succeed('snapshot save ~/two.db');
    const atPrompt = () => rm(join(stage.etcd.directory, 'one.db'));
    assert.match(
      await stage.run('del /a/ --prefix --snapshot ~/one.db', { atPrompt }),
      /^refused: .*can no longer be read/u,
    );
    const script = { input: '\ndel /a/ --prefix\n\n\n', atPrompt: () => stage.put('/a/0', 'one') };
    assert.match(await stage.run('txn', script), /^refused: another client/u);
    assert.match(
      await stage.run('del /a/ --prefix --snapshot ~/two.db --yes'),
      /^refused: .*lacks later writes/u,
    );
    assert.deepEqual(await stage.read(), before);
    await stage.succeed('txn', { ...script, atPrompt: () => stage.put('/b/0', 'two') });
  });

  testOn({ version }, 'a compaction stops a running deletion that has no snapshot', async (stage) => {
    await stage.writeKeys('/a/', repeat(30_000, 1));
    await stage.succeed('import ~/keys.json --yes');
    const deletion = stage.run('del /a/ --prefix --yes');
    const { promise, resolve } = Promise.withResolvers<void>();
    stage.client.watch({ ...prefixRange(bytes('/a/')) }, ({ kind }) => kind === 'events' && resolve());
    await promise;
    await stage.compact();
    assert.match(await deletion, /^refused: .* of 30,000 keys deleted; stopped, because .* compacted/u);
    assert.ok((await stage.count('/a/')) > 0);
    assert.equal((await stage.succeed('del /a/ --prefix --dry-run')).includes('unfinished run'), false);
  });

  testOn(
    { version },
    'a twin that takes the place of the cluster during the prompt is not changed',
    async (stage) => {
      await stage.put('/a/1', 'staging');
      const restart = async (isWiped: boolean) => {
        await stage.etcd.terminate();
        await (isWiped ? stage.etcd.removeData(0) : undefined);
        await stage.etcd.restart();
        await stage.etcd.etcdctl('put', '/a/2', 'production');
      };
      assert.match(
        await stage.run('del /a/ --prefix', { atPrompt: () => restart(true) }),
        /^refused: .*not the cluster of the plan/u,
      );
      // The test's own client may still wait for its next attempt to connect.
      assert.deepEqual(await eventuallySucceeds('the twin responds', stage.read), ['/a/2=production 0']);
      await stage.succeed('put /b 1', { atPrompt: () => restart(false) });
    },
  );

  testOn(
    { version },
    'after a compacted outage during the prompt, the operator gets a new plan for what responds now',
    async (stage, t) => {
      const tunnel = await openTunnel(t, stage);
      await stage.put('/a/1', 'staging');
      const inTurn = (...prompts: (() => Promise<unknown>)[]) => ({
        atPrompt: async () => prompts.shift()?.(),
      });
      const swap = () =>
        tunnel.compactWhileCut(async () => {
          await becomeTwin(stage);
          await stage.put('/a/1', 'production');
        });
      assert.match(
        await stage.run(
          `put /a/1 new ${tunnel.flag}`,
          inTurn(swap, async () => false),
        ),
        /^refused: not confirmed.*-staging.*warning: .*made before a reconnection.*-production/su,
      );
      assert.deepEqual(await stage.read(), ['/a/1=production 0']);
      const overwrite = () => tunnel.compactWhileCut(async () => void (await stage.put('/a/1', 'later')));
      assert.match(
        await stage.succeed(`put /b 1 ${tunnel.flag}`, inTurn(overwrite)),
        /warning: .*made before a reconnection/u,
      );
      assert.deepEqual(await stage.read(), ['/a/1=later 0', '/b=1 0']);
      assert.doesNotMatch(
        await stage.succeed(
          `put /c 1 ${tunnel.flag}`,
          inTurn(() => tunnel.compactWhileCut()),
        ),
        /reconnection/u,
      );
    },
  );

  testOn(
    { version },
    'a running change survives a compacted outage, and leaves a twin alone',
    async (stage, t) => {
      const tunnel = await openTunnel(t, stage);
      const interrupt = async (line: string, work?: () => Promise<void>) => {
        const [created, changed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
        const watch = stage.client.watch(prefixRange(bytes('/a/')), (message) => {
          created.resolve();
          if (
            message.kind === 'events' &&
            message.events.some(({ kv }) => `${Buffer.from(kv?.key ?? [])}` === '/a/1200')
          ) {
            changed.resolve();
          }
        });
        await created.promise;
        const running = stage.run(`${line} --yes ${tunnel.flag}`);
        await Promise.race([changed.promise, running]);
        watch.cancel();
        await tunnel.compactWhileCut(work);
        return running;
      };
      // Smaller values would be deleted in so few transactions that the run could end before the outage.
      await stage.writeKeys('/a/', repeat(4_000, 5_500));
      assert.match(await interrupt('import ~/keys.json'), /^exit 0/u);
      // The first batch deletes the newest write that the client has seen.
      await stage.put('/a/0', 'newest');
      assert.match(await interrupt('del /a/ --prefix --snapshot ~/one.db'), /^exit 0/u);
      assert.equal(await stage.count('/a/'), 0);

      assert.match(
        await interrupt('import ~/keys.json', () => becomeTwin(stage)),
        /^refused: .*unknown whether/u,
      );
      assert.deepEqual(await stage.read(), []);
      await stage.succeed('import ~/keys.json --yes');
      const said = await interrupt('del /a/ --prefix --snapshot ~/two.db', () => becomeTwin(stage, '/a/777'));
      assert.match(said, /^refused: .*unknown whether/u);
      assert.deepEqual(await stage.read(), ['/a/777=production 0']);
    },
  );

  testOn({ version }, 'the undo works after two operators have run the same change', async (stage) => {
    await stage.put('/a/1', 'x');
    const line = 'cp /a/ /b/ --prefix';
    let faster = '';
    const runFirst = async () => {
      faster = await stage.succeed(`${line} --yes`);
    };
    assert.doesNotMatch(await stage.succeed(line, { atPrompt: runFirst }), /etcdscope undo/u);
    await stage.undo(faster);
    assert.deepEqual(await stage.read(), ['/a/1=x 0']);
  });

  testOn(
    { version },
    'a copy lets no permanent key expire, and names the locks that it has copied',
    async (source, t) => {
      const target = await openStage(t, { version });
      const [held, other] = await Promise.all([
        source.client.lease.grant({ ttl: 900 }),
        target.client.lease.grant({ ttl: 900 }),
      ]);
      const lock = `/a/lock/${held.id.toString(16)}`;
      await Promise.all([
        source.put(lock, '', held.id),
        source.put('/a/flag', 'on'),
        target.put('/a/flag', 'on', other.id),
      ]);
      const line = `copy /a/ --to ${target.etcd.endpoints[0]} --once --yes`;
      assert.match(await source.run(line), /^exit 3: .*--replace/su);
      assert.match(
        await source.succeed(`${line} --replace --drop-leases`),
        new RegExp(`▲ 1 copied lock .*\n +${lock}\n`, 'u'),
      );
      assert.deepEqual(await target.read(), ['/a/flag=on 0', `${lock}= 0`]);
    },
  );

  testOn({ version }, 'an undo is refused on another cluster than that of its change', async (stage, t) => {
    const other = await openStage(t, { version });
    await Promise.all([stage.put('/a/1', 'x'), other.put('/a/1', 'y')]);
    await Promise.all([stage.succeed('del /a/ --prefix --yes'), other.etcd.etcdctl('del', '/a/1')]);
    const line = `undo 2 del /a/ --prefix --yes --endpoints ${other.etcd.endpoints[0]}`;
    assert.match(await stage.run(line), /^refused: .*--allow-other-cluster/u);
    await stage.succeed(`${line} --allow-other-cluster --allow-unproven`);
  });

  testOn({ version }, 'a lease is part of a key, in each change and in its undo', async (stage) => {
    const { id } = await stage.client.lease.grant({ ttl: 900 });
    await Promise.all([stage.put('/a/0', 'x', id), stage.put('/b', 'x'), stage.writeKeys('/a/', [1])]);
    const before = await stage.read();
    assert.match(await stage.run('mv /a/0 /b --yes'), /^refused: .*--overwrite/u);
    const lines = [
      'mv /a/0 /b --overwrite',
      'cp /a/0 /b --overwrite',
      'cp /b /a/0 --overwrite',
      'import ~/keys.json --overwrite',
    ];
    for (const line of [...lines, 'del /a/0', 'put /a/0 y --lease 0', 'put /b y --ttl 900', 'put /c y']) {
      const plan = await stage.succeed(`${line} --yes`);
      assert.notDeepEqual(await stage.read(), before, line);
      await stage.undo(plan);
      assert.deepEqual(await stage.read(), before, line);
    }
  });

  testOn({ version }, 'a released lock and an expired key come back only on request', async (stage) => {
    const [session, ended] = await Promise.all([
      stage.client.lease.grant({ ttl: 900 }),
      stage.client.lease.grant({ ttl: 900 }),
    ]);
    await Promise.all([
      stage.put(`/lock/${session.id.toString(16)}`, '', session.id),
      stage.put('/config', 'x'),
    ]);
    const revision = await stage.put('/expired', 'x', ended.id);
    await stage.succeed('export / ~/all.json');
    await stage.client.lease.revoke(ended.id);
    for (const line of ['undelete / --prefix', 'import ~/all.json']) {
      await stage.etcd.etcdctl('del', '/', '--prefix');
      assert.match(await stage.run(`${line} --yes`), /--drop-ended-leases/u);
      assert.deepEqual(await stage.read(), ['/config=x 0']);
    }
    assert.match(await stage.run(`put /expired --from-revision ${revision} --yes`), /^refused: .*--lease 0/u);
    await stage.succeed('undelete /expired --drop-leases --yes');
    assert.deepEqual(await stage.read(), ['/config=x 0', '/expired=x 0']);
  });

  testOn(
    { version },
    'a secret stays masked in an undo, and in the error of a transaction',
    async (stage) => {
      await Promise.all([stage.put('/app/secrets/db', 'HUSH'), stage.put('/app/db', 'old')]);
      for (const name of ['cp', 'mv']) {
        const plan = await stage.succeed(`${name} /app/secrets/db /app/db --overwrite --yes`);
        assert.doesNotMatch(plan + (await stage.undo(plan)), /HUSH/u);
      }
      for (const input of [
        '\nput /app/secrets/db HUSH --typo\n\n\n',
        'val("/app/secrets/db") = HUSH\n\n\n\n',
      ]) {
        assert.match(await stage.run('txn --yes', { input }), /^refused: (?!.*HUSH)/su);
      }
    },
  );
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  testOn(
    { version, members: 3 },
    'a transaction with a failing read changes no member',
    async ({ run, etcd, client }) => {
      const said = await run('txn --yes', { input: '\nput b new\nget a --rev=999\n\n\n' });
      assert.equal(/^refused: nothing was done: .*different data/u.test(said), version !== '3.7', said);
      for (const line of [
        'user add root:r',
        'user grant-role root root',
        'user add ann:a',
        'role add b',
        'role grant-permission b readwrite b',
        'user grant-role ann b',
        'auth enable',
      ]) {
        await etcd.etcdctl(...line.split(' '));
      }
      assert.match(await run('txn --yes --user ann:a', { input: '\nput b new\nget a\n\n\n' }), /^refused/u);
      await etcd.etcdctl('--user=root:r', 'auth', 'disable');
      for (const endpoint of etcd.endpoints) {
        assert.equal((await client.kv.range({ key: bytes('b') }, { endpoint })).count, 0);
      }
    },
  );

  testOn({ version }, 'a learner is still one after member update', async ({ run, client }) => {
    const { member } = await client.cluster.memberAdd({
      peerURLs: [`http://127.0.0.1:${await freePorts(1)}`],
      isLearner: true,
    });
    const said = await run(
      `member update ${member?.id.toString(16)} --peer-urls http://127.0.0.1:${await freePorts(1)} --yes`,
    );
    assert.match(said, version < '3.5' ? /^refused: .*add it again/u : /^exit 0/u);
    const { members } = await client.cluster.memberList({});
    assert.equal(members.filter(({ isLearner }) => isLearner).length, 1);
  });
}
