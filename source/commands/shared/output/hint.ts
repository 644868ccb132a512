import { renderForCaller } from '../../../messages/caller.js';
import type { Text } from '../../../messages/message.js';
import type { CommandIo } from '../command.js';
import { write } from './write.js';

/** Writes an error or a hint to stderr. Its commands get the caller's connection and sudo. */
export const writeHint = ({ stderr }: Pick<CommandIo, 'stderr'>, text: Text): Promise<void> =>
  write(stderr, renderForCaller(text));
