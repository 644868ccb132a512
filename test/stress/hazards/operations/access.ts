import { eventually } from '../../../support/eventually.js';
import { encode } from '../../game-day/checks/gateway.js';
import type { Cell } from '../cell.js';
import { rootPassword, secret } from '../site/client.js';
import { selectFacts } from '../site/state.js';
import type { Operation } from './operation.js';

/** It is the same in decimal and hexadecimal. */
const lease = '7';
const leaseSeconds = 3_600;
/** More than one batch. */
const keylessLeases = Array.from({ length: 40 }, (_, index) => 1_000 + index);
const newPassword = `${secret}-new`;
const login = `--user root:${rootPassword}`;

async function grantLease({ site: { client } }: Cell): Promise<void> {
  await client.call('lease/grant', { ID: lease, TTL: leaseSeconds });
  await client.put({ '/app/session': 'open' }, lease);
}

async function addAccounts({ site: { client } }: Cell): Promise<void> {
  for (const name of ['root', 'app', 'audit']) {
    await client.call('auth/role/add', { name });
  }
  await client.call('auth/role/grant', { name: 'app', perm: { key: encode('/app') } });
  for (const [name, role] of [
    ['root', 'root'],
    ['ann', 'app'],
  ]) {
    await client.call('auth/user/add', { name, password: rootPassword });
    await client.call('auth/user/grant', { user: name, role });
  }
}

async function canLogIn({ site: { client } }: Cell, name: string): Promise<boolean> {
  await client.call('auth/enable');
  const isAccepted = await client.accepts(
    'auth/authenticate',
    { name, password: newPassword },
    /authentication failed/u,
  );
  await client.call('auth/disable');
  return isAccepted;
}

const readSecondsLeft = async ({ site }: Cell): Promise<number> =>
  Number((await site.client.call('lease/timetolive', { ID: lease })).TTL);

function createKeepAlive(): Operation {
  let preparedMs = 0;
  return {
    name: 'lease keep-alive',
    line: `lease keep-alive ${lease} --once`,
    async prepare(cell) {
      await grantLease(cell);
      await eventually('the lease has aged', async () => (await readSecondsLeft(cell)) < leaseSeconds - 2);
      preparedMs = performance.now();
    },
    // etcd rounds the seconds down.
    isDone: async (cell) =>
      (await readSecondsLeft(cell)) + 1 + (performance.now() - preparedMs) / 1_000 >= leaseSeconds,
  };
}

const accountOperations: readonly Operation[] = [
  {
    name: 'user add',
    line: `user add bob:${newPassword}`,
    expect: () => ({ 'user bob': '' }),
    isDone: (cell) => canLogIn(cell, 'bob'),
  },
  {
    name: 'user passwd',
    line: 'user passwd ann',
    dialog: [
      [/password.*: $/iu, newPassword],
      [/again.*: $/iu, newPassword],
    ],
    isDone: (cell) => canLogIn(cell, 'ann'),
  },
  { name: 'user delete', line: 'user delete ann', expect: () => ({ 'user ann': undefined }) },
  { name: 'user grant-role', line: 'user grant-role ann audit', expect: () => ({ 'user ann': 'app,audit' }) },
  { name: 'user revoke-role', line: 'user revoke-role ann app', expect: () => ({ 'user ann': '' }) },
  { name: 'role add', line: 'role add web', expect: () => ({ 'role web': '' }) },
  { name: 'role delete', line: 'role delete app', expect: () => ({ 'role app': undefined, 'user ann': '' }) },
  {
    name: 'role grant-permission',
    line: 'role grant-permission app readwrite /app',
    expect: () => ({ 'role app': 'READWRITE /app' }),
  },
  {
    name: 'role revoke-permission',
    line: 'role revoke-permission app /app',
    expect: () => ({ 'role app': '' }),
  },
  { name: 'auth enable', line: `auth enable ${login}`, expect: () => ({ authentication: 'on' }) },
  {
    name: 'auth disable',
    line: `auth disable ${login}`,
    async prepare(cell) {
      await addAccounts(cell);
      await cell.site.client.call('auth/enable');
    },
    expect: () => ({ authentication: 'off' }),
  },
];

export const accessOperations: readonly Operation[] = [
  {
    name: 'lease grant',
    line: `lease grant ${leaseSeconds}`,
    mayChange: /^lease /u,
    isDone: ({ before }, after) => selectFacts(after, 'lease ').length > selectFacts(before, 'lease ').length,
  },
  createKeepAlive(),
  {
    name: 'lease revoke',
    line: `lease revoke ${lease}`,
    traits: ['keys'],
    key: '/app/session',
    prepare: grantLease,
    expect: () => ({ [`lease ${lease}`]: undefined, 'key /app/session': undefined }),
  },
  {
    name: 'lease revoke --without-keys',
    line: 'lease revoke --without-keys --include-renewed',
    async prepare(cell) {
      await grantLease(cell);
      for (const id of keylessLeases) {
        await cell.site.client.call('lease/grant', { ID: id, TTL: leaseSeconds });
      }
    },
    expect: () => Object.fromEntries(keylessLeases.map((id) => [`lease ${id}`, undefined])),
  },
  ...accountOperations.map((operation) => ({ prepare: addAccounts, ...operation })),
];
