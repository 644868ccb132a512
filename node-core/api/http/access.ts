import { textError, textHeaders } from './replies.js';
import type { HttpHandler, HttpReply, HttpRequest } from './request.js';

/** Which HTTP requests are allowed. An undefined set allows all. */
export interface AccessRules {
  /** `--cors`: browsers may show replies to pages from these origins. */
  readonly origins: ReadonlySet<string> | undefined;
  /** `--host-whitelist`: requests without TLS must name one of these hosts. */
  readonly hosts: ReadonlySet<string> | undefined;
}

/** Passes allowed requests to `handle`. The error texts and the order of the checks are etcd's. */
export function controlAccess(handle: HttpHandler, rules: AccessRules, isSecure: boolean): HttpHandler {
  return async (request) => {
    const hostHeader = request.header(':authority') ?? request.header('host') ?? '';
    if (!hostPattern.test(hostHeader)) {
      return malformedHost;
    }
    const host = stripPort(hostHeader);
    if (!isSecure && rules.hosts !== undefined && !rules.hosts.has(host)) {
      return misdirectedReply(host);
    }
    const { status, headers, body } = request.method === 'OPTIONS' ? allowed : await handle(request);
    return { status, headers: { ...corsHeaders(request, rules), ...headers }, body };
  };
}

/** Characters that Go's server accepts in a Host header. */
const hostPattern = /^[\w!$%&()*+,\-.:;=[\]'~]*$/;
const malformedHost: HttpReply = {
  status: 400,
  headers: textHeaders,
  body: '400 Bad Request: malformed Host header',
};
const allowed: HttpReply = { status: 200, headers: {}, body: '' };

/** The CORS headers of every reply. */
function corsHeaders(request: HttpRequest, { origins }: AccessRules): Readonly<Record<string, string>> {
  const origin = origins === undefined ? '*' : (request.header('origin') ?? '');
  if (origins !== undefined && !origins.has(origin)) {
    return {};
  }
  return {
    'access-control-allow-methods': 'POST, GET, OPTIONS, PUT, DELETE',
    'access-control-allow-origin': origin,
    'access-control-allow-headers': 'accept, content-type, authorization',
  };
}

/** Removes the port from a Host header. */
function stripPort(host: string): string {
  const [, bracketed, plain] = /^(?:\[([^\]]*)\]|([^:[\]]*)):[^:]*$/.exec(host) ?? [];
  return bracketed ?? plain ?? host;
}

function misdirectedReply(host: string): HttpReply {
  return textError(
    421,
    `
etcd received your request, but the Host header was unrecognized.

To fix this, choose one of the following options:
- Enable TLS, then any HTTPS request will be allowed.
- Add the hostname you want to use to the whitelist in settings.
  - e.g. etcd --host-whitelist "${host}"

This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).
`,
  );
}
