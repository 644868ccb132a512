/** etcd refuses every login while authentication is off. Only the hash in its database can confirm a password then. */

import { compare } from 'bcryptjs';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { readWithoutRevisions } from '../../../node-core/formats/bbolt/without-revisions.js';
import { User } from '../../../proto/generated/authpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { UserCredentials } from '../../etcd/connect/options.js';

export type PasswordVerdict = 'right' | 'wrong' | 'no-password' | 'not-stored';

/** The snapshot is read in memory, so that no secret reaches this host's disk. @throws EtcdError */
export async function verifyPassword(
  client: EtcdClient,
  { name, password }: UserCredentials,
  signal: AbortSignal | undefined,
): Promise<PasswordVerdict> {
  const database = await openDatabase(await readWithoutRevisions(client.maintenance.snapshot({ signal })));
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
