import { safeText } from '../../base/text/safe-text.js';
import type { UserCredentials } from '../../etcd/connect/options.js';
import { message, setting } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { createAccessStep } from '../plans/access-step.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../plans/plan-checks.js';
import type { AuthChange } from './change.js';
import { type AccountContext, type Drafted, skipPlan } from './draft.js';
import { previewLockout } from './lockout.js';
import { rootName } from './rights.js';
import { createRoleAddition } from './role-plans.js';
import { verifyPassword } from './stored-password.js';
import { createRoleGrant } from './user-plans.js';

export async function draftAuthChange(change: AuthChange, context: AccountContext): Promise<Drafted> {
  if (context.isEnabled === (change.kind === 'enable-auth')) {
    return skipPlan(`authentication is ${context.isEnabled ? 'on' : 'off'} already`);
  }
  if (change.kind === 'enable-auth') {
    return draftEnabling(change.proof, context);
  }
  return {
    kind: 'draft',
    title: 'Turn authentication off',
    happens: ['etcd stops asking for a login. Users and roles stay stored.'],
    checks: [cautionCheck('every client that can connect may then read and change every key')],
    undo: 'Turn it on again: auth enable',
    words: ['auth', 'disable'],
    steps: [
      createAccessStep('disable-auth', {}, 'authentication is off', () => context.client.auth.disable()),
    ],
  };
}

async function draftEnabling(proof: UserCredentials | undefined, context: AccountContext): Promise<Drafted> {
  const { accounts, client } = context;
  const root = await accounts.findUser(rootName);
  const lacksRole = root !== undefined && !root.roles.includes(rootName);
  const addsRole = lacksRole && (await accounts.findRole(rootName)) === undefined;
  const lockout = await previewLockout(context);
  return {
    kind: 'draft',
    title: 'Turn authentication on',
    found: lockout.found,
    happens: [
      ...(lacksRole ? ['The user root gets the role root, which allows everything.'] : []),
      'From then on etcd refuses every client without a login, and each user has only the keys of its roles.',
    ],
    checks: [
      ...(root === undefined
        ? [failCheck('there is no user root, and etcd needs one')]
        : await checkOperator(proof, context)),
      ...lockout.checks,
    ],
    ...(root === undefined ? { next: [onExamined('user', 'add', rootName)] } : {}),
    undo: 'Only a user with the role root can turn it off again: auth disable --user root',
    words: ['auth', 'enable'],
    steps: [
      ...(addsRole ? [createRoleAddition(rootName, context)] : []),
      ...(lacksRole ? [createRoleGrant(rootName, rootName, context)] : []),
      createAccessStep('enable-auth', {}, 'authentication is on', () => client.auth.enable()),
    ],
  };
}

/** True if this user will have the role root once authentication is on. */
export async function willBeAdmin(
  name: string,
  { accounts }: Pick<AccountContext, 'accounts'>,
): Promise<boolean> {
  const user = await accounts.findUser(name);
  return user !== undefined && (name === rootName || user.roles.includes(rootName));
}

/** Checks that the operator can log in afterwards, and so can turn authentication off again. */
async function checkOperator(
  proof: UserCredentials | undefined,
  context: AccountContext,
): Promise<readonly PlanCheck[]> {
  const { login } = context;
  const name = proof?.name ?? (login?.by === 'certificate' ? login.name : undefined);
  if (name === undefined || !(await willBeAdmin(name, context))) {
    const why = name === undefined ? 'you gave no login' : `${safeText(name)} is no user with the role root`;
    return [failCheck(`you would be locked out, because ${why}: give --user root and its password`)];
  }
  if (proof === undefined && (await context.readCertificateLogins()).ignoresCertificates) {
    const text = message`you would be locked out, because etcd runs without ${setting('client-cert-auth')}: give --user root and its password`;
    return [failCheck(text)];
  }
  if (proof === undefined) {
    const text = message`your certificate names ${safeText(name)}, who has the role root; you are locked out unless etcd runs with ${setting('client-cert-auth')}`;
    return [cautionCheck(text)];
  }
  const isSession = login !== undefined && (await willBeAdmin(login.name, context));
  return [
    await checkPassword(proof, context),
    ...(isSession ? [] : [cautionCheck(`afterwards, connect with --user ${safeText(name)}`)]),
  ];
}

async function checkPassword(proof: UserCredentials, { client, signal }: AccountContext): Promise<PlanCheck> {
  const name = safeText(proof.name);
  switch (await verifyPassword(client, proof, signal)) {
    case 'right':
      return passCheck(`you can log in as ${name}: the password matches the stored hash`);
    case 'wrong':
      return failCheck(
        `you would be locked out, because this is not the password of ${name}: user passwd sets a new password`,
      );
    case 'no-password':
      return failCheck(
        `you would be locked out, because ${name} has no password: connect with its certificate`,
      );
    case 'not-stored':
      return failCheck(
        `the member has not stored ${name} yet, so the password cannot be verified: try again`,
      );
  }
}
