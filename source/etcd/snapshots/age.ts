/** Files and keys of age (age-encryption.org/v1). The library is loaded only to use a key. */

import type { Stanza } from 'age-encryption';
import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { textOfUserFile } from '../../../node-core/shared/text-file.js';
import { safeText } from '../../base/text/safe-text.js';
import { ArchiveError, DamagedFileError } from './errors.js';
import { reasonOf } from './snapshot-file.js';

const loadAge = () => import('age-encryption');

const versionLine = 'age-encryption.org/v1';
/** The library keeps a header in memory. One post-quantum recipient takes 1.6 kB. */
const headerBytesMax = 1 << 20;
/** The size of age's own chunks. The library queues the result of a whole piece. */
const pieceBytes = 65_536;

/** Number of first bytes that `isAgeFile` and `findLabel` need. */
export const ageBeginningBytes = 80;

const textOfBeginning = (beginning: Uint8Array): string =>
  Buffer.from(beginning.subarray(0, ageBeginningBytes)).toString('latin1');

export const isAgeFile = (beginning: Uint8Array): boolean =>
  textOfBeginning(beginning).startsWith(versionLine) || isArmored(beginning);

/** Facts about a snapshot that are stored next to it, so that retention need not open it. */
export interface SnapshotLabel {
  readonly keys: number;
  readonly revision: number;
  readonly isPastMoment?: true;
}

/**
 * The type of the stanza that has the label. Readers of age skip stanzas that they do not know. With the label in the
 * header, retention needs no private key, and the label survives copying.
 */
const labelStanza = 'etcdscope';

/** Returns the label that `encryptChunks` has put into a header. It needs no identity. */
export function findLabel(beginning: Uint8Array): SnapshotLabel | undefined {
  const [version, stanza = '', next] = textOfBeginning(beginning).split('\n');
  const [, type, keys, revision, past] = /^-> (\S+) (\d+) (\d+)( past)?$/u.exec(stanza) ?? [];
  return version === versionLine && type === labelStanza && next === ''
    ? { keys: Number(keys), revision: Number(revision), ...(past && { isPastMoment: true }) }
    : undefined;
}

/** A stanza of its own, because released versions require that the label's stanza has no body. */
const fingerprintStanza = 'etcdscope-history';
/** Number of first bytes that `findFingerprint` needs. */
export const fingerprintEndBytes = 16_384;

export function findFingerprint(beginning: Uint8Array): string | undefined {
  const [, , stanza = '', next] = Buffer.from(beginning).toString('latin1').split('\n-> ');
  const [type, ...body] = stanza.split('\n');
  return type === fingerprintStanza && next !== undefined
    ? Buffer.from(body.join(''), 'base64').toString('latin1')
    : undefined;
}

/** Has the size of the plaintext. It comes last, because released versions find the other stanzas by position. */
const sizeStanza = 'etcdscope-size';
/** Number of first bytes that hold a header with 30 post-quantum recipients, or 600 ordinary recipients. */
export const headerEndBytes = 65_536;

/** Returns the size that the plaintext had when it was encrypted. Undefined for files from before version 0.4.0. */
export function findStatedSize(beginning: Uint8Array): number | undefined {
  const [, size] = Buffer.from(beginning).toString('latin1').split(`\n-> ${sizeStanza} `);
  return size === undefined ? undefined : Number.parseInt(size, 10);
}

const [nonceBytes, tagBytes] = [16, 16];

/**
 * Returns the size of the plaintext, without a key. It is 0 if no complete file has this size, and undefined for armor
 * and for a header that `beginning` cuts off.
 */
export function measurePlaintext(beginning: Uint8Array, fileBytes: number): number | undefined {
  const end = /\n--- \S{43}\n/u.exec(Buffer.from(beginning).toString('latin1'));
  if (end === null) {
    return fileBytes <= beginning.length && !isArmored(beginning) ? 0 : undefined;
  }
  const payloadBytes = fileBytes - end.index - end[0].length - nonceBytes;
  const chunkBytes = pieceBytes + tagBytes;
  const lastBytes = ((payloadBytes - 1) % chunkBytes) + 1;
  return lastBytes <= tagBytes ? 0 : payloadBytes - tagBytes * Math.ceil(payloadBytes / chunkBytes);
}

/** False if the armor lacks its last line, or if zeros stand in place of the last tag, as after a power cut. */
export const hasAgeEnd = (beginning: Uint8Array, end: Buffer): boolean =>
  isArmored(beginning) ? end.includes(lastLine) : end.subarray(-tagBytes).some((byte) => byte !== 0);

/**
 * @param recipients public keys, as `readRecipients` returns them
 * @param label is written into the header, where everybody can read it
 * @throws the errors of `chunks`
 */
export async function* encryptChunks(
  chunks: AsyncIterable<Uint8Array>,
  recipients: readonly string[],
  label?: SnapshotLabel & { readonly fingerprint?: string | undefined; readonly bytes?: number },
): AsyncGenerator<Uint8Array, void> {
  const age = await loadAge();
  const encrypter = new age.Encrypter();
  if (label !== undefined) {
    const facts = [`${label.keys}`, `${label.revision}`, ...(label.isPastMoment ? ['past'] : [])];
    const stanza = new age.Stanza([labelStanza, ...facts], new Uint8Array(0));
    const more =
      label.fingerprint === undefined
        ? []
        : [new age.Stanza([fingerprintStanza], Buffer.from(label.fingerprint))];
    const size =
      label.bytes === undefined ? [] : [new age.Stanza([sizeStanza, `${label.bytes}`], new Uint8Array(0))];
    encrypter.addRecipient({ wrapFileKey: () => [stanza, ...more, ...size] });
  }
  for (const recipient of recipients) {
    encrypter.addRecipient(recipient);
  }
  yield* await encrypter.encrypt(ReadableStream.from(splitChunks(chunks)));
}

/**
 * Decrypts a binary or armored file. Each chunk is authenticated, but only the end shows that the file is complete.
 * @param name names the file in messages
 * @throws ArchiveError, and the errors of `chunks`
 */
export async function* decryptChunks(
  chunks: AsyncIterable<Uint8Array>,
  identities: readonly string[],
  name = 'the backup',
): AsyncGenerator<Uint8Array, void> {
  const decrypter = new (await loadAge()).Decrypter();
  for (const identity of identities) {
    decrypter.addIdentity(identity);
  }
  // The last identity is asked only if no other identity fits.
  decrypter.addIdentity({
    unwrapFileKey: (stanzas: Stanza[]) => {
      throw new ArchiveError(`${safeText(name)} ${describeMismatch(stanzas)}.`);
    },
  });
  let roomBytes = headerBytesMax;
  let failure: { readonly error: unknown } | undefined;
  const pieces = (async function* (): AsyncGenerator<Uint8Array, void> {
    try {
      for await (const piece of toBinary(chunks)) {
        roomBytes -= piece.length;
        if (roomBytes < 0) {
          return;
        }
        yield piece;
      }
    } catch (error) {
      failure = { error };
      throw error;
    }
  })();
  try {
    const plaintext = await decrypter.decrypt(ReadableStream.from(pieces));
    roomBytes = Number.POSITIVE_INFINITY;
    yield* plaintext;
  } catch (error) {
    if (failure !== undefined || error instanceof ArchiveError) {
      throw failure === undefined ? error : failure.error;
    }
    // The library's message may quote the file.
    throw new DamagedFileError(`${safeText(name)} cannot be decrypted: it is truncated or altered`, {
      advice: 'use another copy.',
    });
  } finally {
    await pieces.return();
  }
}

function describeMismatch(stanzas: readonly Stanza[]): string {
  const types = stanzas.map(({ args }) => args[0]);
  if (types.includes('X25519') || types.includes('mlkem768x25519')) {
    return 'is encrypted to another key: name the file with its private key in --identity';
  }
  const kind = types.includes('scrypt') ? 'with a passphrase' : "to an SSH key or a plugin's key";
  return `is encrypted ${kind}, which etcdscope cannot use: decrypt it first with age --decrypt`;
}

async function* splitChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  for await (const chunk of chunks) {
    for (let start = 0; start < chunk.length; start += pieceBytes) {
      yield chunk.subarray(start, start + pieceBytes);
    }
  }
}

/** Removes the armor, if there is one. */
async function* toBinary(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const pieces = splitChunks(chunks);
  try {
    let beginning = Buffer.alloc(0);
    while (beginning.length < ageBeginningBytes) {
      const next = await pieces.next();
      if (next.done === true) {
        break;
      }
      beginning = Buffer.concat([beginning, next.value]);
    }
    const all = (async function* () {
      yield beginning;
      yield* pieces;
    })();
    yield* isArmored(beginning) ? removeArmor(all) : all;
  } finally {
    await pieces.return();
  }
}

const hasPrivateKey = (text: string): boolean => /AGE-SECRET-KEY-|AGE-PLUGIN-|PRIVATE KEY-----/iu.test(text);
const isSshKey = (text: string): boolean =>
  /^(?:ssh-|ecdsa-|sk-)\S+ AAAA|^-----BEGIN .*PRIVATE KEY/u.test(text);

/**
 * Reads the private keys in a file of `age-keygen`, or in a pipe. No message quotes the file.
 * @throws ArchiveError, and the reason of the signal
 */
export async function readIdentities(path: string, signal?: AbortSignal): Promise<readonly string[]> {
  if (hasPrivateKey(path)) {
    throw new ArchiveError(
      '--identity takes a file, not the key itself: other users can read a command line.',
    );
  }
  const { Decrypter } = await loadAge();
  const lines = await readKeyLines('--identity', path, signal);
  return lines.map(({ text, place }) => {
    try {
      new Decrypter().addIdentity(text);
      return text;
    } catch {
      throw new ArchiveError(`${place} ${describeNonIdentity(text)}.`);
    }
  });
}

function describeNonIdentity(line: string): string {
  if (isSshKey(line) || line.startsWith('AGE-PLUGIN-')) {
    const kind = isSshKey(line) ? 'an SSH key' : "a plugin's key";
    return `is ${kind}, which etcdscope cannot use: decrypt the backup first with age --decrypt`;
  }
  return line.startsWith('age1')
    ? 'is a public key, which cannot decrypt: name the file that age-keygen wrote'
    : 'is not a complete private key (AGE-SECRET-KEY-1...): name the file that age-keygen wrote';
}

/**
 * Returns the public keys that a value of `--encrypt-to` names: the value itself, or the keys in a file. No
 * message quotes a key.
 * @throws ArchiveError, and the reason of the signal
 */
export async function readRecipients(value: string, signal?: AbortSignal): Promise<readonly string[]> {
  const isKey = /^\s*age1[a-z\d]+\s*$/iu.test(value) || hasPrivateKey(value) || isSshKey(value);
  const lines = isKey
    ? [{ text: value.trim(), place: 'the value of --encrypt-to' }]
    : await readKeyLines('--encrypt-to', value, signal);
  const { Encrypter } = await loadAge();
  for (const { text, place } of lines) {
    try {
      const encrypter = new Encrypter();
      encrypter.addRecipient(text);
      // Only its use shows that a key is a valid point.
      await encrypter.encrypt('');
    } catch {
      throw new ArchiveError(`${place} ${describeNonRecipient(text)}.`);
    }
  }
  return lines.map(({ text }) => text);
}

function describeNonRecipient(line: string): string {
  if (isSshKey(line)) {
    return 'is an SSH key, which etcdscope cannot use: make a key with age-keygen';
  }
  if (hasPrivateKey(line)) {
    return 'is a private key, which should not be on this host: give the public key that age-keygen -y prints';
  }
  return /^age1[a-z\d]+1/u.test(line) && line.length > 62
    ? "is a plugin's key, which etcdscope cannot use: make a key with age-keygen"
    : 'is not a complete public key (age1...): copy it again from age-keygen -y';
}

const adviceForEncryptedFile = {
  '--identity': 'if it is a key with a passphrase, use --identity <(age --decrypt FILE)',
  '--encrypt-to': 'give the public key that age-keygen -y prints',
};

/** Returns the lines that are neither empty nor comments. There is at least one. */
async function readKeyLines(
  flag: keyof typeof adviceForEncryptedFile,
  path: string,
  signal: AbortSignal | undefined,
): Promise<readonly { readonly text: string; readonly place: string }[]> {
  const label = `${flag} ${safeText(path)}`;
  // An encrypted file is binary, so it has to be recognized before it is decoded as text.
  const content = await readBoundedFile(path, smallFileBytesMax, signal)
    .then((bytes) =>
      isAgeFile(bytes)
        ? { kind: 'encrypted' as const }
        : { kind: 'text' as const, text: textOfUserFile(bytes) },
    )
    .catch((error: unknown) => {
      signal?.throwIfAborted();
      throw new ArchiveError(`${label} cannot be read: ${safeText(reasonOf(error))}.`);
    });
  if (content.kind === 'encrypted') {
    throw new ArchiveError(`${label} is encrypted: ${adviceForEncryptedFile[flag]}.`);
  }
  const lines = content.text
    .split('\n')
    .map((line, index) => ({ text: line.trim(), place: `${label}, line ${index + 1},` }))
    .filter(({ text }) => text !== '' && !text.startsWith('#'));
  if (lines.length === 0) {
    throw new ArchiveError(`${label} has no key: make one with age-keygen.`);
  }
  return lines;
}

/** age's ASCII armor. The library decodes it only as one string, and a backup is too large for that. */
const firstLine = '-----BEGIN AGE ENCRYPTED FILE-----';
const lastLine = '-----END AGE ENCRYPTED FILE-----';

/** Whitespace may surround the armor. */
const paddingMax = 1_024;

const isArmored = (beginning: Uint8Array): boolean =>
  Buffer.from(beginning.subarray(0, paddingMax)).toString('latin1').trimStart().startsWith(firstLine);

/**
 * Decodes the base64 between the first and the last line. It need not be strict, because age authenticates every byte
 * of the result, and its length.
 */
async function* removeArmor(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const [first, last] = [firstLine.replaceAll(' ', ''), lastLine.replaceAll(' ', '')];
  let text = '';
  for await (const chunk of chunks) {
    text += Buffer.from(chunk).toString('latin1').replaceAll(/\s+/gu, '');
    text = text.startsWith(first) ? text.slice(first.length) : text;
    const length = Math.max(0, text.length - first.length) & ~3;
    yield Buffer.from(text.slice(0, length), 'base64');
    text = text.slice(length);
  }
  yield Buffer.from(text.replace(last, ''), 'base64');
}
