import { AuthUserAddRequest, AuthUserChangePasswordRequest } from '../../../proto/generated/etcdserverpb.js';
import { type Entry, EntryType } from '../../../proto/generated/raftpb.js';
import { decodeProposal, encodeProposal } from '../../server/proposals/proposal-codec.js';
import type { Passwords } from '../../storage/auth/passwords.js';
import { isWithoutData } from './replay.js';

/** etcd 3.4 writes passwords to its log as they are, and each member hashes them. Later versions write hashes. */
export async function hashLoggedPassword(entry: Entry, passwords: Passwords): Promise<Entry> {
  if (entry.type !== EntryType.EntryNormal || isWithoutData(entry.data)) {
    return entry;
  }
  const request = decodeProposal(entry.data);
  const codec =
    request.kind === 'authUserAdd'
      ? AuthUserAddRequest
      : request.kind === 'authUserChangePassword'
        ? AuthUserChangePasswordRequest
        : undefined;
  const { password = '', hashedPassword = '' } = codec?.decode(request.body) ?? {};
  if (codec === undefined || password === '' || hashedPassword !== '') {
    return entry;
  }
  const hashed = {
    ...codec.decode(request.body),
    password: '',
    hashedPassword: await passwords.hash(password),
  };
  return { ...entry, data: encodeProposal({ ...request, body: codec.encode(hashed) }) };
}
