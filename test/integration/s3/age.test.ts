import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import {
  ageBeginningBytes,
  decryptChunks,
  encryptChunks,
  findLabel,
  isAgeFile,
  readIdentities,
  readRecipients,
} from '../../../source/etcd/snapshots/age.js';
import { age, haveAge, makeKey } from '../../support/s3/age-program.js';

async function* toChunks(bytes: Uint8Array, size = 50_001): AsyncGenerator<Uint8Array, void> {
  for (let start = 0; start < bytes.length; start += size) {
    yield bytes.subarray(start, start + size);
  }
}

test('age opens our files, and we open its, with and without armor', async (t) => {
  if (!haveAge(t)) {
    return;
  }
  const [one, other] = [makeKey(t), makeKey(t)];
  const label = { keys: 1_234_567_890, revision: 999_999_999_999_999, isPastMoment: true } as const;
  for (const size of [0, 1, 2, 65_536, 200_000]) {
    const data = randomBytes(size);
    const ours = await buffer(encryptChunks(toChunks(data), [one.recipient, other.recipient], label));
    assert.deepEqual(age(ours, '-d', '-i', one.path), data);
    assert.deepEqual(age(ours, '-d', '-i', other.path), data);
    assert.deepEqual(findLabel(ours.subarray(0, ageBeginningBytes)), label);
    const armored = age(data, '-a', '-r', one.recipient);
    const mailed = Buffer.from(`\r\n${armored.toString().replaceAll('\n', '\r\n')}\r\n`);
    for (const file of [age(data, '-r', one.recipient), armored, mailed]) {
      assert.ok(isAgeFile(file.subarray(0, ageBeginningBytes)));
      assert.equal(findLabel(file), undefined);
      const chunks = toChunks(file, size < 10 ? 1 : 50_001);
      assert.deepEqual(await buffer(decryptChunks(chunks, [other.identity, one.identity])), data);
    }
    assert.ok(!isAgeFile(data));
  }
});

test('a truncated, extended or altered file fails, and so does another key', async (t) => {
  if (!haveAge(t)) {
    return;
  }
  const key = makeKey(t);
  const file = age(randomBytes(3 * 65_536), '-r', key.recipient);
  const armored = age(randomBytes(100_000), '-a', '-r', key.recipient);
  const flip = (at: number) => file.map((byte, index) => (index === at ? byte ^ 1 : byte));
  const cuts = [0, 30, 170, file.length - 65_552, file.length - 1].map((length) => file.subarray(0, length));
  const endless = Buffer.concat([file.subarray(0, 30), Buffer.alloc(3_000_000, 'a')]);
  const extended = Buffer.concat([file, Buffer.from('x')]);
  for (const damaged of [
    ...cuts,
    flip(5),
    flip(140),
    flip(100_000),
    extended,
    endless,
    armored.subarray(0, -99),
  ]) {
    await assert.rejects(
      buffer(decryptChunks(toChunks(damaged), [key.identity], 'a.age')),
      /^ArchiveError: a.age cannot be decrypted: it is truncated or altered/u,
    );
  }
  await assert.rejects(buffer(decryptChunks(toChunks(file), [makeKey(t).identity])), /to another key/u);
});

test("the source's error passes unchanged, and the source is closed after a refusal", async (t) => {
  if (!haveAge(t)) {
    return;
  }
  const key = makeKey(t);
  const file = age(randomBytes(600_000), '-r', key.recipient);
  const cut = new Error('cut');
  let closed = 0;
  const read = async function* () {
    try {
      yield* toChunks(file.subarray(0, 500_000));
      throw cut;
    } finally {
      closed += 1;
    }
  };
  await assert.rejects(buffer(decryptChunks(read(), [key.identity])), (error) => error === cut);
  await assert.rejects(buffer(encryptChunks(read(), [key.recipient])), (error) => error === cut);
  await assert.rejects(buffer(decryptChunks(read(), [])), /another key/u);
  assert.equal(closed, 3);
});

test('key files are read as people have them, and no message quotes a key', async (t) => {
  if (!haveAge(t)) {
    return;
  }
  const [one, other] = [makeKey(t), makeKey(t)];
  const fileWith = (content: string | Uint8Array): string => {
    writeFileSync(one.path, content);
    return one.path;
  };
  const windows = `\uFEFF${one.text}\n${other.text}`.replaceAll('\n', '\r\n');
  assert.deepEqual(await readIdentities(fileWith(windows)), [one.identity, other.identity]);
  await assert.rejects(
    readIdentities(fileWith(Buffer.from(windows, 'utf16le'))),
    /is in UTF-16; convert it/u,
  );
  assert.deepEqual(await readRecipients(one.recipient), [one.recipient]);
  assert.deepEqual(await readRecipients(fileWith(`# team\r\n${one.recipient}\r\n\r\n${other.recipient}`)), [
    one.recipient,
    other.recipient,
  ]);
  // A short ciphertext has a NUL byte only by chance. This one is long enough to have hundreds.
  const padded = Buffer.from(one.text.padEnd(100_000, '\n'));
  const encrypted = age(padded, '-r', other.recipient);
  assert.ok(encrypted.includes(0));
  const refusals: readonly (readonly [() => Promise<unknown>, RegExp])[] = [
    [() => readIdentities(one.identity), /takes a file/u],
    [() => readIdentities(fileWith(one.recipient)), /line 1, is a public key/u],
    [() => readIdentities(fileWith(one.text.slice(0, -5))), /line 3, is not a complete private key/u],
    [() => readIdentities(fileWith('-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl')), /an SSH key/u],
    [() => readIdentities(fileWith('AGE-PLUGIN-YUBIKEY-1QQQ')), /a plugin's key/u],
    [() => readIdentities(fileWith(encrypted)), /is encrypted: .* passphrase/u],
    [
      () => readIdentities(fileWith(age(padded, '-a', '-r', other.recipient))),
      /is encrypted: .* passphrase/u,
    ],
    [() => readRecipients(fileWith(encrypted)), /is encrypted: give the public key/u],
    [() => readIdentities(fileWith('# nothing\n')), /has no key/u],
    [() => readIdentities(`${one.path}.missing`), /no such file/u],
    [() => readRecipients(one.identity), /is a private key/u],
    [() => readRecipients(one.text), /is a private key/u],
    [() => readRecipients(fileWith(one.text)), /line 3, is a private key/u],
    [() => readRecipients(one.recipient.slice(0, -1)), /not a complete public key/u],
    [() => readRecipients('ssh-ed25519 AAAAC3Nz me@host'), /an SSH key/u],
  ];
  for (const [read, reason] of refusals) {
    await assert.rejects(read(), (error: Error) => {
      assert.match(error.message, reason);
      return !error.message.includes(one.identity.slice(16, 30));
    });
  }
});
