/** Describes what a change did to its object: `status Pending→Running`, by kubelet. */

import { isDeepStrictEqual } from 'node:util';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { CredentialMasker } from '../../base/credentials/masker.js';
import { plainText } from '../../base/text/plain-text.js';
import { hexLease } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { describeValue, type KubeObject, type KubeValue } from '../../kubernetes/codec/describe.js';
import { describeReencryption } from '../../kubernetes/codec/describe-storage.js';
import { estimateContentBytes, recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { isSecret, isSecretKind } from '../../kubernetes/codec/mask.js';
import { isMasterLeaseKey, isSecretKey } from '../../kubernetes/codec/registry-key.js';
import { holdsPrivateKey } from '../../kubernetes/codec/secret-value.js';
import { textAt } from '../../kubernetes/codec/tree.js';
import {
  type PhraseRatings,
  sameFields,
  summariseJson,
  summariseObject,
} from '../history/summarise-object.js';
import { bypassWords } from '../history/timeline/bypass-user.js';
import { describeDiff, diffStoredValues, diffValues, type ValueDiff } from '../history/value-diff.js';
import type { ChangeWords, LoggedChange } from './log-entry.js';
import { maskValue } from './mask-value.js';
import { holdsSecrets } from './secrets.js';

function toChangeWords(
  words: readonly string[],
  writer = '',
  ratings?: PhraseRatings,
): ChangeWords | undefined {
  const parts = words.map((word) => safeText(word));
  const rated = ratings?.size
    ? {
        ratings: words.map((word) => ratings.get(word)?.rating),
        fields: words.map((word) => ratings.get(word)?.field),
      }
    : {};
  return parts.length === 0 ? undefined : { parts, writer: safeText(writer), ...rated };
}

/**
 * True for a value that is stored where Secrets are, but is not recognized as one. It may be secret, so
 * nothing is said about it.
 */
function isPossiblySecret(change: LoggedChange, value: KubeValue | undefined): boolean {
  return isSecretKey(change.key) && !(value?.kind === 'object' && isSecret(value));
}

type Values = Pick<LoggedChange, 'key' | 'before' | 'after'>;
type Sides = readonly [before: KubeValue | undefined, after: KubeValue | undefined];

/** Returns the two values as a description may show them. */
type Censor = (key: ByteString, sides: Sides) => Sides;

const maskSides: Censor = (key, [before, after]) => {
  const previous = new CredentialMasker();
  return [
    before && maskValue(key, before, previous),
    after && maskValue(key, after, new CredentialMasker(previous)),
  ];
};

const decodeSides = ({ key, before, after }: Values, censor: Censor): Sides =>
  censor(key, [before && describeValue(before), after && describeValue(after)]);

function readContent(value: Uint8Array | undefined): KubeValue | undefined {
  const text = value && (recognizeValue(value)?.text ?? plainText(value));
  return text === undefined ? undefined : { kind: 'text', text };
}

/** Compares two values by their texts, which may be stored in a format such as gzip. */
function diffContents({ key, before, after }: Values, censor: Censor): ValueDiff {
  const diff = diffValues(before, after);
  if (diff.kind === 'bytes') {
    return diff;
  }
  const contents = [readContent(before), readContent(after)] as const;
  const shown = censor(key, contents);
  if (isDeepStrictEqual(shown, contents)) {
    return diff;
  }
  const [old, now] = shown.map((side) => (side?.kind === 'text' ? Buffer.from(side.text) : undefined));
  return { ...diff, ...diffStoredValues(old, now) };
}

/** Compares two values of a key without their credentials. */
export const compareMasked = (values: Values) => ({
  diff: diffContents(values, maskSides),
  sides: decodeSides(values, maskSides),
});

/** etcd reports the end of a lease as a deletion of its keys, and nothing tells the two apart. */
function describeEndOfLease({ was }: LoggedChange, before: KubeValue | undefined): readonly string[] {
  if (was === undefined || was.lease === 0n) {
    return [];
  }
  return [
    before?.kind === 'object' ? 'expired, or deleted' : `lease ${hexLease(was.lease)} ended, or deleted`,
  ];
}

function describeDeletion(change: LoggedChange, censor: Censor): ChangeWords | undefined {
  const [before] = change.notes.isPlain ? [] : decodeSides(change, censor);
  const end = describeEndOfLease(change, before);
  if (
    before?.kind !== 'object' ||
    isPossiblySecret(change, before) ||
    (!isSecret(before) && holdsPrivateKey(change.before))
  ) {
    return toChangeWords(end);
  }
  return toChangeWords(
    isMasterLeaseKey(change.key)
      ? ['API server no longer registered', ...end]
      : [...end, ...summariseObject(undefined, before).words],
  );
}

/** Describes a write of the same bytes. */
function describeRewrite({ was, now }: LoggedChange): string {
  if (was === undefined || now === undefined || was.lease === now.lease) {
    return 'written again, unchanged';
  }
  return now.lease === 0n ? 'same value, no lease any more' : `same value, new lease ${hexLease(now.lease)}`;
}

function describeObject(
  change: LoggedChange,
  before: KubeValue | undefined,
  after: KubeObject,
): ChangeWords | undefined {
  if (isMasterLeaseKey(change.key)) {
    return toChangeWords([change.type === 'created' ? 'API server registered' : 'renewed']);
  }
  // Without the previous value, an update would read as if all of it were new.
  if (change.type === 'updated' && before?.kind !== 'object') {
    return undefined;
  }
  const ratings: PhraseRatings = new Map();
  const { words, writer } = summariseObject(before?.kind === 'object' ? before : undefined, after, ratings);
  return toChangeWords(words.length === 0 && writer !== undefined ? ['created'] : words, writer, ratings);
}

/** Larger contents are not compared, because a list describes many changes at once. In bytes. */
const comparedMax = 200_000;

/** Describes an update of a value in a recognized format, such as gzip. */
function describeFormatted(change: LoggedChange, censor: Censor): ChangeWords | undefined {
  const { before, after } = change;
  const isCompared = (value: Uint8Array | undefined): boolean =>
    value !== undefined && estimateContentBytes(value) <= comparedMax;
  if (!isCompared(before) || !isCompared(after)) {
    return undefined;
  }
  const diff = diffContents(change, censor);
  return diff.formats === undefined ? undefined : toChangeWords([describeDiff(diff)]);
}

const involvesPrivateKey = ({ before, after, notes }: LoggedChange): boolean =>
  !notes.isPlain && (holdsPrivateKey(before) || holdsPrivateKey(after));

function describeWrite(change: LoggedChange, censor: Censor): ChangeWords | undefined {
  const [before, after] = decodeSides(change, censor);
  if (isPossiblySecret(change, after)) {
    return undefined;
  }
  if (
    change.before !== undefined &&
    change.after !== undefined &&
    Buffer.compare(change.before, change.after) === 0
  ) {
    return toChangeWords([describeReencryption(change.before, change.after) ?? describeRewrite(change)]);
  }
  const isOfSecret = after?.kind === 'object' && isSecret(after);
  if (!isOfSecret && involvesPrivateKey(change)) {
    return toChangeWords(['holds a private key, masked']);
  }
  const isHidden = after?.kind === 'json' && isSecretKind(textAt(after.tree, 'kind'));
  // A list or a template has its Secrets at places that the summaries do not know.
  if (!isOfSecret && !isHidden && holdsSecrets(change)) {
    return undefined;
  }
  if (after?.kind === 'object') {
    return describeObject(change, before, after);
  }
  if (after?.kind === 'binary' || before?.kind === 'binary') {
    return describeFormatted(change, censor);
  }
  if (after?.kind === 'text' && before?.kind === 'text') {
    return toChangeWords([describeDiff(diffValues(Buffer.from(before.text), Buffer.from(after.text)))]);
  }
  if (after?.kind !== 'json' || before?.kind !== 'json') {
    return undefined;
  }
  const words = summariseJson(before.tree, after.tree, isHidden);
  return toChangeWords(words.length === 0 ? [sameFields] : words);
}

/** The managedFields of such a value name an earlier writer, or anyone. */
const addBypass = ({ notes }: LoggedChange, words: ChangeWords | undefined): ChangeWords | undefined =>
  notes.isBypass
    ? {
        parts: [bypassWords, ...(words?.parts ?? [])],
        ratings: ['warning', ...(words?.ratings ?? [])],
        fields: [undefined, ...(words?.fields ?? [])],
        writer: notes.writer ?? '',
      }
    : words;

function describe(change: LoggedChange, censor: Censor): ChangeWords | undefined {
  if (change.type === 'deleted') {
    return addBypass(change, describeDeletion(change, censor));
  }
  // A plain value is described only by its difference from the previous value.
  const hasNoWords = change.notes.isPlain && change.before === undefined;
  return addBypass(change, hasNoWords ? undefined : describeWrite(change, censor));
}

/**
 * Describes what a change did to its object; undefined if its values are not objects, or were too large to be
 * kept.
 */
export function describeChange(change: LoggedChange): ChangeWords | undefined {
  change.notes.described ??= { words: describe(change, (_, sides) => sides) };
  return change.notes.described.words;
}

/** Like `describeChange`, but without credentials, for a row that the user has not opened. */
export function describeMaskedChange(change: LoggedChange): ChangeWords | undefined {
  change.notes.masked ??= { words: describe(change, maskSides) };
  return change.notes.masked.words;
}
