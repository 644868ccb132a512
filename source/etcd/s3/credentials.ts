import { minuteMs } from '../../base/text/quantities.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { BucketOptions, Credentials } from './bucket.js';
import type { Profile } from './profile.js';
import { findRole, type Role, type RoleCredentials } from './role-credentials.js';
import { S3Error } from './s3-error.js';
import type { Target } from './target.js';

export interface CredentialSource {
  /** Names it in messages: `the profile backup`. */
  readonly origin: string;
  /** @throws S3Error */
  read(): Promise<Credentials>;
}

/**
 * Chooses the first of: the variables, a chosen profile, the host's settings, the default profile, a role.
 * @throws S3Error
 */
export function findCredentials(options: BucketOptions, profile: Profile, target: Target): CredentialSource {
  const { environment } = options;
  const { host } = target;
  const fixed =
    readKeys('the AWS_ variables', (name) => environment[name.toUpperCase()]) ??
    (profile.isChosen ? readProfileKeys(profile) : undefined) ??
    (host?.credentials && toSource(host.origin, host.credentials)) ??
    readProfileKeys(profile);
  const role = findRole(options, target.region);
  const advice = ['set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE', options.credentialsHint]
    .filter(Boolean)
    .join('. ');
  const source = fixed ?? (role && keepFresh(role, advice));
  if (source === undefined) {
    throw new S3Error(`no credentials for S3 were found: ${advice}.`);
  }
  return source;
}

/** Such a profile must not fall through to the instance's role, which is another identity. */
const delegations = ['role_arn', 'credential_process', 'sso_session', 'sso_start_url', 'login_session'];

function readProfileKeys({ name, values }: Profile): CredentialSource | undefined {
  const keys = values.has('role_arn') ? undefined : readKeys(`the profile ${name}`, (key) => values.get(key));
  const delegation = delegations.find((key) => values.has(key));
  if (keys === undefined && delegation !== undefined) {
    throw new S3Error(
      `the profile ${name} gets its credentials by ${delegation}, which etcdscope does not do: first run eval "$(aws configure export-credentials --format env)".`,
    );
  }
  return keys;
}

function readKeys(origin: string, read: (name: string) => string | undefined): CredentialSource | undefined {
  const [accessKeyId, secretAccessKey] = [read('aws_access_key_id'), read('aws_secret_access_key')];
  if (accessKeyId && secretAccessKey) {
    return toSource(origin, { accessKeyId, secretAccessKey, sessionToken: read('aws_session_token') });
  }
  if (accessKeyId || secretAccessKey) {
    throw new S3Error(
      `AWS_${accessKeyId ? 'SECRET_ACCESS_KEY' : 'ACCESS_KEY_ID'} is missing in ${origin}: set both parts of the key.`,
    );
  }
  return undefined;
}

/** A Kubernetes Secret that was made with `echo` ends with a line break. */
function toSource(
  origin: string,
  { accessKeyId, secretAccessKey, sessionToken }: Credentials,
): CredentialSource {
  const credentials = {
    accessKeyId: accessKeyId.trim(),
    secretAccessKey: secretAccessKey.trim(),
    sessionToken: sessionToken?.trim(),
  };
  if (/[^ -~]/u.test(credentials.accessKeyId + (credentials.sessionToken ?? ''))) {
    throw new S3Error(
      `the access key or session token in ${origin} has characters that none can have: copy it again.`,
    );
  }
  return { origin, read: async () => credentials };
}

const refreshBeforeMs = 5 * minuteMs;

/** Fetches a role's credentials again shortly before they expire, at most once a minute. */
function keepFresh({ origin, fetch }: Role, advice: string): CredentialSource {
  let current: Promise<RoleCredentials> | undefined;
  let refreshAtMs = 0;
  const refresh = async (previous: typeof current): Promise<RoleCredentials> => {
    try {
      const fetched = await fetch();
      refreshAtMs = Math.max(refreshAtMs, fetched.expiresAtMs - refreshBeforeMs || Number.POSITIVE_INFINITY);
      return fetched;
    } catch (error) {
      // The previous ones may last for some more minutes.
      if (previous !== undefined) {
        return previous;
      }
      throw error instanceof S3Error
        ? new S3Error(
            `no credentials for S3 are set, and ${origin} gives none, as ${dropPeriod(error.message)}: ${advice}.`,
          )
        : error;
    }
  };
  return {
    origin,
    read() {
      if (current === undefined || Date.now() >= refreshAtMs) {
        refreshAtMs = Date.now() + minuteMs;
        current = refresh(current);
      }
      return current;
    },
  };
}
