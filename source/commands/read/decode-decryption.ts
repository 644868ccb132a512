import { openHost } from '../../host/host-files.js';
import { recordFailure, recordStoredForm } from '../../kubernetes/codec/decryption-record.js';
import { isEncrypted } from '../../kubernetes/codec/envelope.js';
import type { GivenKeys } from '../../kubernetes/encryption/given-keys.js';
import type { FailedDecryption, Keyring } from '../../kubernetes/encryption/keyring.js';
import { type CommandIo, type FlagSpec, type Invocation, parseTextFlag } from '../shared/command.js';
import { configurationFlag } from '../shared/keyring-flags.js';
import type { Piece } from './decode-pieces.js';

export const etcdKeyFlag: FlagSpec = {
  name: 'etcd-key',
  type: 'string',
  placeholder: 'KEY',
  description: 'the etcd key of the value, if the input lacks it; aesgcm and KMS need it to decrypt',
};

export type DecryptPieces = (pieces: readonly Piece[]) => Promise<readonly Piece[]>;

/** The keys are opened at the first encrypted value. @throws ExpectedError if a given configuration is wrong */
export async function createDecryptor({ flags, io }: Invocation): Promise<DecryptPieces> {
  const given = flags.has(configurationFlag.name)
    ? await (await import('../shared/keyring.js')).readKeyringFlags({ flags, io })
    : undefined;
  const etcdKey = parseTextFlag(flags, etcdKeyFlag.name);
  let keyring: Promise<Keyring> | undefined;
  return async (pieces) => {
    const decrypted: Piece[] = [];
    for (const piece of pieces) {
      const { key = etcdKey, value } = piece;
      keyring ??= isEncrypted(value) ? openKeys(given, io) : undefined;
      decrypted.push(
        keyring === undefined ? piece : { ...piece, value: await decrypt(await keyring, key, value) },
      );
      io.signal.throwIfAborted();
    }
    return decrypted;
  };
}

async function openKeys(given: GivenKeys | undefined, io: CommandIo): Promise<Keyring> {
  const [{ makeKeyring }, { findConfiguration }] = await Promise.all([
    import('../../kubernetes/encryption/open-keyring.js'),
    import('../../kubernetes/encryption/find-configuration.js'),
  ]);
  const host = openHost(io.env);
  const found =
    given === undefined
      ? await findConfiguration(host)
      : { origin: { kind: given.kind, path: given.path }, text: given.text };
  return makeKeyring(found, { host, nowMs: io.now });
}

async function decrypt(keyring: Keyring, key: string | undefined, stored: Buffer): Promise<Buffer> {
  const etcdKey = Buffer.from(key ?? '');
  const first = await keyring.decrypt(etcdKey, stored);
  // The line feed at the end of an input is dropped, but it may be the last byte of the ciphertext.
  const retry =
    first.kind === 'failed' && (await keyring.decrypt(etcdKey, Buffer.concat([stored, lineFeed])));
  const decryption = retry !== false && retry.kind === 'decrypted' ? retry : first;
  if (decryption.kind === 'decrypted') {
    const plaintext = Buffer.from(decryption.plaintext);
    recordStoredForm(plaintext, { stored, provider: decryption.provider, keyName: decryption.keyName });
    return plaintext;
  }
  if (decryption.kind === 'failed') {
    recordFailure(stored, { ...decryption, explanation: explain(decryption, keyring, key !== undefined) });
  }
  return stored;
}

const lineFeed = Buffer.from('\n');

function explain(
  { reason, provider, explanation }: FailedDecryption,
  { origin }: Keyring,
  hasKey: boolean,
): string {
  if (origin.kind === 'none') {
    return `give --${configurationFlag.name} FILE`;
  }
  const needsKey = provider === 'aesgcm' || provider.startsWith('kms');
  return reason === 'wrong-key' && needsKey && !hasKey
    ? `it is bound to its key in etcd: give --${etcdKeyFlag.name} KEY`
    : explanation;
}
