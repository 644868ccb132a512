import type { TxnRequest } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { parseComparison } from './comparison.js';
import { parseRequest } from './request.js';
import { RequestTextError } from './text-error.js';

/** Far above etcd's limit for a request, which is 1.5 MiB by default. */
const inputBytesMax = 64 * 2 ** 20;
/** Later lines are parsed only when their part ends, because parsing an endless stream up to the limit takes gigabytes. */
const eagerBytesMax = 2 ** 16;
const emptyLine = /(?:^|\n)(?:\xef\xbb\xbf)?[ \t\r]*(?:\n|$)/u;

/**
 * Reads etcdctl's text of a transaction: comparisons, requests on success, and requests on failure. An empty
 * line ends each part. Nothing after the third part is awaited.
 * @param prompt gets etcdctl's prompt before each part, without a line feed.
 * @throws RequestTextError; its message is `EOF` if the input ends early.
 */
export async function readTxn(
  input: AsyncIterable<Uint8Array>,
  prompt?: (text: string) => unknown,
): Promise<TxnRequest> {
  const lines = readLines(input);
  async function readPart<T>(title: string, parse: (line: ByteString) => T): Promise<T[]> {
    await prompt?.(title);
    const parsed: T[] = [];
    for (;;) {
      const { done, value } = await lines.next();
      if (done === true) {
        throw new RequestTextError('EOF');
      }
      // `trim` would also take the byte 0xA0, which ends letters such as à.
      const line = value.replace(/^(?:\xef\xbb\xbf)?[ \t\r]*|(?<![ \t\r])[ \t\r]+$/gu, '');
      if (line === '') {
        return parsed;
      }
      parsed.push(parse(line));
    }
  }
  return {
    compare: await readPart('compares:', parseComparison),
    success: await readPart('success requests (get, put, del):', parseRequest),
    failure: await readPart('failure requests (get, put, del):', parseRequest),
  };
}

async function* readLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<ByteString, undefined> {
  let rest = '';
  let size = 0;
  const blocks: ByteString[] = [];
  const takeLines = () => blocks.splice(0).flatMap((block) => block.split('\n'));
  for await (const chunk of input) {
    size += chunk.length;
    if (size > inputBytesMax) {
      throw new RequestTextError('the transaction is larger than 64 MiB');
    }
    const text = fromBytes(chunk);
    const end = text.lastIndexOf('\n');
    if (end < 0) {
      rest += text;
      continue;
    }
    const block = rest + text.slice(0, end);
    rest = text.slice(end + 1);
    blocks.push(block);
    if (size <= eagerBytesMax || emptyLine.test(block)) {
      yield* takeLines();
    }
  }
  yield* takeLines();
}
