import { readBoundedFile } from '../../../node-core/shared/bounded-read.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { textOfUserFile, textOfYaml } from '../../../node-core/shared/text-file.js';
import { safeText } from '../../base/text/safe-text.js';
import { readNamedFile } from '../../etcd/connect/pem-files.js';
import { fileBytesMax } from '../../host/host-files.js';
import { ConfigurationError, parseConfiguration } from './configuration.js';

/** A file that the operator has named: an EncryptionConfiguration, or the server token of k3s or RKE2. */
export interface GivenKeys {
  readonly kind: 'given' | 'token';
  readonly path: string;
  readonly text: string;
}

/** Reads and checks the file. It may be a pipe. @throws ExpectedError */
export async function readGivenKeys(
  kind: GivenKeys['kind'],
  file: string,
  signal?: AbortSignal,
): Promise<GivenKeys> {
  if (kind === 'token' && /^K10[\da-f]{64}::/u.test(file)) {
    throw new ExpectedError('--token-file takes the path of a file, not the token itself.');
  }
  const path = safeText(file);
  const source = kind === 'token' ? '--token-file' : '--encryption-provider-config';
  const decode = kind === 'token' ? textOfUserFile : textOfYaml;
  const read = () => readBoundedFile(file, fileBytesMax, signal);
  const text = await readNamedFile({ value: path, source }, 'file', read, decode);
  const problem = kind === 'token' ? checkToken(text) : checkConfiguration(text);
  if (problem !== undefined) {
    throw new ExpectedError(`file ${path} (${source}) ${problem}.`);
  }
  return { kind, path, text };
}

const checkToken = (text: string): string | undefined =>
  /^.+$/u.test(text.trim()) ? undefined : 'is not one line with a token: give server/token of k3s or RKE2';

function checkConfiguration(text: string): string | undefined {
  try {
    parseConfiguration(text);
    return undefined;
  } catch (error) {
    if (error instanceof ConfigurationError) {
      return `cannot be used, ${error.message}: give the file that the API server has`;
    }
    throw error;
  }
}
