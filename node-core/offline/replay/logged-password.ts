import { AuthUserAddRequest, AuthUserChangePasswordRequest } from '../../../proto/generated/etcdserverpb.js';
import { realEntropy } from '../../ports/real-entropy.js';
import type { LoggedRequest } from '../../server/proposals/proposal-codec.js';
import { runBcryptNow } from '../../storage/auth/bcrypt-job.js';
import { saltBytes } from '../../storage/auth/password-hash.js';

/**
 * etcd 3.4 writes passwords to its WAL in plain text, and each member hashes them. Later versions write hashes.
 * As in etcd 3.4.23, only the first 72 bytes of a password count.
 */
export function hashLoggedPassword(request: LoggedRequest, cost: number): LoggedRequest {
  if (request.kind !== 'authUserAdd' && request.kind !== 'authUserChangePassword') {
    return request;
  }
  const codec = request.kind === 'authUserAdd' ? AuthUserAddRequest : AuthUserChangePasswordRequest;
  const fields = codec.decode(request.body);
  if (fields.password === '' || fields.hashedPassword !== '') {
    return request;
  }
  const salt = realEntropy.drawBytes(saltBytes);
  const { hash = '' } = runBcryptNow({ kind: 'hash', password: fields.password, cost, salt });
  const hashedPassword = Buffer.from(hash).toString('base64');
  return { ...request, body: codec.encode({ ...fields, password: '', hashedPassword }) };
}
