/** Checks protobuf without building its tree, which takes five times as long. Triage checks every stored object. */

import { hasObject, readEnvelope } from './envelope.js';
import { type FieldPlan, type MessagePlan, planMessage, wireTypes } from './message-plan.js';
import { kindMessage } from './schema.js';
import type { SpecialContext, SpecialRule } from './special-rules.js';
import { FieldScanner, type Range } from './wire.js';

/** Far below the depth at which the decoder gives up. */
const depthMax = 50;

/** True only for an object in which the decoder finds no problem. False says nothing: the decoder has to judge. */
export function isIntactProtobuf(bytes: Buffer): boolean {
  const envelope = readEnvelope(bytes, 'exact');
  if (typeof envelope === 'string' || envelope.contentEncoding !== '' || envelope.contentType !== '') {
    return false;
  }
  const message = kindMessage(envelope.apiVersion, envelope.kind);
  const plan = message === undefined ? undefined : planMessage(message, undefined);
  return hasObject(bytes) && isIntactMessage(bytes, plan, envelope.raw, 0);
}

function isIntactMessage(bytes: Buffer, plan: MessagePlan | undefined, range: Range, depth: number): boolean {
  if (plan === undefined || depth > depthMax) {
    return false;
  }
  const scanner = new FieldScanner(bytes, range.start, range.end);
  while (scanner.next()) {
    const position = plan.positions[scanner.number];
    const field = position === undefined ? undefined : plan.fields[position];
    if (field === undefined) {
      continue;
    }
    const isIntact = field.shape === 'map' ? isIntactEntry : isIntactValue;
    if (scanner.wireType !== field.wireType || !isIntact(bytes, field, scanner, depth)) {
      return false;
    }
  }
  return scanner.problem === undefined;
}

function isIntactEntry(bytes: Buffer, field: FieldPlan, range: Range, depth: number): boolean {
  const wireType = field.scalar === undefined ? 2 : wireTypes[field.scalar];
  const scanner = new FieldScanner(bytes, range.start, range.end);
  while (scanner.next()) {
    const isKey = scanner.number === 1 && scanner.wireType === 2;
    const isValue = scanner.number === 2 && scanner.wireType === wireType;
    if (!isKey && !(isValue && isIntactValue(bytes, field, scanner, depth))) {
      return false;
    }
  }
  return scanner.problem === undefined;
}

function isIntactValue(bytes: Buffer, field: FieldPlan, range: Range, depth: number): boolean {
  if (field.scalar !== undefined) {
    return true;
  }
  if (field.rule === undefined) {
    return isIntactMessage(bytes, field.content, range, depth + 1);
  }
  return field.message === 'meta.v1/FieldsV1'
    ? isIntactFieldSet(bytes, range)
    : passesRule(bytes, field.rule, range, depth);
}

function passesRule(bytes: Buffer, rule: SpecialRule, range: Range, depth: number): boolean {
  let isIntact = true;
  const context: SpecialContext = {
    bytes,
    addProblem: () => {
      isIntact = false;
    },
    decodeMessage: (name, pieces) => {
      isIntact &&= pieces.every((each) =>
        isIntactMessage(bytes, planMessage(name, undefined), each, depth + 1),
      );
      return null;
    },
  };
  rule(context, [range]);
  return isIntact;
}

/** Managed fields are half of a pod. They are JSON that has only objects, and no blanks. */
function isIntactFieldSet(bytes: Buffer, { start, end }: Range): boolean {
  const scanner = new FieldScanner(bytes, start, end);
  const isText = scanner.next() && scanner.number === 1 && scanner.wireType === 2 && scanner.end === end;
  return isText && skipObject(bytes, scanner.start, 0) === end;
}

const [openBrace, closeBrace, quote, backslash, colon, comma] = Buffer.from('{}"\\:,');

/** Returns the position after the object, or -1. */
function skipObject(bytes: Buffer, start: number, depth: number): number {
  if (bytes[start] !== openBrace || depth > depthMax) {
    return -1;
  }
  if (bytes[start + 1] === closeBrace) {
    return start + 2;
  }
  let at = start;
  do {
    at = skipName(bytes, at + 1);
    at = bytes[at] === colon ? skipObject(bytes, at + 1, depth + 1) : -1;
  } while (bytes[at] === comma);
  return bytes[at] === closeBrace ? at + 1 : -1;
}

/** Returns the position after a string in which only quotes are escaped, or -1. */
function skipName(bytes: Buffer, start: number): number {
  if (bytes[start] !== quote) {
    return -1;
  }
  for (let at = start + 1; ; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte === quote) {
      return at + 1;
    }
    if (byte < 0x20 || (byte === backslash && bytes[at + 1] !== quote)) {
      return -1;
    }
    at += byte === backslash ? 1 : 0;
  }
}
