/** Recognizes a credential by the name of its key or field. */

/**
 * - `single`: the value is a credential, as for `password`.
 * - `collection`: everything below it is a credential, as for `api_keys`.
 * - `section`: a plain value is a credential, but a structure also has harmless fields, as for `auth`.
 */
export type NameKind = 'single' | 'collection' | 'section';

/** Every name of a credential matches this, and few other texts do. */
export const nameHint = /pass|pw|secret|token|key|auth|cred|cookie|psk|sig/iu;

/** Only the end of a longer name counts. */
const nameMax = 80;

const keyUses =
  'api|app|access|account|admin|aes|auth|client|encrypt|encryption|hmac|jwt|licen[cs]e|master|priv|private|secret|session|shared|sign|signing|ssh|subscription|tls';

/** The patterns below see a name as lower-case words, each after a blank. */
const kinds: readonly (readonly [NameKind, RegExp])[] = [
  ['single', /(?:passw(?:or)?d|passphrase|passcode|pwd|secret|token|secret key base|amz signature)$/u],
  ['single', / (?:(?:db|key|store|require|smtp|root|bind|admin)?(?:pass|pw)|masterauth|cookie|psk|sig)$/u],
  ['single', new RegExp(`(?:${keyUses}) ?key$`, 'u')],
  ['collection', new RegExp(`(?:passwords|secrets|tokens|(?:${keyUses}) ?keys)$`, 'u')],
  ['section', / (?:auth|authorization|credentials?|creds)$/u],
];

/** Words after a name that leave its meaning as it is: `token_v2`, `client-key-data`. */
const qualifiers =
  /(?: (?:v|b|base|hex|hash|data|value|string|plain|txt|old|new|current|previous|primary|secondary|dev|test|staging|prod|production))+$/u;

const lookalike =
  / (?:(?:max|min|num|total|page|next|continue|continuation|fencing) tokens?|(?:proxy|fastcgi|uwsgi|grpc) pass|(?:existing|pull|tls) secrets?|(?:cert|anonymous) auth)$/u;

/** `PASSWORD_REPLICA` is a password, but `password_min_length` is a setting. */
const passwordWithOwner =
  / password (?!.*\b(?:age|algo|attempt|auth|change|command|complex|cost|count|day|enable|enc|env|expir|field|file|hash|hint|history|key|label|len|login|manager|max|method|min|mode|name|path|pattern|polic|prompt|provider|ref|regex|requir|reset|retr|rotat|rule|service|stdin|strength|time|ttl|type|update|ur[il]))/u;

export function classifyName(name: string): NameKind | undefined {
  const end = name.slice(-nameMax);
  if (!nameHint.test(end)) {
    return undefined;
  }
  const parts = end.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/gu) ?? [];
  const words = ` ${parts.join(' ')}`.toLowerCase().replace(qualifiers, '');
  if (lookalike.test(words)) {
    return undefined;
  }
  const kind = kinds.find(([, pattern]) => pattern.test(words))?.[0];
  return kind ?? (passwordWithOwner.test(words) ? 'single' : undefined);
}

/** True also for a misspelled or unusual name, and for a path with such a part: `--oidc-secretx`, `auth.host`. */
export const mayNameCredential = (name: string): boolean =>
  /passw|secret|token|credential/iu.test(name) ||
  name.split(/[\s./]/u).some((part) => classifyName(part) !== undefined);

/** `key` alone usually names a label or an entry. In a section such as APISIX's `key-auth`, it is a credential. */
export const classifyField = (name: string, readSection: () => string): NameKind | undefined =>
  classifyName(name === 'key' && /(?:auth|api|csrf|jwt)$/iu.test(readSection()) ? 'auth.key' : name);

/** The directory counts too, as in `/api/key` and `/passwords/alice`. */
export function classifyKey(key: string): NameKind | undefined {
  // Traefik stores each user of a middleware with the hash of the password.
  if (/\/(?:basic|digest)auth\/users(?:\/\d+)?$/iu.test(key.slice(-nameMax))) {
    return 'single';
  }
  const [name = '', directory = ''] = key.slice(-nameMax).split('/').reverse();
  const parent = classifyName(directory);
  const kind = classifyName(parent === undefined && directory !== 'api' ? name : `${directory}/${name}`);
  return kind ?? (parent === 'collection' ? 'section' : undefined);
}

const switchOrReference =
  /^(?:|true|false|yes|no|on|off|null|none|~|enabled|disabled|required|optional|\[\]|\{\}|\$\{\w+\}|\$\(\w+\))$/iu;
const filePath = /^(?:\/(?:etc|home|mnt|opt|root|run|srv|usr|var)\/[\w./-]+|[\w./-]+\.(?:key|pem))$/u;
const methodOrCount =
  /^(?:basic|bearer|digest|jwt|ldap|m?tls|oauth2?|oidc|rbac|saml|simple|token|password|\d{1,5})$/iu;

/** True for a value that is no credential in spite of its name: `use_token: true`, `auth: ldap`. */
export const isHarmless = (value: string, kind: NameKind): boolean =>
  switchOrReference.test(value) || filePath.test(value) || (kind !== 'single' && methodOrCount.test(value));
