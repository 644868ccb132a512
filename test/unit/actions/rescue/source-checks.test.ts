import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { writeDatabase } from '../../../../node-core/formats/bbolt/writer.js';
import { createWal } from '../../../../node-core/formats/wal/open.js';
import type { Salvage } from '../../../../node-core/offline/open/salvage.js';
import { realDisk } from '../../../../node-core/ports/real-disk.js';
import { Metadata, Request } from '../../../../proto/generated/etcdserverpb.js';
import { Entry, HardState } from '../../../../proto/generated/raftpb.js';
import { checkSourceLosses, type Replacement } from '../../../../source/actions/rescue/source-checks.js';
import type { DataFacts } from '../../../../source/actions/rescue/source-data.js';
import type { HostEtcd } from '../../../../source/etcd/distributions/installation.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { test } from '../../../support/untimed-test.js';
import { assertObjections } from '../plans/effects/assert-checks.js';
import { localMemberOf } from './example-situations.js';

const facts: DataFacts = { revision: 9, keys: 1, bytes: 1, writtenMs: 0, members: [], salvage: undefined };

const check = (data: string, change: Partial<Replacement> = {}) =>
  checkSourceLosses(
    {
      member: localMemberOf({ directories: { data, wal: undefined } }),
      own: { kind: 'in-use' },
      source: facts,
      goesBack: true,
      ...change,
    },
    new AbortController().signal,
  );

async function createEmptyWal(data: string): Promise<void> {
  await mkdir(`${data}/member`, { recursive: true });
  await (
    await createWal(realDisk, `${data}/member/wal`, Metadata.encode({ nodeID: 1n, clusterID: 1n }))
  ).close();
}

test('a restore turns authentication off only with a flag', async (t) => {
  const data = await emptyFolder(t);
  await createEmptyWal(data);
  assertObjections(await check(data), ['caution', /authentication is unknown.*a WAL, but no database/u]);
  // The WAL may have a change that the database lacks.
  const own = { kind: 'read', facts: { ...facts, isAuthEnabled: true } } as const;
  assertObjections(await check(data, { own }), ['failed', /--drop-auth/u]);
  await mkdir(`${data}/member/snap`, { recursive: true });
  const file = await realDisk.open(`${data}/member/snap/db`, 'create');
  await writeDatabase(file, [
    { name: 'auth', entries: [{ key: Buffer.from('authEnabled'), value: Buffer.of(1) }] },
  ]);
  await file.close();
  assertObjections(await check(data), ['failed', /--drop-auth/u]);
  assertObjections(await check(data, { dropsAuth: true }), ['caution', /auth enable/u]);
  assertObjections(await check(data, { source: own.facts }));
  assertObjections(await check(data, { own: { kind: 'read', facts } }));
  await writeFile(`${data}/member/snap/db`, Buffer.alloc(16_384));
  assertObjections(await check(data), ['caution', /authentication is unknown in \S+ \(.+\), and off/u]);
});

test('a salvage that has lost root turns authentication off only with a flag', async (t) => {
  const data = await emptyFolder(t);
  const checkSalvage = (salvage: Partial<Salvage>) => {
    const source = { ...facts, salvage: { isComplete: false, ...salvage } as Salvage };
    return check(data, { own: { kind: 'read', facts: source }, source, goesBack: false });
  };
  assertObjections(await checkSalvage({ hasLostAuth: true }), ['failed', /salvage.*--drop-auth/u]);
  assertObjections(await checkSalvage({}));
});

test('a rescue drops v2 keys only with a flag, and etcd’s own entries are no keys', async (t) => {
  const checkAfter = async (requests: readonly Partial<Request>[], dropsV2Keys = false) => {
    const data = await emptyFolder(t);
    await mkdir(`${data}/member`);
    const wal = await createWal(
      realDisk,
      `${data}/member/wal`,
      Metadata.encode({ nodeID: 1n, clusterID: 1n }),
    );
    const entries = requests.map((request, at) =>
      Entry.create({ term: 1, index: at + 1, data: Request.encode(Request.create({ id: 7n, ...request })) }),
    );
    await wal.save(HardState.create({ term: 1, commit: entries.length }), entries, true);
    await wal.close();
    return check(data, { goesBack: false, dropsV2Keys });
  };
  const put = { method: 'PUT', path: '/1/service/_config' };
  const refusal = [
    'failed',
    /\/service\/_config.*cp -a (\S+) \1\.before-force.*--force-new-cluster.*--drop-v2-keys/u,
  ] as const;
  assertObjections(await checkAfter([put]), refusal);
  assertObjections(await checkAfter([put], true), ['caution', /only in the old data/u]);
  assertObjections(await checkAfter([put, { ...put, method: 'DELETE', prevValue: 'other' }]), refusal);
  assertObjections(await checkAfter([put, { method: 'DELETE', path: '/1/service' }]), refusal);
  assertObjections(await checkAfter([put, { method: 'DELETE', path: '/1/service', recursive: true }]));
  const own = ['/0/version', '/0/members/1/attributes'].map((path) => ({ method: 'PUT', path }));
  assertObjections(await checkAfter([...own, { ...put, method: 'QGET' }]));
});

test('a WAL that cannot be read holds up a rescue only if etcd serves the v2 API', async (t) => {
  const data = await emptyFolder(t);
  const etcd = { settings: new Map([['enable-v2', 'true']]) } as unknown as HostEtcd;
  const member = localMemberOf({ directories: { data, wal: undefined }, etcd });
  const unknown = /unknown whether \S+ has keys of the v2 API \(the WAL in \S+ is empty\)/u;
  assertObjections(await check(data, { member }), ['failed', unknown]);
  assertObjections(await check(data), ['caution', unknown]);
  assertObjections(await check(data, { goesBack: false }));
});

test('data that was moved aside and cannot be read is unknown, with the reason', async (t) => {
  const data = `${await emptyFolder(t)}/etcd`;
  const checkMoved = () => check(data, { own: { kind: 'none' } });
  await mkdir(`${data}.empty`);
  await writeFile(`${data}.tar`, 'an archive');
  assertObjections(await checkMoved());
  await createEmptyWal(`${data}.old`);
  await mkdir(`${data}.old/member/snap`);
  await writeFile(`${data}.old/member/snap/db`, Buffer.alloc(16_384));
  const auth = ['caution', /authentication is unknown in \S+etcd\.old \(.+\), and off/u] as const;
  assertObjections(await checkMoved(), auth);
  await writeFile(`${data}.old/member/wal/0000000000000000-0000000000000000.wal`, Buffer.alloc(512, 7));
  assertObjections(await checkMoved(), auth, ['caution', /unknown whether \S+etcd\.old has keys.*\(.+\)/u]);
});

test('a second WAL is a doubt, but not a link to the same WAL', async (t) => {
  const data = await emptyFolder(t);
  for (const name of ['member/wal', 'own']) {
    await mkdir(`${data}/${name}`, { recursive: true });
    await writeFile(`${data}/${name}/0000000000000000-0000000000000000.wal`, '');
  }
  await symlink('member/wal', `${data}/link`);
  const checkWal = (name: string) =>
    check(data, {
      member: localMemberOf({ directories: { data, wal: `${data}/${name}` } }),
      goesBack: false,
    });
  assertObjections(await checkWal('own'), ['doubt second-wal', /member\/wal has a second WAL/u]);
  assertObjections(await checkWal('link'));
});
