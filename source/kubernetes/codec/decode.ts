/** Decodes Kubernetes' protobuf into the fields that its JSON has. */

import type { ObjectType } from './envelope.js';
import type { FieldSelection } from './field-selection.js';
import { type FieldPlan, type MessagePlan, planMessage, wireTypes } from './message-plan.js';
import { addNumberedFields, unknownFieldName } from './numbered-fields.js';
import type { ScalarType } from './schema.js';
import { isTrue, type SpecialContext, specialRule } from './special-rules.js';
import { textOf } from './text.js';
import type { KubeMap, KubeTree } from './tree.js';
import {
  copyField,
  double,
  type FieldCursor,
  FieldScanner,
  int32,
  int64,
  type Range,
  SortedFields,
  scanFields,
  type WireField,
} from './wire.js';

/** A decoded protobuf message, in the form in which Kubernetes prints it as JSON. */
export interface Decoded {
  readonly tree: KubeMap;
  /** Problems of the bytes, each with its path. Empty for a valid message. */
  readonly problems: readonly string[];
}

/**
 * The largest number of names and indexes in the path to a field. Kubernetes' own messages need about twenty.
 */
const depthMax = 200;
/** Further problems are only counted. */
const problemsMax = 20;

/** The value of a map entry that comes without a value. */
function zeroValue(scalar: ScalarType): KubeTree {
  return scalar === 's' || scalar === 'y' ? '' : scalar === 'b' ? false : 0;
}

function isZero(value: KubeTree): boolean {
  return value === '' || value === 0 || value === false;
}

/** Lists have many messages without a field that is wanted. One map is enough for all of them. */
const emptyTree: KubeMap = new Map();

/** Stops the decoding of an object whose fields are not in the order of their numbers. */
class WrongOrder extends Error {}

/** Decodes one message and everything in it. Damaged parts do not keep it from reading the others. */
class MessageDecoder implements SpecialContext {
  readonly bytes: Buffer;
  readonly problems: string[] = [];
  /** Names, and indexes of lists. */
  readonly #path: (string | number)[] = [];
  readonly #sorts: boolean;
  readonly #checksRest: boolean;
  #unlisted = 0;

  /**
   * @param sorts true to sort the fields of each message. API servers have done that.
   * @param checksRest false to end each message after its last wanted field
   */
  constructor(bytes: Buffer, sorts: boolean, checksRest: boolean) {
    this.bytes = bytes;
    this.#sorts = sorts;
    this.#checksRest = checksRest;
  }

  addProblem(text: string): void {
    if (this.problems.length < problemsMax) {
      this.problems.push(this.#path.length === 0 ? text : `${this.#path.join('.')}: ${text}`);
    } else {
      this.#unlisted += 1;
    }
  }

  listProblems(): readonly string[] {
    return this.#unlisted === 0 ? this.problems : [...this.problems, `and ${this.#unlisted} more`];
  }

  decodeMessage(name: string, pieces: readonly Range[]): KubeTree {
    const rule = specialRule(name);
    const plan = planMessage(name, undefined);
    return rule === undefined
      ? this.#decodeFields(name, plan, this.#joinPieces(plan, pieces))
      : rule(this, pieces);
  }

  #decodeFields(name: string, plan: MessagePlan | undefined, cursor: FieldCursor): KubeTree {
    const tree = new Map<string, KubeTree>();
    this.fill(tree, name, plan, cursor, '');
    return tree;
  }

  /** Decodes a message that is in one piece, as nearly all are. */
  #decodePiece(field: FieldPlan, start: number, end: number): KubeTree {
    if (field.rule !== undefined) {
      return field.rule(this, [{ start, end }]);
    }
    const plan = field.content;
    return plan?.isEmpty === true || (start === end && plan?.hasNulls === false)
      ? emptyTree
      : this.#decodeFields(field.message, plan, this.open(plan, start, end));
  }

  /**
   * Adds the fields of a message to `tree`, in the order of their numbers. It runs for each message of each object of
   * a list, so it makes nothing for a field that is skipped.
   * @param outer the number of the inline field that contains them
   * @throws WrongOrder unless the decoder sorts
   */
  fill(
    tree: Map<string, KubeTree>,
    name: string,
    plan: MessagePlan | undefined,
    cursor: FieldCursor,
    outer: string,
  ): void {
    if (plan === undefined || this.#path.length > depthMax) {
      this.addProblem(plan === undefined ? `${name} is not known` : 'nested too deeply to be shown');
      return;
    }
    const unknown: WireField[] | undefined = plan.wanted === undefined ? [] : undefined;
    this.#takeFields(tree, plan, cursor, unknown, outer);
    if (cursor.problem !== undefined) {
      this.addProblem(cursor.problem);
    }
    if (unknown !== undefined && unknown.length > 0) {
      addNumberedFields(tree, this.bytes, unknown, (number) => unknownFieldName(`${outer}${number}`));
    }
  }

  #takeFields(
    tree: Map<string, KubeTree>,
    { fields, positions }: MessagePlan,
    cursor: FieldCursor,
    unknown: WireField[] | undefined,
    outer: string,
  ): void {
    /** Fields before this position are in the tree. */
    let next = 0;
    for (let hasField = cursor.next(); hasField;) {
      const position = positions[cursor.number];
      const field = position === undefined ? undefined : fields[position];
      if (position === undefined || field === undefined || !this.#fits(field, cursor)) {
        unknown?.push(copyField(cursor));
        hasField = cursor.next();
        continue;
      }
      if (position < next) {
        throw new WrongOrder();
      }
      putNulls(tree, fields, next, position);
      next = position + 1;
      hasField = this.#takeField(tree, field, cursor, unknown, outer);
    }
    putNulls(tree, fields, next, fields.length);
  }

  /** The fields of a message that its plan has, or all. */
  open(plan: MessagePlan | undefined, start: number, end: number): FieldCursor {
    return this.#sorts
      ? new SortedFields(this.bytes, [{ start, end }], plan?.wanted)
      : new FieldScanner(
          this.bytes,
          start,
          end,
          plan?.wanted,
          this.#checksRest ? undefined : plan?.numberMax,
        );
  }

  #joinPieces(plan: MessagePlan | undefined, pieces: readonly Range[]): FieldCursor {
    const piece = pieces[0];
    return piece === undefined || pieces.length > 1
      ? new SortedFields(this.bytes, pieces, plan?.wanted)
      : this.open(plan, piece.start, piece.end);
  }

  #fits(field: FieldPlan, { number, wireType }: WireField): boolean {
    if (wireType === field.wireType || (field.shape === 'list' && wireType === 2)) {
      return true;
    }
    this.addProblem(`field ${number} has wire type ${wireType}, which is wrong for ${field.name}`);
    return false;
  }

  /**
   * Adds the field at which the cursor stands, and continues to the next field. All occurrences of a field
   * follow each other.
   * @returns false if there is no next field
   */
  #takeField(
    tree: Map<string, KubeTree>,
    field: FieldPlan,
    cursor: FieldCursor,
    unknown: WireField[] | undefined,
    outer: string,
  ): boolean {
    if (field.shape === 'one' && field.scalar !== undefined) {
      return this.#takeScalar(tree, field, field.scalar, cursor, unknown);
    }
    return field.shape === 'list' && field.scalar === undefined
      ? this.#takeMessages(tree, field, cursor, unknown)
      : this.#takeOther(tree, field, cursor, unknown, outer);
  }

  /** The last occurrence of a scalar counts. */
  #takeScalar(
    tree: Map<string, KubeTree>,
    field: FieldPlan,
    scalar: ScalarType,
    cursor: FieldCursor,
    unknown: WireField[] | undefined,
  ): boolean {
    let value = this.#scalar(scalar, cursor);
    let hasField = cursor.next();
    for (; hasField && cursor.number === field.number; hasField = cursor.next()) {
      if (this.#fits(field, cursor)) {
        value = this.#scalar(scalar, cursor);
      } else {
        unknown?.push(copyField(cursor));
      }
    }
    if (!field.omitsZero || !isZero(value)) {
      tree.set(field.name, value);
    }
    return hasField;
  }

  /** Each occurrence is one message of a list. */
  #takeMessages(
    tree: Map<string, KubeTree>,
    field: FieldPlan,
    cursor: FieldCursor,
    unknown: WireField[] | undefined,
  ): boolean {
    const items = [this.#decodeItem(field, 0, cursor)];
    let hasField = cursor.next();
    for (; hasField && cursor.number === field.number; hasField = cursor.next()) {
      if (this.#fits(field, cursor)) {
        items.push(this.#decodeItem(field, items.length, cursor));
      } else {
        unknown?.push(copyField(cursor));
      }
    }
    tree.set(field.name, items);
    return hasField;
  }

  #decodeItem(field: FieldPlan, index: number, { start, end }: Range): KubeTree {
    this.#path.push(field.name, index);
    const item = this.#decodePiece(field, start, end);
    this.#path.pop();
    this.#path.pop();
    return item;
  }

  /** The occurrences of a message, a map or a list of scalars are joined. */
  #takeOther(
    tree: Map<string, KubeTree>,
    field: FieldPlan,
    cursor: FieldCursor,
    unknown: WireField[] | undefined,
    outer: string,
  ): boolean {
    const { number, wireType, start, end } = cursor;
    let hasField = cursor.next();
    if (field.isOneMessage && !(hasField && cursor.number === number)) {
      this.#path.push(field.name);
      tree.set(field.name, this.#decodePiece(field, start, end));
      this.#path.pop();
      return hasField;
    }
    const { keys } = field;
    const found: WireField[] = [];
    if (hasKey(this.bytes, start, keys)) {
      found.push({ number, wireType, start, end });
    }
    for (; hasField && cursor.number === number; hasField = cursor.next()) {
      if (hasKey(this.bytes, cursor.start, keys)) {
        (this.#fits(field, cursor) ? found : unknown)?.push(copyField(cursor));
      }
    }
    if (field.isInline) {
      const content = this.#joinPieces(field.content, found);
      this.fill(tree, field.message, field.content, content, `${outer}${field.number}.`);
      return hasField;
    }
    this.#path.push(field.name);
    const value = this.#value(field, found);
    this.#path.pop();
    if (!field.omitsEmptyList || !Array.isArray(value) || value.length > 0) {
      tree.set(field.name, value);
    }
    return hasField;
  }

  #value(field: FieldPlan, found: readonly WireField[]): KubeTree {
    if (field.shape === 'map') {
      return this.#map(field, found);
    }
    return field.scalar === undefined ? this.#message(field, found) : this.#scalars(field.scalar, found);
  }

  #message(field: FieldPlan, pieces: readonly Range[]): KubeTree {
    return field.rule === undefined
      ? this.#decodeFields(field.message, field.content, this.#joinPieces(field.content, pieces))
      : field.rule(this, pieces);
  }

  #scalars(scalar: ScalarType, found: readonly WireField[]): KubeTree {
    return found.flatMap((item) =>
      item.wireType === wireTypes[scalar] ? [this.#scalar(scalar, item)] : this.#packed(scalar, item),
    );
  }

  /** Decodes a packed list: numbers without tags between them. */
  #packed(scalar: ScalarType, range: Range): readonly KubeTree[] {
    const items: KubeTree[] = [];
    for (let at = range.start; at < range.end;) {
      let end = at;
      while (end < range.end && (this.bytes[end] ?? 0) >= 0x80) {
        end += 1;
      }
      end = scalar === 'd' ? at + 8 : end + 1;
      if (end > range.end) {
        this.addProblem('the last number is cut off');
        break;
      }
      items.push(this.#scalar(scalar, { start: at, end }));
      at = end;
    }
    return items;
  }

  #map(field: FieldPlan, found: readonly WireField[]): KubeTree {
    const entries = new Map<string, KubeTree>();
    for (const entry of found) {
      this.#addEntry(entries, field, entry);
    }
    return entries;
  }

  /** In an entry of a map, field 1 is the key and field 2 the value. */
  #addEntry(entries: Map<string, KubeTree>, field: FieldPlan, entry: Range): void {
    const { scalar } = field;
    const wanted = scalar === undefined ? 2 : wireTypes[scalar];
    let key = '';
    let value = scalar === undefined ? null : zeroValue(scalar);
    const messages: WireField[] = [];
    const scanner = new FieldScanner(this.bytes, entry.start, entry.end);
    while (scanner.next()) {
      if (scanner.number === 1 && scanner.wireType === 2) {
        key = textOf(this.bytes, scanner);
      } else if (scanner.number !== 2 || scanner.wireType !== wanted) {
        this.addProblem(`unknown field #${scanner.number} in an entry`);
      } else if (scalar === undefined) {
        messages.push(copyField(scanner));
      } else if (!field.skipsValues) {
        value = this.#scalar(scalar, scanner);
      }
    }
    if (scanner.problem !== undefined) {
      this.addProblem(scanner.problem);
    }
    if (scalar === undefined) {
      this.#path.push(key.slice(0, 80));
      value = this.#message(field, messages);
      this.#path.pop();
    }
    entries.set(key, value);
  }

  #scalar(scalar: ScalarType, range: Range): KubeTree {
    switch (scalar) {
      case 's':
        return textOf(this.bytes, range);
      case 'y':
        return this.bytes.toString('base64', range.start, range.end);
      case 'i':
        return int32(this.bytes, range);
      case 'l':
        return int64(this.bytes, range);
      case 'b':
        return isTrue(this.bytes, range);
      case 'd':
        return double(this.bytes, range);
    }
  }
}

/** The tag of a map entry's key, and the bytes before its text: the tag and a length below 128. */
const keyTag = 0x0a;
const beforeKey = 2;

/** False for a map entry whose key begins with none of `keys`. Without any, the field is wanted whole. */
function hasKey(bytes: Buffer, start: number, keys: readonly Buffer[] | undefined): boolean {
  if (keys === undefined || bytes[start] !== keyTag || (bytes[start + 1] ?? 0) >= 0x80) {
    return true;
  }
  return keys.some((key) => key.every((byte, at) => bytes[start + beforeKey + at] === byte));
}

/** Adds null for the fields from one position to another, which are absent, where they are printed so. */
function putNulls(tree: Map<string, KubeTree>, fields: readonly FieldPlan[], from: number, to: number): void {
  for (let position = from; position < to; position += 1) {
    const nulls = fields[position]?.nulls ?? [];
    for (let at = 0; at < nulls.length; at += 1) {
      tree.set(nulls[at] ?? '', null);
    }
  }
}

/**
 * Decodes a message that `facts.ts` describes, such as `core.v1/Pod`.
 * @param selection the fields to decode; undefined for all
 * @param type of an object, with which its tree begins; undefined for other messages
 */
export function decodeKnown(
  name: string,
  bytes: Buffer,
  range: Range,
  selection?: FieldSelection,
  type?: ObjectType,
): Decoded {
  const plan = planMessage(name, selection);
  const checksRest = selection === undefined || selection.checksRest === true;
  try {
    return decodeWith(new MessageDecoder(bytes, false, checksRest), name, plan, range, beginTree(type));
  } catch (error) {
    if (error instanceof WrongOrder) {
      return decodeWith(new MessageDecoder(bytes, true, checksRest), name, plan, range, beginTree(type));
    }
    throw error;
  }
}

/** The beginning of an object's tree, to which its fields are added. */
export function beginTree(type: ObjectType | undefined): Map<string, KubeTree> {
  const tree = new Map<string, KubeTree>();
  if (type !== undefined) {
    tree.set('apiVersion', type.apiVersion);
    tree.set('kind', type.kind);
  }
  return tree;
}

function decodeWith(
  decoder: MessageDecoder,
  name: string,
  plan: MessagePlan | undefined,
  range: Range,
  tree: Map<string, KubeTree>,
): Decoded {
  decoder.fill(tree, name, plan, decoder.open(plan, range.start, range.end), '');
  return { tree, problems: decoder.listProblems() };
}

/**
 * Decodes an object of an unknown kind. Field 1 is its metadata, as in all kinds. The others appear by their
 * numbers, as text if they can be text.
 */
export function decodeUnknown(bytes: Buffer, range: Range): Decoded {
  const tree = new Map<string, KubeTree>();
  const rest: WireField[] = [];
  const wrong = scanFields(bytes, range, (field) => rest.push(field));
  const meta = rest.filter(({ number }) => number === 1);
  const metadata = metadataOf(bytes, meta);
  if (metadata !== undefined) {
    tree.set('metadata', metadata);
  }
  const numbered = metadata === undefined ? rest : rest.filter(({ number }) => number !== 1);
  addNumberedFields(tree, bytes, numbered, unknownFieldName);
  return { tree, problems: wrong === undefined ? [] : [wrong] };
}

/** Undefined when field 1 is not an ObjectMeta. */
function metadataOf(bytes: Buffer, [field, ...more]: readonly WireField[]): KubeMap | undefined {
  if (field === undefined || more.length > 0 || field.wireType !== 2) {
    return undefined;
  }
  const { tree, problems } = decodeKnown('meta.v1/ObjectMeta', bytes, field);
  const isIntact = problems.length === 0 && [...tree.keys()].every((name) => !name.startsWith('unknown'));
  return isIntact ? tree : undefined;
}
