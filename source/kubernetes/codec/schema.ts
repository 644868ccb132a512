import { groupPackages } from './facts.js';
import { loadPackageFacts } from './load-facts.js';
import type { FieldPositions } from './wire.js';

/** Reads the descriptions of Kubernetes' messages in `facts.ts`. */

/** The types of scalars, by their letter in `facts.ts`. */
export type ScalarType = 's' | 'i' | 'l' | 'b' | 'y' | 'd';

/** The description of a field in `facts.ts`. */
export interface FieldFacts {
  readonly number: number;
  readonly name: string;
  readonly shape: 'one' | 'list' | 'map';
  /** Undefined when the field holds a message. */
  readonly scalar: ScalarType | undefined;
  /** The type of the message, such as `core.v1/PodSpec`. Empty for scalars. */
  readonly message: string;
  readonly isPointer: boolean;
  readonly omitsEmpty: boolean;
  readonly isInline: boolean;
}

export interface MessageFacts {
  readonly fields: readonly FieldFacts[];
  /** The index in `fields` for each field number. */
  readonly positions: FieldPositions;
}

const fieldPattern =
  /^(?<number>\d*)(?<name>\S+) (?<shape>[[{]?)(?<type>[\w./]+)(?<pointer>\*?)(?<omits>\??)(?<inline>~?)$/;

const scalarLetters: Readonly<Record<string, ScalarType>> = {
  s: 's',
  i: 'i',
  l: 'l',
  b: 'b',
  y: 'y',
  d: 'd',
};

function parseField(text: string, packageName: string, previous: number): FieldFacts {
  const groups = fieldPattern.exec(text)?.groups ?? {};
  const { number = '', name = '', shape = '', type = '' } = groups;
  const scalar = scalarLetters[type];
  const message = type.includes('/') ? type : `${packageName}/${type}`;
  return {
    number: number === '' ? previous + 1 : Number(number),
    name,
    shape: shape === '[' ? 'list' : shape === '{' ? 'map' : 'one',
    scalar,
    message: scalar === undefined ? message : '',
    isPointer: groups['pointer'] === '*',
    omitsEmpty: groups['omits'] === '?',
    isInline: groups['inline'] === '~',
  };
}

function parseMessage(text: string, packageName: string): MessageFacts {
  const fields: FieldFacts[] = [];
  for (const part of text === '' ? [] : text.split(',')) {
    fields.push(parseField(part, packageName, fields.at(-1)?.number ?? 0));
  }
  return { fields, positions: indexByNumber(fields) };
}

/**
 * The position of each field, by its number. Kubernetes' numbers are small.
 * @param all the fields that the message has, so that none of their numbers is beyond the end
 */
export function indexByNumber(fields: readonly FieldFacts[], all = fields): FieldPositions {
  const positions = new Array<number | undefined>(Math.max(0, ...all.map(({ number }) => number)) + 1).fill(
    undefined,
  );
  for (const [position, { number }] of fields.entries()) {
    positions[number] = position;
  }
  return positions;
}

/** The lines of a package by message. A line has the fields, or `=` and another package. */
function packageLines(packageName: string): ReadonlyMap<string, string> {
  const packageFacts = loadPackageFacts();
  const lines = new Map<string, string>();
  for (const line of Object.hasOwn(packageFacts, packageName)
    ? (packageFacts[packageName] ?? '').split('\n')
    : []) {
    const [name = ''] = /^\w*/.exec(line) ?? [];
    const rest = line.slice(name.length);
    if (name !== '') {
      lines.set(name, rest.startsWith('=') ? rest : rest.trimStart());
    }
  }
  return lines;
}

/**
 * Caches for packages and messages, which are parsed when they are first needed. A screen of objects needs
 * few of them.
 */
const linesByPackage = new Map<string, ReadonlyMap<string, string>>();
const messages = new Map<string, MessageFacts>();

function lineOf(packageName: string, message: string): string | undefined {
  const lines = linesByPackage.get(packageName) ?? packageLines(packageName);
  linesByPackage.set(packageName, lines);
  const line = lines.get(message);
  return line?.startsWith('=') === true ? lineOf(line.slice(1), message) : line;
}

/**
 * Returns the description of a message, such as `core.v1/Pod`. Undefined when `facts.ts` does not have it.
 */
export function messageFacts(name: string): MessageFacts | undefined {
  const known = messages.get(name);
  if (known !== undefined) {
    return known;
  }
  const [packageName = '', message = ''] = name.split('/');
  const line = lineOf(packageName, message);
  const facts = line === undefined ? undefined : parseMessage(line, packageName);
  if (facts !== undefined) {
    messages.set(name, facts);
  }
  return facts;
}

/**
 * Returns the message of a kind: `apps/v1` and `Deployment` make `apps.v1/Deployment`. Some kinds of meta/v1,
 * such as DeleteOptions, belong to every group. Undefined for kinds of groups that are not Kubernetes' own.
 */
export function kindMessage(apiVersion: string, kind: string): string | undefined {
  const known = kindMessages.get(apiVersion)?.get(kind);
  if (known !== undefined) {
    return known;
  }
  const found = findKindMessage(apiVersion, kind);
  if (found !== undefined) {
    kindMessages.set(
      apiVersion,
      (kindMessages.get(apiVersion) ?? new Map<string, string>()).set(kind, found),
    );
  }
  return found;
}

/** By version and kind. Only kinds that exist are cached, so that values cannot fill the memory. */
const kindMessages = new Map<string, Map<string, string>>();

function findKindMessage(apiVersion: string, kind: string): string | undefined {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  if (!Object.hasOwn(groupPackages, group)) {
    return undefined;
  }
  const own = `${groupPackages[group] ?? ''}.${version}/${kind}`;
  return [own, `meta.v1/${kind}`].find((name) => messageFacts(name) !== undefined);
}
