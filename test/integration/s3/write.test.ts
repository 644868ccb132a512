/** `snapshot save` into a real S3 server, with rclone and age as the other programs. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rename, stat, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { basename, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { reclaimCommand } from '../../../source/commands/change/reclaim.js';
import { snapshotCommand } from '../../../source/commands/snapshot/snapshot.js';
import { openStore } from '../../../source/etcd/backup-store/open-store.js';
import { encryptChunks } from '../../../source/etcd/snapshots/age.js';
import { formatBackupName, parseBackupName } from '../../../source/etcd/snapshots/backup-name.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runCommandWith } from '../../support/program/run-command.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';
import { age, haveAge, makeKey } from '../../support/s3/age-program.js';
import { type Fault, startFaultyProxy } from '../../support/s3/faulty-proxy.js';
import { type RunningS3, s3Skip, startS3 } from '../../support/s3/start-s3.js';

const hourMs = 3_600_000;
const denied = { status: 403, code: 'AccessDenied' };

interface Saved {
  readonly code: number;
  readonly path: string;
  readonly bytes: number;
  readonly keys: number;
  readonly checked: boolean;
  readonly removed: readonly string[];
  readonly problems: readonly string[];
}

/** The name that a backup would have had some hours earlier. */
function backdate(path: string, hours: number, clusterId?: bigint): string {
  const facts = parseBackupName(basename(path));
  assert.ok(facts !== undefined, path);
  const savedAtMs = facts.savedAtMs - hours * hourMs;
  const name = formatBackupName({ ...facts, savedAtMs, clusterId: clusterId ?? facts.clusterId });
  return path.endsWith('.age') ? `${name}.age` : name;
}

/** etcd ends a snapshot with the SHA-256 of all bytes before. */
function assertSnapshot(bytes: Buffer): void {
  assert.deepEqual(createHash('sha256').update(bytes.subarray(0, -32)).digest(), bytes.subarray(-32));
}

/** A prefix of its own for one test, behind a proxy. */
async function openPlace(t: TestContext, s3: RunningS3, bucketName: string, etcd: RunningEtcd) {
  const directory = temporaryDirectory(t);
  const prefix = `${basename(directory)}/etcd 10:30`;
  const [url, remote] = [`s3://${bucketName}/${prefix}`, `s3:${bucketName}/${prefix}`];
  const faults: { decide(request: IncomingMessage): Fault | undefined | Promise<Fault | undefined> } = {
    decide: () => undefined,
  };
  const proxy = await startFaultyProxy(s3, (request) => faults.decide(request));
  t.after(proxy.stop);
  const env = { ...proxy.environment, HOME: directory, XDG_STATE_HOME: join(directory, 'state') };
  const { bucket } = await openStore(url, { environment: s3.environment, signal: t.signal });
  const run = (...args: string[]) => runCommandWith(env, snapshotCommand, etcd, 'save', ...args);
  const save = async (...args: string[]): Promise<Saved> => {
    const { code, stdout } = await run(...args, '-w', 'json');
    return { code, ...JSON.parse(stdout) };
  };
  return {
    ...{ directory, prefix, url, remote, faults, env, bucket, run, save, requests: proxy.requests },
    listNames: async () =>
      (await bucket.list(`${prefix}/`, { isRecursive: true })).objects.map(({ key }) =>
        key.slice(prefix.length + 1),
      ),
    async download(path: string): Promise<Buffer> {
      await s3.rclone('copyto', `${remote}/${basename(path)}`, join(directory, 'copy'));
      return readFile(join(directory, 'copy'));
    },
    put: (name: string, content: Uint8Array, keys?: number) =>
      bucket.write(`${prefix}/${name}`, {
        chunks: ReadableStream.from([content]),
        bytes: content.length,
        metadata: keys === undefined ? {} : { 'etcdscope-keys': `${keys}`, 'etcdscope-revision': '1' },
      }),
    /** Saves a backup, and takes it out of the bucket again. */
    async take(...args: string[]) {
      const { path } = await save('--dir', directory, ...args);
      const content = await readFile(path);
      await rename(path, join(directory, 'taken'));
      return { path, content };
    },
  };
}

test('snapshot save into S3, and with age', { skip: s3Skip }, async (t) => {
  if (!haveEtcd(t, '3.6') || !haveAge(t)) {
    return;
  }
  // A cluster whose peer URLs are all at 127.0.0.1 is not remembered. This one leads to the same socket.
  const advertisePeer = async (url: string) => url.replace('127.0.0.1', '0.0.0.0');
  const [s3, etcd] = await Promise.all([startS3(), startEtcd({ version: '3.6', advertisePeer })]);
  t.after(() => Promise.all([s3.stop(), etcd.stop()]));
  const bucketName = await s3.createBucket();
  const open = (t: TestContext) => openPlace(t, s3, bucketName, etcd);
  const secret = 'a value that only the private key shows';
  await etcd.etcdctl('put', 'a', secret);
  await etcd.etcdctl('put', 'b', '1');

  await t.test('a missing bucket, a wrong key and a private key end it before etcd is asked', async (t) => {
    const { env, url, listNames } = await open(t);
    const save = (variables: object, ...args: string[]) =>
      runCommandWith({ ...env, ...variables }, snapshotCommand, { endpoints: ['http://['] }, 'save', ...args);
    await assert.rejects(
      save({}, '--dir', 's3://missing/etcd'),
      /s3:\/\/missing\/etcd\/ cannot be listed: .* has no bucket missing/u,
    );
    await assert.rejects(save({}, 's3://missing/a.db'), /has no bucket missing/u);
    await assert.rejects(save({ AWS_SECRET_ACCESS_KEY: 'wrong' }, '--dir', url), /check the secret key/u);
    await assert.rejects(
      save({ AWS_ACCESS_KEY_ID: 'WRONG' }, `${url}/a.db`),
      /does not know the access key/u,
    );
    await assert.rejects(save({}, '--dir', url, '--encrypt-to', makeKey(t).path), /is a private key/u);
    await assert.rejects(save({}, '--dir', 's3:/missing'), /neither a directory nor an S3 URL/u);
    await assert.rejects(save({}, `${url}/`), /names no file/u);
    assert.deepEqual(await listNames(), []);
  });

  await t.test('other places that save a snapshot refuse a URL', async (t) => {
    const { env, url } = await open(t);
    const ctl = await runProgram(['ctl', 'snapshot', 'save', url, `--endpoints=${etcd.endpoints[0]}`], {
      env,
    });
    assert.notEqual(ctl.code, 0);
    assert.match(ctl.stderr, /save to S3 with etcdscope snapshot save '?s3:.+ --endpoints=/u);
    const said = await runCommandWith(env, reclaimCommand, etcd, '--snapshot', url, '--dry-run').then(
      ({ stdout, stderr }) => stdout + stderr,
      String,
    );
    assert.match(said, /saved on this host, not in S3/u);
  });

  await t.test('a named object replaces nothing unseen, and hides no directory', async (t) => {
    const { url, faults, put, run, save, download, listNames } = await open(t);
    await put('theirs.db', Buffer.from('theirs'));
    await assert.rejects(run(url), /is a directory.*--dir/u);
    await assert.rejects(run('--dir', `${url}//x`), /has \/\//u);
    faults.decide = ({ method }) => (method === 'PUT' ? undefined : denied);
    await assert.rejects(run(`${url}/theirs.db`), /may not see what is at/u);
    // AWS refuses to say that an object is missing unless the whole bucket may be listed.
    faults.decide = ({ method, url }) =>
      method === 'PUT' || url?.includes('list-type') ? undefined : denied;
    await assert.rejects(run(`${url}/theirs.db`), /may not see what is at/u);
    assert.equal((await save(`${url}/new.db`)).checked, false);
    assert.equal(String(await download('theirs.db')), 'theirs');
    assert.deepEqual(await listNames(), ['new.db', 'theirs.db']);
  });

  await t.test('a named object replaces only one of ours that shows no loss', async (t) => {
    const { url, save, put, download, bucket, prefix } = await open(t);
    for (const _run of [1, 2]) {
      assert.equal((await save(`${url}/latest.db`)).code, 0);
    }
    await put('theirs.db', Buffer.from('theirs'));
    await assert.rejects(save(`${url}/theirs.db`), /was not saved by etcdscope/u);
    const metadata = { 'etcdscope-keys': '1', 'etcdscope-revision': '9000' };
    await bucket.write(`${prefix}/ahead.db`, {
      chunks: ReadableStream.from([Buffer.of(1)]),
      bytes: 1,
      metadata,
    });
    await put('larger.db', Buffer.of(1), 500);
    for (const name of ['ahead.db', 'larger.db', 'larger.db']) {
      const { code, path } = await save(`${url}/${name}`);
      assert.deepEqual([code, path], [2, `${url}/${name}.new`]);
      assert.deepEqual(await download(name), Buffer.of(1));
      assertSnapshot(await download(`${name}.new`));
    }
    const past = await save(`${url}/past.db`, '--rev', '2');
    assert.deepEqual([past.code, past.keys], [0, 1]);
    assertSnapshot(await download('past.db'));
    await assert.rejects(save(`${url}/past.db`, '--rev', '2'), /replaces no file/u);
  });

  await t.test(
    'age opens each kind of encrypted snapshot with either key, and nothing else is left',
    async (t) => {
      const { url, save, download, directory } = await open(t);
      const [one, other, disk] = [makeKey(t), makeKey(t), temporaryDirectory(t)];
      await writeFile(join(directory, 'team.txt'), `# team\n${other.recipient}\n`);
      const flags = ['--encrypt-to', one.recipient, '--encrypt-to', join(directory, 'team.txt')];
      const backup = await save('--dir', disk, ...flags);
      assert.match(backup.path, /-rev3\.db\.age$/u);
      assert.deepEqual(
        [(await stat(backup.path)).mode & 0o777, (await stat(backup.path)).size],
        [0o600, backup.bytes],
      );
      const files = [
        await readFile(backup.path),
        await readFile((await save(join(disk, 'now.age'), ...flags)).path),
        await readFile((await save(join(disk, 'past.age'), '--rev', '2', ...flags)).path),
        await download((await save('--dir', url, ...flags)).path),
      ];
      for (const file of files) {
        assert.ok(!file.includes(secret));
        const plaintext = age(file, '-d', '-i', one.path);
        assertSnapshot(plaintext);
        assert.ok(plaintext.includes(secret));
        assert.deepEqual(age(file, '-d', '-i', other.path), plaintext);
      }
      assert.deepEqual((await readdir(disk)).toSorted(), [basename(backup.path), 'now.age', 'past.age']);

      // An encrypted file with a later revision keeps a second name, as any other does.
      const ahead = await buffer(
        encryptChunks(ReadableStream.from([Buffer.of(1)]), [one.recipient], { keys: 9, revision: 9_000 }),
      );
      await writeFile(join(disk, 'now.age'), ahead);
      await save(join(disk, 'now.age'));
      assert.deepEqual(await readFile(join(disk, 'now.age.rev9000')), ahead);
    },
  );

  await t.test(
    'retention among more than 1,000 objects removes only our own, and reads none with another id',
    async (t) => {
      const { url, save, put, take, listNames, requests } = await open(t);
      const { path, content } = await take();
      const foreign = Array.from({ length: 1_000 }, (_, index) => backdate(path, index + 1, 0n));
      const others = [...foreign, `below/${backdate(path, 90)}`, `${backdate(path, 91)}.gz`, 'theirs.db'];
      const [kept, expired] = [
        [1, 2, 30],
        [49, 60],
      ].map((all) => all.map((hours) => backdate(path, hours)));
      assert.ok(kept !== undefined && expired !== undefined);
      const names = [...others, ...kept, ...expired];
      await Promise.all(
        Array.from({ length: 8 }, async () => {
          for (let name = names.pop(); name !== undefined; name = names.pop()) {
            await put(name, others.includes(name) ? Buffer.of(1) : content, 2);
          }
        }),
      );
      const saved = await save('--dir', url, '--keep', '2d');
      assert.deepEqual([saved.code, saved.removed], [0, expired.map((name) => `${url}/${name}`)]);
      assert.deepEqual((await listNames()).toSorted(), [...others, ...kept, basename(saved.path)].toSorted());
      assert.ok(!requests.some((each) => each.includes('/etcdscope-0-')));
    },
  );

  await t.test(
    'without the right to delete there is one sentence; an unread backup removes nothing',
    async (t) => {
      const { url, save, run, put, take, faults, listNames } = await open(t);
      const { path, content } = await take();
      const older = [3, 2, 1].map((hours) => backdate(path, hours));
      await Promise.all(older.map((name) => put(name, content)));
      const isOlder = ({ url }: IncomingMessage) => older.some((name) => url?.includes(name));

      faults.decide = ({ method }) => (method === 'DELETE' ? denied : undefined);
      const { code, stderr } = await run('--dir', url, '--keep', '1');
      assert.equal(code, 2);
      assert.match(stderr, /^etcdscope: 3 expired backups stay: [^\n]*s3:DeleteObject[^\n]*\n$/u);

      faults.decide = ({ method }) => (method === 'GET' || method === 'HEAD' ? denied : undefined);
      const unread = await save('--dir', url, '--keep', '1');
      assert.deepEqual(
        [unread.code, unread.checked, unread.removed, unread.problems.length],
        [2, false, [], 1],
      );
      assert.ok((await listNames()).includes(basename(unread.path)));

      faults.decide = (request) => (request.method === 'GET' && isOlder(request) ? denied : undefined);
      const uncounted = await save('--dir', url, '--keep', '1');
      assert.deepEqual([uncounted.code, uncounted.checked, uncounted.removed], [2, true, []]);
      assert.deepEqual((await listNames()).slice(0, 3), older);
    },
  );

  await t.test(
    'an object that comes back changed is removed, unless another save has written it',
    async (t) => {
      const { url, save, put, take, faults, listNames, bucket, prefix } = await open(t);
      const { path, content } = await take();
      await put(backdate(path, 1), content);
      const replaceWith =
        (metadata: Readonly<Record<string, string>>) => async (request: IncomingMessage) => {
          if (request.method === 'HEAD') {
            const chunks = ReadableStream.from([
              content.map((byte, index) => (index === 9_000 ? byte ^ 1 : byte)),
            ]);
            await bucket.write(`${prefix}/${basename(request.url ?? '')}`, {
              chunks,
              bytes: content.length,
              metadata,
            });
          }
          return undefined;
        };
      faults.decide = replaceWith({});
      await assert.rejects(
        save('--dir', url, '--keep', '1'),
        /has other bytes than were sent, so it was removed/u,
      );
      assert.deepEqual(await listNames(), [backdate(path, 1)]);
      faults.decide = replaceWith({ 'etcdscope-upload': 'of another master' });
      const { code, path: twin } = await save('--dir', url, '--keep', '1');
      assert.deepEqual([code, await listNames()], [2, [backdate(path, 1), basename(twin)]]);
    },
  );

  await t.test('a loss of keys is seen by metadata, by a download, and by the header of age', async (t) => {
    const key = makeKey(t);
    const { take } = await open(t);
    await etcd.etcdctl('put', 'c', '1');
    const [plain, encrypted] = [await take(), await take('--encrypt-to', key.recipient)];
    const byHand = { path: encrypted.path, content: age(plain.content, '-r', key.recipient) };
    await etcd.etcdctl('del', 'b', 'd');
    const loss = /the new backup has 1 key, and \S.* has 3 keys/u;
    const cases = [
      [plain, 3, loss],
      [plain, undefined, loss],
      [encrypted, undefined, loss],
      [byHand, undefined, /nothing proves that it is of this cluster/u],
    ] as const;
    for (const [{ path, content }, keys, reason] of cases) {
      const { url, directory, put, save } = await open(t);
      await put(backdate(path, 1), content, keys);
      await writeFile(join(directory, backdate(path, 1)), content);
      for (const place of [url, directory]) {
        const { code, removed, problems } = await save(
          '--dir',
          place,
          '--keep',
          '1',
          '--encrypt-to',
          key.recipient,
        );
        assert.deepEqual([code, removed], [2, []]);
        assert.match(problems.join(), reason);
      }
    }
    const { url, directory, put, save } = await open(t);
    await etcd.etcdctl('put', 'b', '1');
    await put(backdate(encrypted.path, 1), encrypted.content);
    await writeFile(join(directory, backdate(encrypted.path, 1)), encrypted.content);
    for (const place of [url, directory]) {
      const { code, removed } = await save('--dir', place, '--keep', '1', '--encrypt-to', key.recipient);
      assert.deepEqual([code, removed], [0, [`${place}/${backdate(encrypted.path, 1)}`]]);
    }
  });

  // From here on, a snapshot has two parts.
  const client = connect(t, { endpoints: etcd.endpoints });
  for (let index = 0; index < 9; index += 1) {
    await client.kv.put({ key: Buffer.from(`large/${index}`), value: Buffer.alloc(1_000_000, index) });
  }
  const isPart = ({ url }: IncomingMessage) => url?.includes('partNumber=2') === true;

  await t.test('after a 503 and cuts, rclone reads the bytes that etcd sent', async (t) => {
    const { url, save, faults, download } = await open(t);
    const partFaults: Fault[] = [{ status: 503, code: 'SlowDown' }, { cutAfterBytes: 0 }];
    const readFaults: Fault[] = [{ cutAfterBytes: 3_000_000 }];
    faults.decide = (request) =>
      isPart(request)
        ? partFaults.pop()
        : request.method === 'GET' && request.url?.endsWith('.db')
          ? readFaults.pop()
          : undefined;
    const { code, checked, path, bytes } = await save('--dir', url);
    assert.deepEqual([code, checked, partFaults, readFaults], [0, true, [], []]);
    const content = await download(path);
    assert.equal(content.length, bytes);
    assertSnapshot(content);
  });

  await t.test(
    'SIGTERM leaves nothing, SIGKILL only parts, and no credential is written anywhere',
    async (t) => {
      const { url, prefix, env, directory, faults, bucket, listNames } = await open(t);
      const [key, temporary] = [makeKey(t), join(directory, 'tmp')];
      await mkdir(temporary);
      const start = (place: string, recipient = key.recipient, variables = {}) =>
        startProgram(
          [
            'snapshot',
            'save',
            '--dir',
            place,
            '--encrypt-to',
            recipient,
            '--endpoints',
            etcd.endpoints.join(),
          ],
          { env: { ...env, TMPDIR: temporary, ETCDSCOPE_DEBUG: join(directory, 'debug.log'), ...variables } },
        );
      const listUploads = async () =>
        (await bucket.listUnfinishedUploads(prefix)).map(({ key }) => key).toSorted();
      const results = [];
      for (const [signal, code, uploads] of [
        ['SIGTERM', 143, 0],
        ['SIGKILL', null, 1],
      ] as const) {
        const program = start(url);
        faults.decide = (request) => {
          if (!isPart(request)) {
            return undefined;
          }
          program.signal(signal);
          return 'hang';
        };
        results.push(await program.finished);
        assert.deepEqual(
          [results.at(-1)?.code, (await listUploads()).length, await listNames(), await readdir(temporary)],
          [code, uploads, [], []],
        );
      }

      // The next run aborts only our own uploads, and only those that began over a day ago.
      const [killed = ''] = await listUploads();
      const own = `${prefix}/${backdate(killed, 25)}`;
      const others = [
        `${prefix}/${backdate(killed, 25, 1n)}`,
        `${prefix}/below/${backdate(killed, 25)}`,
        `${prefix}/theirs`,
      ];
      const stuck = await startFaultyProxy(s3, ({ method }) => (method === 'POST' ? undefined : denied));
      t.after(stuck.stop);
      const failing = await openStore(url, { environment: stuck.environment, signal: t.signal });
      for (const name of [own, ...others]) {
        const chunks = ReadableStream.from([Buffer.alloc(8 << 20)]);
        await assert.rejects(failing.bucket.write(name, { chunks, bytes: 8 << 20 }));
      }
      faults.decide = () => undefined;
      results.push(await start(url).finished);
      assert.deepEqual([results.at(-1)?.code, await listUploads()], [0, [killed, ...others].toSorted()]);

      results.push(await start(url, key.identity).finished);
      assert.match(results.at(-1)?.stderr ?? '', /is a private key/u);
      results.push(
        await runProgram(
          ['snapshot', 'save', '--dir', url, '--encrypt-to', ...key.text.trim().split(/\s/u)],
          { env },
        ),
      );
      assert.equal(results.at(-1)?.code, 64);
      const files = (await readdir(directory, { recursive: true, withFileTypes: true })).filter((each) =>
        each.isFile(),
      );
      const texts = await Promise.all(
        files.map(({ parentPath, name }) => readFile(join(parentPath, name), 'utf8')),
      );
      const written = [...texts, ...results.flatMap(({ stdout, stderr }) => [stdout, stderr])].join('\n');
      assert.ok(
        texts.some((text) => text.includes(`${url}/`)),
        'the state has the URL',
      );
      assert.ok(
        texts.some((text) => text.includes('--encrypt-to')),
        'the debug log has the command',
      );
      for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) {
        assert.ok(!written.includes(s3.environment[name] ?? ''), name);
      }
      assert.ok(!written.includes(key.identity.slice(16)));
    },
  );
});
