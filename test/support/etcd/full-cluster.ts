import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { TestContext } from 'node:test';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { EtcdError } from '../../../source/etcd/client/errors.js';
import { emptyFolder } from '../empty-folder.js';
import { type Finished, runProgram } from '../program/run-program.js';
import { createAuthority, loopbackHosts } from './certificates.js';
import { connect } from './connect.js';
import type { EtcdVersion } from './etcd-binaries.js';
import { type RunningEtcd, startEtcd } from './start-etcd.js';

/** A cluster over TLS that its history has filled up to the quota, so that it refuses writes. */
export interface FullCluster {
  readonly etcd: RunningEtcd;
  readonly client: EtcdClient;
  /** The flags with which etcdscope reaches it. */
  readonly connection: readonly string[];
  /** An empty directory for snapshots and the audit log. */
  readonly directory: string;
}

const quotaBytes = 16_000_000;
const value = Buffer.alloc(100_000, 'x');
const putsMax = 400;

export async function startFullCluster(
  t: TestContext,
  version: EtcdVersion,
  members = 3,
): Promise<FullCluster> {
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const user = await authority.issue({ commonName: 'etcdscope' });
  const tls = { server, authorityFile: authority.certificateFile, client: user, requireClient: true };
  const etcd = await startEtcd({ version, members, tls, flags: [`--quota-backend-bytes=${quotaBytes}`] });
  t.after(etcd.stop);
  const directory = await emptyFolder(t);
  const client = connect(t, {
    endpoints: etcd.endpoints,
    tls: {
      ca: Buffer.from(authority.certificate),
      certificate: Buffer.from(user.certificate),
      key: Buffer.from(user.key),
      serverName: undefined,
      skipVerify: false,
    },
  });
  await fill(client);
  const connection = [
    ...['--endpoints', etcd.endpoints.join(), '--cacert', authority.certificateFile],
    ...['--cert', user.certificateFile, '--key', user.keyFile],
  ];
  return { etcd, client, connection, directory };
}

/** Overwrites ten keys until etcd refuses: nearly everything is history. */
async function fill({ kv }: EtcdClient): Promise<void> {
  for (let count = 0; count < putsMax; count += 1) {
    try {
      await kv.put({ key: Buffer.from(`/app/${count % 10}`), value });
    } catch (error) {
      assert.ok(error instanceof EtcdError && error.kind === 'no-space', String(error));
      return;
    }
  }
  assert.fail('the quota was not reached');
}

/** The output of `reclaim -w json`. */
interface Result {
  readonly outcome: string;
  readonly message: string;
  readonly steps: readonly { readonly outcome: string; readonly message: string }[];
}

export const resultIn = ({ stdout }: Finished): Result => JSON.parse(stdout) as Result;
export const messagesIn = (finished: Finished): readonly string[] =>
  resultIn(finished).steps.map(({ message }) => message);

export const reclaimWords = ({ connection }: FullCluster, words: readonly string[]) => [
  ...['reclaim', ...words, '-w', 'json'],
  ...connection,
];

export const reclaim = (cluster: FullCluster, ...words: readonly string[]): Promise<Finished> =>
  runProgram(reclaimWords(cluster, words), { env: { XDG_STATE_HOME: cluster.directory } });

/** The actions in the audit log, which is written before the program continues. */
export async function readActions({ directory }: FullCluster): Promise<readonly string[]> {
  const log = await readFile(path.join(directory, 'etcdscope', 'audit.log'), 'utf8').catch(() => '');
  return [...log.matchAll(/"action":"([^"]+)"/gu)].map(([, action = '']) => action);
}

export async function assertWritable({ client, etcd }: FullCluster): Promise<void> {
  await client.kv.put({ key: Buffer.from('/app/new'), value: Buffer.from('1') });
  for (const key of Array.from({ length: 10 }, (_, index) => `/app/${index}`)) {
    const { kvs } = await client.kv.range({ key: Buffer.from(key) });
    assert.equal(kvs[0]?.value.length, 100_000, `${key} is lost`);
  }
  assert.equal(await etcd.etcdctl('alarm', 'list'), '');
  assert.equal(await etcd.etcdctl('get', 'etcdscope', '--prefix', '--keys-only'), '');
}
