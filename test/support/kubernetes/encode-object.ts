import { type FieldFacts, kindMessage, messageFacts } from '../../../source/kubernetes/codec/schema.js';
import { isStringList, specialRule } from '../../../source/kubernetes/codec/special-rules.js';
import { doubleField, field, int, stored } from './wire-writer.js';

/** A plain object of a built-in kind, as its YAML has it. */
export interface PlainObject {
  readonly [name: string]: PlainValue;
}
export type PlainValue = string | number | boolean | PlainObject | readonly PlainValue[];

const isObject = (value: PlainValue | undefined): value is PlainObject =>
  typeof value === 'object' && !Array.isArray(value);

/** Encodes an object as an API server stores it. */
export function encodeObject(apiVersion: string, kind: string, object: PlainObject): Buffer {
  const message = kindMessage(apiVersion, kind);
  if (message === undefined) {
    throw new Error(`${apiVersion} has no ${kind}`);
  }
  return stored(apiVersion, kind, ...encodeFields(message, object));
}

function encodeFields(message: string, object: PlainObject): readonly Uint8Array[] {
  const encoded: Uint8Array[] = [];
  for (const facts of messageFacts(message)?.fields ?? []) {
    const { name, number, shape, isInline } = facts;
    const value = object[name];
    if (isInline) {
      encoded.push(field(number, ...encodeFields(facts.message, object)));
    } else if (shape === 'list' && Array.isArray(value)) {
      encoded.push(...value.map((item: PlainValue) => encodeField(facts, number, item)));
    } else if (shape === 'map' && isObject(value)) {
      const members = Object.entries(value);
      encoded.push(
        ...members.map(([key, member]) => field(number, field(1, key), encodeField(facts, 2, member))),
      );
    } else if (value !== undefined) {
      encoded.push(encodeField(facts, number, value));
    }
  }
  return encoded;
}

function encodeField({ scalar, message }: FieldFacts, number: number, value: PlainValue): Uint8Array {
  switch (scalar) {
    case 's':
      return field(number, String(value));
    case 'y':
      return field(number, Buffer.from(String(value), 'base64'));
    case 'i':
    case 'l':
    case 'b':
      return int(number, Number(value));
    case 'd':
      return doubleField(number, Number(value));
    case undefined:
      return field(
        number,
        ...(specialRule(message) === undefined
          ? encodeFields(message, isObject(value) ? value : {})
          : encodeSpecial(message, value)),
      );
  }
}

/** Encodes a message that Go prints with hand-written code. */
function encodeSpecial(message: string, value: PlainValue): readonly Uint8Array[] {
  if (isStringList(message)) {
    return Array.isArray(value) ? value.map((text: PlainValue) => field(1, String(text))) : [];
  }
  switch (message) {
    case 'meta.v1/Time':
    case 'meta.v1/MicroTime':
      return [int(1, Math.floor(Date.parse(String(value)) / 1_000))];
    case 'meta.v1/Duration':
      return [int(1, Number(value))];
    case 'intstr/IntOrString':
      return typeof value === 'number' ? [int(1, 0), int(2, value)] : [int(1, 1), field(3, String(value))];
    case 'resource/Quantity':
    case 'resource/QuantityValue':
      return [field(1, String(value))];
    default:
      return [field(1, JSON.stringify(value))];
  }
}
