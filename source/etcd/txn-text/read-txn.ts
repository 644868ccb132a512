import { getHeapStatistics } from 'node:v8';
import { refuseUtf16 } from '../../../node-core/shared/text-file.js';
import type { TxnRequest } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { parseComparison } from './comparison.js';
import { parseRequest } from './request.js';
import { RequestTextError } from './text-error.js';

/** Far above etcd's limit for a request, which is 1.5 MiB by default. */
const inputBytesMax = 64 * 2 ** 20;
/** Up to this length, a part costs too little to ask the server about it. */
const uncheckedOperationsMax = 10_000;
/** The most that an operation takes of the heap, with its plan and its response. */
const heapBytesPerOperation = 1_000;

interface TxnReader {
  /** Gets etcdctl's prompt before each part, without a line feed. */
  readonly prompt?: ((text: string) => unknown) | undefined;
  /** Rejects if the server accepts no part of this length. It is called whenever a long part has doubled. */
  readonly requireOperations: (count: number) => Promise<void>;
}

/**
 * Reads etcdctl's text of a transaction: comparisons, requests on success, and requests on failure. An empty
 * line ends each part. Nothing after the third part is awaited.
 * @throws RequestTextError; its message is `EOF` if the input ends early.
 * @throws EncodingError for UTF-16
 */
export async function readTxn(
  input: AsyncIterable<Uint8Array>,
  { prompt, requireOperations }: TxnReader,
): Promise<TxnRequest> {
  const lines = readLines(input);
  const operationsMax = Math.floor(getHeapStatistics().heap_size_limit / heapBytesPerOperation);
  let operations = 0;
  let endedParts = 0;
  let nextCheck = uncheckedOperationsMax;
  async function readPart<T>(title: string, parse: (line: ByteString) => T): Promise<T[]> {
    await prompt?.(title);
    const parsed: T[] = [];
    for (let line = await takeLine(lines); line !== ''; line = await takeLine(lines)) {
      parsed.push(parseLine(parse, line, operations + endedParts + 1));
      if (parsed.length === nextCheck) {
        await requireOperations(parsed.length);
        nextCheck *= 2;
      }
      operations += 1;
      if (operations > operationsMax) {
        throw new RequestTextError(
          `the heap of this process has no room for more than ${formatNumber(operationsMax)} operations: split the transaction, or raise --max-old-space-size in NODE_OPTIONS`,
        );
      }
    }
    endedParts += 1;
    return parsed;
  }
  return {
    compare: await readPart('compares:', parseComparison),
    success: await readPart('success requests (get, put, del):', parseRequest),
    failure: await readPart('failure requests (get, put, del):', parseRequest),
  };
}

function parseLine<T>(parse: (line: ByteString) => T, line: ByteString, lineNumber: number): T {
  try {
    return parse(line);
  } catch (error) {
    throw error instanceof RequestTextError
      ? new RequestTextError(error.message, error.exitCode, lineNumber)
      : error;
  }
}

async function takeLine(lines: AsyncIterator<ByteString, undefined>): Promise<ByteString> {
  const { done, value } = await lines.next();
  if (done === true) {
    throw new RequestTextError('EOF');
  }
  // `trim` would also take the byte 0xA0, which ends letters such as à.
  return value.replace(/^(?:\xef\xbb\xbf)?[ \t\r]*|(?<![ \t\r])[ \t\r]+$/gu, '');
}

async function* readLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<ByteString, undefined> {
  let rest = '';
  let size = 0;
  for await (const chunk of input) {
    if (size === 0) {
      refuseUtf16(chunk);
    }
    size += chunk.length;
    if (size > inputBytesMax) {
      throw new RequestTextError('the transaction is larger than 64 MiB');
    }
    const lines = fromBytes(chunk).split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    yield* lines;
  }
}
