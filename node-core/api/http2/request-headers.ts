import { type HeaderField, isPseudo } from './header-field.js';

/** The header fields of a well-formed request (RFC 9113 §8). */
export class RequestHeaders {
  readonly method: string;
  /** Empty for CONNECT, which has no path. */
  readonly path: string;
  /** All fields, in the order in which they arrived. */
  readonly fields: readonly HeaderField[];

  constructor(method: string, path: string, fields: readonly HeaderField[]) {
    this.method = method;
    this.path = path;
    this.fields = fields;
  }

  /** Returns the first value of a field. @param name in lower case */
  get(name: string): string | undefined {
    for (const field of this.fields) {
      if (field.name === name) {
        return field.value;
      }
    }
    return undefined;
  }
}

/**
 * Checks the fields of a request. `:authority` may have any value: etcdctl 3.4 sends a whole URL, and etcd
 * accepts it.
 * @returns undefined if the request is malformed
 */
export function parseRequest(fields: readonly HeaderField[]): RequestHeaders | undefined {
  if (hasFlaw(fields)) {
    return undefined;
  }
  const headers = new Map(fields.filter(isPseudo).map(({ name, value }) => [name, value]));
  const method = headers.get(':method');
  const path = headers.get(':path');
  if (method === 'CONNECT') {
    const isComplete = path === undefined && !headers.has(':scheme') && headers.has(':authority');
    return isComplete ? new RequestHeaders(method, '', fields) : undefined;
  }
  if (!method || !path || !headers.has(':scheme')) {
    return undefined;
  }
  return new RequestHeaders(method, path, fields);
}

/** Checks the fields after a body, which must not contain pseudo-headers. */
export function areTrailers(fields: readonly HeaderField[]): boolean {
  return !fields.some((field) => field.isMalformed || isPseudo(field));
}

/** Each pseudo-header may occur only once, and only before the other fields. */
function hasFlaw(fields: readonly HeaderField[]): boolean {
  const seen = new Set<string>();
  let isRegular = false;
  for (const field of fields) {
    const isBroken = isPseudo(field) ? isRegular || seen.has(field.name) : false;
    if (field.isMalformed || isBroken) {
      return true;
    }
    isRegular = !isPseudo(field);
    seen.add(field.name);
  }
  return false;
}
