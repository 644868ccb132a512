import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { EncodingError, textOfUserFile } from '../../../node-core/shared/text-file.js';
import { safeText } from '../../base/text/safe-text.js';
import { S3Error } from './s3-error.js';

/**
 * Reads a text file that AWS's settings name.
 * @param setting says what the file is: `AWS_CA_BUNDLE`
 * @throws S3Error with the system's code, such as `ENOENT`
 */
export async function readSettingsFile(path: string, setting: string, signal: AbortSignal): Promise<string> {
  try {
    return textOfUserFile(await readBoundedFile(path, smallFileBytesMax, signal));
  } catch (error) {
    signal.throwIfAborted();
    const code = errorCode(error);
    const reason = code === 'ENOENT' ? 'it does not exist' : errorMessage(error);
    const advice = error instanceof EncodingError ? '' : '; check the path and its owner';
    throw new S3Error(safeText(`${path} (${setting}) cannot be read: ${reason}${advice}.`), code);
  }
}
