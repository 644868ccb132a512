/** etcd refuses every login while authentication is off. Only the hash in its database can confirm a password then. */

import { compare } from 'bcryptjs';
import { readFromMemory } from '../../../node-core/formats/bbolt/read-at.js';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { User } from '../../../proto/generated/authpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { UserCredentials } from '../../etcd/connect/options.js';

/** The snapshot stays in memory, so that no secret reaches this host's disk. */
export const snapshotBytesMax = 256_000_000;

export type PasswordVerdict = 'right' | 'wrong' | 'no-password' | 'too-large' | 'not-stored';

/** @throws EtcdError */
export async function verifyPassword(
  client: EtcdClient,
  { name, password }: UserCredentials,
  signal: AbortSignal | undefined,
): Promise<PasswordVerdict> {
  const snapshot = await readSnapshot(client, signal);
  if (snapshot === undefined) {
    return 'too-large';
  }
  const database = await openDatabase(readFromMemory(snapshot));
  const stored = await (await database.findBucket('authUsers'))?.get(Buffer.from(name));
  if (stored === undefined) {
    return 'not-stored';
  }
  const user = User.decode(stored);
  if (user.options?.noPassword === true) {
    return 'no-password';
  }
  return (await compare(password, fromBytes(user.password))) ? 'right' : 'wrong';
}

/** Returns the database without the checksum that follows it, or undefined if it is too large. */
async function readSnapshot(
  client: EtcdClient,
  signal: AbortSignal | undefined,
): Promise<Uint8Array | undefined> {
  let database: Uint8Array | undefined;
  let length = 0;
  for await (const { blob, remainingBytes } of client.maintenance.snapshot({ signal })) {
    if (blob.length + remainingBytes > snapshotBytesMax) {
      return undefined;
    }
    database ??= new Uint8Array(blob.length + remainingBytes);
    const part = blob.subarray(0, database.length - length);
    database.set(part, length);
    length += part.length;
  }
  return database ?? new Uint8Array();
}
