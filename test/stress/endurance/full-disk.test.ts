import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, rmdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { KVService } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { askMember, findLeader, waitForSameData } from '../../support/etcd/ask-members.js';
import { clientOf } from '../../support/etcd/connect.js';
import { nodeCoreCommand, startNodeCluster } from '../../support/etcd/node-cluster.js';
import { fileOf } from '../../support/etcd/snapshots.js';
import { eventually } from '../../support/eventually.js';
import { canMount } from '../../support/hosts/can-mount.js';
import { freePorts } from '../../support/network/free-ports.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { bundle } from '../../support/program/bundle.js';

const run = promisify(execFile);

/**
 * Mounts a small file system. It has room for three segments of the log, and for twice the changes of one segment, which
 * the database reserves before it catches up.
 */
const onSmallDisk = 'mount -t tmpfs -o size=350m small "$0" && exec "$@"';

const value = Buffer.alloc(1_000_000, 'x');
const putsMax = 200;

interface Small {
  readonly child: ChildProcess;
  readonly client: EtcdClient;
  /** A file on the member's disk, by its path outside the member's mount namespace. */
  readonly ballast: string;
}

async function startOnSmallDisk(t: TestContext): Promise<Small> {
  const mountPoint = await mkdtemp(path.join(tmpdir(), 'etcdscope-full-'));
  const [client = 0, peer = 0] = await freePorts(2);
  const url = `http://127.0.0.1:${client}`;
  const flags = [
    `--data-dir=${path.join(mountPoint, 'data')}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=http://127.0.0.1:${peer}`,
  ];
  const inside = ['bash', '-c', onSmallDisk, mountPoint, process.execPath, bundle, 'node', ...flags];
  const child = spawn('unshare', ['-rm', ...inside], { stdio: ['ignore', 'ignore', 'pipe'] });
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
    stderr = (stderr + chunk).slice(-10_000);
  });
  t.after(async () => {
    child.kill('SIGKILL');
    await rmdir(mountPoint);
  });
  await eventually('the member serves', () => {
    assert.equal(child.exitCode, null, stderr);
    return stderr.includes('ready to serve client requests');
  });
  const etcd = clientOf(url);
  t.after(() => etcd.close());
  return { child, client: etcd, ballast: path.join(`/proc/${child.pid}/root`, mountPoint, 'ballast') };
}

/** Adds all free space to a file. */
async function takeRest(file: string): Promise<void> {
  await run('bash', ['-c', 'cat /dev/zero >> "$0" 2>/dev/null || true', file]);
}

/**
 * Puts until one fails. The free space is taken before each put, because the member gives back what it had written of a
 * reservation that failed.
 * @returns the number of acknowledged puts
 */
async function fill({ kv }: EtcdClient, ballast: string): Promise<number> {
  for (let count = 0; count < putsMax; count++) {
    await takeRest(ballast);
    const wasTaken = await kv.put({ key: Buffer.from(`fill-${count}`), value }, { timeoutMs: 3_000 }).then(
      () => true,
      () => false,
    );
    if (!wasTaken) {
      return count;
    }
  }
  return assert.fail('the disk never got full');
}

test('a member with a full disk keeps running, continues when there is space, loses nothing, and can be stopped', async (t) => {
  if (!canMount(t)) {
    return;
  }
  const { child, client, ballast } = await startOnSmallDisk(t);
  const acknowledged = await fill(client, ballast);
  assert.ok(acknowledged > 0);
  const { kvs } = await client.kv.range({ key: Buffer.from('fill-0'), serializable: true });
  assert.deepEqual(kvs[0]?.value, value, 'serializable reads are answered');
  assert.equal(child.exitCode, null, 'it lives');

  await rm(ballast);
  await eventually('writes are taken again', () =>
    client.kv.put({ key: Buffer.from('afterwards'), value: Buffer.from('1') }, { timeoutMs: 3_000 }).then(
      () => true,
      () => false,
    ),
  );
  const { count } = await client.kv.range({
    key: Buffer.from('fill-'),
    rangeEnd: Buffer.from('fill.'),
    countOnly: true,
  });
  assert.ok(count >= acknowledged, `${count} of ${acknowledged}`);

  await fill(client, ballast);
  child.kill('SIGTERM');
  const [, signal] = await once(child, 'exit');
  assert.equal(signal, null, 'it ends by itself while the disk is full again');
});

test('the others continue while the disk of the leader is full, and it catches up when there is space', async (t) => {
  if (!canMount(t)) {
    return;
  }
  const mountPoint = await mkdtemp(path.join(tmpdir(), 'etcdscope-full-'));
  const { members, stop } = await startNodeCluster(3, {
    command: ['unshare', '-rm', 'bash', '-c', onSmallDisk, mountPoint, ...nodeCoreCommand],
    flags: [`--data-dir=${path.join(mountPoint, 'data')}`],
  });
  t.after(() => stop().then(() => rmdir(mountPoint)));
  const leader = await findLeader(members);
  const other = members.find((member) => member !== leader);
  assert.ok(other !== undefined);
  const put = () => askMember(other, KVService.put, { key: Buffer.from('key'), value });
  const ballast = path.join(`/proc/${leader.pid}/root`, mountPoint, 'ballast');
  await takeRest(ballast);
  await eventually('the leader reports its full disk', async () => {
    await put();
    return leader.log().includes('is full: free space on it');
  });
  await eventually('the others take a write', put);
  await rm(ballast);
  await waitForSameData(members);
});

test('a compressed backup is not unpacked into more than half of the free space, and leaves nothing', async (t) => {
  if (!canMount(t)) {
    return;
  }
  const TMPDIR = temporaryDirectory(t);
  const backup = await fileOf(t, gzipSync(Buffer.alloc(6e6)));
  const script =
    'mount -t tmpfs -o size=10m small "$TMPDIR" && { "$@" 2>&1; echo "exit $?"; ls -A "$TMPDIR"; }';
  for (const command of [['snapshot', 'verify'], ['open']]) {
    const inside = ['bash', '-c', script, 'bash', process.execPath, bundle, ...command, backup];
    const { stdout } = await run('unshare', ['-rm', ...inside], { env: { ...process.env, TMPDIR } });
    assert.match(
      stdout,
      /more than half of the free space; set TMPDIR to a directory with more room\.\nexit 1\n$/u,
    );
  }
});
