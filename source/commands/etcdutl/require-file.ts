import { stat } from 'node:fs/promises';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { generalError } from '../etcdctl/exit-error.js';

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  ENOTDIR: 'not a directory',
};

/** @throws ExitError with Go's text, in which `call` names the system call */
export async function requireFile(path: string, call: 'stat' | 'open' = 'stat'): Promise<void> {
  if (isS3Url(path)) {
    return;
  }
  await stat(path).catch((error: unknown) => {
    const reason = reasons[errorCode(error) ?? ''];
    throw reason === undefined ? error : generalError(`${call} ${path}: ${reason}`);
  });
}
