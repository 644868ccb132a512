/** Every command that writes a file, next to a real etcd on a small disk that no unit or manifest names. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, readdir, readFile, rm, stat, statfs, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { connect } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../support/etcd/etcd-process.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { canMount } from '../../support/hosts/can-mount.js';
import { freePorts } from '../../support/network/free-ports.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';
import { age, haveAge, makeKey } from '../../support/s3/age-program.js';

/** etcd allocates each WAL segment at once, and exits if it cannot. */
const segmentBytes = 64_000_000;

test('files that are written for one cluster do not harm the member of another', async (t) => {
  if (!haveEtcd(t, '3.6') || !haveAge(t) || !canMount(t)) {
    return;
  }
  const [home, mountPoint, key] = [temporaryDirectory(t), temporaryDirectory(t), makeKey(t)];
  const [url = '', peerUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const member = await spawnEtcd('unshare', [
    ...['-rm', 'sh', '-c', 'mount -t tmpfs -o size=320m small "$0" && exec "$@"', mountPoint],
    ...[findEtcd('3.6')?.etcd ?? '', `--data-dir=${mountPoint}/data`, `--wal-dir=${mountPoint}/log`],
    ...[`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peerUrl}`],
  ]);
  t.after(() => member.end('SIGKILL'));
  const disk = `/proc/${member.pid}/root${mountPoint}`;
  const source = await startEtcd({ version: '3.6' });
  t.after(source.stop);
  const { kv } = connect(t, { endpoints: source.endpoints });
  for (let index = 0; index < 8; index += 1) {
    await kv.put({ key: Buffer.from(`/a/${index}`), value: Buffer.alloc(1_000_000, 'x') });
  }
  const snapshot = join(home, 'good.db');
  await source.etcdctl('snapshot', 'save', snapshot);
  const endpoints = `--endpoints=${source.endpoints[0]}`;
  const run = (args: readonly string[], variables = {}) =>
    runProgram(args, { env: { HOME: home, ETCDSCOPE_ROOT: home, ...variables } });
  const assertRefused = async (args: readonly string[], reason: RegExp, variables = {}) => {
    const { code, stdout, stderr } = await run(args, variables);
    assert.match(stdout + stderr, reason, `${args.join(' ')}: ${stdout}${stderr}`);
    assert.notEqual(code, 0);
  };
  const exportTo = (path: string) => ['export', '/a/', path, '--overwrite', endpoints];
  const listWriters = (path: string) => [
    exportTo(path),
    ['snapshot', 'save', path, endpoints],
    ['snapshot', 'save', path, '--encrypt-to', key.recipient, endpoints],
    ['snapshot', 'save', path, '--rev', '8', endpoints],
    ['ctl', 'snapshot', 'save', path, endpoints],
    ['snapshot', 'restore', snapshot, '--data-dir', path],
    ['utl', 'snapshot', 'restore', snapshot, '--data-dir', join(home, 'data'), '--wal-dir', path],
  ];
  const listInodes = async () => {
    const names = (await readdir(disk, { recursive: true })).toSorted();
    return Promise.all(names.map(async (name) => [name, (await stat(join(disk, name))).ino]));
  };

  await t.test("a member's files are neither replaced nor added to", async () => {
    await symlink(`${disk}/data/member/snap`, join(home, 'directory'));
    await symlink(`${disk}/data/member/snap/db`, join(home, 'link'));
    await symlink(`${disk}/log/new`, join(home, 'dangling'));
    await writeFile(`${disk}/log/notes.txt`, '');
    const before = await listInodes();
    const added = `${disk}/data/member/new.md`;
    const paths = [
      `${disk}/data/member/snap/db`,
      `${disk}/log/0000000000000000-0000000000000000.wal`,
      `${disk}/log/0.tmp`,
      join(home, 'directory', 'db'),
      join(home, 'link'),
    ];
    for (const args of [
      ...paths.map(exportTo),
      ...listWriters(added),
      ['snapshot', 'save', '--dir', `${disk}/log`, endpoints],
      ['triage', '--report', added, endpoints],
      ['del', '/a/', '--prefix', '--snapshot', added, '--yes', endpoints],
      ['get', '/none', '--debug', join(home, 'dangling'), endpoints],
    ]) {
      await assertRefused(args, /files\s+of\s+an\s+etcd\s+member/u);
    }
    assert.deepEqual(await listInodes(), before);
    assert.equal((await run(['snapshot', 'save', `${disk}/data/backup.db`, endpoints])).code, 0);
  });

  await t.test('the space for the next WAL segment stays free', async () => {
    await writeFile(`${snapshot}.gz`, gzipSync(await readFile(snapshot)));
    await writeFile(`${snapshot}.age`, age(await readFile(snapshot), '-r', key.recipient));
    await mkdir(`${disk}/stopped/member/snap`, { recursive: true });
    await writeFile(`${disk}/stopped/member/snap/db`, (await readFile(snapshot)).subarray(0, -32));
    const { bavail, bsize } = await statfs(disk);
    execFileSync('fallocate', ['-l', `${bavail * bsize - segmentBytes - 4_000_000}`, `${disk}/ballast`]);
    const before = await listInodes();
    const reason = /must\s+stay\s+free/u;
    for (const args of [
      ...listWriters(`${disk}/new`),
      ['defrag', '--data-dir', `${disk}/stopped`, '--yes'],
    ]) {
      await assertRefused(args, reason);
    }
    for (const args of [
      ['snapshot', 'verify', `${snapshot}.gz`],
      ['snapshot', 'verify', `${snapshot}.age`, '--identity', key.path],
      ['snapshot', 'drill', snapshot],
      ['get', '/a/0', '--file', `${snapshot}.gz`],
      ['snapshot', 'save', join(home, 'copy.db'), '--file', snapshot],
    ]) {
      await assertRefused(args, reason, { TMPDIR: disk });
    }
    assert.deepEqual(await listInodes(), before);
    await run(['triage', '--report', `${disk}/small.md`, endpoints]);
    await stat(`${disk}/small.md`);
    await rm(`${disk}/ballast`);
    assert.equal((await run(exportTo(`${disk}/new`))).code, 0);
    await connect(t, { endpoints: [url] }).kv.put({ key: Buffer.from('still'), value: Buffer.from('works') });
  });
});
