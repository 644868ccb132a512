import {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import {
  type ByteString,
  endOfKeys,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { parseInt64, showLine, splitLine } from './split-line.js';
import { RequestTextError } from './text-error.js';

type Flags = ReadonlyMap<string, string>;

interface Verb {
  readonly switches: readonly string[];
  readonly numbers?: readonly string[];
  readonly texts?: readonly string[];
  readonly build: (operands: readonly ByteString[], flags: Flags) => Partial<RequestOp>;
}

const verbs = new Map<string, Verb>([
  [
    'get',
    {
      switches: ['prefix', 'from-key', 'keys-only', 'count-only', 'print-value-only'],
      numbers: ['limit', 'rev', 'min-create-rev', 'max-create-rev', 'min-mod-rev', 'max-mod-rev'],
      texts: ['consistency', 'order', 'sort-by'],
      build: buildGet,
    },
  ],
  ['put', { switches: ['prev-kv', 'ignore-value', 'ignore-lease'], texts: ['lease'], build: buildPut }],
  ['del', { switches: ['prefix', 'from-key', 'prev-kv', 'range'], build: buildDelete }],
]);

/** `del` refuses a third operand, and all verbs ignore later ones. */
const usedOperandsMax = 3;

/** Parses a line such as `put key "a value" --lease=694d`. @throws RequestTextError */
export function parseRequest(line: ByteString): RequestOp {
  const [name = '', first] = splitLine(line);
  if (first === undefined) {
    throw new RequestTextError(`invalid txn compare request: ${showLine(line)}`);
  }
  const verb = verbs.get(name);
  const parsed = verb && parseFlags(splitLine(line).drop(1), verb);
  if (verb === undefined || parsed === undefined) {
    throw new RequestTextError(`invalid txn request: ${showLine(line)}`);
  }
  return RequestOp.create(verb.build(parsed.operands, parsed.flags));
}

/** Builds the request of etcdctl's command. `flags` has a switch only if it is on. @throws RequestTextError */
export function buildRequest(
  name: 'get' | 'put' | 'del',
  operands: readonly ByteString[],
  flags: Flags,
): RequestOp {
  return RequestOp.create(verbs.get(name)?.build(operands, flags));
}

/** Returns undefined for a wrong flag. A line can have millions of arguments, so no list of them is made. */
function parseFlags(args: IteratorObject<ByteString, undefined>, verb: Verb) {
  const operands: ByteString[] = [];
  const flags = new Map<string, string>();
  let takesFlags = true;
  for (const arg of args) {
    if (takesFlags && arg === '--') {
      takesFlags = false;
    } else if (takesFlags && arg.startsWith('-') && arg !== '-') {
      if (!setFlag(flags, arg, () => args.next().value, verb)) {
        return undefined;
      }
    } else if (operands.length < usedOperandsMax) {
      operands.push(arg);
    }
  }
  return { operands, flags };
}

/** Returns false if the verb has no such flag, or if the value is wrong. */
function setFlag(
  flags: Map<string, string>,
  arg: ByteString,
  takeNext: () => ByteString | undefined,
  { switches, numbers = [], texts = [] }: Verb,
): boolean {
  const [, name = '', inline] = /^--([^=]+)(?:=(.*))?$/su.exec(arg) ?? [];
  if (switches.includes(name)) {
    const isOn = /^(?:1|t|true)$/iu.test(inline ?? '1');
    if (isOn) {
      flags.set(name, '');
    } else {
      flags.delete(name);
    }
    return isOn || /^(?:0|f|false)$/iu.test(inline ?? '');
  }
  const value = inline ?? takeNext();
  if (value === undefined) {
    return false;
  }
  flags.set(name, value);
  return texts.includes(name) || (numbers.includes(name) && parseInt64(value, 10) !== undefined);
}

function refuseBoth(flags: Flags, one: string, other: string): void {
  if (flags.has(one) && flags.has(other)) {
    throw new RequestTextError(
      `\`--${one}\` and \`--${other}\` cannot be set at the same time, choose one`,
      128,
    );
  }
}

function buildRange(verb: string, [key, end, extra]: readonly ByteString[], flags: Flags) {
  if (key === undefined || (verb === 'del' && extra !== undefined)) {
    throw new RequestTextError(
      `${verb} command needs one argument as key and an optional argument as range_end`,
      128,
    );
  }
  refuseBoth(flags, 'prefix', 'from-key');
  if (!flags.has('prefix') && !flags.has('from-key')) {
    return { key: toBytes(key), rangeEnd: toBytes(end ?? '') };
  }
  if (end !== undefined) {
    throw new RequestTextError(
      'too many arguments, only accept one argument when `--prefix` or `--from-key` is set',
      128,
    );
  }
  return { key: rangeStart(key), rangeEnd: rangeEnd(flags.has('prefix') ? prefixEnd(key) : endOfKeys) };
}

function choose<T>(text: string | undefined, choices: Readonly<Record<string, T>>, fault: string): T | 0 {
  const choice = text ? choices[text.toUpperCase()] : 0;
  if (choice === undefined) {
    throw new RequestTextError(`${fault} ${showLine(text ?? '')}`, 4);
  }
  return choice;
}

function buildGet(operands: readonly ByteString[], flags: Flags): Partial<RequestOp> {
  const { ASCEND, DESCEND } = RangeRequest_SortOrder;
  const { MOD, ...targets } = RangeRequest_SortTarget;
  const number = (name: string): number => Math.max(Number(flags.get(name) ?? 0), 0);
  refuseBoth(flags, 'keys-only', 'count-only');
  for (const [flag, name] of Object.entries({ create: 'Create', mod: 'Mod' })) {
    const [min, max] = [number(`min-${flag}-rev`), number(`max-${flag}-rev`)];
    if (max > 0 && min > max) {
      throw new RequestTextError(`getMin${name}Rev(=${min}) > getMax${name}Rev(=${max})`, 4);
    }
  }
  const consistency = flags.get('consistency') ?? 'l';
  if (consistency !== 'l' && consistency !== 's') {
    throw new RequestTextError(`unknown consistency flag ${JSON.stringify(showLine(consistency))}`, 4);
  }
  const requestRange = RangeRequest.create({
    ...buildRange('get', operands, flags),
    serializable: consistency === 's',
    sortOrder: choose(flags.get('order'), { ASCEND, DESCEND }, 'bad sort order'),
    sortTarget: choose(flags.get('sort-by'), { ...targets, MODIFY: MOD }, 'bad sort target'),
    limit: number('limit'),
    revision: number('rev'),
    keysOnly: flags.has('keys-only'),
    countOnly: flags.has('count-only'),
    minCreateRevision: number('min-create-rev'),
    maxCreateRevision: number('max-create-rev'),
    minModRevision: number('min-mod-rev'),
    maxModRevision: number('max-mod-rev'),
  });
  return { requestRange };
}

function buildPut([key, value]: readonly ByteString[], flags: Flags): Partial<RequestOp> {
  const ignoreValue = flags.has('ignore-value');
  if (key === undefined || (value === undefined && !ignoreValue)) {
    throw new RequestTextError('put command needs 1 argument and input from stdin or 2 arguments', 128);
  }
  if (value !== undefined && ignoreValue) {
    throw new RequestTextError("put command needs only 1 argument when 'ignore-value' is set", 128);
  }
  const leaseText = flags.get('lease') ?? '0';
  const lease = parseInt64(leaseText, 16);
  if (lease === undefined) {
    const cause = `strconv.ParseInt: parsing ${JSON.stringify(showLine(leaseText))}: invalid syntax`;
    throw new RequestTextError(`bad lease ID (${cause}), expecting ID in Hex`, 128);
  }
  const requestPut = PutRequest.create({
    key: toBytes(key),
    value: toBytes(value ?? ''),
    lease,
    prevKv: flags.has('prev-kv'),
    ignoreValue,
    ignoreLease: flags.has('ignore-lease'),
  });
  return { requestPut };
}

function buildDelete(operands: readonly ByteString[], flags: Flags): Partial<RequestOp> {
  const range = buildRange('del', operands, flags);
  return { requestDeleteRange: DeleteRangeRequest.create({ ...range, prevKv: flags.has('prev-kv') }) };
}
