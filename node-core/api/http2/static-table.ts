/** The predefined headers of HTTP/2 (RFC 7541). */

import { type HeaderField, headerField } from './header-field.js';

/** RFC 7541, appendix A. Each line is a name, and after a space its value. */
const rows = `
:authority
:method GET
:method POST
:path /
:path /index.html
:scheme http
:scheme https
:status 200
:status 204
:status 206
:status 304
:status 400
:status 404
:status 500
accept-charset
accept-encoding gzip, deflate
accept-language
accept-ranges
accept
access-control-allow-origin
age
allow
authorization
cache-control
content-disposition
content-encoding
content-language
content-length
content-location
content-range
content-type
cookie
date
etag
expect
expires
from
host
if-match
if-modified-since
if-none-match
if-range
if-unmodified-since
last-modified
link
location
max-forwards
proxy-authenticate
proxy-authorization
range
referer
refresh
retry-after
server
set-cookie
strict-transport-security
transfer-encoding
user-agent
vary
via
www-authenticate
`;

/** Entry 1 of the standard has index 0. */
export const staticTable: readonly HeaderField[] = rows
  .trim()
  .split('\n')
  .map((row) => {
    const space = row.indexOf(' ');
    return space < 0 ? headerField(row, '') : headerField(row.slice(0, space), row.slice(space + 1));
  });
