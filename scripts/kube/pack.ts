import type { Field, Messages, Shape } from './field.js';

const scalarLetters: Readonly<Record<string, string>> = {
  string: 's',
  int32: 'i',
  int64: 'l',
  bool: 'b',
  bytes: 'y',
  double: 'd',
};

const shapeSigns: Readonly<Record<Shape, string>> = { one: '', list: '[', map: '{' };

function typeText(type: string, packageName: string): string {
  const own = `${packageName}/`;
  return scalarLetters[type] ?? (type.startsWith(own) ? type.slice(own.length) : type);
}

/**
 * True if an empty field is left out. This also applies to pointers, slices and maps that some releases do
 * not have: the program that wrote the object may not have known the field, so it must not be shown as empty.
 */
function isLeftOut({ omitsEmpty, isPartial, isPointer, shape, type }: Field): boolean {
  return omitsEmpty || (isPartial && (isPointer || shape !== 'one' || type === 'bytes'));
}

function fieldText(field: Field, packageName: string, previousNumber: number): string {
  const number = field.number === previousNumber + 1 ? '' : String(field.number);
  const flags = `${field.isPointer ? '*' : ''}${isLeftOut(field) ? '?' : ''}${field.isInline ? '~' : ''}`;
  return `${number}${field.name} ${shapeSigns[field.shape]}${typeText(field.type, packageName)}${flags}`;
}

function messageText(fields: ReadonlyMap<number, Field>, packageName: string): string {
  let previous = 0;
  return [...fields.values()]
    .toSorted((one, other) => one.number - other.number)
    .map((field) => {
      const text = fieldText(field, packageName, previous);
      previous = field.number;
      return text;
    })
    .join(',');
}

const compare = (one: string, other: string): number => (one < other ? -1 : Number(one > other));

/**
 * The text of one package. If another package has the same message with the same text, the line is
 * `Name=package`.
 */
function packageText(messages: Messages, packageName: string, firstWith: Map<string, string>): string {
  const lines = [...messages.keys()]
    .filter((key) => key.startsWith(`${packageName}/`))
    .sort(compare)
    .map((key) => {
      const name = key.slice(packageName.length + 1);
      const text = messageText(messages.get(key) ?? new Map(), packageName);
      const whole = `${name} ${text}`;
      const first = firstWith.get(whole);
      firstWith.set(whole, first ?? packageName);
      const isShorter = first !== undefined && first.length < text.length;
      return isShorter ? `${name}=${first}` : whole;
    });
  return lines.join('\n');
}

/**
 * Returns the messages of each package as text, by the package's name. `source/kubernetes/codec/facts.ts` explains the
 * format.
 */
export function pack(messages: Messages): ReadonlyMap<string, string> {
  const packages = [...new Set([...messages.keys()].map((key) => key.slice(0, key.indexOf('/'))))].sort(
    compare,
  );
  const firstWith = new Map<string, string>();
  return new Map(packages.map((name) => [name, packageText(messages, name, firstWith)]));
}
