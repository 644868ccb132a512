import type { HttpReply } from './request.js';

export const textHeaders = { 'content-type': 'text/plain; charset=utf-8' };
/** Headers that Go's `http.Error` sets. */
export const errorHeaders = { ...textHeaders, 'x-content-type-options': 'nosniff' };

/** A reply in the format of Go's `http.Error`: the text and a newline. */
export function textError(status: number, text: string): HttpReply {
  return { status, headers: errorHeaders, body: `${text}\n` };
}

export const pageNotFound = textError(404, '404 page not found');

export const onlyGet: HttpReply = {
  status: 405,
  headers: { ...errorHeaders, allow: 'GET' },
  body: 'Method Not Allowed\n',
};
