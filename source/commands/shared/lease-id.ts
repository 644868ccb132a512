import { hexLease } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { UsageError } from './command.js';

/** @throws UsageError unless `text` is a lease id as etcdctl takes it. */
export function parseLeaseId(text: string, what: string): bigint {
  if (/^[0-9a-f]{1,16}$/iu.test(text)) {
    return BigInt.asIntN(64, BigInt(`0x${text}`));
  }
  // etcdctl prints ids as decimals with -w json and -w fields.
  const isDecimal = /^-?\d+$/u.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
  const hint = isDecimal ? `; if that is a decimal, the id is ${hexLease(BigInt(text))}` : '';
  throw new UsageError(
    `${what} takes up to 16 hexadecimal digits, not ${safeText(JSON.stringify(text))}${hint}`,
  );
}
