/** Parses the lines in which etcd 3.4 to 3.7 report something slow. Of a request, only its kind and key are kept. */

import { parseGoDuration } from '../../../../../node-core/shared/duration.js';
import { type Entry, unquote } from '../../../../host/logs/entry.js';

/** One request may have a line of each of the kinds `apply`, `trace` and `stats`, in this order. */
export interface SlowLine {
  readonly kind: 'apply' | 'trace' | 'stats' | 'sync';
  readonly endMs: number;
  readonly tookMs: number;
  /** `range`, `put`, `txn`, `delete`, or the name of another RPC, without underscores. */
  readonly operation?: string | undefined;
  readonly key?: string | undefined;
  readonly isRange?: boolean;
  readonly responseBytes?: number | undefined;
  readonly client?: string | undefined;
  /** The longest step of a trace. */
  readonly step?: string | undefined;
}

type Parsed = Omit<SlowLine, 'endMs' | 'tookMs'> & { readonly took: string | undefined };

export function parseSlowLine(entry: Entry): SlowLine | undefined {
  const parsed = entry.fields === undefined ? parseCapnslog(entry.message) : parseZap(entry);
  const tookMs = parseGoDuration(parsed?.took?.slice(0, 40) ?? '') ?? 0;
  return parsed === undefined || entry.atMs === undefined || !(tookMs > 0 && tookMs < 1e9)
    ? undefined
    : { ...parsed, endMs: entry.atMs, tookMs };
}

function parseCapnslog(message: string): Parsed | undefined {
  const sync = /^sync duration of (\S+), expected/u.exec(message)?.[1];
  const [, prefix, request = '', result = '', took] =
    /^(read-only range )?request "((?:[^"\\]|\\.)*)" with result "((?:[^"\\]|\\.)*)" took too long \((\S+)\)/u.exec(
      message,
    ) ?? [];
  if (sync !== undefined) {
    return { kind: 'sync', took: sync };
  }
  return took === undefined ? undefined : parseApply(prefix ?? '', unquote(request), result, took);
}

function parseZap({ fields = {} }: Entry): Parsed | undefined {
  const read = (name: string): string => {
    const value = fields[name];
    return typeof value === 'string' ? value.slice(0, 2_000) : '';
  };
  switch (read('msg')) {
    case 'apply request took too long':
      return parseApply(read('prefix'), read('request'), read('response'), read('took'));
    case 'slow fdatasync':
      return { kind: 'sync', took: read('took') };
    case 'request stats':
      return {
        kind: 'stats',
        took: read('time spent'),
        operation: nameOperation(read('response type').split('/').at(-1)),
        ...parseKey(read('request content')),
        responseBytes: typeof fields['response size'] === 'number' ? fields['response size'] : undefined,
        client: /^\[?([\da-f.:]{2,45})\]?:\d+$/u.exec(read('remote'))?.[1],
      };
    default: {
      // 3.7 has moved the id and the operation from the message into fields.
      const name = read('msg') === 'trace' ? read('operation') : /^trace\[\d+\] (.*)/u.exec(read('msg'))?.[1];
      return parseTrace(nameOperation(name), read('detail'), read('duration'), fields['steps']);
    }
  }
}

function parseApply(prefix: string, request: string, response: string, took: string): Parsed {
  const isTxn = /^(?:compare|success|failure):/u.test(request);
  const name = /^header:[<{][^<>{}]*[>}] +(\w+):/u.exec(request)?.[1];
  const size = /(?:^| )size:(\d{1,15})$/u.exec(response)?.[1];
  return {
    kind: 'apply',
    took,
    operation: isTxn ? 'txn' : prefix === '' ? nameOperation(name) : 'range',
    ...parseKey(request),
    responseBytes: size === undefined ? undefined : Number(size),
  };
}

function parseTrace(
  operation: string | undefined,
  detail: string,
  took: string,
  steps: unknown,
): Parsed | undefined {
  if (operation === undefined || !['range', 'put', 'txn', 'delete'].includes(operation)) {
    return undefined;
  }
  const timed = (Array.isArray(steps) ? steps.slice(0, 100) : []).map((step) => {
    const text = typeof step === 'string' ? step : '';
    const ms = parseGoDuration(/\(duration: (\S{1,30})\)$/u.exec(text.slice(-50))?.[1] ?? '') ?? 0;
    return { name: /'([^']{1,100})'/u.exec(text.slice(0, 200))?.[1], ms };
  });
  return {
    kind: 'trace',
    took,
    operation,
    key: /^\{(?:range_begin|key):(.*?); /u.exec(detail)?.[1],
    isRange: /; range_end:[^;]/u.test(detail),
    step: timed.toSorted((one, other) => other.ms - one.ms)[0]?.name,
  };
}

/** A value in a request has escaped quotes, so it cannot pass for the key. */
function parseKey(request: string): Pick<SlowLine, 'key' | 'isRange'> {
  const [, key, end] = /(?:^|[ <{])key: ?"((?:[^"\\]|\\.)*)"( +range_end:)?/u.exec(request) ?? [];
  return { key: key && unquote(key), isRange: end !== undefined };
}

const synonyms: ReadonlyMap<string, string> = new Map([
  ['transaction', 'txn'],
  ['deleterange', 'delete'],
  ['rangestream', 'range'],
  ['compaction', 'compact'],
]);

/** The log names a request in three ways: `auth_user_add`, `UserAdd`, and by the operation of its trace. */
function nameOperation(name: string | undefined): string | undefined {
  const plain = name?.replace(/^auth_(?=user|role)|_/gu, '').toLowerCase();
  return plain !== undefined && /^[a-z]{1,30}$/u.test(plain) ? (synonyms.get(plain) ?? plain) : undefined;
}
