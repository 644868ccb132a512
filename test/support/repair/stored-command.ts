import { convertCommand } from '../../../source/actions/repair/earlier-journals.js';
import type { HostCommand } from '../../../source/messages/typed-command.js';

/** Returns a command as it is read from the journal of an earlier release, which has only its arguments. */
export const storedCommand = (...words: readonly string[]) =>
  convertCommand('', { program: 'host', words }) as HostCommand;
