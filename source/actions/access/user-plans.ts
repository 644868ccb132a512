import { maskPassword } from '../../base/credentials/arguments.js';
import { safeText } from '../../base/text/safe-text.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { createAccessStep } from '../plans/access-step.js';
import { type PlanCheck, refusePlan } from '../plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../plans/plan-checks.js';
import type { UserChange } from './change.js';
import {
  type AccountContext,
  type Draft,
  type Drafted,
  describeUndo,
  refuseMissing,
  skipPlan,
} from './draft.js';
import { describeRights, rootName, type User } from './rights.js';

/** bcrypt's limit. etcd refuses a longer password, or ignores its rest. */
const passwordBytesMax = 72;

export async function draftUserChange(change: UserChange, context: AccountContext): Promise<Drafted> {
  const password = 'password' in change ? change.password : undefined;
  if (password === '' || Buffer.byteLength(password ?? '') > passwordBytesMax) {
    return refusePlan(`a password must have from 1 to ${passwordBytesMax} bytes`);
  }
  const user = await context.accounts.findUser(change.user);
  if (change.kind === 'add-user') {
    return user === undefined
      ? draftAddition(change, context)
      : refusePlan(
          message`user ${safeText(user.name)} exists already; ${onExamined('user', 'passwd', user.name)} changes the password`,
        );
  }
  if (user === undefined) {
    return refuseMissing('user', change.user);
  }
  switch (change.kind) {
    case 'change-password':
      return draftPassword(change, context);
    case 'delete-user':
      return draftDeletion(user, context);
    case 'grant-role':
      return draftGrant(user, change.role, context);
    case 'revoke-role':
      return draftRevocation(user, change.role, context);
  }
}

function draftAddition(
  { user, password }: Extract<UserChange, { kind: 'add-user' }>,
  { client }: AccountContext,
): Draft {
  const name = safeText(user);
  const noPassword = password === undefined;
  const login = noPassword
    ? 'logs in with a certificate that has this common name'
    : 'logs in with the password';
  const send = () => client.auth.userAdd({ name: user, password: password ?? '', options: { noPassword } });
  return {
    kind: 'draft',
    title: `Add user ${name}`,
    happens: [`The user ${login}, and may use no key until it has a role.`],
    ...describeUndo(
      'Delete the user, unless it has a role by then. A new password does not prevent that',
      ['user', 'delete', user],
      'none',
    ),
    words: ['user', 'add', user, ...(noPassword ? ['--no-password'] : [])],
    steps: [createAccessStep('add-user', { etcd_user: name }, `user ${name} is added`, send)],
  };
}

function draftPassword(
  { user, password }: Extract<UserChange, { kind: 'change-password' }>,
  { client, isEnabled, login }: AccountContext,
): Draft {
  const name = safeText(user);
  const send = () => client.auth.userChangePassword({ name: user, password });
  const isOwn = isEnabled && login?.by === 'password' && login.name === user;
  return {
    kind: 'draft',
    title: `Change the password of ${name}`,
    happens: ['Clients with the old password lose their login. A user without a password does not get one.'],
    checks: isOwn ? [cautionCheck('this is your own login: connect again with the new password')] : [],
    undo: 'Set the old password again. etcd keeps only a hash, so you must know it.',
    words: ['user', 'passwd', user],
    steps: [
      createAccessStep('change-password', { etcd_user: name }, `the password of ${name} is changed`, send),
    ],
  };
}

function draftDeletion(user: User, context: AccountContext): Draft {
  const name = safeText(user.name);
  const send = () => context.client.auth.userDelete(user.name);
  const roles = user.roles.length === 0 ? '' : `, and grant its roles: ${safeText(user.roles.join(', '))}`;
  return {
    kind: 'draft',
    title: `Delete user ${name}`,
    happens: ['Clients of this user lose access at once. Its keys and leases stay.'],
    checks: checkLockOut(user.name, context),
    undo: `Add the user again with its password, which you must know${roles}.`,
    words: ['user', 'delete', user.name],
    steps: [createAccessStep('delete-user', { etcd_user: name }, `user ${name} is deleted`, send)],
  };
}

/** Checks a change that takes the role root from a user. Whoever may plan it has that role. */
function checkLockOut(user: string, { isEnabled, login }: AccountContext): readonly PlanCheck[] {
  if (user === rootName) {
    const need = 'authentication needs the user root with the role root';
    return [isEnabled ? failCheck(`${need}, and it is on`) : cautionCheck(need)];
  }
  if (!isEnabled) {
    return [];
  }
  if (login === undefined) {
    return [
      cautionCheck(`your own user is not known: if it is ${safeText(user)}, log in as root afterwards`),
    ];
  }
  return [
    login.name === user
      ? failCheck('you would lock yourself out: log in as root to do this')
      : passCheck('you keep your own access'),
  ];
}

async function describeOutcome(user: string, roles: readonly string[], { accounts }: AccountContext) {
  const rights = describeRights(roles, await accounts.readGrants(roles));
  return rights.map((right) => `Then ${safeText(user)} ${right}.`);
}

export function createRoleGrant(user: string, role: string, { client }: AccountContext) {
  const details = { etcd_user: safeText(user), role: safeText(role) };
  return createAccessStep('grant-role', details, `${details.etcd_user} has the role ${details.role}`, () =>
    client.auth.userGrantRole(user, role),
  );
}

async function draftGrant(user: User, role: string, context: AccountContext): Promise<Drafted> {
  if (user.roles.includes(role)) {
    return skipPlan(`${safeText(user.name)} has the role ${safeText(role)} already`);
  }
  // etcd grants the role root also if it was never added.
  if (role !== rootName && (await context.accounts.findRole(role)) === undefined) {
    return refuseMissing('role', role);
  }
  return {
    kind: 'draft',
    title: `Grant role ${safeText(role)} to ${safeText(user.name)}`,
    happens: await describeOutcome(user.name, [...user.roles, role], context),
    ...describeUndo('Revoke the role', ['user', 'revoke-role', user.name, role]),
    words: ['user', 'grant-role', user.name, role],
    steps: [createRoleGrant(user.name, role, context)],
  };
}

async function draftRevocation(user: User, role: string, context: AccountContext): Promise<Drafted> {
  const details = { etcd_user: safeText(user.name), role: safeText(role) };
  if (!user.roles.includes(role)) {
    const roles = safeText(user.roles.join(', ')) || 'none';
    return refusePlan(
      `${details.etcd_user} does not have the role ${maskPassword(details.role)}; its roles: ${roles}`,
    );
  }
  const left = user.roles.filter((each) => each !== role);
  const send = () => context.client.auth.userRevokeRole(user.name, role);
  return {
    kind: 'draft',
    title: `Revoke role ${details.role} from ${details.etcd_user}`,
    happens: await describeOutcome(user.name, left, context),
    checks: role === rootName ? checkLockOut(user.name, context) : [],
    ...describeUndo('Grant the role again', ['user', 'grant-role', user.name, role]),
    words: ['user', 'revoke-role', user.name, role],
    steps: [
      createAccessStep(
        'revoke-role',
        details,
        `${details.etcd_user} has lost the role ${details.role}`,
        send,
      ),
    ],
  };
}
