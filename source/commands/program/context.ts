import { resolve } from 'node:path';
import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { userHome } from '../../base/files/user-home.js';
import { safeText } from '../../base/text/safe-text.js';
import { contextFields } from '../../etcd/connect/contexts/context-text.js';
import { contextsPath, readContexts, updateContexts } from '../../etcd/connect/contexts/contexts-file.js';
import {
  findContext,
  isSavedFlag,
  nameProblem,
  type SavedContext,
  type SavedContexts,
  type SavedFlagName,
  withContext,
  withoutContext,
} from '../../etcd/connect/contexts/saved-context.js';
import { connectionFlags, findSetting, type Setting } from '../../etcd/connect/flags.js';
import { hasGivenEndpoints, parseBoolean, parseConnection } from '../../etcd/connect/parse-connection.js';
import { renderForCaller } from '../../messages/caller.js';
import { withoutCluster } from '../../messages/typed-command.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter } from '../shared/output/printer.js';
import { write } from '../shared/output/write.js';

export const contextCommand: Command = {
  name: 'context',
  aliases: ['ctx'],
  summary: 'list, show, save, use or remove named connections',
  operands: '[list | show [CONTEXT] | save NAME | use CONTEXT | remove CONTEXT]',
  minOperands: 0,
  flags: [
    {
      name: 'none',
      type: 'boolean',
      actions: ['use'],
      description: 'stop using a saved context by default',
    },
    formatFlag,
  ],
  examples: {
    'etcdscope context save prod --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key':
      'save this connection as prod; etcdscope --context prod connects to it',
    'etcdscope context use prod':
      'connect to prod by default, unless a flag or a variable names another cluster',
    'etcdscope context use --none': "go back to finding this host's etcd by default",
  },
  run: runContext,
};

async function runContext(invocation: Invocation): Promise<number> {
  const [action = 'list', name] = invocation.operands;
  const path = contextsPath(invocation.io.env, userHome());
  switch (action) {
    case 'list':
      return listContexts(await readContexts(path), invocation);
    case 'show':
      return showContext(await readContexts(path), name, invocation);
    case 'save':
      return saveContext(path, requireName(name, 'save'), invocation);
    case 'use':
      return selectContext(path, name, invocation);
    case 'remove':
      await updateContexts(path, (contexts) => withoutContext(contexts, requireName(name, 'remove')));
      return printMessage(`removed context ${name}`, invocation);
    default:
      throw new UsageError(
        `unknown action ${JSON.stringify(action)}; usage: etcdscope context ${contextCommand.operands}`,
      );
  }
}

function requireName(name: string | undefined, action: string): string {
  if (name === undefined) {
    throw new UsageError(`the name of the context is missing; usage: etcdscope context ${action} NAME`);
  }
  return name;
}

async function printMessage(text: string, { io }: Invocation): Promise<number> {
  await write(io.stderr, `${text}\n`);
  return 0;
}

async function listContexts({ current, contexts }: SavedContexts, invocation: Invocation): Promise<number> {
  const rows = [...contexts].map(([name, { values }]) => [
    name === current ? '*' : '',
    name,
    safeText(values.get('endpoints') ?? ''),
    safeText(values.get('user') ?? ''),
  ]);
  await createPrinter(invocation).print({
    json: () => ({
      current,
      contexts: [...contexts].map(([name, context]) => ({ name, ...contextFields(context) })),
    }),
    ...(rows.length === 0
      ? { notes: () => 'no contexts are saved; see etcdscope context --help\n' }
      : { table: () => ({ columns: ['', 'NAME', 'ENDPOINTS', 'USER'], rows }) }),
  });
  return 0;
}

async function showContext(
  saved: SavedContexts,
  name: string | undefined,
  invocation: Invocation,
): Promise<number> {
  const shown = name ?? saved.current;
  if (shown === undefined) {
    throw new UsageError(
      `no context is in use, so a name is needed: ${renderForCaller(withoutCluster('context', 'show', 'NAME'))}`,
    );
  }
  const fields = contextFields(findContext(saved, shown));
  await createPrinter(invocation).print({
    json: () => ({ name: shown, current: shown === saved.current, ...fields }),
    table: () => ({
      columns: ['FIELD', 'VALUE'],
      rows: Object.entries({ name: shown, ...fields }).map(([field, value]) => [
        field,
        safeText(String(value)),
      ]),
    }),
  });
  return 0;
}

/**
 * Saves the connection that flags and variables describe. Checks their values first, but does not connect.
 */
async function saveContext(path: string, name: string, invocation: Invocation): Promise<number> {
  const { flags, io } = invocation;
  const problem = nameProblem(name);
  if (problem !== undefined) {
    throw new UsageError(problem);
  }
  if (flags.has('context')) {
    throw new UsageError(
      'context save does not take --context; use --endpoints and the other connection flags',
    );
  }
  if (!hasGivenEndpoints(flags, io.env)) {
    throw new UsageError(
      `the endpoints are missing; usage: etcdscope context save ${name} --endpoints https://HOST:PORT`,
    );
  }
  const context = parseContextFlags(invocation);
  const { endpoints } = await parseConnection({
    flags,
    env: io.env,
    readFile: (file) => readBoundedFile(file, smallFileBytesMax, io.signal),
    nowMs: io.now(),
    askPassword: () => Promise.resolve(''),
  });
  const values = new Map(context.values).set('endpoints', endpoints.join(','));
  let isNew = true;
  await updateContexts(path, (contexts) => {
    isNew = !contexts.contexts.has(name);
    return withContext(contexts, name, { values });
  });
  return printMessage(`${isNew ? 'saved' : 'updated'} context ${name} in ${path}`, invocation);
}

const files: readonly string[] = ['cacert', 'cert', 'key', 'password-file'];

function parseContextFlags({ flags, io }: Invocation): SavedContext {
  const values = new Map<SavedFlagName, string>();
  for (const { name, type } of connectionFlags) {
    const given = findSetting(name, flags, io.env);
    if (given === undefined) {
      continue;
    }
    refusePassword(name, given);
    if (type === 'boolean') {
      values.set(name, String(parseBoolean(given)));
    } else if (isSavedFlag(name)) {
      values.set(name, formatSavedValue(name, given.value));
    }
  }
  return { values };
}

function formatSavedValue(name: SavedFlagName, value: string): string {
  if (files.includes(name)) {
    return resolve(value);
  }
  return name === 'user' ? value.replace(/:.*$/su, '') : value;
}

/**
 * Refuses a password in a flag, because the user expects it to be saved. A password in a variable is left out
 * silently.
 */
function refusePassword(name: string, { value, source, level }: Setting): void {
  const holdsPassword = name === 'password' || (name === 'user' && value.includes(':'));
  if (holdsPassword && level === 'flag') {
    throw new UsageError(
      `${source} holds a password, and passwords are never saved; use --user NAME to be asked each time, or add --password-file FILE`,
    );
  }
}

async function selectContext(
  path: string,
  name: string | undefined,
  invocation: Invocation,
): Promise<number> {
  if (invocation.flags.has('none')) {
    await updateContexts(path, ({ contexts }) => ({ current: undefined, contexts }));
    return printMessage('no saved context is in use now', invocation);
  }
  const current = requireName(name, 'use');
  await updateContexts(path, (saved) => {
    findContext(saved, current);
    return { ...saved, current };
  });
  return printMessage(`using context ${current} by default; flags and variables override it`, invocation);
}
