/** Describes a value in one line, for a list of keys. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { CredentialMasker, dropCutCredential } from '../../base/credentials/masker.js';
import { classifyKey } from '../../base/credentials/names.js';
import { plainText } from '../../base/text/plain-text.js';
import { prettyJson } from '../../base/text/pretty-json.js';
import type { Tone } from '../../base/text/row.js';
import { safeText } from '../../base/text/safe-text.js';
import { findStoredForm, storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { describeValue, type KubeObject } from '../../kubernetes/codec/describe.js';
import { isEncrypted } from '../../kubernetes/codec/envelope.js';
import { isGzip, recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { isRegistryKey } from '../../kubernetes/codec/registry-key.js';
import { holdsPrivateKey, isKubernetesSecret, isSecretValue } from '../../kubernetes/codec/secret-value.js';
import { storedType } from '../../kubernetes/codec/stored-type.js';
import { describeStatus } from '../../kubernetes/objects/tables/status-line.js';
import { isLarge } from './document.js';

export interface ValueSummary {
  /** It has no secrets. */
  readonly text: string;
  readonly tone: Tone;
  /** `content`: the text is the value, or its beginning. `status`: of a Kubernetes object. `label`: it names a kind of value. */
  readonly kind: 'content' | 'status' | 'label';
  /** The size in etcd. */
  readonly bytes: number;
}

type Words = Omit<ValueSummary, 'bytes'>;

/** No terminal shows more of one line. */
const charactersMax = 400;
/** The line is made of this many characters, because indentation and credentials shrink. */
const searchedMax = 4_000;

const label = (text: string, tone: Tone = 'dim'): Words => ({ text, tone, kind: 'label' });

/** Shows nothing of the content, because a key press would wait for the search for secrets in it. */
function describeLarge(value: Uint8Array): Words {
  const type = storedType(value)?.type;
  if (type !== undefined) {
    return label(safeText(type.kind.slice(0, charactersMax)));
  }
  if (isGzip(value)) {
    return label('gzip');
  }
  // The cut may be inside of a character.
  const head = [0, 1, 2, 3].map((cut) => plainText(value.subarray(0, charactersMax - cut))).find(Boolean);
  return label(head === undefined ? 'binary' : 'text');
}

function describeObject(object: KubeObject, nowMs: number): Words {
  if (object.problems.length > 0) {
    return label(`damaged ${safeText(object.objectKind.slice(0, charactersMax))}`, 'critical');
  }
  const { text, severity } = describeStatus(object, nowMs);
  return {
    text: safeText(new CredentialMasker().mask(text.slice(0, searchedMax)).slice(0, charactersMax)),
    tone: severity ?? 'plain',
    kind: 'status',
  };
}

/** Puts a text on one line, and masks its credentials. It reads at most `readMax` characters, and escapes nothing. */
export function toMaskedLine(
  key: ByteString,
  text: string,
  readMax: number,
  masker = new CredentialMasker(),
): string {
  const json = /^\s*[{[]/u.test(text) ? prettyJson(text) : undefined;
  const whole = json ?? text.trim();
  const masked = masker.mask(
    whole.length > readMax ? dropCutCredential(whole.slice(0, readMax)) : whole,
    classifyKey(key),
  );
  return json === undefined
    ? masked.replaceAll(/\s+/gu, ' ')
    : masked.replaceAll(/(,?)\n */gu, (_, comma) => (comma === '' ? '' : ', '));
}

function describeText(key: ByteString, text: string): Words {
  const line = toMaskedLine(key, text, searchedMax);
  return line === ''
    ? label(text === '' ? '(empty)' : '(white space)')
    : { text: safeText(line.slice(0, charactersMax).toWellFormed()), tone: 'plain', kind: 'content' };
}

function describe(key: ByteString, value: Uint8Array, nowMs: number): Words {
  if (isEncrypted(value)) {
    return label('encrypted');
  }
  if (isLarge(value)) {
    return describeLarge(value);
  }
  if (isSecretValue(key, value)) {
    const isKey = !isKubernetesSecret(key, value) && holdsPrivateKey(value);
    return label(`${isKey ? 'private key' : 'secret'}, masked`);
  }
  const text = plainText(value);
  const described = text === undefined || isRegistryKey(key, value) ? describeValue(value) : undefined;
  if (described?.kind === 'object') {
    return describeObject(described, nowMs);
  }
  if (described?.kind === 'malformed') {
    return label('damaged', 'critical');
  }
  if (findStoredForm(value) !== undefined) {
    return label('encrypted, masked');
  }
  return text === undefined ? label(recognizeValue(value)?.format ?? 'binary') : describeText(key, text);
}

export const summariseValue = (key: ByteString, value: Uint8Array, nowMs: number): ValueSummary => ({
  ...describe(key, value, nowMs),
  bytes: storedBytesOf(value).length,
});
