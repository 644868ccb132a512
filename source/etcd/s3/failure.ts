/** Says what a failed request means: whether a retry can help, and what the operator can do. */

import { safeText } from '../../base/text/safe-text.js';
import { renderForCaller } from '../../messages/caller.js';
import { withoutCluster } from '../../messages/typed-command.js';
import type { SettingNames } from './bucket.js';

export interface Failure {
  /** Undefined if no whole response came. */
  readonly status: number | undefined;
  /** S3's code, or else Node's. Empty if the response is not from S3. */
  readonly code: string;
  /** The server's text, without credentials. */
  readonly message: string;
}

export interface FailureContext {
  readonly server: string;
  readonly bucket: string;
  readonly proxy: string | undefined;
  readonly origin: string;
  /** The IAM action that the request needs. */
  readonly permission: string;
  readonly names: SettingNames;
}

const transientStatuses = new Set([408, 429, 500, 502, 503, 504]);
/** S3 sends these with other statuses, also with 200 after it has begun a response. */
const transientCodes = new Set([
  'InternalError',
  'SlowDown',
  'ServiceUnavailable',
  'RequestTimeout',
  'OperationAborted',
  'BadDigest',
  'IncompleteBody',
  'Throttling',
  'ThrottlingException',
  'RequestThrottled',
]);
const networkCodes =
  /^(?:E(?:CONN\w+|TIMEDOUT|PIPE|HOST\w+|NET\w+|AI_AGAIN|NOTFOUND)|ERR_STREAM_PREMATURE_CLOSE|ERR_PROXY_TUNNEL)$/u;

export const isTransient = ({ status, code }: Failure): boolean =>
  status === undefined ? networkCodes.test(code) : transientStatuses.has(status) || transientCodes.has(code);

/** Returns the cause and the advice, as the end of a sentence. */
export function describeFailure(failure: Failure, context: FailureContext): string {
  return failure.status === undefined
    ? describeSilence(failure.code, context)
    : describeRefusal(failure, context);
}

const networkReasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'refuses the connection',
  ECONNRESET: 'closes the connection',
  EPIPE: 'closes the connection',
  ENOTFOUND: 'is not known to DNS',
  EAI_AGAIN: 'cannot be looked up in DNS',
  ETIMEDOUT: 'does not respond in time',
};

function describeSilence(code: string, { server, proxy, names }: FailureContext): string {
  if (/^(?:CERT_HAS_EXPIRED|CERT_NOT_YET_VALID)$/u.test(code)) {
    return `the certificate of ${server} is not valid at this time; check it, and this host's clock`;
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return `the certificate of ${server} is for another name; use that name in ${names.endpoint}`;
  }
  if (/CERT|LEAF_SIGNATURE/u.test(code)) {
    return `the certificate of ${server} is from an unknown CA; name the CA's file in ${names.ca}`;
  }
  if (/^(?:EPROTO|ERR_SSL_|HPE_|EMSGSIZE)/u.test(code)) {
    return `${server} speaks another protocol (${code}); check the scheme and the port in ${names.endpoint}`;
  }
  const reason = networkReasons[code] ?? `cannot be reached (${code})`;
  return proxy === undefined
    ? `${server} ${reason}; check the network and ${names.endpoint}`
    : `the way through the proxy ${proxy} to ${server} fails (${code}); check the proxy and its password, or NO_PROXY`;
}

const messageCharactersMax = 200;

function describeRefusal(
  failure: Failure,
  { server, bucket, origin, permission, proxy, names }: FailureContext,
): string {
  const { status, code, message } = failure;
  const said = safeText(
    `${code || `HTTP ${status}`}${message && `: ${message.replace(/\.$/u, '')}`}`.slice(
      0,
      messageCharactersMax,
    ),
  );
  switch (code) {
    case 'NoSuchBucket':
      return `${server} has no bucket ${bucket}; check the name and ${names.endpoint}, or create it`;
    case 'NoSuchKey':
      return permission.startsWith('s3:List')
        ? `${server} takes the bucket for an object; remove the bucket's name from ${names.endpoint}`
        : `${server} has no such object; see what it has with ${renderForCaller(withoutCluster('snapshot', 'list', `s3://${bucket}/`))}`;
    case 'InvalidAccessKeyId':
      return `${server} does not know the access key of ${origin}; check it, and ${names.endpoint}`;
    case 'Unauthorized':
      return `${server} does not accept the key of ${origin}; check that it is right, and has not expired or been revoked`;
    case 'SignatureDoesNotMatch':
      return `${server} refuses the signature; check the secret key of ${origin}`;
    case 'ExpiredToken':
    case 'InvalidToken':
    case 'InvalidTokenId':
      return `the session token of ${origin} has expired or is wrong; get a new one`;
    case 'RequestTimeTooSkewed':
      return `the clocks of this host and ${server} differ too much; correct the wrong one`;
    case 'AccessDenied':
      return `${server} denies access (${said}); ${adviseOnDenial(message, origin, permission)}`;
    case 'InvalidObjectState':
      return 'it is in an archive storage class; restore it first with aws s3api restore-object';
    case 'PermanentRedirect':
    case 'AuthorizationHeaderMalformed':
      return `${server} wants another region or endpoint (${said}); set ${names.region}`;
  }
  if (code.startsWith('KMS.') && !isTransient(failure)) {
    return `${server} cannot use its KMS key (${said}); enable that key, or cancel its deletion`;
  }
  if (isTransient(failure)) {
    return `${server} still responds with ${said}; retry later`;
  }
  return code === ''
    ? `${server}${proxy ? `, or the proxy ${proxy},` : ''} responds with ${said}, but not as S3 does; check the scheme and the port in ${names.endpoint}`
    : `${server} refuses it (${said}); check the bucket's settings, and ${names.endpoint}`;
}

/** AWS names the action that it denies, and the kind of policy. That part of a long message is not shown. */
function adviseOnDenial(message: string, origin: string, permission: string): string {
  const action = /not authorized to perform: (\w{1,20}:\w{1,60})/u.exec(message)?.[1] ?? permission;
  if (message.includes('explicit deny')) {
    const header =
      action === 's3:PutObject'
        ? ". If it demands an encryption header, rely on the bucket's default encryption: etcdscope sends none"
        : '';
    return `a policy explicitly denies ${action} to the key of ${origin}, so change that policy${header}`;
  }
  return action.startsWith('kms:')
    ? `the key of ${origin} needs kms:GenerateDataKey and kms:Decrypt on the bucket's KMS key`
    : `the key of ${origin} needs ${permission} there`;
}
