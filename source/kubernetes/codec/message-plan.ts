import { type FieldSelection, onlyKeys } from './field-selection.js';
import { type FieldFacts, indexByNumber, messageFacts, type ScalarType } from './schema.js';
import { isStringList, type SpecialRule, specialRule } from './special-rules.js';
import { type FieldPositions, fieldNumberMax, type WireType } from './wire.js';

/**
 * The fields of a message that are decoded, with all that the decoder needs of them. Plans are computed once
 * and cached, because a list has thousands of objects with the same fields.
 */
export interface MessagePlan {
  readonly fields: readonly FieldPlan[];
  /** The index in `fields` for each field number. */
  readonly positions: FieldPositions;
  /**
   * Like `positions`, for a selection. Other fields are skipped. Undefined if all fields of the message are
   * decoded.
   */
  readonly wanted: FieldPositions | undefined;
  /** The highest number that a selection has. API servers write fields in the order of their numbers. */
  readonly numberMax: number;
  /** True for a selection of no fields, which only shows that the message is there. */
  readonly isEmpty: boolean;
  /** True if an empty message is printed with fields that are null. */
  readonly hasNulls: boolean;
}

export const wireTypes: Readonly<Record<ScalarType, WireType>> = { s: 2, y: 2, i: 0, l: 0, b: 0, d: 1 };

export class FieldPlan {
  readonly number: number;
  readonly name: string;
  readonly shape: FieldFacts['shape'];
  readonly scalar: ScalarType | undefined;
  readonly isInline: boolean;
  /** The wire type of the field; a packed list may have a different wire type. */
  readonly wireType: WireType;
  /** The names that are printed as null when the field is absent. An inline field may have several. */
  readonly nulls: readonly string[];
  /** True for a scalar that is left out when it has its zero value. */
  readonly omitsZero: boolean;
  /** True for a message that is a list of strings in Go, and left out without any. */
  readonly omitsEmptyList: boolean;
  /** True for one message in a field of its own, which is printed also when it is empty. */
  readonly isOneMessage: boolean;
  /** The name of the message that the field holds; empty for scalars. */
  readonly message: string;
  /** Decodes the message, if Go prints it with hand-written code. */
  readonly rule: SpecialRule | undefined;
  /** Beginnings of the keys that are decoded in a map; undefined for all. */
  readonly keys: readonly Buffer[] | undefined;
  /** True for a map of scalars whose values are not needed. */
  readonly skipsValues: boolean;
  readonly #selection: FieldSelection | undefined;
  #content: MessagePlan | undefined;

  /** @param selection the fields to decode of the message that the field holds; undefined for all */
  constructor(facts: FieldFacts, selection: FieldSelection | undefined) {
    const { number, name, shape, scalar, message, isInline, isPointer, omitsEmpty } = facts;
    this.number = number;
    this.name = name;
    this.shape = shape;
    this.scalar = scalar;
    this.isInline = isInline;
    this.wireType = scalar === undefined || shape === 'map' ? 2 : wireTypes[scalar];
    this.omitsZero = omitsEmpty && !isPointer;
    this.omitsEmptyList = omitsEmpty && !isPointer && isStringList(message);
    this.message = message;
    this.rule = specialRule(message);
    this.isOneMessage = shape === 'one' && scalar === undefined && !isInline && !this.omitsEmptyList;
    const isMap = shape === 'map';
    const steps = isMap ? selection?.fields : undefined;
    this.keys = steps === undefined || steps.has(onlyKeys) ? undefined : Array.from(steps.keys(), toBytes);
    this.skipsValues = steps?.size === 1 && steps.has(onlyKeys);
    this.#selection = isMap ? undefined : selection;
    this.nulls = isInline
      ? (this.content?.fields ?? []).flatMap(({ nulls }) => nulls)
      : !omitsEmpty && isNullable(facts)
        ? [name]
        : [];
  }

  /** The plan of the message that the field holds. Undefined for scalars, and if `facts.ts` does not have it. */
  get content(): MessagePlan | undefined {
    // Messages contain themselves, so this cannot be computed in advance.
    this.#content ??= planMessage(this.message, this.#selection);
    return this.#content;
  }
}

const toBytes = (text: string): Buffer => Buffer.from(text);

/**
 * True for fields that are null in Go when they are absent: pointers, slices, bytes and maps. Others have a
 * zero value.
 */
function isNullable({ isPointer, shape, scalar, message }: FieldFacts): boolean {
  return isPointer || shape !== 'one' || scalar === 'y' || isStringList(message);
}

const wholePlans = new Map<string, MessagePlan>();
const selectedPlans = new WeakMap<FieldSelection, Map<string, MessagePlan>>();

/** Undefined for a message that `facts.ts` does not have. */
export function planMessage(name: string, selection: FieldSelection | undefined): MessagePlan | undefined {
  const plans =
    selection === undefined ? wholePlans : (selectedPlans.get(selection) ?? new Map<string, MessagePlan>());
  const known = plans.get(name);
  if (known !== undefined) {
    return known;
  }
  const facts = messageFacts(name);
  if (facts === undefined) {
    return undefined;
  }
  const plan = createPlan(facts.fields, selection);
  plans.set(name, plan);
  if (selection !== undefined) {
    selectedPlans.set(selection, plans);
  }
  return plan;
}

function createPlan(all: readonly FieldFacts[], selection: FieldSelection | undefined): MessagePlan {
  const facts = selection === undefined ? all : all.filter((field) => isSelected(field, selection));
  const fields = facts.map(
    (field) => new FieldPlan(field, field.isInline ? selection : selection?.fields.get(field.name)),
  );
  const positions = indexByNumber(facts, all);
  return {
    fields,
    positions,
    wanted: selection === undefined ? undefined : positions,
    numberMax: selection === undefined ? fieldNumberMax : (fields.at(-1)?.number ?? 0),
    isEmpty: selection !== undefined && fields.length === 0,
    hasNulls: fields.some(({ nulls }) => nulls.length > 0),
  };
}

/** The fields of an inline message are selected by their own names. */
function isSelected({ isInline, name, message }: FieldFacts, selection: FieldSelection): boolean {
  return isInline ? (planMessage(message, selection)?.fields ?? []).length > 0 : selection.fields.has(name);
}
