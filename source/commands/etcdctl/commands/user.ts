import { maskPassword } from '../../../base/credentials/arguments.js';
import { type Context, requireOperands } from '../context.js';
import { badArguments } from '../exit-error.js';
import { askPassword, readInput } from '../input.js';
import { line } from '../printers/output.js';
import { changeAccess, readAccess } from './change-access.js';

const parseName = (context: Context): string =>
  requireOperands(context, 1, `${context.path.join(' ')} command requires user name as its argument`)[0];

async function readNewPassword(name: string, { flags, io }: Context): Promise<string> {
  if (!flags.bool('interactive')) {
    // etcdctl takes the first word of the line.
    return /[^\s]+/u.exec((await readInput(io, 'line')).toString())?.[0] ?? '';
  }
  const password = await askPassword(`Password of ${maskPassword(name)}: `, io);
  if (password === '') {
    throw badArguments('empty password');
  }
  if (
    password !== (await askPassword(`Type password of ${maskPassword(name)} again for confirmation: `, io))
  ) {
    throw badArguments('given passwords are different');
  }
  return password;
}

async function readNewUser(context: Context): Promise<{ readonly name: string; readonly password: string }> {
  const operand = parseName(context);
  const password = context.flags.string('new-user-password');
  const colon = operand.indexOf(':');
  if (context.flags.bool('no-password')) {
    return { name: operand, password: '' };
  }
  if (password !== '' || colon < 0) {
    return { name: operand, password: password || (await readNewPassword(operand, context)) };
  }
  if (colon === 0) {
    throw badArguments('empty user name is not allowed');
  }
  return { name: operand.slice(0, colon), password: operand.slice(colon + 1) };
}

export async function add(context: Context): Promise<void> {
  const { name, password } = await readNewUser(context);
  const request = { name, password, options: { noPassword: context.flags.bool('no-password') } };
  // After a colon there may be a password, also where etcdctl takes it for a part of the name.
  await changeAccess(context, { name: maskPassword(name) }, line(`User ${name} created`), (client, options) =>
    client.auth.userAdd(request, options),
  );
}

export async function remove(context: Context): Promise<void> {
  const name = parseName(context);
  await changeAccess(context, { name }, line(`User ${name} deleted`), (client, options) =>
    client.auth.userDelete(name, options),
  );
}

export async function changePassword(context: Context): Promise<void> {
  const name = parseName(context);
  const password = await readNewPassword(name, context);
  await changeAccess(context, { name }, line('Password updated'), (client, options) =>
    client.auth.userChangePassword({ name, password }, options),
  );
}

export async function grantRole(context: Context): Promise<void> {
  const [name, role] = requireOperands(
    context,
    2,
    'user grant command requires user name and role name as its argument',
  );
  await changeAccess(
    context,
    { name, role },
    line(`Role ${role} is granted to user ${name}`),
    (client, options) => client.auth.userGrantRole(name, role, options),
  );
}

export async function revokeRole(context: Context): Promise<void> {
  const [name, role] = requireOperands(
    context,
    2,
    'user revoke-role requires user name and role name as its argument',
  );
  await changeAccess(
    context,
    { name, role },
    line(`Role ${role} is revoked from user ${name}`),
    (client, options) => client.auth.userRevokeRole(name, role, options),
  );
}

export async function get(context: Context): Promise<void> {
  const name = parseName(context);
  const response = await readAccess(context, (client, options) => client.auth.userGet(name, options));
  if (!context.flags.bool('detail')) {
    return context.print(context.printer.userGet(response, name));
  }
  await context.say(`User: ${name}`);
  for (const role of response.roles) {
    await context.say('');
    const permissions = await readAccess(context, (client, options) => client.auth.roleGet(role, options));
    await context.print(context.printer.roleGet(permissions, role));
  }
}

export async function list(context: Context): Promise<void> {
  requireOperands(context, 0, 'user list command requires no arguments');
  const response = await readAccess(context, (client, options) => client.auth.userList(options));
  await context.print(context.printer.userList(response));
}
