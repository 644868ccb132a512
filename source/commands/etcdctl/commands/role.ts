import { Permission_Type } from '../../../../proto/generated/authpb.js';
import { fromBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { argumentBytes } from '../../shared/argument-bytes.js';
import { fromKeyRange, type KeyRange, prefixRange } from '../../shared/key-range.js';
import { type Context, requireOperands } from '../context.js';
import { badArguments } from '../exit-error.js';
import { line } from '../printers/output.js';
import { changeAccess, readAccess } from './change-access.js';

const parseRole = (context: Context): string =>
  requireOperands(context, 1, `${context.path.join(' ')} command requires role name as its argument`)[0];

export async function add(context: Context): Promise<void> {
  const role = parseRole(context);
  await changeAccess(context, { role }, line(`Role ${role} created`), (client, options) =>
    client.auth.roleAdd(role, options),
  );
}

export async function remove(context: Context): Promise<void> {
  const role = parseRole(context);
  await changeAccess(context, { role }, line(`Role ${role} deleted`), (client, options) =>
    client.auth.roleDelete(role, options),
  );
}

export async function get(context: Context): Promise<void> {
  const role = parseRole(context);
  const response = await readAccess(context, (client, options) => client.auth.roleGet(role, options));
  await context.print(context.printer.roleGet(response, role));
}

export async function list(context: Context): Promise<void> {
  requireOperands(context, 0, 'role list command requires no arguments');
  const response = await readAccess(context, (client, options) => client.auth.roleList(options));
  await context.print(context.printer.roleList(response));
}

/** As in etcdctl, an empty key is the key of one zero byte, and the end after it is ignored. */
function parseRange(keyOperand: string, endOperand: string | undefined, { flags }: Context): KeyRange {
  const key = argumentBytes(keyOperand);
  const end = key.length === 0 ? undefined : endOperand;
  const [flag, otherFlag] = ['prefix', 'from-key'].filter((name) => flags.bool(name));
  if (flag !== undefined && end !== undefined) {
    throw badArguments(`unexpected endkey argument with --${flag} flag`);
  }
  if (otherFlag !== undefined) {
    throw badArguments('--from-key and --prefix flags are mutually exclusive');
  }
  if (flag === undefined) {
    return { key: fromKeyRange(key).key, rangeEnd: argumentBytes(end ?? '') };
  }
  return flag === 'prefix' ? prefixRange(key) : fromKeyRange(key);
}

const describeRange = ({ key, rangeEnd }: KeyRange) => ({ key: keyText(key), range_end: keyText(rangeEnd) });

export async function grant(context: Context): Promise<void> {
  const [role = '', type = '', key, end] = context.operands;
  if (key === undefined) {
    throw badArguments(
      'role grant command requires role name, permission type, and key [endkey] as its argument',
    );
  }
  const permType = new Map(Object.entries(Permission_Type)).get(type.toUpperCase());
  if (permType === undefined) {
    throw badArguments(`invalid permission type: ${type}`);
  }
  const range = parseRange(key, end, context);
  await changeAccess(
    context,
    { role, permission: type, ...describeRange(range) },
    line(`Role ${role} updated`),
    (client, options) => client.auth.roleGrantPermission(role, { permType, ...range }, options),
  );
}

export async function revoke(context: Context): Promise<void> {
  const [role = '', key, end] = context.operands;
  if (key === undefined) {
    throw badArguments('role revoke-permission command requires role name and key [endkey] as its argument');
  }
  const range = parseRange(key, end, context);
  const ending = fromBytes(range.rangeEnd) === '\0' ? ['<open ended>'] : [range.rangeEnd, ')'];
  const subject =
    range.rangeEnd.length === 0
      ? ['key ', argumentBytes(key)]
      : ['range [', argumentBytes(key), ', ', ...ending];
  await changeAccess(
    context,
    { role, ...describeRange(range) },
    line('Permission of ', ...subject, ` is revoked from role ${role}`),
    (client, options) => client.auth.roleRevokePermission({ role, ...range }, options),
  );
}
