import { maskQuote } from '../../base/credentials/mask-text.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Entry } from './entry.js';

const quoteLengthMax = 400;

/** The fields of zap that name what failed. Others may hold keys, values or arguments. */
const namingFields = [
  'environment-variable',
  'path',
  'dir',
  'data-dir',
  'remote-peer-id',
  'remote-addr',
  'remote-peer-cluster-id',
  'local-member-cluster-id',
  'current-server-version',
  'determined-cluster-version',
];

/** The message of a line, without secrets. */
export function quoteLine({ message, fields = {} }: Pick<Entry, 'message' | 'fields'>): string {
  const named = namingFields.flatMap((name) => {
    const value = fields[name];
    return typeof value === 'string' && !message.includes(`${value}:`) ? [`${name}: ${value}`] : [];
  });
  const whole = named.length === 0 ? message : `${message} (${named.join(', ')})`;
  const text = safeText(
    maskQuote(whole)
      .trim()
      .slice(0, quoteLengthMax + 1),
  );
  return text.length > quoteLengthMax ? `${text.slice(0, quoteLengthMax).replace(/\p{Cs}$/u, '')}…` : text;
}
