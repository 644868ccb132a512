import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hashSync } from 'bcryptjs';
import { User } from '../../../../proto/generated/authpb.js';
import { AccountReader, type AuthState } from '../../../../source/actions/access/accounts.js';
import { draftAuthChange } from '../../../../source/actions/access/auth-plans.js';
import type { UserChange } from '../../../../source/actions/access/change.js';
import type { AccountContext, Drafted } from '../../../../source/actions/access/draft.js';
import { draftRoleChange } from '../../../../source/actions/access/role-plans.js';
import { draftUserChange } from '../../../../source/actions/access/user-plans.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import type { UserCredentials } from '../../../../source/etcd/connect/options.js';
import { bytesOf } from '../../../support/node-core/databases.js';
import { assertRefusals } from '../plans/assert-refusals.js';

interface Cluster extends Partial<AuthState> {
  /** The roles of each user. */
  readonly users?: Readonly<Record<string, readonly string[]>>;
  /** The record of the user root in the member's database, or none. */
  readonly stored?: readonly Partial<User>[];
  readonly ignoresCertificates?: boolean;
}

const usualUsers = { root: ['root'], ann: ['root', 'reader'], bob: ['reader'] };
const storedRoot = { password: Buffer.from(hashSync('secret', 4)) };

function contextOf({
  users = usualUsers,
  stored = [storedRoot],
  isEnabled = false,
  login,
  ignoresCertificates = false,
}: Cluster): AccountContext {
  const missing = new EtcdError('unimplemented', 'There is no such user.', 'etcdserver: user name not found');
  const auth = {
    userList: async () => ({ users: Object.keys(users) }),
    userGet: async (name: string) => (name in users ? { roles: users[name] } : Promise.reject(missing)),
    roleList: async () => ({ roles: [] }),
    roleGet: async () => ({ perm: [] }),
  };
  async function* snapshot() {
    const entries = stored.map((user) => ({
      key: Buffer.from('root'),
      value: User.encode(User.create(user)),
    }));
    yield { blob: await bytesOf([{ name: 'authUsers', entries }]), remainingBytes: 0 };
  }
  const kv = { range: () => Promise.reject(new EtcdError('timeout', 'No keys are served.', '')) };
  const client = { auth, kv, maintenance: { snapshot } } as unknown as EtcdClient;
  const accounts = new AccountReader(client.auth, undefined);
  return {
    client,
    accounts,
    isEnabled,
    login,
    signal: undefined,
    registryRoots: [],
    readCertificateLogins: async () => ({ apiServerName: undefined, ignoresCertificates }),
    nowMs: () => 0,
  };
}

function checksOf(drafted: Drafted) {
  assert.ok(drafted.kind === 'draft', drafted.kind);
  return drafted.checks ?? [];
}

const changeUser = async (change: UserChange, cluster: Cluster) =>
  checksOf(await draftUserChange(change, contextOf(cluster)));

const enable = async (proof: UserCredentials | undefined, cluster: Cluster = {}) =>
  checksOf(await draftAuthChange({ kind: 'enable-auth', proof }, contextOf(cluster)));

const listDemotions = (user: string): readonly UserChange[] => [
  { kind: 'delete-user', user },
  { kind: 'revoke-role', user, role: 'root' },
];

const rootLogin = { name: 'root', password: 'secret' };

test('the user root stays, with its role, while authentication is on', async () => {
  for (const change of listDemotions('root')) {
    assertRefusals(await changeUser(change, { isEnabled: true }), /needs the user root/u);
    assertRefusals(await changeUser(change, { isEnabled: false }));
  }
});

test('the role root stays while authentication is on', async () => {
  const check = async (role: string, isEnabled: boolean) =>
    checksOf(await draftRoleChange({ kind: 'delete-role', role }, contextOf({ isEnabled })));
  assertRefusals(await check('root', true), /needs the role root/u);
  assertRefusals(await check('root', false));
  assertRefusals(await check('reader', true));
});

test('operators cannot take the role root from their own login', async () => {
  const asAnn = { isEnabled: true, login: { name: 'ann', by: 'password' } } as const;
  for (const change of listDemotions('ann')) {
    assertRefusals(await changeUser(change, asAnn), /lock yourself out/u);
    assertRefusals(await changeUser(change, { ...asAnn, login: { name: 'root', by: 'password' } }));
    assertRefusals(await changeUser(change, { ...asAnn, isEnabled: false }));
  }
  assertRefusals(await changeUser({ kind: 'revoke-role', user: 'ann', role: 'reader' }, asAnn));
});

test('authentication is not turned on without the user root', async () => {
  assertRefusals(await enable(rootLogin, { users: { ann: ['root'] } }), /no user root/u);
  assertRefusals(await enable(rootLogin, { users: { root: [] } }));
});

test('authentication is turned on only by a login that can turn it off again', async () => {
  const withCertificate = (name: string) => enable(undefined, { login: { name, by: 'certificate' } });
  assertRefusals(await enable(undefined), /no login/u);
  assertRefusals(await enable({ name: 'bob', password: 'secret' }), /bob is no user with the role root/u);
  assertRefusals(await withCertificate('bob'), /bob is no user with the role root/u);
  assertRefusals(await withCertificate('eve'), /eve is no user with the role root/u);
  assertRefusals(await withCertificate('ann'));
  assertRefusals(
    await enable(undefined, { login: { name: 'ann', by: 'certificate' }, ignoresCertificates: true }),
    /without --client-cert-auth/u,
  );
});

test('authentication is turned on only with a password that matches the stored hash', async () => {
  assertRefusals(await enable(rootLogin));
  assertRefusals(await enable({ ...rootLogin, password: 'Secret' }), /not the password of root/u);
  assertRefusals(
    await enable(rootLogin, { stored: [{ options: { noPassword: true } }] }),
    /root has no password/u,
  );
  assertRefusals(await enable(rootLogin, { stored: [] }), /not stored root yet/u);
});
