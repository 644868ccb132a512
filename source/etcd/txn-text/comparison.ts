import {
  Compare,
  Compare_CompareResult as Result,
  Compare_CompareTarget as Target,
} from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { findQuotedEnd, parseInt64, showLine, unquote } from './split-line.js';
import { RequestTextError } from './text-error.js';

const results = new Map<string, Result>([
  ['=', Result.EQUAL],
  ['!=', Result.NOT_EQUAL],
  ['>', Result.GREATER],
  ['<', Result.LESS],
]);
const numericTargets = [
  { names: ['ver', 'version'], target: Target.VERSION, field: 'version' },
  { names: ['c', 'create'], target: Target.CREATE, field: 'createRevision' },
  { names: ['m', 'mod'], target: Target.MOD, field: 'modRevision' },
] as const;

interface Parts {
  readonly name?: string;
  readonly quotedKey?: ByteString;
  readonly operator?: string;
  readonly quotedValue?: ByteString | undefined;
}

/** As in etcdctl, the parts that match are quoted in the error, and text after the value is ignored. */
function splitComparison(line: ByteString): Parts {
  const [head, name] = /^([^(]*)\([ \t]*/u.exec(line) ?? [];
  if (head === undefined || name === undefined) {
    return {};
  }
  const quotedKey = readQuoted(line, head.length);
  if (quotedKey === undefined) {
    return { name };
  }
  const rest = line.slice(head.length + quotedKey.length);
  const [middle = '', operator] = /^\)[ \t]+([^ \t]+)[ \t]*/u.exec(rest) ?? [];
  return operator === undefined
    ? { name, quotedKey }
    : { name, quotedKey, operator, quotedValue: readQuoted(rest, middle.length) };
}

/** Returns the text in double quotes or backquotes that begins at an index, with its quotes. */
function readQuoted(line: ByteString, start: number): ByteString | undefined {
  if (line[start] === '"') {
    const end = findQuotedEnd(line, start);
    return end === undefined ? undefined : line.slice(start, end);
  }
  return /^`[^`]*`/u.exec(line.slice(start))?.[0];
}

/** Parses a line such as `mod("key") > "0"`. @throws RequestTextError */
export function parseComparison(line: ByteString): Compare {
  const shown = showLine(line);
  const { name, quotedKey = '""', operator = '', quotedValue } = splitComparison(line);
  if (name === undefined) {
    throw new RequestTextError(`malformed comparison: ${shown}`);
  }
  const key = unquote(quotedKey);
  if (quotedValue === undefined) {
    const got = `${showLine(name)}(${JSON.stringify(showLine(key))}) ${showLine(operator)} ""`;
    throw new RequestTextError(`malformed comparison: ${shown}; got ${got}`);
  }
  const operand = parseOperand(name, unquote(quotedValue), shown);
  const result = results.get(operator);
  if (result === undefined) {
    throw new RequestTextError(`malformed comparison: ${shown} (unknown operator ${showLine(operator)})`);
  }
  return Compare.create({ key: toBytes(key), result, ...operand });
}

function parseOperand(name: string, value: ByteString, shown: string): Partial<Compare> {
  if (name === 'val' || name === 'value') {
    return { target: Target.VALUE, value: toBytes(value) };
  }
  const numeric = numericTargets.find(({ names }) => names.some((each) => each === name));
  if (numeric === undefined && name !== 'lease') {
    throw new RequestTextError(`malformed comparison: ${shown} (unknown target ${showLine(name)})`);
  }
  const number = parseInt64(value, numeric === undefined ? 16 : 10);
  if (number === undefined) {
    throw new RequestTextError(`invalid txn compare request: ${shown}`);
  }
  return numeric === undefined
    ? { target: Target.LEASE, lease: number }
    : { target: numeric.target, [numeric.field]: Number(number) };
}
