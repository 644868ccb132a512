import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { connect } from '../../support/etcd/connect.js';
import { findEtcd } from '../../support/etcd/etcd-binaries.js';
import { createLoginVariables, rootUser } from '../../support/etcd/logins.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { kubernetesBinary, startApiServer } from '../../support/kubernetes/api-server.js';
import { bundle } from '../../support/program/bundle.js';
import type { DataSet, Shape } from './data-sets.js';

export const clusterKinds = ['plain', 'tls', 'member-down'] as const;
export type ClusterKind = (typeof clusterKinds)[number];

/**
 * A filled cluster, and the directory in which its jobs run. That directory has a snapshot, `backup.db`. Scripts have the
 * variables `COUNT` (of items), `REVISION` (the last one), `LEADER` and, for a mirror, `TARGET`.
 */
export interface Stage {
  readonly directory: string;
  /** Both sides find the cluster in the variables of etcdctl, and keep their default timeouts. */
  readonly env: Readonly<Record<string, string>>;
  /** Returns the arguments of bash for a script of a job. */
  toArguments(script: string): readonly string[];
  /** Returns the script's output. @throws Error if it fails */
  run(script: string): Promise<string>;
  /** Brings the cluster back to the snapshot. */
  restore(): Promise<void>;
}

export type AtEnd = (release: () => Promise<void>) => void;

const prelude = join(import.meta.dirname, 'prelude.sh');

/** Tests make logins cheap, but a real login costs etcd's default number of rounds. */
const flags = ['--quota-backend-bytes=8589934592', '--bcrypt-cost=10'];

export async function openStage(
  data: DataSet,
  { count, shape, kind }: { readonly count: number; readonly shape: Shape; readonly kind: ClusterKind },
  atEnd: AtEnd,
): Promise<Stage> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-bench-'));
  atEnd(() => rm(directory, { recursive: true, force: true }));
  const isDown = kind === 'member-down' || data.needs === 'member-down';
  const { etcd, variables, options } = await startCluster(isDown ? 3 : 1, kind === 'tls', atEnd);
  const client = connect({ after: () => {} }, options);
  const { header } = await data
    .fill(client, count, shape)
    .then(() => client.kv.range({ key: Buffer.from('/') }))
    .finally(() => client.close());
  const env: Record<string, string> = {
    ...variables,
    PATH: `${await linkPrograms(directory)}:${process.env['PATH']}`,
    HOME: directory,
    LANG: 'C.UTF-8',
    COUNT: String(count),
    REVISION: String(header?.revision),
  };
  const toArguments = (script: string) => ['-c', `source "$0"; ${script}`, prelude];
  const run = async (script: string) =>
    (await promisify(execFile)('bash', toArguments(script), { env })).stdout;
  await chooseEndpoints(etcd, env);
  await run('ETCDCTL_ENDPOINTS=$LEADER etcdctl snapshot save backup.db');
  await startNeighbour(data, etcd, env, atEnd);
  const restore = async () => {
    await etcd.restore(join(directory, 'backup.db'));
    await chooseEndpoints(etcd, env);
  };
  return { directory, env, toArguments, run, restore };
}

async function startCluster(members: number, isSecure: boolean, atEnd: AtEnd) {
  const common = { version: '3.6', members, flags, syncs: true } as const;
  if (!isSecure) {
    const etcd = await startEtcd(common);
    atEnd(etcd.stop);
    return { etcd, variables: {}, options: { endpoints: etcd.endpoints } };
  }
  const authority = await createAuthority();
  atEnd(authority.remove);
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const etcd = await startEtcd({
    ...common,
    tls: { server, authorityFile: authority.certificateFile },
    auth: { rootPassword: rootUser.password },
  });
  atEnd(etcd.stop);
  const ca = Buffer.from(authority.certificate);
  const tls = { ca, certificate: undefined, key: undefined, serverName: undefined, skipVerify: false };
  return {
    etcd,
    variables: { ETCDCTL_CACERT: authority.certificateFile, ...createLoginVariables(rootUser) },
    options: { endpoints: etcd.endpoints, tls, user: rootUser },
  };
}

/** Freezes one follower, if there is any, and lists it first. It stays silent, like a host without power. */
async function chooseEndpoints(etcd: RunningEtcd, env: Record<string, string>): Promise<void> {
  const lines = (await etcd.etcdctl('endpoint', 'status')).split('\n');
  const leader = lines.find((line) => line.includes(', true, '))?.split(',')[0] ?? '';
  const followers = etcd.endpoints.filter((endpoint) => endpoint !== leader);
  const frozen = etcd.pids()[etcd.endpoints.indexOf(followers[0] ?? '')];
  if (frozen !== undefined) {
    process.kill(frozen, 'SIGSTOP');
  }
  Object.assign(env, { ETCDCTL_ENDPOINTS: [...followers, leader].join(), LEADER: leader });
}

async function startNeighbour(data: DataSet, etcd: RunningEtcd, env: Record<string, string>, atEnd: AtEnd) {
  if (data.needs === 'target') {
    const target = await startCluster(1, false, atEnd);
    env['TARGET'] = target.etcd.endpoints.join();
  }
  if (data.needs === 'api-server') {
    const server = await startApiServer(etcd.endpoints.join());
    atEnd(server.stop);
    env['KUBECONFIG'] = server.kubeconfig;
  }
}

/** Returns a directory in which the programs have their usual names. */
async function linkPrograms(directory: string): Promise<string> {
  const bin = join(directory, 'bin');
  await mkdir(bin);
  await symlink(bundle, join(bin, 'etcdscope'));
  await symlink(process.execPath, join(bin, 'node'));
  await symlink(kubernetesBinary('kubectl'), join(bin, 'kubectl'));
  return `${bin}:${dirname(findEtcd('3.6')?.etcdctl ?? '')}`;
}
