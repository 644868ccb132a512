import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { AccountReader, accountsMax } from '../../actions/access/accounts.js';
import { refuseMissing } from '../../actions/access/draft.js';
import { describePermissions, type GrantRange, permissionTypes } from '../../actions/access/rights.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { renderForCaller } from '../../messages/caller.js';
import { type FlagValues, type Invocation, UsageError } from '../shared/command.js';
import { ifClusterFlag } from '../shared/if-cluster-flag.js';
import { fromKeyRange, prefixRange } from '../shared/key-range.js';
import { parseCountFlag } from '../shared/numbers.js';
import { linesText } from '../shared/output/write.js';
import { roleJson } from './rights-json.js';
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

const permissionActions = ['grant-permission', 'revoke-permission'];

export const roleCommand = createActionCommand(
  {
    name: 'role',
    summary: 'manage roles and their permissions',
    flags: [
      {
        name: 'prefix',
        type: 'boolean',
        actions: permissionActions,
        description: 'select all keys that begin with KEY',
      },
      {
        name: 'from-key',
        type: 'boolean',
        actions: permissionActions,
        description: 'select KEY and all later keys',
      },
      createLimitFlag('roles', accountsMax),
      createBypassFlag('delete', ...permissionActions),
      { ...ifClusterFlag, actions: ['delete', ...permissionActions] },
      {
        name: 'if-rights',
        type: 'string',
        placeholder: 'RIGHTS',
        choices: ['none', ...permissionTypes.keys()],
        actions: ['delete', ...permissionActions],
        description:
          'refuse unless the role has this permission for the range; for delete, none means no permissions and no users',
      },
    ],
    examples: {
      'etcdscope role add app': 'add a role without permissions',
      'etcdscope role grant-permission app readwrite /app/ --prefix':
        'let users with this role read and write all keys below /app/',
      'etcdscope role list': 'list the roles with their permissions',
      'etcdscope role get app': 'show the permissions of one role',
      'etcdscope role revoke-permission app /app/ --prefix --dry-run':
        'show who would lose access to these keys',
      'etcdscope role delete app --dry-run': 'show who would lose access to which keys',
    },
  },
  {
    list: { operands: '', summary: 'list the roles with their permissions', isListing: true, run: list },
    get: { operands: 'ROLE', summary: 'show the permissions of a role', isListing: true, run: show },
    add: {
      operands: 'ROLE',
      summary: 'add a role',
      run: (invocation) => runChange({ kind: 'add-role', role: parseRole(invocation) }, invocation),
    },
    delete: {
      operands: 'ROLE',
      summary: 'delete a role, and remove it from its users',
      run: (invocation) => runChange({ kind: 'delete-role', role: parseRole(invocation) }, invocation),
    },
    'grant-permission': {
      operands: 'ROLE TYPE KEY [RANGE_END]',
      summary: 'grant access to a key or a range; TYPE is read, write or readwrite',
      run: grant,
    },
    'revoke-permission': {
      operands: 'ROLE KEY [RANGE_END]',
      summary: 'remove the permission for exactly this key or range',
      run: revoke,
    },
  },
);

function parseRole({ operands }: Invocation): string {
  return parseName(operands[0], 'role');
}

function list(invocation: Invocation): Promise<number> {
  const { signal } = invocation.io;
  const limit = parseCountFlag(invocation.flags, 'limit', accountsMax, 1);
  const read = async ({ auth }: EtcdClient) => {
    const accounts = new AccountReader(auth, signal);
    const names = await accounts.listRoles();
    const roles = await accounts.readRoles(names.slice(0, limit));
    return {
      json: () => ({ roles: roles.map(roleJson), complete: names.length <= limit }),
      table: () => ({
        columns: ['ROLE', 'PERMISSIONS'],
        rows: roles.map((role) => [safeText(role.name), describePermissions(role).join(', ')]),
      }),
      notes: async () => describeLimit(names.length, limit, 'role') + (await describeAuthOff(accounts)),
    };
  };
  return showResult(invocation, read, async (printer, { auth }) =>
    printer.roleList(await auth.roleList({ signal })),
  );
}

function show(invocation: Invocation): Promise<number> {
  const { signal } = invocation.io;
  const name = parseRole(invocation);
  const read = async ({ auth }: EtcdClient) => {
    const accounts = new AccountReader(auth, signal);
    const role = await accounts.findRole(name);
    if (role === undefined) {
      throw new ExpectedError(renderForCaller(refuseMissing('role', name).reason));
    }
    return {
      json: () => roleJson(role),
      text: () =>
        linesText([`role ${safeText(name)}`, ...describePermissions(role).map((each) => `  ${each}`)]),
      notes: () => describeAuthOff(accounts),
    };
  };
  return showResult(invocation, read, async (printer, { auth }) =>
    printer.roleGet(await auth.roleGet(name, { signal }), name),
  );
}

function grant(invocation: Invocation): Promise<number> {
  const [, type = '', ...keys] = invocation.operands;
  const permType = permissionTypes.get(type.toLowerCase());
  if (permType === undefined) {
    throw new UsageError(`TYPE is read, write or readwrite, not ${safeText(JSON.stringify(type))}`);
  }
  const permission = { permType, ...parseRange(keys, invocation.flags) };
  return runChange({ kind: 'grant-permission', role: parseRole(invocation), permission }, invocation);
}

function revoke(invocation: Invocation): Promise<number> {
  const range = parseRange(invocation.operands.slice(1), invocation.flags);
  return runChange({ kind: 'revoke-permission', role: parseRole(invocation), range }, invocation);
}

function parseRange([first = '', end]: readonly string[], flags: FlagValues): GrantRange {
  if ([end !== undefined, flags.has('prefix'), flags.has('from-key')].filter(Boolean).length > 1) {
    throw new UsageError('use only one of RANGE_END, --prefix and --from-key');
  }
  const key = Buffer.from(first);
  if (flags.has('prefix')) {
    return prefixRange(key);
  }
  if (flags.has('from-key')) {
    return fromKeyRange(key);
  }
  if (key.length === 0) {
    throw new UsageError('KEY is empty, and etcd has no empty key; for all keys, add --prefix');
  }
  return { key, rangeEnd: Buffer.from(end ?? '') };
}
