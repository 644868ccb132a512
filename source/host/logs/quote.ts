import { maskUrls } from '../../base/text/mask-secrets.js';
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

/** Each pattern keeps its first group, and hides the rest. A quote may be escaped, or lack its end. */
const secrets: readonly RegExp[] = [
  // Requests as protobuf text. A value can hold quotes at any depth of escaping, so all that follows is hidden.
  /(\b(?:value|val|password|hashed_?password|simple_?token):)(?=\\*"|\[).*/gis,
  /((?:password|passwd|secret|token|(?:access|secret|api)[-_]?key)\\*"?(?:=|:(?! )))(?:\\*"[^"]*"?|\S+)/giu,
  /^(.{0,100}?invalid (?:boolean )?value )".*(?= for (?:flag )?\S*(?:token|password|secret))/gis,
  // Keys of an encryption configuration, which Go's decoders quote with their surroundings
  /(\.secret: Invalid value: |error found in #\d+ byte of ).*/gsu,
  /(^|[^\w+/])[A-Za-z\d+/]{22,}={1,2}(?![\w"/])/gu,
  // etcd 3.4 logs a token that it refuses, which other members may accept.
  /^(invalid auth token: ).*/gsu,
  // The tokens of k3s and RKE2, and JWTs
  /\b(K10)[\da-f]{16,}\S*/gu,
  /\b(eyJ)[\w-]{8,}\.[\w.-]+/gu,
  /(-----BEGIN [A-Z ]{0,20}PRIVATE KEY).*/gsu,
];

/** The message of a line as safe text, without secrets. */
export function quoteLine({ message, fields = {} }: Pick<Entry, 'message' | 'fields'>): string {
  const named = namingFields.flatMap((name) => {
    const value = fields[name];
    return typeof value === 'string' && !message.includes(`${value}:`) ? [`${name}: ${value}`] : [];
  });
  const whole = named.length === 0 ? message : `${message} (${named.join(', ')})`;
  // A URL that is cut before its `@` would keep its password.
  const bounded = whole.length > 2_000 ? whole.slice(0, 2_000).replace(/:\/\/\S*$/u, '') : whole;
  const text = safeText(
    secrets.reduce((left, secret) => left.replace(secret, '$1…'), maskUrls(bounded)).trim(),
  );
  return text.length > quoteLengthMax ? `${text.slice(0, quoteLengthMax).replace(/\p{Cs}$/u, '')}…` : text;
}
