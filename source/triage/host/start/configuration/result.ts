import { shellWord } from '../../../../../node-core/shared/shell-word.js';
import { safeText } from '../../../../base/text/safe-text.js';
import type { StartCause } from '../../../etcd/start/cause.js';
import { shellCommand, type TypedCommand } from '../../../typed-command.js';

export type Cause = Extract<StartCause, { readonly next: string }>;

/** A cause, or a text that says what was not checked and why. Neither is safe for a terminal yet. */
export type Result = Cause | string;

export const configurationCause = (id: Cause['id'], parts: Omit<Cause, 'id' | 'concerns'>): Cause => ({
  id,
  concerns: 'configuration',
  ...parts,
});

export const hostCause = (id: Cause['id'], parts: Omit<Cause, 'id' | 'concerns'>): Cause => ({
  id,
  concerns: 'host',
  ...parts,
});

/** A command that runs only when a test fails, so that it can be typed twice. */
export function commandUnless(test: readonly string[], command: readonly string[]): TypedCommand {
  const quote = (words: readonly string[]) => words.map((word) => shellWord(safeText(word)));
  return shellCommand(...quote(test), '||', ...quote(command));
}
