import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { AccountReader, accountsMax } from '../../actions/access/accounts.js';
import { refuseMissing } from '../../actions/access/draft.js';
import { describePermissions, describeRights, grantsOfUser } from '../../actions/access/rights.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { renderForCaller } from '../../messages/caller.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { ifClusterFlag } from '../shared/if-cluster-flag.js';
import { parseCountFlag } from '../shared/numbers.js';
import { linesText } from '../shared/output/write.js';
import { readNewPassword } from './new-password.js';
import { userJson } from './rights-json.js';
import {
  createActionCommand,
  createBypassFlag,
  createLimitFlag,
  describeAuthOff,
  describeLimit,
  parseName,
  runChange,
  showResult,
} from './run-action.js';

export const userCommand = createActionCommand(
  {
    name: 'user',
    summary: 'manage users, their passwords and their roles',
    flags: [
      {
        name: 'detail',
        type: 'boolean',
        actions: ['get'],
        description: 'also list the permissions of each role',
      },
      createLimitFlag('users', accountsMax),
      {
        name: 'interactive',
        type: 'boolean',
        actions: ['add', 'passwd'],
        description:
          'accepted for compatibility with etcdctl; a terminal always prompts for the password, and otherwise it is read from stdin',
      },
      {
        name: 'new-user-password',
        type: 'string',
        placeholder: 'PASSWORD',
        actions: ['add'],
        description: 'password of the new user; visible in the process list, so prefer the prompt or stdin',
      },
      {
        name: 'no-password',
        type: 'boolean',
        actions: ['add'],
        description:
          "create a user who can log in only with a client certificate whose common name is the user's name",
      },
      createBypassFlag('delete', 'revoke-role'),
      { ...ifClusterFlag, actions: ['delete', 'grant-role', 'revoke-role'] },
      {
        name: 'if-rights',
        type: 'string',
        placeholder: 'RIGHTS',
        choices: ['none'],
        actions: ['delete'],
        description: 'with none, refuse if the user has a role',
      },
    ],
    examples: {
      'etcdscope user list': 'list the users with their roles',
      'etcdscope user add ann': 'ask for a password, and add the user',
      'etcdscope user grant-role ann root': 'let ann do everything',
      'etcdscope user get ann': 'show which keys ann may read and write',
      'etcdscope user revoke-role ann root --dry-run': 'show what ann could still do',
      'etcdscope user passwd ann': 'ask for a new password, and set it',
      'etcdscope user delete ann': 'delete the user after a confirmation',
    },
  },
  {
    list: { operands: '', summary: 'list the users with their roles', isListing: true, run: list },
    get: { operands: 'USER', summary: 'show what a user may do', isListing: true, run: show },
    add: { operands: 'USER', summary: 'add a user; USER:PASSWORD also sets the password', run: add },
    passwd: { operands: 'USER', summary: 'change the password of a user', run: changePassword },
    delete: {
      operands: 'USER',
      summary: 'delete a user',
      run: (invocation) => runChange({ kind: 'delete-user', user: parseUser(invocation) }, invocation),
    },
    'grant-role': {
      operands: 'USER ROLE',
      summary: 'grant a role to a user',
      run: (invocation) => changeRole('grant-role', invocation),
    },
    'revoke-role': {
      operands: 'USER ROLE',
      summary: 'revoke a role from a user',
      run: (invocation) => changeRole('revoke-role', invocation),
    },
  },
);

function parseUser({ operands }: Invocation): string {
  return parseName(operands[0], 'user');
}

function list(invocation: Invocation): Promise<number> {
  const { signal } = invocation.io;
  const limit = parseCountFlag(invocation.flags, 'limit', accountsMax, 1);
  const read = async ({ auth }: EtcdClient) => {
    const accounts = new AccountReader(auth, signal);
    const names = await accounts.listUsers();
    const users = await accounts.readUsers(names.slice(0, limit));
    const roles = await accounts.readRoles([...new Set(users.flatMap((user) => user.roles))]);
    return {
      json: () => ({ users: users.map((user) => userJson(user, roles)), complete: names.length <= limit }),
      table: () => ({
        columns: ['USER', 'ROLES'],
        rows: users.map((user) => [safeText(user.name), safeText(user.roles.join(', '))]),
      }),
      notes: async () => describeLimit(names.length, limit, 'user') + (await describeAuthOff(accounts)),
    };
  };
  return showResult(invocation, read, async (printer, { auth }) =>
    printer.userList(await auth.userList({ signal })),
  );
}

function show(invocation: Invocation): Promise<number> {
  const { signal } = invocation.io;
  const name = parseUser(invocation);
  const read = async ({ auth }: EtcdClient) => {
    const accounts = new AccountReader(auth, signal);
    const user = await accounts.findUser(name);
    if (user === undefined) {
      throw new ExpectedError(renderForCaller(refuseMissing('user', name).reason));
    }
    const roles = await accounts.readRoles(user.roles);
    const details = roles.flatMap((role) => [
      `role ${safeText(role.name)}`,
      ...describePermissions(role).map((each) => `  ${each}`),
    ]);
    return {
      json: () => userJson(user, roles),
      text: () =>
        linesText([
          `user ${safeText(name)}`,
          `  roles: ${safeText(user.roles.join(', ')) || 'none'}`,
          ...describeRights(user.roles, grantsOfUser(user, roles)).map((right) => `  ${right}`),
          ...(invocation.flags.has('detail') ? details : []),
        ]),
      notes: () => describeAuthOff(accounts),
    };
  };
  return showResult(invocation, read, async (printer, { auth }) =>
    printer.userGet(await auth.userGet(name, { signal }), name),
  );
}

async function add(invocation: Invocation): Promise<number> {
  const { flags, operands } = invocation;
  const given = flags.get('new-user-password');
  if (flags.has('no-password') && given !== undefined) {
    throw new UsageError('use only one of --no-password and --new-user-password');
  }
  // As in etcdctl, a colon belongs to the name if a flag settles the password. Common names often have one.
  if (flags.has('no-password') || typeof given === 'string') {
    const password = typeof given === 'string' ? given : undefined;
    return runChange({ kind: 'add-user', user: parseUser(invocation), password }, invocation);
  }
  const [, name, typed] = /^([^:]*)(?::(.*))?$/su.exec(operands[0] ?? '') ?? [];
  const user = parseName(name, 'user');
  const password = typed ?? (await readNewPassword(user, invocation));
  return runChange({ kind: 'add-user', user, password }, invocation);
}

async function changePassword(invocation: Invocation): Promise<number> {
  const user = parseUser(invocation);
  const password = await readNewPassword(user, invocation);
  return runChange({ kind: 'change-password', user, password }, invocation);
}

function changeRole(kind: 'grant-role' | 'revoke-role', invocation: Invocation): Promise<number> {
  return runChange(
    { kind, user: parseUser(invocation), role: parseName(invocation.operands[1], 'role') },
    invocation,
  );
}
