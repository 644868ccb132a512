import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { createAuthority, loopbackHosts } from '../etcd/certificates.js';
import type { EtcdVersion } from '../etcd/etcd-binaries.js';
import { type EtcdTls, type RunningEtcd, startEtcd } from '../etcd/start-etcd.js';
import { typeCommand } from '../program/type-command.js';
import { readEndpointStatus } from './endpoint-status.js';
import { joinMember } from './join-member.js';
import { problemsIn, type TriageResult, triage } from './run-triage.js';

/** A healthy cluster, and what is done to it before triage looks at it. */
export interface HealthyCluster {
  readonly name: string;
  readonly version: EtcdVersion;
  readonly members: number;
  readonly isSecure?: boolean;
  readonly hasUsers?: boolean;
  readonly history?: 'restarted' | 'defragmented' | 'compacted' | 'learner';
}

export const healthyClusters: readonly HealthyCluster[] = [
  { name: 'one member, 3.4', version: '3.4', members: 1 },
  { name: 'one member, 3.6, TLS', version: '3.6', members: 1, isSecure: true },
  { name: 'one member, 3.7, compacted', version: '3.7', members: 1, history: 'compacted' },
  { name: 'three members, 3.4, TLS', version: '3.4', members: 3, isSecure: true },
  { name: 'three members, 3.4, users', version: '3.4', members: 3, hasUsers: true },
  { name: 'three members, 3.6, users', version: '3.6', members: 3, hasUsers: true },
  { name: 'three members, 3.6, defragmented', version: '3.6', members: 3, history: 'defragmented' },
  { name: 'three members, 3.6, and a learner', version: '3.6', members: 3, history: 'learner' },
  { name: 'three members, 3.7, just restarted', version: '3.7', members: 3, history: 'restarted' },
  { name: 'five members, 3.6', version: '3.6', members: 5 },
  { name: 'five members, 3.7', version: '3.7', members: 5 },
];

const rootPassword = 'for-tests';

/** Starts the cluster, runs the built program's triage on it, and compares the result with etcdctl. */
export async function checkHealthy(t: TestContext, cluster: HealthyCluster): Promise<void> {
  const { version, members, hasUsers = false, isSecure = false } = cluster;
  const tls = isSecure ? await makeTls(t) : undefined;
  const etcd = await startEtcd({
    version,
    members,
    ...(tls === undefined ? {} : { tls }),
    ...(hasUsers ? { auth: { rootPassword } } : {}),
  });
  t.after(etcd.stop);
  for (const key of ['a', 'b', 'c']) {
    await etcd.etcdctl('put', key, key);
  }
  await prepare(t, etcd, cluster);
  const flags = [
    ...(tls === undefined ? [] : ['--cacert', tls.authorityFile]),
    ...(hasUsers ? ['--user', `root:${rootPassword}`] : []),
  ];
  const result = await triage(etcd.endpoints, flags);
  assert.deepEqual(problemsIn(result), []);
  assert.equal(result.code, 0);
  await compareWithEtcdctl(etcd, cluster, result);
}

async function makeTls(t: TestContext): Promise<EtcdTls> {
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  return { server, authorityFile: authority.certificateFile };
}

async function prepare(t: TestContext, etcd: RunningEtcd, { history }: HealthyCluster): Promise<void> {
  switch (history) {
    case undefined:
      return;
    case 'restarted':
      await etcd.terminate();
      return etcd.restart();
    case 'defragmented':
      await typeCommand(`etcdscope defrag --yes --endpoints=${etcd.endpoints.join()}`, etcd.version);
      return;
    case 'compacted':
      await etcd.etcdctl('compact', '3');
      return;
    case 'learner':
      await joinMember(t, etcd, 'm9', '--learner');
  }
}

async function compareWithEtcdctl(
  etcd: RunningEtcd,
  { members, history }: HealthyCluster,
  { findings }: TriageResult,
): Promise<void> {
  const told = findings.map(({ title }) => title);
  const says = (text: string): void =>
    assert.ok(told.includes(text), `${text} is not among ${told.join('; ')}`);
  const { leaderIndex, version } = await readEndpointStatus(etcd);
  assert.match(told.join('\n'), new RegExp(`^leader m${leaderIndex + 1}, term \\d+$`, 'mu'));
  assert.ok(told.some((title) => title.includes(version)));
  const survives = Math.ceil(members / 2) - 1;
  const failures = `${survives} ${survives === 1 ? 'failure' : 'failures'}`;
  says(members === 1 ? 'quorum 1/1' : `quorum ${members}/${members}, survives ${failures}`);
  says('no alarms');
  const learner = findings.find(({ rule }) => rule === 'learner');
  assert.equal(learner?.commands.length, history === 'learner' ? 1 : 0);
}
