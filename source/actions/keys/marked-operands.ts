/** The operands by which `undo` names the marked rows of a deletion, such as `key=/a prefix=/b/`. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { createKeysCommand, type EtcdscopeCommand } from '../../messages/typed-command.js';
import { type MarkedKeys, selectKey, selectMarked, selectPrefix } from '../edit/selection.js';

export const markedDeletionName = 'del-marked';

export function createMarkedCommand({ parts }: MarkedKeys, ...flags: readonly string[]): EtcdscopeCommand {
  const keys = parts.map(({ from }) => from);
  const command = createKeysCommand(markedDeletionName, keys, ...flags);
  const words = command.words.map((word, index) => {
    const part = parts[index - 1];
    return part === undefined ? word : `${part.kind}=${word}`;
  });
  return { ...command, words };
}

/** Returns undefined if there is no operand, or if one has another form. */
export function parseMarkedOperands(
  operands: readonly string[],
  parseKey: (text: string) => ByteString,
): MarkedKeys | undefined {
  const marks = operands.flatMap((operand) => {
    const [, kind, text] = /^(key|prefix)=(.+)$/su.exec(operand) ?? [];
    return text === undefined ? [] : (kind === 'key' ? selectKey : selectPrefix)(parseKey(text));
  });
  return marks.length > 0 && marks.length === operands.length ? selectMarked(marks) : undefined;
}
