/** Recognizes a credential by its form, whatever its name is. */

import { base64Marks } from './private-key.js';

/** The prefixes that issuers give their tokens, checked against the rules of gitleaks. */
const tokenPrefixes = [
  // Source code and packages.
  'gh[pousr]_|github_pat_|gl(?:pat|cbt|rt|dt|ptt|agent|oas)-|(?:npm|hf)_(?=[A-Za-z0-9]{30})|pypi-AgEI|AKCp',
  // Clouds, OpenShift, Vault and age.
  'AIza|AKIA|ASIA(?=[A-Z2-7]{16})|LTAI|do[opr]_v1_|hv[sb]\\.|AGE-SECRET-KEY-',
  // Monitoring, messages, payments and models.
  'glsa_|eyJrIjoi|dt0c01\\.|sntry[su]_|xox[abeoprs]-|SG\\.|[sr]k_(?:live|test|prod)_|sk-(?:ant-|proj-|svcacct-|admin-|(?=\\w{20}))',
  // A JWT.
  'eyJ(?=[\\w-]+\\.)',
].join('|');

/**
 * In each pattern, the first group stays and the second group is the credential. The time is linear, because each
 * repetition is bounded, or ends where the next match can begin.
 */
export const credentialForms: Readonly<Record<string, RegExp>> = {
  privateKey: /(-----BEGIN [A-Z\d ]{0,20}PRIVATE KEY(?: BLOCK)?-*)((?:(?!-----END).)+)/gsu,
  encodedPrivateKey: new RegExp(`(?<![\\w+/])()([\\w+/]*(?:${base64Marks.join('|')})[\\w+/]*=*)`, 'gu'),
  url: /(:\/\/[^\s:/"[]{0,128}:)(?!\d{1,5}[/,?;])((?:(?!:\/\/|\\n|\?\w{1,32}=)[^\s"])+)(?=@)/gu,
  tokenAsUser: /(https?:\/\/)([\w-]{20,})(?=@)/gu,
  dsn: /((?<![^\s"'=>])[\w.-]{1,64}:)(?!\/\/)([^\s"]{1,128})(?=@(?:(?:tcp6?|unix)?\(|\/|(?!sha\d)[\w.-]{1,128}(?::\d|\/)))/gu,
  oracle: /(jdbc:oracle:\w{1,8}:\w{1,64}\/)([^\s@]{1,128})(?=@)/gu,
  bearer: /(\b[Bb]earer )(?![a-z]{1,14}(?![\w.~+/-]))([\w.~+/=-][^\s"'\\<]*)/gu,
  basic: /(\bBasic )(?![A-Z]?[a-z]+\b)([A-Za-z0-9+/]{8,}=*)/gu,
  userFlag: /((?<![\w-])(?:-u|--user)[ =]["']?[A-Za-z][\w.@-]{0,64}:)(?!\/\/)([^\s"']+)/gu,
  mysqlFlag: /(\bmysql[^\n]{0,128}? -p)([^\s"]+)/gu,
  webhook: /(hooks\.slack\.com\/\w{1,16}\/|discord\.com\/api\/webhooks\/)([\w/+-]+)/gu,
  passwordHash: /(\$(?:2[abxy]|apr1|argon2id?|[156])\$)([\w./$=,+]{16,})/gu,
  k3sToken: /(\bK10)([\da-f]{16,}[^\s"'\\]*)/gu,
  token: new RegExp(`(?<![\\w-])()((?:${tokenPrefixes})[\\w.-]{12,})`, 'gu'),
};

/** Every form matches this. One search is much faster than all of them. */
export const formHint = new RegExp(
  `[@$]|earer |Basic |-u[ =s]|mysql|hooks|K10|PRIVATE KEY|${base64Marks.join('|')}|${tokenPrefixes.replace(/\(\?=[^)]*\)/gu, '')}`,
  'u',
);

/** Data that programs quote in their errors, and that may be a credential. The first group stays. */
export const quotedData: readonly RegExp[] = [
  // Requests as protobuf text. A value can hold quotes at any depth of escaping, so all that follows is hidden.
  /(\b(?:value|val|password|hashed_?password|simple_?token):)(?=\\*"|\[).*/gis,
  /^(.{0,100}?invalid (?:boolean )?value )".*(?= for (?:flag )?\S{0,100}(?:token|password|secret))/gis,
  // Keys of an encryption configuration, which Go's decoders quote with their surroundings.
  /(\.secret: Invalid value: |error found in #\d+ byte of ).*/gsu,
  /(^|[^\w+/])[A-Za-z\d+/]{22,}={1,2}(?![\w"/])/gu,
  // etcd 3.4 logs a token that it refuses, which other members may accept.
  /^(invalid auth token: ).*/gsu,
];
