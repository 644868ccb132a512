/** The format of `contexts.json`. */

import { describeJsonError } from '../../../base/files/json-error.js';
import { ConnectionError } from '../connection-error.js';
import { connectionFlags } from '../flags.js';
import {
  isSavedFlag,
  nameProblem,
  type SavedContext,
  type SavedContexts,
  type SavedFlagName,
} from './saved-context.js';

/** Version of the file's format. A file of another version is refused. */
const version = 1;

/** Formats the file. Its fields are named after flags; endpoints are a list, and booleans are JSON's. */
export function formatContexts({ current, contexts }: SavedContexts): string {
  const named = [...contexts].toSorted(([one], [other]) => (one < other ? -1 : 1));
  const content = {
    version,
    ...(current === undefined ? {} : { current }),
    contexts: Object.fromEntries(named.map(([name, context]) => [name, contextFields(context)])),
  };
  return `${JSON.stringify(content, undefined, 2)}\n`;
}

type Field = string | boolean | readonly string[];

/** The fields of a context, in the file and in `-w json`. */
export function contextFields({ values }: SavedContext): Readonly<Record<string, Field>> {
  const fields = connectionFlags.flatMap(({ name, type }): readonly (readonly [string, Field])[] => {
    const value = isSavedFlag(name) ? values.get(name) : undefined;
    if (value === undefined) {
      return [];
    }
    return [[name, name === 'endpoints' ? value.split(',') : type === 'boolean' ? value === 'true' : value]];
  });
  const isAsked = values.has('user') && !values.has('password-file');
  return Object.fromEntries(isAsked ? [...fields, ['password', 'ask']] : fields);
}

/**
 * Parses the file. Unknown fields are refused, because ignoring one could lead to another cluster.
 * @throws ConnectionError with a sentence that begins with the path.
 */
export function parseContexts(text: string, path: string): SavedContexts {
  const refuse: Refuse = (problem) => {
    throw new ConnectionError(`${path}: ${problem}`);
  };
  const file = requireFields(parseJson(text, refuse), 'the file', refuse);
  refuseUnknown(file, ['version', 'current', 'contexts'], 'the file', refuse);
  if (file.get('version') !== version) {
    refuse(`the file is not of version ${version}, the only one that this etcdscope can read.`);
  }
  const contexts = new Map(
    [...requireFields(file.get('contexts') ?? {}, '"contexts"', refuse)].map(([name, value]) => {
      const problem = nameProblem(name);
      if (problem !== undefined) {
        refuse(problem);
      }
      return [name, parseContext(value, `context ${name}`, refuse)] as const;
    }),
  );
  const current = file.get('current');
  if (current !== undefined && (typeof current !== 'string' || !contexts.has(current))) {
    return refuse('"current" is not the name of a saved context: correct or remove it.');
  }
  return { current, contexts };
}

type Refuse = (problem: string) => never;
type Fields = ReadonlyMap<string, unknown>;

function parseJson(text: string, refuse: Refuse): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    return refuse(`${describeJsonError(error)}: correct it, or move it away and save the contexts again.`);
  }
}

function requireFields(value: unknown, what: string, refuse: Refuse): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return refuse(`${what} is not an object in braces: correct it.`);
  }
  return new Map(Object.entries(value));
}

function refuseUnknown(fields: Fields, known: readonly string[], what: string, refuse: Refuse): void {
  const unknown = [...fields.keys()].find((name) => !known.includes(name));
  if (unknown !== undefined) {
    refuse(`${what} has the field ${JSON.stringify(unknown)}, which is unknown: correct or remove it.`);
  }
}

function parseContext(value: unknown, what: string, refuse: Refuse): SavedContext {
  const fields = requireFields(value, what, refuse);
  refuseUnknown(fields, [...connectionFlags.map(({ name }) => name)], what, refuse);
  const values = new Map<SavedFlagName, string>();
  for (const [name, field] of fields) {
    if (isSavedFlag(name)) {
      values.set(
        name,
        parseField(name, field) ??
          refuse(`${what}: ${JSON.stringify(name)} is not ${describeFieldKind(name)}.`),
      );
    } else if (field !== 'ask') {
      refuse(
        `${what}: "password" can only be "ask", because passwords are never saved: name a file in "password-file" instead.`,
      );
    }
  }
  if (!values.has('endpoints')) {
    refuse(`${what} has no "endpoints": add a list of addresses.`);
  }
  if (values.get('user')?.includes(':') === true) {
    refuse(`${what}: "user" must be a name without a colon or a password.`);
  }
  return { values };
}

function parseField(name: SavedFlagName, field: unknown): string | undefined {
  if (name === 'endpoints') {
    const isList = Array.isArray(field) && field.length > 0;
    return isList && field.every((each) => typeof each === 'string') ? field.join(',') : undefined;
  }
  return typeof field === findFlagType(name) ? String(field) : undefined;
}

const findFlagType = (name: SavedFlagName) => connectionFlags.find((flag) => flag.name === name)?.type;

function describeFieldKind(name: SavedFlagName): string {
  if (name === 'endpoints') {
    return 'a list of addresses in brackets';
  }
  return findFlagType(name) === 'boolean' ? 'true or false' : 'a text in quotes';
}
