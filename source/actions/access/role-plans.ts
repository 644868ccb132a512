import type { Permission } from '../../../proto/generated/authpb.js';
import { endOfKeys, fromBytes, prefixEnd, toBytes } from '../../base/bytes/byte-string.js';
import { isPlainText, keyText, safeText } from '../../base/text/safe-text.js';
import type { Grant } from '../../etcd/client/errors.js';
import { describeSpan, spanOf, toGrant } from '../../etcd/client/granted-keys.js';
import { createAccessStep } from '../plans/access-step.js';
import { type PlanCheck, refusePlan } from '../plans/plan.js';
import { cautionCheck, failCheck } from '../plans/plan-checks.js';
import type { RoleChange } from './change.js';
import {
  type AccountContext,
  type Draft,
  type Drafted,
  describeUndo,
  refuseMissing,
  skipPlan,
} from './draft.js';
import {
  describeGrant,
  type GrantRange,
  isSameRange,
  namePermission,
  type Role,
  rootName,
} from './rights.js';

export async function draftRoleChange(change: RoleChange, context: AccountContext): Promise<Drafted> {
  const role = await context.accounts.findRole(change.role);
  if (change.kind === 'add-role') {
    return role === undefined
      ? draftAddition(change.role, context)
      : refusePlan(`role ${safeText(role.name)} exists already`);
  }
  if (role === undefined) {
    return refuseMissing('role', change.role);
  }
  if (role.name === rootName && change.kind !== 'delete-role') {
    return skipPlan('the role root allows everything, whatever its permissions are');
  }
  switch (change.kind) {
    case 'delete-role':
      return draftDeletion(role, context);
    case 'grant-permission':
      return draftGrant(role, change.permission, context);
    case 'revoke-permission':
      return draftRevocation(role, change.range, context);
  }
}

export function createRoleAddition(role: string, { client }: AccountContext) {
  const name = safeText(role);
  return createAccessStep('add-role', { role: name }, `role ${name} is added`, () =>
    client.auth.roleAdd(role),
  );
}

function draftAddition(role: string, context: AccountContext): Draft {
  return {
    kind: 'draft',
    title: `Add role ${safeText(role)}`,
    happens: [
      role === rootName
        ? 'The role allows everything.'
        : 'The role allows nothing until it has a permission.',
    ],
    ...describeUndo('Delete the role', ['role', 'delete', role], 'none'),
    words: ['role', 'add', role],
    steps: [createRoleAddition(role, context)],
  };
}

async function draftDeletion(role: Role, context: AccountContext): Promise<Draft> {
  const name = safeText(role.name);
  const holders = await context.accounts.findHolders(role.name);
  const permissions = role.grants.map(describeGrant).join(', ');
  const send = () => context.client.auth.roleDelete(role.name);
  return {
    kind: 'draft',
    title: `Delete role ${name}`,
    happens: [`Its users lose it at once${permissions && `, and with it: ${permissions}`}.`, holders.text],
    checks:
      role.name === rootName && context.isEnabled
        ? [failCheck('authentication needs the role root, and it is on')]
        : [],
    undo: 'Add the role again with these permissions, and grant it to these users.',
    words: ['role', 'delete', role.name],
    steps: [
      createAccessStep(
        'delete-role',
        { role: name, permission: permissions },
        `role ${name} is deleted`,
        send,
      ),
    ],
  };
}

async function draftGrant(role: Role, permission: Permission, context: AccountContext): Promise<Drafted> {
  const grant = toGrant(permission);
  const { from, to } = spanOf(grant);
  if (from >= to) {
    return refusePlan(`the range is empty: its end must come after ${keyText(grant.key)}`);
  }
  const details = { role: safeText(role.name), permission: describeGrant(grant) };
  // etcd replaces only the first permission that begins at the key.
  const first = role.grants.find(({ key }) => fromBytes(key) === fromBytes(grant.key));
  const replaced = first !== undefined && isSameRange(first, grant) ? first : undefined;
  if (replaced !== undefined && namePermission(replaced) === namePermission(grant)) {
    return skipPlan(`role ${details.role} has ${details.permission} already`);
  }
  const holders = await context.accounts.findHolders(role.name);
  const send = () => context.client.auth.roleGrantPermission(role.name, permission);
  return {
    kind: 'draft',
    title: `Grant ${details.permission} to role ${details.role}`,
    happens: [
      replaced === undefined
        ? 'The role gets one more permission.'
        : `This replaces ${describeGrant(replaced)}.`,
      holders.text,
    ],
    checks: checkReach(grant),
    ...describeUndo(
      "Restore the role's permissions",
      replaced === undefined ? revocationWords(role, grant) : grantWords(role, replaced),
      namePermission(grant),
    ),
    words: grantWords(role, grant),
    steps: [
      createAccessStep('grant-permission', details, `role ${details.role} has ${details.permission}`, send),
    ],
  };
}

/** Warns if a permission looks wider than it is. */
function checkReach({ key, rangeEnd }: GrantRange): readonly PlanCheck[] {
  if (fromBytes(key).endsWith('*')) {
    return [
      cautionCheck(
        '* is part of the key, not a wildcard: for all keys that begin alike, give their beginning and --prefix',
      ),
    ];
  }
  const text =
    'this is one key, not a directory: for the keys below it, add --prefix, or end it with * in the inspector';
  return fromBytes(key).endsWith('/') && rangeEnd.length === 0 ? [cautionCheck(text)] : [];
}

async function draftRevocation(role: Role, range: GrantRange, context: AccountContext): Promise<Drafted> {
  const name = safeText(role.name);
  const grants = role.grants.filter((grant) => isSameRange(grant, range));
  const [grant] = grants;
  if (grant === undefined) {
    const all = role.grants.map(describeGrant).join(', ') || 'none';
    return refusePlan(
      `role ${name} has no permission for exactly ${describeSpan(spanOf(range))}; it has: ${all}`,
    );
  }
  const details = { role: name, permission: grants.map(describeGrant).join(', ') };
  const holders = await context.accounts.findHolders(role.name);
  const send = () =>
    context.client.auth.roleRevokePermission({ role: role.name, key: range.key, rangeEnd: range.rangeEnd });
  return {
    kind: 'draft',
    title: `Revoke ${details.permission} from role ${name}`,
    happens: ['Its users lose these keys at once, unless another permission covers them.', holders.text],
    ...describeUndo("Restore the role's permissions", grantWords(role, grant), 'none'),
    words: revocationWords(role, grant),
    steps: [
      createAccessStep('revoke-permission', details, `role ${name} has lost ${details.permission}`, send),
    ],
  };
}

function grantWords({ name }: Role, grant: Grant): readonly string[] | undefined {
  const range = rangeWords(grant);
  return range && ['role', 'grant-permission', name, namePermission(grant), ...range];
}

function revocationWords({ name }: Role, grant: Grant): readonly string[] | undefined {
  const range = rangeWords(grant);
  return range && ['role', 'revoke-permission', name, ...range];
}

/** Returns undefined for keys that cannot be typed. */
function rangeWords(range: GrantRange): readonly string[] | undefined {
  const { from, to } = spanOf(range);
  const flag = to === prefixEnd(from) ? '--prefix' : to === endOfKeys ? '--from-key' : undefined;
  const keys =
    flag !== undefined || range.rangeEnd.length === 0 ? [toBytes(from)] : [range.key, range.rangeEnd];
  const texts = keys.map((key) => Buffer.from(key).toString());
  const isTyped =
    keys.every(isPlainText) && texts.every((text) => safeText(text) === text && !text.startsWith('-'));
  return isTyped ? [...texts, ...(flag === undefined ? [] : [flag])] : undefined;
}
