import { setTimeout as pause } from 'node:timers/promises';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { createRoute } from './agent.js';
import type { BucketOptions, Credentials } from './bucket.js';
import { isTransient } from './failure.js';
import { type HttpRequest, readText, sendHttp } from './http.js';
import { S3Error } from './s3-error.js';
import { readSettingsFile } from './settings-file.js';
import { formatAwsHost, parseEndpoint } from './target.js';
import { findChild, parseDocument, textOf } from './xml.js';

export interface RoleCredentials extends Credentials {
  /** NaN if the service names no time. */
  readonly expiresAtMs: number;
}

export interface Role {
  readonly origin: string;
  /** @throws S3Error whose message is a clause */
  fetch(): Promise<RoleCredentials>;
}

/** Returns the first role that the variables allow. Nothing is asked yet. */
export function findRole(options: BucketOptions, region: string): Role | undefined {
  const { environment } = options;
  const tokenFile = environment['AWS_WEB_IDENTITY_TOKEN_FILE'];
  if (tokenFile) {
    return { origin: 'the role of AWS_ROLE_ARN', fetch: () => fetchWebIdentity(tokenFile, region, options) };
  }
  const relative = environment['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI'];
  const container = relative
    ? `http://169.254.170.2${relative}`
    : environment['AWS_CONTAINER_CREDENTIALS_FULL_URI'];
  if (container) {
    return { origin: "the container's role", fetch: () => fetchContainer(container, options) };
  }
  return environment['AWS_EC2_METADATA_DISABLED']?.trim().toLowerCase() === 'true'
    ? undefined
    : { origin: "the instance's role", fetch: () => fetchInstance(options) };
}

/** The service is on the same link, and a host outside of EC2 waits this long in vain. */
const metadataIdleMs = 1_000;
const serviceIdleMs = 10_000;

async function fetchInstance({ environment, signal }: BucketOptions): Promise<RoleCredentials> {
  const variable = 'AWS_EC2_METADATA_SERVICE_ENDPOINT';
  const isIpv6 = environment[`${variable}_MODE`]?.toLowerCase() === 'ipv6';
  const usual = isIpv6 ? 'http://[fd00:ec2::254]' : 'http://169.254.169.254';
  const service = {
    server: parseEndpoint(environment[variable] || usual, variable),
    idleMs: metadataIdleMs,
    signal,
  };
  const token = await fetchText({
    ...service,
    method: 'PUT',
    path: '/latest/api/token',
    headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '60' },
  }).catch((error: unknown) => {
    // Only version 1 of the service refuses the request for a token.
    if (error instanceof S3Error && [403, 404, 405].includes(error.status ?? 0)) {
      return undefined;
    }
    throw error;
  });
  const request = { ...service, method: 'GET', headers: token ? { 'x-aws-ec2-metadata-token': token } : {} };
  const path = '/latest/meta-data/iam/security-credentials/';
  const [role = ''] = (await fetchText({ ...request, path })).split('\n');
  return parseJson(await fetchText({ ...request, path: path + encodeURI(role.trim()) }));
}

/** The addresses to which the SDKs send a container's token without TLS. */
const agentHosts = /^(?:localhost|127(?:\.\d+){3}|\[::1\]|169\.254\.170\.23?|\[fd00:ec2::23\])$/u;

async function fetchContainer(url: string, { environment, signal }: BucketOptions): Promise<RoleCredentials> {
  const server = parseEndpoint(url, 'AWS_CONTAINER_CREDENTIALS_FULL_URI');
  if (server.protocol === 'http:' && !agentHosts.test(server.hostname)) {
    throw new S3Error('its URL has neither https nor a local address');
  }
  const variable = 'AWS_CONTAINER_AUTHORIZATION_TOKEN';
  const file = environment[`${variable}_FILE`];
  const token = file ? await readSettingsFile(file, `${variable}_FILE`, signal) : environment[variable];
  const headers = token ? { authorization: token.trim() } : {};
  const path = server.pathname + server.search;
  return parseJson(await fetchText({ server, method: 'GET', path, headers, idleMs: serviceIdleMs, signal }));
}

async function fetchWebIdentity(
  file: string,
  region: string,
  { environment, signal }: BucketOptions,
): Promise<RoleCredentials> {
  const endpoint = environment['AWS_ENDPOINT_URL_STS'] || environment['AWS_ENDPOINT_URL'];
  const server = parseEndpoint(endpoint || formatAwsHost('sts', region), 'AWS_ENDPOINT_URL_STS');
  const form = new URLSearchParams({
    Action: 'AssumeRoleWithWebIdentity',
    Version: '2011-06-15',
    RoleArn: environment['AWS_ROLE_ARN'] ?? '',
    RoleSessionName: environment['AWS_ROLE_SESSION_NAME'] || 'etcdscope',
    WebIdentityToken: (await readSettingsFile(file, 'AWS_WEB_IDENTITY_TOKEN_FILE', signal)).trim(),
  });
  const text = await askSts(form.get('WebIdentityToken') ?? '', {
    server,
    method: 'POST',
    path: server.pathname,
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: Buffer.from(form.toString()),
    agent: createRoute(server, {}, environment).agent,
    idleMs: serviceIdleMs,
    signal,
  });
  const found = findChild(findChild(parseDocument(text), 'AssumeRoleWithWebIdentityResult'), 'Credentials');
  return toCredentials((name) => textOf(found, name === 'Token' ? 'SessionToken' : name));
}

const stsAttempts = 3;
const stsPauseMs = 200;
const reasonCharactersMax = 200;

/** Retries what the SDKs retry, and reports STS's reason without the token. */
async function askSts(token: string, request: HttpRequest): Promise<string> {
  const explain = (text: string): Refusal => {
    const error = findChild(parseDocument(text), 'Error');
    const [code, message] = [textOf(error, 'Code'), textOf(error, 'Message')];
    const said = [code, message].filter(Boolean).join(': ');
    return {
      code,
      reason: safeText((token ? said.replaceAll(token, '…') : said).slice(0, reasonCharactersMax)),
    };
  };
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await fetchText(request, explain);
    } catch (error) {
      const canRetry =
        error instanceof S3Error &&
        (error.code === 'IDPCommunicationError' || (error.status !== undefined && isTransient(error)));
      if (!canRetry || attempt === stsAttempts) {
        throw error;
      }
      await pause(stsPauseMs * attempt, undefined, { signal: request.signal }).catch(() =>
        request.signal.throwIfAborted(),
      );
    }
  }
}

interface Refusal {
  readonly code: string;
  readonly reason: string;
}

/** @param explain reads the body of a refusal */
async function fetchText(request: HttpRequest, explain?: (text: string) => Refusal): Promise<string> {
  const from = safeText(request.server.host);
  const fail = (error: unknown): never => {
    request.signal.throwIfAborted();
    throw new S3Error(`${from} does not respond (${errorCode(error)})`);
  };
  const response = await Promise.resolve(request).then(sendHttp).catch(fail);
  const text = await readText(response).catch(fail);
  if (response.statusCode !== 200) {
    const { code = '', reason = '' } = explain?.(text) ?? {};
    throw new S3Error(
      `${from} responds with HTTP ${response.statusCode}${reason && ` (${reason})`}`,
      code,
      response.statusCode,
    );
  }
  return text;
}

function parseJson(text: string): RoleCredentials {
  let fields: Readonly<Record<string, unknown>> = {};
  try {
    fields = { ...JSON.parse(text) };
  } catch {
    // The parser's message would quote the credentials.
  }
  return toCredentials((name) => (typeof fields[name] === 'string' ? fields[name] : ''));
}

function toCredentials(read: (name: string) => string): RoleCredentials {
  const [accessKeyId, secretAccessKey] = [read('AccessKeyId'), read('SecretAccessKey')];
  if (accessKeyId === '' || secretAccessKey === '') {
    throw new S3Error('the response has no credentials');
  }
  return {
    accessKeyId,
    secretAccessKey,
    sessionToken: read('Token'),
    expiresAtMs: Date.parse(read('Expiration')),
  };
}
