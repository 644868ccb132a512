import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Permission, Permission_Type } from '../../../../proto/generated/authpb.js';
import { AccountReader } from '../../../../source/actions/access/accounts.js';
import { protectApiServer } from '../../../../source/actions/access/api-server-login.js';
import type { CertificateLogins } from '../../../../source/actions/access/certificate-logins.js';
import type { AccountChange } from '../../../../source/actions/access/change.js';
import type { Draft } from '../../../../source/actions/access/draft.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { renderScript } from '../../../../source/messages/script.js';
import { assertChecks } from '../plans/effects/assert-checks.js';

interface Cluster extends Partial<CertificateLogins> {
  /** The roles of each user. */
  readonly users?: Readonly<Record<string, readonly string[]>>;
  readonly hasRegistry?: boolean;
  readonly isEnabled?: boolean;
  readonly bypasses?: boolean;
}

const api = 'kube-apiserver-etcd-client';

const permit = (from: string, to: string, permType = Permission_Type.READWRITE): Permission => ({
  permType,
  key: Buffer.from(from),
  rangeEnd: Buffer.from(to),
});

const [everything, registry, app] = [
  permit('\0', '\0'),
  permit('/registry/', '/registry0'),
  permit('/app/', '/app0'),
];
const roles = new Map([
  ['all', [everything]],
  ['kube', [registry, app]],
]);

async function protect(change: AccountChange, cluster: Cluster) {
  const { users = {}, hasRegistry = true, isEnabled = true, bypasses = false } = cluster;
  const { apiServerName, ignoresCertificates = false } = cluster;
  const missing = () =>
    Promise.reject(new EtcdError('unimplemented', 'Missing.', 'etcdserver: role name not found'));
  const auth = {
    userList: async () => ({ users: Object.keys(users) }),
    userGet: async (name: string) => (name in users ? { roles: users[name] } : missing()),
    roleGet: async (name: string) => (roles.has(name) ? { perm: roles.get(name) } : missing()),
  };
  const range = async ({ key }: Permission) => ({
    kvs: hasRegistry && Buffer.from(key).toString() === 'compact_rev_key' ? [{ key }] : [],
  });
  const client = { auth, kv: { range } } as unknown as EtcdClient;
  const draft: Draft = {
    kind: 'draft',
    title: '',
    happens: [],
    undo: '',
    words: ['auth', 'enable'],
    steps: [],
  };
  const { checks = [], next = [] } = await protectApiServer(draft, change, {
    client,
    accounts: new AccountReader(client.auth, undefined),
    isEnabled,
    bypasses,
    login: undefined,
    signal: undefined,
    registryRoots: ['/registry/'],
    nowMs: () => 0,
    readCertificateLogins: async () => ({ apiServerName, ignoresCertificates }),
  });
  return { checks, next: renderScript(next, noCommandFlags) };
}

const enable = (cluster: Cluster) =>
  protect({ kind: 'enable-auth', proof: undefined }, { isEnabled: false, ...cluster });

test('authentication stays off while the API server has no user, and the plan prints its commands', async () => {
  const { checks, next } = await enable({});
  assertChecks(checks, ['failed', /locked out.*run etcdscope auth enable --bypass-kubernetes$/u]);
  assert.deepEqual(next, [
    `etcdscope user add ${api} --no-password`,
    `etcdscope user grant-role ${api} root`,
  ]);
  assert.deepEqual((await enable({ users: { [api]: ['kube'] } })).next, [
    `etcdscope user grant-role ${api} root`,
  ]);
  for (const role of ['root', 'all']) {
    assertChecks((await enable({ users: { [api]: [role] } })).checks, ['caution', /has a user/u]);
  }
  assertChecks((await enable({ hasRegistry: false })).checks);
});

test('the flag turns the refusal into a warning, without advice', async () => {
  const { checks, next } = await enable({ bypasses: true });
  assertChecks(checks, ['caution', /locked out/u]);
  assert.deepEqual(next, []);
});

test("the user must have the name in this host's certificate, and etcd must accept certificates", async () => {
  const users = { [api]: ['root'] };
  const { next } = await enable({ users, apiServerName: 'kubernetes' });
  assert.equal(next[0], 'etcdscope user add kubernetes --no-password');
  assertChecks((await enable({ users, ignoresCertificates: true })).checks, [
    'failed',
    /--client-cert-auth/u,
  ]);
});

const readOnly = { ...registry, permType: Permission_Type.READ };

test("no change takes the API server's keys from its user", async () => {
  const changes: readonly AccountChange[] = [
    { kind: 'delete-user', user: 'kubernetes' },
    { kind: 'revoke-role', user: 'kubernetes', role: 'kube' },
    { kind: 'delete-role', role: 'kube' },
    { kind: 'revoke-permission', role: 'kube', range: registry },
    { kind: 'grant-permission', role: 'kube', permission: readOnly },
  ];
  const cluster = { users: { kubernetes: ['kube'] }, apiServerName: 'kubernetes' };
  for (const change of changes) {
    const check = async (other: Cluster) => (await protect(change, { ...cluster, ...other })).checks;
    assertChecks(await check({}), ['failed', /kubernetes looks like Kubernetes' API server/u]);
    assertChecks(await check({ bypasses: true }), ['caution', /stops without/u]);
    assertChecks(await check({ hasRegistry: false }), ['caution', /stops without/u]);
    assertChecks(await check({ isEnabled: false }));
    assertChecks(await check({ apiServerName: undefined }));
  }
});

test('a change is allowed if the API server keeps its keys', async () => {
  const check = async (change: AccountChange, ...own: readonly string[]) =>
    (await protect(change, { users: { [api]: own } })).checks;
  assertChecks(await check({ kind: 'revoke-permission', role: 'kube', range: app }, 'kube'));
  assertChecks(await check({ kind: 'delete-role', role: 'kube' }, 'kube', 'root'));
  assertChecks(await check({ kind: 'revoke-role', user: api, role: 'root' }, 'root', 'all'));
  assertChecks(await check({ kind: 'revoke-role', user: api, role: 'root' }, 'root', 'kube'), [
    'failed',
    /stops/u,
  ]);
});
