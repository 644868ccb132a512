import { JsonError, parseJson } from './json.js';
import { textOf } from './text.js';
import { durationText, isZeroTime, microTimeText, timeText } from './time.js';
import type { KubeTree } from './tree.js';
import { FieldScanner, int32, int64, type Range, scanFields, varint, type WireField } from './wire.js';

/** The parts of the decoder that a hand-written rule uses. */
export interface SpecialContext {
  readonly bytes: Buffer;
  /** Reports a problem at the decoder's current path. */
  addProblem(text: string): void;
  decodeMessage(name: string, pieces: readonly Range[]): KubeTree;
}

/**
 * Decodes a message that Go prints with hand-written code. `pieces` are the parts that the message came in.
 */
export type SpecialRule = (context: SpecialContext, pieces: readonly Range[]) => KubeTree;

type Fields = ReadonlyMap<number, readonly WireField[]>;

/**
 * Returns the fields of a small message that have the wanted number and type. It reports all others as
 * problems, so that nothing is dropped silently.
 */
function decodeFields(
  context: SpecialContext,
  pieces: readonly Range[],
  wanted: Readonly<Record<number, number>>,
): Fields {
  const found = new Map<number, WireField[]>();
  const addField = (field: WireField): void => {
    if (wanted[field.number] !== field.wireType) {
      context.addProblem(`unknown field #${field.number}`);
      return;
    }
    const same = found.get(field.number);
    if (same === undefined) {
      found.set(field.number, [field]);
    } else {
      same.push(field);
    }
  };
  for (const piece of pieces) {
    const wrong = scanFields(context.bytes, piece, addField);
    if (wrong !== undefined) {
      context.addProblem(wrong);
    }
  }
  return found;
}

const findLastField = (fields: Fields, number: number): WireField | undefined => fields.get(number)?.at(-1);

const isEmpty = (pieces: readonly Range[]): boolean => pieces.every(({ start, end }) => start === end);

/** Every object has times, so this does without the maps of `decodeFields`. */
function decodeSecondsAndNanos(context: SpecialContext, pieces: readonly Range[]) {
  let seconds: number | bigint = 0;
  let nanos = 0;
  for (const { start, end } of pieces) {
    const scanner = new FieldScanner(context.bytes, start, end);
    while (scanner.next()) {
      if (scanner.number === 1 && scanner.wireType === 0) {
        seconds = int64(context.bytes, scanner);
      } else if (scanner.number === 2 && scanner.wireType === 0) {
        nanos = int32(context.bytes, scanner);
      } else {
        context.addProblem(`unknown field #${scanner.number}`);
      }
    }
    if (scanner.problem !== undefined) {
      context.addProblem(scanner.problem);
    }
  }
  return { seconds, nanos };
}

/** Whole seconds. Go does not print fractions of this type. */
const decodeTime: SpecialRule = (context, pieces) => {
  const { seconds } = decodeSecondsAndNanos(context, pieces);
  return isEmpty(pieces) || isZeroTime(seconds, 0) ? null : timeText(seconds);
};

const decodeMicroTime: SpecialRule = (context, pieces) => {
  const { seconds, nanos } = decodeSecondsAndNanos(context, pieces);
  return isEmpty(pieces) || isZeroTime(seconds, Math.trunc(nanos / 1_000))
    ? null
    : microTimeText(seconds, nanos);
};

const decodeDuration: SpecialRule = (context, pieces) => {
  const field = findLastField(decodeFields(context, pieces, { 1: 0 }), 1);
  return durationText(field === undefined ? 0n : BigInt(int64(context.bytes, field)));
};

const decodeQuantity: SpecialRule = (context, pieces) => {
  const field = findLastField(decodeFields(context, pieces, { 1: 2 }), 1);
  return field === undefined ? '0' : textOf(context.bytes, field);
};

/** Field 1 says which of both it is, 2 is the integer, 3 the string. */
const decodeIntOrString: SpecialRule = (context, pieces) => {
  const fields = decodeFields(context, pieces, { 1: 0, 2: 0, 3: 2 });
  const [type, integer, text] = [1, 2, 3].map((number) => findLastField(fields, number));
  const which = type === undefined ? 0 : int64(context.bytes, type);
  if (which === 1) {
    return text === undefined ? '' : textOf(context.bytes, text);
  }
  if (which !== 0) {
    context.addProblem(`type ${which} is neither integer nor string`);
  }
  return integer === undefined ? 0 : int32(context.bytes, integer);
};

/** Field 1 is JSON text. An empty text means null. */
const decodeRawJson: SpecialRule = (context, pieces) => {
  const field = findLastField(decodeFields(context, pieces, { 1: 2 }), 1);
  if (field === undefined || field.start === field.end) {
    return null;
  }
  try {
    return parseJson(textOf(context.bytes, field));
  } catch (error) {
    if (!(error instanceof JsonError)) {
      throw error;
    }
    context.addProblem(`should be JSON, but ${error.message}; shown as base64`);
    return context.bytes.toString('base64', field.start, field.end);
  }
};

/** Field 1 has the strings. */
const decodeStrings: SpecialRule = (context, pieces) =>
  (decodeFields(context, pieces, { 1: 2 }).get(1) ?? []).map((field) => textOf(context.bytes, field));

const special = new Map<string, SpecialRule>([
  ['meta.v1/Time', decodeTime],
  ['meta.v1/MicroTime', decodeMicroTime],
  ['meta.v1/Duration', decodeDuration],
  ['meta.v1/FieldsV1', decodeRawJson],
  ['runtime/RawExtension', decodeRawJson],
  ['resource/Quantity', decodeQuantity],
  ['resource/QuantityValue', decodeQuantity],
  ['intstr/IntOrString', decodeIntOrString],
]);

/** Messages that are slices of strings in Go. Without a string they count as absent. */
const stringLists: ReadonlySet<string> = new Set([
  'meta.v1/Verbs',
  'authentication.v1/AttestationValue',
  'authentication.v1/ExtraValue',
  'authentication.v1beta1/ExtraValue',
  'authorization.v1/ExtraValue',
  'authorization.v1beta1/ExtraValue',
  'certificates.v1/ExtraValue',
  'certificates.v1beta1/ExtraValue',
]);
for (const name of stringLists) {
  special.set(name, decodeStrings);
}

/** Rules for schemas in CustomResourceDefinitions, at places where JSON Schema allows different types. */
function schemaRules(packageName: string): readonly (readonly [name: string, rule: SpecialRule])[] {
  const schema = `${packageName}/JSONSchemaProps`;
  const decodeSchemaOr =
    (otherwise: KubeTree): SpecialRule =>
    (context, pieces) =>
      pieces.length === 0 ? otherwise : context.decodeMessage(schema, pieces);
  const decodeSchemaOrList =
    (decodeItem: (context: SpecialContext, field: WireField) => KubeTree): SpecialRule =>
    (context, pieces) => {
      const fields = decodeFields(context, pieces, { 1: 2, 2: 2 });
      const items = fields.get(2)?.map((field) => decodeItem(context, field));
      return items ?? decodeSchemaOr(null)(context, fields.get(1) ?? []);
    };
  return [
    [`${packageName}/JSON`, decodeRawJson],
    [
      `${packageName}/JSONSchemaPropsOrArray`,
      decodeSchemaOrList((context, field) => context.decodeMessage(schema, [field])),
    ],
    [
      `${packageName}/JSONSchemaPropsOrStringArray`,
      decodeSchemaOrList(({ bytes }, field) => textOf(bytes, field)),
    ],
    [
      `${packageName}/JSONSchemaPropsOrBool`,
      (context, pieces) => {
        const fields = decodeFields(context, pieces, { 1: 0, 2: 2 });
        const allows = findLastField(fields, 1);
        const isAllowed = allows !== undefined && isTrue(context.bytes, allows);
        return decodeSchemaOr(isAllowed)(context, fields.get(2) ?? []);
      },
    ],
  ];
}
for (const [name, rule] of ['apiextensions.v1', 'apiextensions.v1beta1'].flatMap(schemaRules)) {
  special.set(name, rule);
}

/** Reads a boolean. Any bit makes it true. */
export function isTrue(bytes: Uint8Array, { start, end }: Range): boolean {
  return Number(varint(bytes, start, end)) !== 0;
}

/** Returns the rule for a message that `facts.ts` does not describe. */
export function specialRule(name: string): SpecialRule | undefined {
  return special.get(name);
}

/** True for messages that `omitempty` drops when they are empty, because they are slices in Go. */
export function isStringList(name: string): boolean {
  return stringLists.has(name);
}
