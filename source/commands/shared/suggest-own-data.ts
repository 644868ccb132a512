import { shellWord } from '../../../node-core/shared/shell-word.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { EtcdError } from '../../etcd/client/errors.js';
import type { Invocation } from './command.js';
import { openHost } from './host-knowledge.js';

/** Adds `--file` to the error of an unreachable cluster. Returns any other error as it is. */
export async function suggestOwnData(
  error: unknown,
  dataDirectory: string | undefined,
  { io }: Invocation,
): Promise<unknown> {
  const isDown = error instanceof EtcdError && error.kind === 'unreachable';
  if (!isDown || dataDirectory === undefined) {
    return error;
  }
  const path = safeText(shellWord(await openHost(io).actualPath(dataDirectory)));
  const message = `${dropPeriod(error.message)}. While this host's etcd is stopped, add --file ${path} to read its data.`;
  return new EtcdError(error.kind, message, error.detail, error.endpoint);
}
