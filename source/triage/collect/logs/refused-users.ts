/** Reads the user and the keys of a refused request from etcd's log. Nothing else of a request is kept. */

import { maskText } from '../../../base/credentials/mask-text.js';
import { keyText } from '../../../base/text/safe-text.js';
import { type Entry, unquote } from '../../../host/logs/entry.js';
import type { RefusedUser } from '../../evidence/logs/evidence.js';

/** The names are as the log has them, with their escapes. */
interface Request {
  readonly user: string | undefined;
  readonly keys: readonly string[];
}

const keysShownMax = 3;
const nameLengthMax = 120;
const requestLengthMax = 8_192;

/** Returns the users with the most refusals first. */
export function listRefusedUsers(entries: readonly Entry[]): readonly RefusedUser[] {
  const requests = entries
    .map(parseRequest)
    .filter(({ user, keys }) => user !== undefined || keys.length > 0);
  return [...Map.groupBy(requests, ({ user }) => user)]
    .map(([name, own]) => {
      const keys = Map.groupBy(
        own.flatMap((request) => request.keys),
        (key) => key,
      );
      const shown = [...keys]
        .toSorted(([, one], [, other]) => other.length - one.length)
        .slice(0, keysShownMax);
      return {
        name: name && formatName(name),
        count: own.length,
        keys: shown.map(([key]) => formatName(key)),
        keyCount: keys.size,
      };
    })
    .toSorted((one, other) => other.count - one.count);
}

/** etcd 3.4 has the user or the request in the message, unless it runs with `--logger=zap`. */
function parseRequest({ message, fields }: Entry): Request {
  const user =
    fields?.['user'] ?? /^invalid authentication request to user (.*) was issued$/u.exec(message)?.[1];
  if (typeof user === 'string') {
    return { user: user === '' ? undefined : user.replaceAll('\\', '\\\\'), keys: [] };
  }
  const quoted = /^failed to apply request "((?:[^"\\]|\\.)*)"/u.exec(message)?.[1] ?? '';
  const request = fields?.['request'] ?? unquote(quoted);
  return parseProtoText(typeof request === 'string' ? request.slice(0, requestLengthMax) : '');
}

/** Each match consumes a whole string, so the text of a key cannot pass for a field. */
function parseProtoText(text: string): Request {
  const strings = [...text.matchAll(/\b(\w{1,20}): ?"((?:[^"\\]|\\.)*)"/gu)];
  const list = (field: string): readonly string[] =>
    strings.filter(([, name]) => name === field).map(([, , value = '']) => value);
  return { user: list('username')[0], keys: list('key') };
}

const controls: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** Protobuf's text has octal escapes. The library of etcd 3.7 writes `\x`, `\u` and plain UTF-8. */
function unescapeBytes(text: string): Buffer {
  const bytes = Buffer.from(text)
    .toString('latin1')
    .replaceAll(/\\(?:([0-3][0-7]{2})|x([\da-f]{2})|u([\da-f]{4})|(.))/gu, (_, octal, hex, point, other) => {
      if (point !== undefined) {
        return Buffer.from(String.fromCharCode(Number.parseInt(point, 16))).toString('latin1');
      }
      if (other !== undefined) {
        return controls[other] ?? other;
      }
      return String.fromCharCode(octal === undefined ? Number.parseInt(hex, 16) : Number.parseInt(octal, 8));
    });
  return Buffer.from(bytes, 'latin1');
}

/** The mask comes before the cut, which could make a credential unrecognizable. */
function formatName(escaped: string): string {
  const text = maskText(keyText(unescapeBytes(escaped.slice(0, requestLengthMax))));
  return text.length > nameLengthMax ? `${text.slice(0, nameLengthMax).toWellFormed()}…` : text;
}
