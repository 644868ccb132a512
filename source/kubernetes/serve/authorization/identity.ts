import type { IncomingMessage } from 'node:http';
import { ApiError } from '../status.js';

/** A user, as an authorizer sees it. */
export interface Identity {
  readonly user: string;
  readonly groups: readonly string[];
}

const serviceAccount =
  /^system:serviceaccount:([a-z0-9](?:[-a-z0-9]*[a-z0-9])?):[a-z0-9](?:[-a-z0-9.]*[a-z0-9])?$/u;

/** Returns the user of `kubectl --as`, with the groups that an API server adds. Undefined without `--as`. */
export function readImpersonation({ headersDistinct: headers }: IncomingMessage): Identity | undefined {
  // Node reads headers as Latin-1, and kubectl sends UTF-8.
  const read = (name: string) => (headers[name] ?? []).map((text) => Buffer.from(text, 'latin1').toString());
  const [user = ''] = read('impersonate-user');
  const named = read('impersonate-group');
  if (user === '') {
    if (Object.keys(headers).some((name) => name.startsWith('impersonate-'))) {
      throw new ApiError(400, 'BadRequest', 'Impersonation needs a user: add --as.');
    }
    return undefined;
  }
  const namespace = serviceAccount.exec(user)?.[1];
  const groups =
    named.length === 0 && namespace !== undefined
      ? ['system:serviceaccounts', `system:serviceaccounts:${namespace}`]
      : named;
  const isAnonymous = user === 'system:anonymous' || groups.includes('system:unauthenticated');
  return { user, groups: [...groups, isAnonymous ? 'system:unauthenticated' : 'system:authenticated'] };
}
