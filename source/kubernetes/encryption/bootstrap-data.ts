/** k3s and RKE2 keep their EncryptionConfiguration in etcd, encrypted with the server token. */

import { createHash, createSecretKey, pbkdf2Sync } from 'node:crypto';
import { bufferOf } from '../../base/bytes/buffer-of.js';
import type { KvApi } from '../../etcd/client/api.js';
import { tryParseJson } from '../codec/json.js';
import { isMap, textAt } from '../codec/tree.js';
import { decryptGcm } from './ciphers.js';
import { ConfigurationError } from './configuration.js';

const directory = '/bootstrap/';

/**
 * Returns the passphrases that a token may stand for. A token is `K10<CA hash>::<user>:<password>`, or the password
 * alone. Releases before 2021 used all of it.
 */
function listPassphrases(token: string): readonly string[] {
  const password = /^K10(?:[^:]*::)?[^:]*:(.+)$/su.exec(token)?.[1];
  return password === undefined ? [token] : [password, token];
}

const keyOf = (passphrase: string): string =>
  directory + createHash('sha256').update(passphrase).digest('hex').slice(0, 12);

/**
 * Returns the text of the configuration; undefined if the cluster does not encrypt.
 * @throws ConfigurationError with a clause about the token, or EtcdError
 */
export async function readBootstrapConfiguration(
  kv: Pick<KvApi, 'range'>,
  token: string,
): Promise<string | undefined> {
  const range = { key: Buffer.from(directory), rangeEnd: Buffer.from('/bootstrap0'), limit: 20 };
  const { kvs } = await kv.range({ ...range, serializable: true });
  for (const passphrase of listPassphrases(token)) {
    const found = kvs.find(({ key }) => bufferOf(key).toString() === keyOf(passphrase));
    if (found !== undefined) {
      return openBootstrapData(bufferOf(found.value).toString('latin1'), passphrase);
    }
  }
  throw new ConfigurationError(
    kvs.length === 0
      ? 'this etcd has no bootstrap data of k3s or RKE2: use --encryption-provider-config'
      : 'it is not the token of this data: give server/token as it was when the data was written',
  );
}

function openBootstrapData(value: string, passphrase: string): string | undefined {
  const [salt = '', sealed = ''] = value.split(':', 2);
  const key = createSecretKey(pbkdf2Sync(passphrase, salt, 4096, 32, 'sha1'));
  const plaintext = decryptGcm(key, Buffer.from(sealed, 'base64'), Buffer.alloc(0));
  const files = plaintext && tryParseJson(plaintext.toString());
  if (!isMap(files)) {
    throw new ConfigurationError('the bootstrap data in etcd is damaged: use --encryption-provider-config');
  }
  // Old releases have the content in place of the object around it.
  const content = textAt(files.get('EncryptionConfig'), 'Content') || textAt(files, 'EncryptionConfig');
  return content === '' ? undefined : Buffer.from(content, 'base64').toString();
}
